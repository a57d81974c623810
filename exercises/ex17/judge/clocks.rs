//! Checks of `VectorClock`.

use ex17_protocol::{Response, SIMILAR, Script, Slot, Step, actor, steps::*};
use judge::replicas::histories::illustrated;
use judge::replicas::traffic::{MESSAGES, REPLICAS, pairs, some};
use judge::replicas::{Knowledge, Replicas};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::bursts::check_clock_actors;
use crate::judge::{HISTORIES, MANY, READER, WRITER};

/// More events than a `u8` counts.
const PAST_U8: u32 = 300;
/// More events than a `u16` counts.
const PAST_U16: u32 = 66_000;
/// An actor that has no events.
const SILENT: u64 = 7;

const CLOCK: Replicas<Script> = Replicas {
    copy: clock_copy,
    merge: clock_merge,
    look: |k| [0, 1, k, k ^ 1].map(|of| clock_get(k, actor(of, 0))).to_vec(),
};

/// Two actors allow concurrent clocks while keeping equal ones frequent.
fn actors() -> impl Strategy<Value = u64> {
    select(vec![1, u64::MAX])
}

/// Generates two slots, which may be the same.
fn any_two() -> impl Strategy<Value = (Slot, Slot)> {
    (REPLICAS, REPLICAS)
}

fn increments() -> impl Strategy<Value = Step> {
    (REPLICAS, actors()).prop_map(|(k, actor)| clock_inc(k, actor))
}

fn copying() -> impl Strategy<Value = Step> {
    pairs(REPLICAS).prop_map(|(k, copy)| clock_copy(k, copy))
}

fn reading() -> impl Strategy<Value = Step> {
    (REPLICAS, prop_oneof![4 => actors(), 1 => Just(SILENT)]).prop_map(|(k, actor)| clock_get(k, actor))
}

/// R1: `get` returns the number of `inc` calls for an actor.
pub fn a_clock_counts_each_actor(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(96)
        .forall(some(prop_oneof![increments(), reading()]), matches_reference)
        .and_then(|| {
            let script = [clock_inc_many(WRITER, 1, PAST_U16), clock_get(WRITER, 0)];
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R1: `merge` keeps the larger count of each actor, known to one clock or both.
pub fn a_clock_merges_by_maximum(property: &mut PropertyRunner<Script>) -> Verdict {
    let merging = any_two().prop_map(|(k, other)| clock_merge(k, other));
    property
        .cases(96)
        .forall(
            some(prop_oneof![2 => increments(), 1 => merging, 2 => reading()]),
            illustrated(CLOCK, matches_reference),
        )
        .and_then(|| {
            HISTORIES.check(
                property,
                CLOCK,
                [|k, _, _| clock_inc(k, actor(k, 0)), |k, _, _| clock_inc(k, actor(k, 0))],
                matches_reference,
            )
        })
        .and_then(|| {
            // One clock has many actors, and the other has high counts for the first two.
            let actors = u64::from(MANY);
            let shared = 2;
            let script = [
                clock_inc_many(WRITER, actors, 1),
                clock_inc_many(READER, shared, PAST_U8),
                clock_merge(READER, WRITER),
                clock_merge(WRITER, READER),
                clock_get(WRITER, shared - 1),
                clock_get(READER, shared),
                clock_get(READER, actors - 1),
            ];
            property.every(shrink::never([&script]), matches_reference)
        })
        .and_then(|| check_clock_actors(property))
}

/// R1: clocks are equal exactly if their counts are.
pub fn clocks_with_the_same_counts_are_equal(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = any_two().prop_map(|(k, other)| clock_equals(k, other));
    property
        .cases(96)
        .forall(
            some(prop_oneof![2 => increments(), 1 => copying(), 2 => read]),
            illustrated(CLOCK, matches_reference),
        )
        .and_then(|| property.every(comparisons(clock_equals), illustrated(CLOCK, matches_reference)))
}

/// R2: a clock happens before another exactly if no count is larger and one is smaller, with absent
/// actors counting as 0.
pub fn happens_before_compares_every_actor(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = any_two().prop_map(|(k, other)| clock_happens_before(k, other));
    property
        .cases(192)
        .forall(
            some(prop_oneof![2 => increments(), 1 => copying(), 2 => read]),
            illustrated(CLOCK, matches_reference),
        )
        .and_then(|| property.every(comparisons(clock_happens_before), illustrated(CLOCK, matches_reference)))
}

/// R2: a clock happens before another exactly if it has observed a strict subset of the other's
/// events.
pub fn happens_before_follows_the_causal_history(property: &mut PropertyRunner<Script>) -> Verdict {
    let event = REPLICAS.prop_map(|k| clock_inc(k, actor(k, 0)));
    let sending = (REPLICAS, MESSAGES).prop_map(|(k, copy)| clock_copy(k, copy));
    let receiving = (REPLICAS, MESSAGES).prop_map(|(k, message)| clock_merge(k, message));
    let step = prop_oneof![3 => event, 2 => sending, 3 => receiving];
    let known = REPLICAS.chain(MESSAGES);
    let queries: Vec<Step> = known
        .clone()
        .flat_map(|k| known.clone().map(move |other| clock_happens_before(k, other)))
        .collect();
    let script = vec(step, 4..24).prop_map(move |steps| [steps, queries.clone()].concat());
    property.cases(128).forall(script, illustrated(CLOCK, matches_history))
}

/// R2: `happens_before` is never true for equal or concurrent clocks, or for a later and an earlier
/// one.
pub fn happens_before_is_false_without_causal_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = any_two().prop_map(|(k, other)| clock_happens_before(k, other));
    let merging = any_two().prop_map(|(k, other)| clock_merge(k, other));
    let script = some(prop_oneof![3 => increments(), 1 => copying(), 1 => merging, 3 => read]);
    let predicate = illustrated(CLOCK, reports_no_false_order);
    let verdict = property
        .cases(64)
        .forall(script, &predicate)
        .and_then(|| property.every(comparisons(clock_happens_before), &predicate));
    let ordered = [
        clock_inc(0, 1),
        clock_copy(0, 1),
        clock_inc(1, 1),
        clock_happens_before(0, 1),
    ];
    let progress = Progress::new(&ordered, "{1: 1} is not before {1: 2}", |response| {
        *response == Response::clock_happens_before(true)
    });
    property.require_progress(verdict, progress)
}

/// The property that `happens_before` is true only for ordered clocks. A missed order only keeps a
/// needless conflict, whereas a false one discards a write.
fn reports_no_false_order(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        if *actual == Response::clock_happens_before(true) && actual != expected {
            return Err(Violation::wrong_value(at, false, true));
        }
    }
    Ok(())
}

/// Compares `happens_before` with the causal history, if each clock increments only its own actor.
fn matches_history(case: &Case<'_, Script>) -> Result<(), Violation> {
    let is_history = case.steps().all(|(_, step, _)| match step {
        Step::clock_inc { k, actor: name } => *k < MESSAGES.start && *name == actor(*k, 0),
        Step::clock_copy { copy, .. } => *copy >= MESSAGES.start,
        _ => true,
    });
    if !is_history {
        return Ok(());
    }
    let mut knowledge = Knowledge::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::clock_inc { k, .. }, _) => knowledge.write(*k, at),
            (Step::clock_merge { k, other }, _) => knowledge.merge(*k, *other),
            (Step::clock_copy { k, copy }, _) => knowledge.copy(*k, *copy),
            (Step::clock_happens_before { k, other }, Response::clock_happens_before(answer)) => {
                let (mine, theirs) = (knowledge.heard_by(*k), knowledge.heard_by(*other));
                let truth = mine.is_subset(&theirs) && mine != theirs;
                ensure!(*answer == truth, Violation::wrong_value(at, truth, answer));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns scripts in which two clocks are in turn equal, ordered, concurrent and equal again.
fn comparisons(compare: fn(Slot, Slot) -> Step) -> Vec<Vec<Step>> {
    let script = |(actors, rounds, a, b)| {
        let mut script = vec![clock_inc_many(0, actors, rounds)];
        for step in [
            clock_copy(0, 1),
            clock_inc(0, a),
            clock_inc(1, b),
            clock_inc(1, a),
            clock_inc(0, b),
            clock_inc_many(0, 1, 256),
        ] {
            script.extend([step, compare(0, 1), compare(1, 0)]);
        }
        script
    };
    let similar = SIMILAR.step_by(2).map(|c| (0, 0, actor(c, 0), actor(c + 1, 0)));
    let new_actor = (3, 1, 1, 5);
    let counts_near_a_byte = (2, 255, 0, 1);
    let many_actors = (300, 1, 299, 0);
    let mut scripts: Vec<_> = [new_actor, counts_near_a_byte, many_actors]
        .into_iter()
        .chain(similar)
        .map(script)
        .collect();
    // Every pair of subsets of four actors.
    let build = |k, mask: u64| (0..4).filter(move |a| mask >> a & 1 == 1).map(move |a| clock_inc(k, a));
    scripts.extend((0..256).map(|masks| {
        build(0, masks)
            .chain(build(1, masks >> 4))
            .chain([compare(0, 1)])
            .collect()
    }));
    scripts
}
