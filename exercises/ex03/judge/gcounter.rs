//! Checks of `GCounter`. Each replica ID has one writer, so every count is determined.

use std::ops::Range;

use ex03_protocol::{SIMILAR, Script, Slot, Step, steps::*};
use judge::replicas::histories::{OLD, illustrated};
use judge::replicas::traffic::{REPLICAS, some};
use judge::replicas::{self, Replicas};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::prelude::*;

use crate::judge::amounts::{IDS, OWN_ID, SECOND_ID, amount, check_boundary_amounts, smallest_accepted_amount};
use crate::judge::progress::require_a_new_value;
use crate::judge::{A, B, BURST, MANY, PAST_8_BITS, UNMERGED, critical_histories, similar_to};

const GCOUNTER: Replicas<Script> = Replicas {
    copy: gcounter_copy,
    merge: gcounter_merge,
    look: |slot| vec![gcounter_value(slot)],
};

/// The largest amount after which a counter can still be incremented twice.
const MAX_AMOUNT: u64 = u64::MAX - 2;

/// Returns the smallest amount that a critical check adds.
fn min_amount(property: &mut PropertyRunner<Script>) -> u64 {
    smallest_accepted_amount(property, &[gcounter_increment_by(A, OWN_ID, 0)])
}

/// Generates an increment of one of the `counters`, by 1 or by at least `min_amount`.
fn increment(counters: Range<Slot>, min_amount: u64) -> impl Strategy<Value = Step> {
    let by_one = (counters.clone(), IDS).prop_map(|(slot, id)| gcounter_increment(slot, id));
    let by_amount =
        (counters, IDS, amount(min_amount)).prop_map(|(slot, id, amount)| gcounter_increment_by(slot, id, amount));
    prop_oneof![by_one, by_amount]
}

/// Generates an increment, a merge or a message among `counters`.
fn update(counters: Range<Slot>, min_amount: u64) -> impl Strategy<Value = Step> {
    GCOUNTER.among(counters.clone(), increment(counters, min_amount))
}

/// R2: the value of a `GCounter` is the sum of all increments.
pub fn gcounter_value_is_the_sum(property: &mut PropertyRunner<Script>) -> Verdict {
    let min_amount = min_amount(property);
    let step = prop_oneof![increment(UNMERGED, min_amount), UNMERGED.prop_map(gcounter_value)];

    let sum_loses_precision = |amount| {
        vec![
            gcounter_increment_by(A, OWN_ID, amount),
            gcounter_increment(A, OWN_ID),
            gcounter_increment(A, SECOND_ID),
            gcounter_value(A),
        ]
    };

    property
        .cases(128)
        .forall(some(step), matches_reference)
        .and_then(|| check_boundary_amounts(property, min_amount..=MAX_AMOUNT, sum_loses_precision))
}

/// R2: `replica_value` is the sum of that replica's increments, or 0 for an unknown replica.
pub fn gcounter_replica_value_counts_one_replica(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = (UNMERGED, UNMERGED, IDS).prop_map(|(slot, owner, id)| gcounter_replica_value(slot, owner, id));
    let step = prop_oneof![increment(UNMERGED, 0), read];

    let count_is_truncated = |amount| {
        vec![
            gcounter_increment_by(A, OWN_ID, amount),
            gcounter_replica_value(A, A, OWN_ID),
        ]
    };
    let similar_ids_share_a_count = SIMILAR.map(|slot| {
        vec![
            gcounter_increment(slot, OWN_ID),
            gcounter_replica_value(slot, slot, OWN_ID),
            gcounter_replica_value(slot, similar_to(slot), OWN_ID),
        ]
    });

    property
        .cases(128)
        .forall(some(step), matches_reference)
        .and_then(|| check_boundary_amounts(property, 0..=u64::MAX, count_is_truncated))
        .and_then(|| property.every(similar_ids_share_a_count, matches_reference))
}

/// R3: merging a `GCounter` keeps the larger count of each replica.
pub fn gcounter_merge_takes_the_larger_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    let min_amount = min_amount(property);
    let step = prop_oneof![2 => update(REPLICAS, min_amount), 1 => REPLICAS.prop_map(gcounter_value)];

    // A counter has no keys and no removals. In the histories, a removal adds 1 or 2 instead.
    let histories = critical_histories(property, |slot| gcounter_increment(slot, OWN_ID));
    let add_one = |slot, _key, _value| gcounter_increment(slot, OWN_ID);
    let add_amount = |slot, key, _value| gcounter_increment_by(slot, OWN_ID, key as u64 + 1);

    property
        .cases(128)
        .forall(some(step), illustrated(GCOUNTER, matches_reference))
        .and_then(|| histories.check(property, GCOUNTER, [add_one, add_amount], matches_reference))
        .and_then(|| check_boundary_amounts(property, min_amount..=MAX_AMOUNT, merge_compares_inexactly))
        .and_then(|| property.every(shrink::by_steps([merge_drops_ids(MANY)]), matches_reference))
        .and_then(|| property.burst(&merge_drops_ids(BURST), matches_reference))
}

/// Returns a script that merges three states of one count, in order and out of order: 1, then
/// `amount` more, then 1 more.
fn merge_compares_inexactly(amount: u64) -> Vec<Step> {
    vec![
        gcounter_increment(A, OWN_ID),
        gcounter_copy(A, OLD),
        gcounter_increment_by(A, OWN_ID, amount),
        gcounter_merge(B, OLD),
        gcounter_merge(B, A),
        gcounter_value(B),
        gcounter_increment(A, OWN_ID),
        gcounter_merge(B, A),
        gcounter_merge(B, OLD),
        gcounter_value(B),
    ]
}

/// Returns a script that merges a counter of `id_count` replica IDs with a smaller counter, in both
/// directions. Some counts of each side grow between the merges.
fn merge_drops_ids(id_count: u32) -> Vec<Step> {
    /// More IDs than a set of 64 bits holds.
    const FEW_IDS: u32 = 70;

    vec![
        gcounter_increment_many(A, id_count),
        gcounter_increment_many(B, FEW_IDS),
        gcounter_merge(B, A),
        gcounter_increment_many(B, FEW_IDS),
        gcounter_increment_many(A, PAST_8_BITS),
        gcounter_merge(A, B),
        gcounter_value(A),
        gcounter_value(B),
    ]
}

/// Fails a passing `verdict` if no kind of increment changes the value.
fn require_counting(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let writes = [gcounter_increment(A, OWN_ID), gcounter_increment_by(A, OWN_ID, 1)];
    require_a_new_value(property, verdict, &writes, &gcounter_value(A))
}

/// R11: the merge of two `GCounter` is commutative, associative and idempotent.
pub fn gcounter_merge_is_commutative_associative_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let min_amount = min_amount(property);
    let verdict = replicas::laws(property.cases(32), &GCOUNTER, some(update(REPLICAS, min_amount)));
    require_counting(property, verdict)
}

/// R11: `GCounter` replicas that have observed each other's increments have the same value.
pub fn gcounters_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    let min_amount = min_amount(property);
    let verdict = replicas::converges(property.cases(32), &GCOUNTER, |count| {
        some(update(0..count, min_amount))
    });
    require_counting(property, verdict)
}
