//! Checks of `OpCrdt` and `CustomCrdt`.

use std::collections::BTreeMap;
use std::ops::Range;

use ex17_protocol::{MAIN_ACTOR, Script, Slot, Step, actor, steps::*};
use judge::generators::boundary_values;
use judge::replicas::traffic::{REPLICAS, some};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::counters::GCOUNTER;
use crate::judge::gset::{GSET, on_element};
use crate::judge::{READER, TWO_REPLICAS, WRITER};

/// The actors of generated operations that no replica writes as.
const REMOTE_ACTORS: [u64; 3] = [1000, 1001, u64::MAX];
/// An actor that no replica of a fixed script writes as.
const REMOTE: u64 = 7;
/// The totals in generated operations.
const SMALL_TOTALS: Range<u64> = 0..5;
/// Room below `u64::MAX` for a counter's own increments.
const HEADROOM: u64 = 8;

/// Generates the delivery of a remote actor's operation to one of the counters in `slots`.
fn remote_operation(slots: Range<Slot>) -> impl Strategy<Value = Step> {
    let arguments = (slots, select(&REMOTE_ACTORS), SMALL_TOTALS);
    arguments.prop_map(|(slot, actor, total)| gcounter_apply(slot, actor, total))
}

fn increment(slot: Slot) -> Step {
    gcounter_inc(slot, MAIN_ACTOR)
}

/// R14, R20: the operation `(actor, n)` raises the actor's count to `n`, in any order and however
/// often it arrives.
pub fn counter_operations_commute_and_are_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = some(prop_oneof![
        3 => remote_operation(TWO_REPLICAS),
        1 => TWO_REPLICAS.prop_map(increment),
        2 => TWO_REPLICAS.prop_map(gcounter_read),
    ]);
    let totals = boundary_values(1..=u64::MAX - HEADROOM);
    let apply_truncates_the_total = totals.into_iter().map(operations_around);

    let verdict = property.cases(128).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(apply_truncates_the_total, matches_reference))
}

/// Returns a script in which operations up to `total` arrive in order, repeated and late. Then the
/// counter's own operation comes back between two increments. A read follows each change.
fn operations_around(total: u64) -> Vec<Step> {
    let mut changes = Vec::new();
    for count in [1, total - 1, total, total, 1, 0] {
        changes.push(gcounter_apply(WRITER, REMOTE, count));
    }
    let own_operation = gcounter_apply(WRITER, actor(WRITER, MAIN_ACTOR), 1);
    changes.extend([increment(WRITER), own_operation, increment(WRITER)]);

    let mut script = Vec::new();
    for change in changes {
        script.extend([change, gcounter_read(WRITER)]);
    }
    script
}

/// R14, R20: a `GSet` operation adds its element, in any order and however often it arrives.
pub fn gset_operations_commute_and_are_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = some(prop_oneof![
        3 => on_element(gset_apply, TWO_REPLICAS),
        1 => on_element(gset_add, TWO_REPLICAS),
        3 => on_element(gset_contains, TWO_REPLICAS),
    ]);
    property.cases(96).forall(scripts, matches_reference)
}

/// R14, R20: a merge carries over the effect of each applied operation exactly once.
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
    let merge_truncates_the_total = boundary_values(1..=u64::MAX).into_iter().map(merge_of_totals_around);

    let verdict = property.cases(160).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(merge_truncates_the_total, matches_reference))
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

/// Returns a script in which a counter that knows an actor's `total - 1` merges a counter that
/// knows `total`.
fn merge_of_totals_around(total: u64) -> Vec<Step> {
    vec![
        gcounter_apply(WRITER, REMOTE, total),
        gcounter_apply(READER, REMOTE, total - 1),
        gcounter_merge(READER, WRITER),
        gcounter_read(READER),
    ]
}

/// Generates a number for a `MaxRegister`. Most numbers are small, so that equal numbers occur.
fn number() -> impl Strategy<Value = i64> {
    prop_oneof![4 => -5..5_i64, 1 => any::<i64>(), 1 => select(vec![i64::MIN, i64::MAX])]
}

/// R15: a `MaxRegister` starts at `i64::MIN`, and `apply_op` keeps the larger number.
pub fn max_register_starts_at_min_and_keeps_the_maximum(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec(number(), 0..5).prop_map(|numbers| vec![max_apply(numbers)]);
    let comparison_overflows = extreme_pairs(|first, second| max_apply(vec![first, second]));
    let wrong_initial_state = vec![max_apply(Vec::new())];

    let verdict = property.cases(64).forall(scripts, matches_reference);
    verdict
        .and_then(|| property.every(comparison_overflows, matches_reference))
        .and_then(|| property.every(shrink::by_steps([wrong_initial_state]), matches_reference))
}

/// R15: `apply_op` leaves the larger of the state and the operation.
pub fn apply_op_keeps_the_larger_number(property: &mut PropertyRunner<Script>) -> Verdict {
    check_maximum(property, max_apply_to)
}

/// R15: `merge_states` returns the larger of two states.
pub fn merge_states_returns_the_larger_number(property: &mut PropertyRunner<Script>) -> Verdict {
    check_maximum(property, max_merge)
}

/// Checks that `step` returns the larger of two numbers, for generated and for extreme numbers.
fn check_maximum(property: &mut PropertyRunner<Script>, step: fn(i64, i64) -> Step) -> Verdict {
    let scripts = (number(), number()).prop_map(move |(first, second)| vec![step(first, second)]);

    let verdict = property.cases(64).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(extreme_pairs(step), matches_reference))
}

/// Returns scripts that take `step` on every pair of extreme numbers.
fn extreme_pairs(step: fn(i64, i64) -> Step) -> Vec<Vec<Step>> {
    const EXTREMES: [i64; 7] = [0, -1, 1 << 32, i64::MIN, i64::MIN + 1, i64::MAX - 1, i64::MAX];

    let mut scripts = Vec::new();
    for first in EXTREMES {
        scripts.push(EXTREMES.map(|second| step(first, second)).to_vec());
    }
    scripts
}
