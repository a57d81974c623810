//! Checks of the counts of a `VectorClock`. `clock_order.rs` checks the comparisons.

use ex17_protocol::{MAIN_ACTOR, Script, Slot, Step, actor, steps::*};
use judge::replicas::Replicas;
use judge::replicas::histories::illustrated;
use judge::replicas::traffic::{REPLICAS, some};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{prelude::*, sample::select};

use crate::judge::bursts::check_clock_actors;
use crate::judge::{HISTORIES, MANY, READER, WRITER};

/// More events than a `u8` counts.
const PAST_U8: u32 = 300;
/// More events than a `u16` counts.
const PAST_U16: u32 = 66_000;
/// An actor that has no events.
const SILENT_ACTOR: u64 = 7;

pub const CLOCK: Replicas<Script> = Replicas {
    copy: clock_copy,
    merge: clock_merge,
    look: read_counts,
};

/// Returns the steps by which the clock in `slot` reads the counts of four slots' actors: the first
/// two slots, `slot` itself, and its partner in the pairs (0, 1), (2, 3) and so on.
fn read_counts(slot: Slot) -> Vec<Step> {
    let partner = slot ^ 1;

    let mut reads = Vec::new();
    for owner in [0, 1, slot, partner] {
        reads.push(clock_get(slot, actor(owner, MAIN_ACTOR)));
    }
    reads
}

/// Generates one of two actors, which allow concurrent clocks while keeping equal clocks frequent.
fn any_actor() -> impl Strategy<Value = u64> {
    select(vec![1, u64::MAX])
}

/// Generates an `inc` on one of the clocks.
pub fn increment() -> impl Strategy<Value = Step> {
    (REPLICAS, any_actor()).prop_map(|(slot, actor)| clock_inc(slot, actor))
}

/// Generates `step` on two clocks, which may be the same.
pub fn on_any_two(step: fn(Slot, Slot) -> Step) -> impl Strategy<Value = Step> {
    (REPLICAS, REPLICAS).prop_map(move |(slot, other)| step(slot, other))
}

/// Generates a `get`, sometimes of an actor that has no events.
fn read() -> impl Strategy<Value = Step> {
    let actors = prop_oneof![4 => any_actor(), 1 => Just(SILENT_ACTOR)];
    (REPLICAS, actors).prop_map(|(slot, actor)| clock_get(slot, actor))
}

/// Returns the step by which the clock in `slot` counts an event of its own actor.
pub fn count_own_event(slot: Slot) -> Step {
    clock_inc(slot, actor(slot, MAIN_ACTOR))
}

/// R1: `get` returns the number of `inc` calls for an actor.
pub fn a_clock_counts_each_actor(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = some(prop_oneof![increment(), read()]);
    let count_wraps = [clock_inc_many(WRITER, 1, PAST_U16), clock_get(WRITER, 0)];

    let verdict = property.cases(96).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(shrink::never([count_wraps]), matches_reference))
}

/// R1: `merge` keeps the larger count of each actor, known to one clock or both.
pub fn a_clock_merges_by_maximum(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = some(prop_oneof![2 => increment(), 1 => on_any_two(clock_merge), 2 => read()]);
    // A clock has no keys and no removals, so both kinds of write in a history are events.
    let event = |slot, _key, _number| count_own_event(slot);

    let verdict = property
        .cases(96)
        .forall(scripts, illustrated(CLOCK, matches_reference));
    verdict
        .and_then(|| HISTORIES.check(property, CLOCK, [event, event], matches_reference))
        .and_then(|| property.every(shrink::never([merge_truncates_counts_or_actors()]), matches_reference))
        .and_then(|| check_clock_actors(property))
}

/// Returns a script that merges a clock of many actors with a clock of high counts for the first
/// two actors, in both directions.
fn merge_truncates_counts_or_actors() -> Vec<Step> {
    const SHARED_ACTORS: u64 = 2;

    let actors = u64::from(MANY);
    vec![
        clock_inc_many(WRITER, actors, 1),
        clock_inc_many(READER, SHARED_ACTORS, PAST_U8),
        clock_merge(READER, WRITER),
        clock_merge(WRITER, READER),
        clock_get(WRITER, SHARED_ACTORS - 1),
        clock_get(READER, SHARED_ACTORS),
        clock_get(READER, actors - 1),
    ]
}
