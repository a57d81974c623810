//! Checks of the counters. Each replica ID has one writer, so every count is determined.

use std::ops::{Range, RangeInclusive};

use ex03_protocol::{EMPTY_ID, SIMILAR, Script, Slot, Step, steps::*};
use judge::generators::boundary_values;
use judge::replicas::histories::{OLD, illustrated};
use judge::replicas::traffic::{REPLICAS, some};
use judge::replicas::{self, Replicas};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::progress::value_changes_after;
use crate::judge::{A, B, BURST, MANY, OWN_ID, PAST_8_BITS, SECOND_ID, critical_histories};

const GCOUNTER: Replicas<Script> = Replicas {
    copy: gcounter_copy,
    merge: gcounter_merge,
    look: |c| vec![gcounter_value(c)],
};
const PNCOUNTER: Replicas<Script> = Replicas {
    copy: pncounter_copy,
    merge: pncounter_merge,
    look: |c| vec![pncounter_value(c)],
};

/// Writes that leave a `GCounter` non-zero.
const COUNTED: [Step; 2] = [
    Step::gcounter_increment { c: A, name: OWN_ID },
    Step::gcounter_increment_by {
        c: A,
        name: OWN_ID,
        n: 1,
    },
];
/// Writes that leave a `PNCounter` non-zero.
const MOVED: [Step; 2] = [
    Step::pncounter_increment { c: A, name: OWN_ID },
    Step::pncounter_decrement_by {
        c: A,
        name: OWN_ID,
        n: 2,
    },
];

/// Each slot uses two replica IDs.
fn name() -> Range<u8> {
    0..2
}

/// Most amounts are small; some do not fit 32 bits.
fn amount(min: u64) -> impl Strategy<Value = u64> {
    prop_oneof![6 => min..5, 1 => Just(5_000_000_000)]
}

/// Returns the smallest amount that a critical check adds to a `GCounter`. That is 1 if adding 0
/// panics, because such a refusal loses no count.
fn min_amount(property: &mut PropertyRunner<Script>) -> u64 {
    let accepts_zero = property.returns(&[gcounter_increment_by(A, OWN_ID, 0)]);
    u64::from(!accepts_zero)
}

/// Like [`min_amount`], for a `PNCounter`.
fn min_signed_amount(property: &mut PropertyRunner<Script>) -> u64 {
    let probe = [
        pncounter_increment_by(A, OWN_ID, 0),
        pncounter_decrement_by(A, OWN_ID, 0),
    ];
    let accepts_zero = property.returns(&probe);
    u64::from(!accepts_zero)
}

fn updates(replicas: Range<Slot>, min: u64) -> impl Strategy<Value = Step> {
    prop_oneof![
        (replicas.clone(), name()).prop_map(|(c, name)| gcounter_increment(c, name)),
        (replicas, name(), amount(min)).prop_map(|(c, name, n)| gcounter_increment_by(c, name, n)),
    ]
}

/// R2: the value of a `GCounter` is the sum of all increments.
pub fn gcounter_value_is_the_sum(property: &mut PropertyRunner<Script>) -> Verdict {
    let min = min_amount(property);
    property
        .cases(128)
        .forall(
            some(prop_oneof![updates(0..2, min), (0..2_u8).prop_map(gcounter_value)]),
            matches_reference,
        )
        .and_then(|| {
            check_amounts(property, min..=u64::MAX - 2, |n| {
                vec![
                    gcounter_increment_by(A, OWN_ID, n),
                    gcounter_increment(A, OWN_ID),
                    gcounter_increment(A, SECOND_ID),
                    gcounter_value(A),
                ]
            })
        })
}

/// R2: `replica_value` is the sum of that replica's increments, or 0 for an unknown replica.
pub fn gcounter_replica_value_counts_one_replica(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = (0..2_u8, 0..2_u8, name()).prop_map(|(c, of, name)| gcounter_replica_value(c, of, name));
    property
        .cases(128)
        .forall(some(prop_oneof![updates(0..2, 0), read]), matches_reference)
        .and_then(|| {
            check_amounts(property, 0..=u64::MAX, |n| {
                vec![
                    gcounter_increment_by(A, OWN_ID, n),
                    gcounter_replica_value(A, A, OWN_ID),
                ]
            })
        })
        .and_then(|| {
            let script = |c| {
                vec![
                    gcounter_increment(c, OWN_ID),
                    gcounter_replica_value(c, c, OWN_ID),
                    gcounter_replica_value(c, c ^ 1, OWN_ID),
                ]
            };
            property.every(SIMILAR.map(script), matches_reference)
        })
}

/// R3: merging a `GCounter` keeps the larger count of each replica.
pub fn gcounter_merge_takes_the_larger_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    let min = min_amount(property);
    let histories = critical_histories(property, |c| gcounter_increment(c, OWN_ID));
    let read = REPLICAS.prop_map(gcounter_value);
    let script = some(prop_oneof![2 => GCOUNTER.among(REPLICAS, updates(REPLICAS, min)), 1 => read]);
    property
        .cases(128)
        .forall(script, illustrated(GCOUNTER, matches_reference))
        .and_then(|| {
            histories.check(
                property,
                GCOUNTER,
                [
                    |c, _, _| gcounter_increment(c, OWN_ID),
                    |c, n, _| gcounter_increment_by(c, OWN_ID, n as u64 + 1),
                ],
                matches_reference,
            )
        })
        .and_then(|| {
            check_amounts(property, min..=u64::MAX - 2, |n| {
                vec![
                    gcounter_increment(A, OWN_ID),
                    gcounter_copy(A, OLD),
                    gcounter_increment_by(A, OWN_ID, n),
                    gcounter_merge(B, OLD),
                    gcounter_merge(B, A),
                    gcounter_value(B),
                    gcounter_increment(A, OWN_ID),
                    gcounter_merge(B, A),
                    gcounter_merge(B, OLD),
                    gcounter_value(B),
                ]
            })
        })
        .and_then(|| property.every(shrink::by_steps([many_ids(MANY)]), matches_reference))
        .and_then(|| property.burst(&many_ids(BURST), matches_reference))
}

/// Returns a script that merges a counter of `count` replica IDs with a smaller one, in both
/// directions. Some counts of each side grow between the merges.
fn many_ids(count: u32) -> Vec<Step> {
    let few = 70;
    vec![
        gcounter_increment_many(A, count),
        gcounter_increment_many(B, few),
        gcounter_merge(B, A),
        gcounter_increment_many(B, few),
        gcounter_increment_many(A, PAST_8_BITS),
        gcounter_merge(A, B),
        gcounter_value(A),
        gcounter_value(B),
    ]
}

/// R11: the merge of two `GCounter` is commutative, associative and idempotent.
pub fn gcounter_merge_is_commutative_associative_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let min = min_amount(property);
    let verdict = replicas::laws(
        property.cases(32),
        &GCOUNTER,
        some(GCOUNTER.among(REPLICAS, updates(REPLICAS, min))),
    );
    property.require_progress(verdict, value_changes_after(&GCOUNTER, &COUNTED))
}

/// R11: `GCounter` replicas that have observed each other's increments have the same value.
pub fn gcounters_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    let min = min_amount(property);
    let verdict = replicas::converges(property.cases(32), &GCOUNTER, |count| {
        some(GCOUNTER.among(0..count, updates(0..count, min)))
    });
    property.require_progress(verdict, value_changes_after(&GCOUNTER, &COUNTED))
}

fn signed_update(replicas: Range<Slot>, min: u64) -> impl Strategy<Value = Step> {
    (replicas, name(), 0..4_u8, amount(min)).prop_map(|(c, name, way, n)| match way {
        0 => pncounter_increment(c, name),
        1 => pncounter_decrement(c, name),
        2 => pncounter_increment_by(c, name, n),
        _ => pncounter_decrement_by(c, name, n),
    })
}

/// R4: the value of a `PNCounter` is its increments minus its decrements.
pub fn pncounter_value_is_the_signed_sum(property: &mut PropertyRunner<Script>) -> Verdict {
    let min = min_signed_amount(property);
    let read = (0..2_u8).prop_map(pncounter_value);
    property
        .cases(128)
        .forall(some(prop_oneof![signed_update(0..2, min), read]), matches_reference)
        .and_then(|| {
            check_amounts(property, min..=(1 << 63) - 2, |n| {
                vec![
                    pncounter_decrement_by(A, OWN_ID, n),
                    pncounter_value(A),
                    pncounter_increment_by(A, SECOND_ID, n),
                    pncounter_increment(A, SECOND_ID),
                    pncounter_value(A),
                ]
            })
        })
}

/// R4: merging loses no increment and no decrement, and counts none of them twice.
pub fn pncounter_merge_keeps_increments_and_decrements(property: &mut PropertyRunner<Script>) -> Verdict {
    let min = min_signed_amount(property);
    let histories = critical_histories(property, |c| pncounter_increment(c, OWN_ID));
    let read = REPLICAS.prop_map(pncounter_value);
    // Longer scripts, because increments and decrements often cancel out.
    let script = vec(
        prop_oneof![2 => PNCOUNTER.among(REPLICAS, signed_update(REPLICAS, min)), 1 => read],
        8..32,
    );
    property
        .cases(128)
        .forall(script, illustrated(PNCOUNTER, matches_reference))
        .and_then(|| {
            histories.check(
                property,
                PNCOUNTER,
                [
                    |c, _, _| pncounter_increment(c, OWN_ID),
                    |c, _, _| pncounter_decrement(c, OWN_ID),
                ],
                matches_reference,
            )
        })
        .and_then(|| {
            check_amounts(property, min..=1 << 62, |n| {
                vec![
                    pncounter_decrement_by(A, OWN_ID, n),
                    pncounter_merge(B, A),
                    pncounter_decrement(A, OWN_ID),
                    pncounter_merge(B, A),
                    pncounter_value(B),
                ]
            })
        })
        .and_then(|| {
            // A version of 8 or 16 bits wraps around between two of the merges.
            let mut script = vec![pncounter_decrement_many(B, PAST_8_BITS)];
            for count in [200, 60, (1 << 16) - (1 << 8), 1] {
                script.extend([pncounter_repeat(A, count), pncounter_merge(B, A), pncounter_value(B)]);
            }
            script.extend([pncounter_merge(A, B), pncounter_value(A)]);
            property.burst(&script, matches_reference)
        })
        .and_then(|| {
            let script = [
                pncounter_decrement_many(A, BURST),
                pncounter_merge(B, A),
                pncounter_value(B),
            ];
            property.burst(&script, matches_reference)
        })
}

/// R4: a `PNCounter` accepts an amount of zero, and the empty replica ID.
pub fn pncounter_accepts_zero_and_the_empty_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |c| {
        vec![
            pncounter_value(c),
            pncounter_increment(c, OWN_ID),
            pncounter_increment_by(c, OWN_ID, 0),
            pncounter_decrement_by(c, OWN_ID, 0),
            pncounter_value(c),
        ]
    };
    property.every(shrink::by_steps([A, EMPTY_ID].map(script)), matches_reference)
}

/// R11: the merge of two `PNCounter` is commutative, associative and idempotent.
pub fn pncounter_merge_is_commutative_associative_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let min = min_signed_amount(property);
    let verdict = replicas::laws(
        property.cases(32),
        &PNCOUNTER,
        some(PNCOUNTER.among(REPLICAS, signed_update(REPLICAS, min))),
    );
    property.require_progress(verdict, value_changes_after(&PNCOUNTER, &MOVED))
}

/// R11: `PNCounter` replicas that have observed each other's changes have the same value.
pub fn pncounters_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    let min = min_signed_amount(property);
    let verdict = replicas::converges(property.cases(32), &PNCOUNTER, |count| {
        some(PNCOUNTER.among(0..count, signed_update(0..count, min)))
    });
    property.require_progress(verdict, value_changes_after(&PNCOUNTER, &MOVED))
}

/// Compares `script` with the reference for each boundary value of `amounts`.
fn check_amounts(
    property: &mut PropertyRunner<Script>,
    amounts: RangeInclusive<u64>,
    script: fn(u64) -> Vec<Step>,
) -> Verdict {
    property.every(boundary_values(amounts).into_iter().map(script), matches_reference)
}
