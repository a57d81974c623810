//! Checks of `PNCounter`. Each replica ID has one writer, so every count is determined.

use std::ops::Range;

use ex03_protocol::{EMPTY_ID, Script, Slot, Step, steps::*};
use judge::replicas::histories::illustrated;
use judge::replicas::traffic::{REPLICAS, some};
use judge::replicas::{self, Replicas};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::amounts::{IDS, OWN_ID, SECOND_ID, amount, check_boundary_amounts, smallest_accepted_amount};
use crate::judge::progress::require_a_new_value;
use crate::judge::{A, B, BURST, PAST_8_BITS, UNMERGED, critical_histories};

const PNCOUNTER: Replicas<Script> = Replicas {
    copy: pncounter_copy,
    merge: pncounter_merge,
    look: |slot| vec![pncounter_value(slot)],
};

/// The largest amount that still fits in an `i64` after one more step.
const MAX_AMOUNT: u64 = i64::MAX as u64 - 1;
/// The largest amount that is merged: half of the range of an `i64`.
const MAX_MERGED_AMOUNT: u64 = 1 << 62;

/// Returns the smallest amount that a critical check adds or subtracts.
fn min_amount(property: &mut PropertyRunner<Script>) -> u64 {
    let adding_zero = [
        pncounter_increment_by(A, OWN_ID, 0),
        pncounter_decrement_by(A, OWN_ID, 0),
    ];
    smallest_accepted_amount(property, &adding_zero)
}

/// Generates an increment or a decrement of one of the `counters`, by 1 or by at least
/// `min_amount`.
fn write(counters: Range<Slot>, min_amount: u64) -> impl Strategy<Value = Step> {
    (counters, IDS, amount(min_amount)).prop_flat_map(|(slot, id, amount)| {
        prop_oneof![
            Just(pncounter_increment(slot, id)),
            Just(pncounter_decrement(slot, id)),
            Just(pncounter_increment_by(slot, id, amount)),
            Just(pncounter_decrement_by(slot, id, amount)),
        ]
    })
}

/// Generates a write, a merge or a message among `counters`.
fn update(counters: Range<Slot>, min_amount: u64) -> impl Strategy<Value = Step> {
    PNCOUNTER.among(counters.clone(), write(counters, min_amount))
}

/// R4: the value of a `PNCounter` is its increments minus its decrements.
pub fn pncounter_value_is_the_signed_sum(property: &mut PropertyRunner<Script>) -> Verdict {
    let min_amount = min_amount(property);
    let step = prop_oneof![write(UNMERGED, min_amount), UNMERGED.prop_map(pncounter_value)];

    let difference_loses_precision = |amount| {
        vec![
            pncounter_decrement_by(A, OWN_ID, amount),
            pncounter_value(A),
            pncounter_increment_by(A, SECOND_ID, amount),
            pncounter_increment(A, SECOND_ID),
            pncounter_value(A),
        ]
    };

    property
        .cases(128)
        .forall(some(step), matches_reference)
        .and_then(|| check_boundary_amounts(property, min_amount..=MAX_AMOUNT, difference_loses_precision))
}

/// R4: merging loses no increment and no decrement, and counts none of them twice.
pub fn pncounter_merge_keeps_increments_and_decrements(property: &mut PropertyRunner<Script>) -> Verdict {
    let min_amount = min_amount(property);
    let step = prop_oneof![2 => update(REPLICAS, min_amount), 1 => REPLICAS.prop_map(pncounter_value)];
    // The scripts are longer than usual, because increments and decrements often cancel out.
    let scripts = vec(step, 8..32);

    // In the histories, a write is an increment and a removal is a decrement.
    let histories = critical_histories(property, |slot| pncounter_increment(slot, OWN_ID));
    let increment = |slot, _key, _value| pncounter_increment(slot, OWN_ID);
    let decrement = |slot, _key, _value| pncounter_decrement(slot, OWN_ID);

    let merge_drops_ids = [
        pncounter_decrement_many(A, BURST),
        pncounter_merge(B, A),
        pncounter_value(B),
    ];

    property
        .cases(128)
        .forall(scripts, illustrated(PNCOUNTER, matches_reference))
        .and_then(|| histories.check(property, PNCOUNTER, [increment, decrement], matches_reference))
        .and_then(|| check_boundary_amounts(property, min_amount..=MAX_MERGED_AMOUNT, merge_compares_inexactly))
        .and_then(|| property.burst(&version_wraps_around(), matches_reference))
        .and_then(|| property.burst(&merge_drops_ids, matches_reference))
}

/// Returns a script that merges a count of `amount` decrements, and then a count of one more.
fn merge_compares_inexactly(amount: u64) -> Vec<Step> {
    vec![
        pncounter_decrement_by(A, OWN_ID, amount),
        pncounter_merge(B, A),
        pncounter_decrement(A, OWN_ID),
        pncounter_merge(B, A),
        pncounter_value(B),
    ]
}

/// Returns a script in which a version number of 8 or 16 bits wraps around between two merges.
fn version_wraps_around() -> Vec<Step> {
    const BELOW_8_BITS: u32 = 200;
    const JUST_PAST_16_BITS: u32 = (1 << 16) + 4;

    let mut script = vec![pncounter_decrement_many(B, PAST_8_BITS)];

    let mut increments = 0;
    for total in [BELOW_8_BITS, PAST_8_BITS, JUST_PAST_16_BITS, JUST_PAST_16_BITS + 1] {
        script.extend([
            pncounter_repeat(A, total - increments),
            pncounter_merge(B, A),
            pncounter_value(B),
        ]);
        increments = total;
    }

    script.extend([pncounter_merge(A, B), pncounter_value(A)]);
    script
}

/// R4: a `PNCounter` accepts an amount of zero, and the empty replica ID.
pub fn pncounter_accepts_zero_and_the_empty_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [A, EMPTY_ID].map(|slot| {
        vec![
            pncounter_value(slot),
            pncounter_increment(slot, OWN_ID),
            pncounter_increment_by(slot, OWN_ID, 0),
            pncounter_decrement_by(slot, OWN_ID, 0),
            pncounter_value(slot),
        ]
    });
    property.every(shrink::by_steps(scripts), matches_reference)
}

/// Fails a passing `verdict` if neither an increment nor a decrement changes the value.
fn require_counting(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let writes = [pncounter_increment(A, OWN_ID), pncounter_decrement_by(A, OWN_ID, 2)];
    require_a_new_value(property, verdict, &writes, &pncounter_value(A))
}

/// R11: the merge of two `PNCounter` is commutative, associative and idempotent.
pub fn pncounter_merge_is_commutative_associative_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let min_amount = min_amount(property);
    let verdict = replicas::laws(property.cases(32), &PNCOUNTER, some(update(REPLICAS, min_amount)));
    require_counting(property, verdict)
}

/// R11: `PNCounter` replicas that have observed each other's changes have the same value.
pub fn pncounters_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    let min_amount = min_amount(property);
    let verdict = replicas::converges(property.cases(32), &PNCOUNTER, |count| {
        some(update(0..count, min_amount))
    });
    require_counting(property, verdict)
}
