//! Checks of `OpCrdt` and `CustomCrdt`.

use ex17_protocol::{Script, Slot, Step, actor, steps::*};
use judge::generators::boundary_values;
use judge::replicas::traffic::{REPLICAS, pairs, some};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::{READER, WRITER};

/// An actor that no replica of a fixed script writes as.
const REMOTE: u64 = 7;
/// Room below `u64::MAX` for a counter's own increments.
const HEADROOM: u64 = 8;

/// Generates an operation of a remote actor.
fn counter_operation(counters: impl Strategy<Value = Slot>) -> impl Strategy<Value = Step> {
    let actors = select(vec![1000, 1001, u64::MAX]);
    (counters, actors, 0..5_u64).prop_map(|(c, actor, count)| gcounter_apply(c, actor, count))
}

fn set_operation(sets: impl Strategy<Value = Slot>) -> impl Strategy<Value = Step> {
    (sets, select(vec!["x", "y", "z"])).prop_map(|(c, value)| gset_apply(c, value.to_owned()))
}

fn set_query(sets: impl Strategy<Value = Slot>) -> impl Strategy<Value = Step> {
    (sets, select(vec!["x", "y", "z"])).prop_map(|(c, value)| gset_contains(c, value.to_owned()))
}

/// R14, R20: the operation `(actor, n)` raises the actor's count to `n`, in any order and however
/// often it arrives.
pub fn counter_operations_commute_and_are_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let own = (0..2_u8).prop_map(|c| gcounter_inc(c, 0));
    let read = (0..2_u8).prop_map(gcounter_read);
    let script = some(prop_oneof![3 => counter_operation(0..2_u8), 1 => own, 2 => read]);
    property.cases(128).forall(script, matches_reference).and_then(|| {
        let script = |n| {
            let steps = [1, n - 1, n, n, 1, 0].map(|count| gcounter_apply(WRITER, REMOTE, count));
            // The counter's own operation comes back to it between two increments.
            let own = [
                gcounter_inc(WRITER, 0),
                gcounter_apply(WRITER, actor(WRITER, 0), 1),
                gcounter_inc(WRITER, 0),
            ];
            steps
                .into_iter()
                .chain(own)
                .flat_map(|step| [step, gcounter_read(WRITER)])
                .collect()
        };
        property.every(
            boundary_values(1..=u64::MAX - HEADROOM).into_iter().map(script),
            matches_reference,
        )
    })
}

/// R14, R20: a `GSet` operation adds its element, in any order and however often it arrives.
pub fn gset_operations_commute_and_are_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let own = (0..2_u8).prop_map(|c| gset_add(c, "y".to_owned()));
    let script = some(prop_oneof![3 => set_operation(0..2_u8), 1 => own, 3 => set_query(0..2_u8)]);
    property.cases(96).forall(script, matches_reference)
}

/// R14, R20: a merge carries over the effect of each applied operation exactly once.
pub fn merge_includes_applied_operations(property: &mut PropertyRunner<Script>) -> Verdict {
    let merging = pairs(REPLICAS).prop_map(|(c, other)| gcounter_merge(c, other));
    let counters =
        some(prop_oneof![3 => counter_operation(REPLICAS), 2 => merging, 2 => REPLICAS.prop_map(gcounter_read)]);
    let merging = pairs(REPLICAS).prop_map(|(c, other)| gset_merge(c, other));
    let sets = some(prop_oneof![3 => set_operation(REPLICAS), 2 => merging, 3 => set_query(REPLICAS)]);
    property
        .cases(128)
        .forall(prop_oneof![counters, sets], matches_reference)
        .and_then(|| {
            let script = |n| {
                vec![
                    gcounter_apply(WRITER, REMOTE, n),
                    gcounter_apply(READER, REMOTE, n - 1),
                    gcounter_merge(READER, WRITER),
                    gcounter_read(READER),
                ]
            };
            property.every(boundary_values(1..=u64::MAX).into_iter().map(script), matches_reference)
        })
}

fn number() -> impl Strategy<Value = i64> {
    prop_oneof![4 => -5..5_i64, 1 => any::<i64>(), 1 => select(vec![i64::MIN, i64::MAX])]
}

/// R15: a `MaxRegister` starts at `i64::MIN`, and `apply_op` keeps the larger number.
pub fn max_register_starts_at_min_and_keeps_the_maximum(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec(number(), 0..5).prop_map(|numbers| vec![max_apply(numbers)]);
    property
        .cases(64)
        .forall(script, matches_reference)
        .and_then(|| property.every(extreme_pairs(|a, b| max_apply(vec![a, b])), matches_reference))
        .and_then(|| property.every(shrink::by_steps([vec![max_apply(Vec::new())]]), matches_reference))
}

/// R15: `apply_op` leaves the larger of the state and the operation.
pub fn apply_op_keeps_the_larger_number(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(extreme_pairs(max_apply_to), matches_reference)
}

/// R15: `merge_states` returns the larger of two states.
pub fn merge_states_returns_the_larger_number(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (number(), number()).prop_map(|(one, other)| vec![max_merge(one, other)]);
    property
        .cases(64)
        .forall(script, matches_reference)
        .and_then(|| property.every(extreme_pairs(max_merge), matches_reference))
}

fn extreme_pairs(step: fn(i64, i64) -> Step) -> Vec<Vec<Step>> {
    let numbers = [0, -1, 1 << 32, i64::MIN, i64::MIN + 1, i64::MAX - 1, i64::MAX];
    numbers.map(|a| numbers.map(|b| step(a, b)).to_vec()).to_vec()
}
