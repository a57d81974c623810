//! Checks of `OpCrdt` and `CustomCrdt`.

use std::collections::BTreeMap;
use std::ops::Range;

use ex17_protocol::{MAIN_ACTOR, Script, Slot, Step, actor, steps::*};
use judge::generators::boundary_values;
use judge::replicas::traffic::{REPLICAS, some};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::TWO_REPLICAS;
use crate::judge::counters::GCOUNTER;
use crate::judge::gset::{GSET, on_element};

/// The actors of generated operations that no replica writes as.
const REMOTE_ACTORS: [u64; 3] = [1000, 1001, u64::MAX];
/// The totals in generated operations.
const SMALL_TOTALS: Range<u64> = 0..5;

/// Generates the delivery of a remote actor's operation to one of the counters in `slots`.
fn remote_operation(slots: Range<Slot>) -> impl Strategy<Value = Step> {
    let arguments = (slots, select(&REMOTE_ACTORS), SMALL_TOTALS);
    arguments.prop_map(|(slot, actor, total)| gcounter_apply(slot, actor, total))
}

fn increment(slot: Slot) -> Step {
    gcounter_inc(slot, MAIN_ACTOR)
}

/// R20: `apply((actor, n))` raises the actor's count to `n`, and never lowers the count.
pub fn counter_operations_commute_and_are_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = some(prop_oneof![
        3 => remote_operation(TWO_REPLICAS),
        1 => TWO_REPLICAS.prop_map(increment),
        2 => TWO_REPLICAS.prop_map(gcounter_read),
    ]);
    property.cases(128).forall(scripts, matches_reference)
}

/// R20: `GSet::apply` adds its element, in any order and however often the operation arrives.
pub fn gset_operations_commute_and_are_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = some(prop_oneof![
        3 => on_element(gset_apply, TWO_REPLICAS),
        1 => on_element(gset_add, TWO_REPLICAS),
        3 => on_element(gset_contains, TWO_REPLICAS),
    ]);
    property.cases(96).forall(scripts, matches_reference)
}

/// R20: an update counts once, whether it arrives through `apply`, `merge` or both.
pub fn merge_includes_applied_operations(property: &mut PropertyRunner<Script>) -> Verdict {
    let remote_counts = some(prop_oneof![
        3 => remote_operation(REPLICAS),
        2 => GCOUNTER.merging(REPLICAS),
        2 => REPLICAS.prop_map(gcounter_read),
    ]);
    let sets = some(prop_oneof![
        3 => on_element(gset_apply, REPLICAS),
        1 => on_element(gset_add, REPLICAS),
        2 => GSET.merging(REPLICAS),
        3 => on_element(gset_contains, REPLICAS),
    ]);
    let scripts = prop_oneof![remote_counts, increments_as_operations_and_states(), sets];
    property.cases(160).forall(scripts, matches_if_possible)
}

/// Compares with the reference, unless an operation reports increments that shrinking has removed.
fn matches_if_possible(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut local_steps: Vec<Step> = case.steps().map(|(_, step, _)| step.clone()).collect();
    local_steps.retain(|step| !matches!(step, Step::gcounter_apply { actor, .. } if REMOTE_ACTORS.contains(actor)));

    let is_possible = limit_totals_to_increments(local_steps.clone()) == local_steps;
    if is_possible { matches_reference(case) } else { Ok(()) }
}

/// Generates a script in which the same increments reach a counter both as operations and in merged
/// states.
fn increments_as_operations_and_states() -> impl Strategy<Value = Vec<Step>> {
    let operation = (REPLICAS, REPLICAS, SMALL_TOTALS)
        .prop_map(|(receiver, author, total)| gcounter_apply(receiver, actor(author, MAIN_ACTOR), total));
    let step = prop_oneof![
        3 => REPLICAS.prop_map(increment),
        3 => operation,
        2 => GCOUNTER.merging(REPLICAS),
        3 => REPLICAS.prop_map(gcounter_read),
    ];
    vec(step, 8..32).prop_map(limit_totals_to_increments)
}

/// Lowers the total of each operation in `script` to at most the number of increments that its
/// actor has made so far.
fn limit_totals_to_increments(mut script: Vec<Step>) -> Vec<Step> {
    let mut increments_by_actor = BTreeMap::<u64, u64>::new();
    for step in &mut script {
        match step {
            Step::gcounter_inc { slot, actor_index } => {
                *increments_by_actor.entry(actor(*slot, *actor_index)).or_default() += 1;
            }
            Step::gcounter_apply { actor, count, .. } => {
                let increments = increments_by_actor.get(actor).copied().unwrap_or(0);
                *count = increments.min(*count);
            }
            _ => {}
        }
    }
    script
}

/// Generates a number for a `MaxRegister`. Most numbers are small, so that equal numbers occur.
fn number() -> impl Strategy<Value = i64> {
    prop_oneof![4 => -5..5_i64, 1 => any::<i64>(), 1 => select(vec![i64::MIN, i64::MAX])]
}

/// Helper: checks `step` on neighbouring boundary values, and on the extremes, in both orders.
fn check_neighbours(property: &mut PropertyRunner<Script>, step: fn(i64, i64) -> Step) -> Verdict {
    let mut numbers = boundary_values(i64::MIN..=i64::MAX);
    numbers.push(i64::MIN);

    let steps = numbers
        .windows(2)
        .flat_map(|pair| [step(pair[0], pair[1]), step(pair[1], pair[0])]);
    property.corners(|property| property.every([Vec::from_iter(steps)], matches_reference))
}

/// R14: a `MaxRegister` starts at `i64::MIN`, and `apply_op` keeps the larger number.
pub fn max_register_starts_at_min_and_keeps_the_maximum(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec(number(), 0..5).prop_map(|numbers| vec![max_apply(numbers)]);
    property
        .cases(64)
        .forall(scripts, matches_reference)
        .and_then(|| check_neighbours(property, |first, second| max_apply(vec![first, second])))
}

/// R14: `merge_states` returns the larger of two states.
pub fn merge_states_returns_the_larger_number(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (number(), number()).prop_map(|(first, second)| vec![max_merge(first, second)]);
    property
        .cases(32)
        .forall(scripts, matches_reference)
        .and_then(|| check_neighbours(property, max_merge))
}
