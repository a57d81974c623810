//! Checks of `GCounter` and `PNCounter`. Each actor has one writer, so the statement determines
//! every count.

use std::ops::Range;

use ex17_protocol::{Script, Slot, Step, steps::*};
use judge::replicas::histories::illustrated;
use judge::replicas::traffic::{REPLICAS, some};
use judge::replicas::{self, Replicas};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::bursts::{check_gcounter_actors, check_pncounter_actors};
use crate::judge::{HISTORIES, READER, WRITER};

/// Successive numbers of updates. Their sum passes the limit of an `i8`, a `u8` and then a `u16`.
const ROUNDS: [u32; 4] = [200, 60, 65_280, 1];

const GCOUNTER: Replicas<Script> = Replicas {
    copy: gcounter_copy,
    merge: gcounter_merge,
    look: |c| vec![gcounter_read(c)],
};
const PNCOUNTER: Replicas<Script> = Replicas {
    copy: pncounter_copy,
    merge: pncounter_merge,
    look: |c| vec![pncounter_read(c)],
};

/// Selects one of the two actors that each replica writes as.
fn name() -> Range<u8> {
    0..2
}

fn updates(replicas: Range<Slot>) -> impl Strategy<Value = Step> {
    (replicas, name()).prop_map(|(c, name)| gcounter_inc(c, name))
}

/// R3: a `GCounter` reads the total number of increments.
pub fn gcounter_reads_the_sum(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = (0..2_u8).prop_map(gcounter_read);
    property
        .cases(96)
        .forall(some(prop_oneof![updates(0..2), read]), matches_reference)
}

/// R3: merging a `GCounter` keeps the larger count of each actor.
pub fn gcounter_merge_keeps_the_larger_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = REPLICAS.prop_map(gcounter_read);
    let script = some(prop_oneof![2 => GCOUNTER.among(REPLICAS, updates(REPLICAS)), 1 => read]);
    property
        .cases(96)
        .forall(script, illustrated(GCOUNTER, matches_reference))
        .and_then(|| {
            HISTORIES.check(
                property,
                GCOUNTER,
                [|c, _, _| gcounter_inc(c, 0), |c, _, _| gcounter_inc(c, 1)],
                matches_reference,
            )
        })
        .and_then(|| {
            let round = |count| {
                [
                    gcounter_inc_many(WRITER, count),
                    gcounter_merge(READER, WRITER),
                    gcounter_read(READER),
                ]
            };
            property.every(
                shrink::never([ROUNDS.map(round).concat()]),
                illustrated(GCOUNTER, matches_reference),
            )
        })
        .and_then(|| {
            let mut script: Vec<_> = (0..=u8::MAX).map(|name| gcounter_inc(WRITER, name)).collect();
            script.extend([
                gcounter_inc(READER, 0),
                gcounter_merge(READER, WRITER),
                gcounter_read(READER),
            ]);
            property.every(vec![script], matches_reference)
        })
        .and_then(|| check_gcounter_actors(property))
}

/// R18: the merge of two `GCounter` is commutative, associative and idempotent.
pub fn gcounter_merge_obeys_the_laws(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::laws(
        property.cases(16),
        &GCOUNTER,
        some(GCOUNTER.among(REPLICAS, updates(REPLICAS))),
    )
}

/// R18: `GCounter` replicas that have observed each other's increments read the same.
pub fn gcounters_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::converges(property.cases(16), &GCOUNTER, |count| {
        some(GCOUNTER.among(0..count, updates(0..count)))
    })
}

fn signed_update(replicas: Range<Slot>) -> impl Strategy<Value = Step> {
    (replicas, name(), any::<bool>()).prop_map(|(c, name, is_up)| {
        let count = if is_up { pncounter_inc } else { pncounter_dec };
        count(c, name)
    })
}

/// R4: a `PNCounter` reads its increments minus its decrements.
pub fn pncounter_reads_the_signed_sum(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = (0..2_u8).prop_map(pncounter_read);
    property
        .cases(96)
        .forall(some(prop_oneof![signed_update(0..2), read]), matches_reference)
}

/// R4: merging loses no increment and no decrement, and counts none of them twice.
pub fn pncounter_merge_keeps_increments_and_decrements(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = REPLICAS.prop_map(pncounter_read);
    // Longer scripts, because increments and decrements often cancel out.
    let script = vec(
        prop_oneof![2 => PNCOUNTER.among(REPLICAS, signed_update(REPLICAS)), 1 => read],
        8..32,
    );
    property
        .cases(96)
        .forall(script, illustrated(PNCOUNTER, matches_reference))
        .and_then(|| {
            HISTORIES.check(
                property,
                PNCOUNTER,
                [|c, _, _| pncounter_inc(c, 0), |c, _, _| pncounter_dec(c, 0)],
                matches_reference,
            )
        })
        .and_then(|| {
            let round = |count| {
                [
                    pncounter_dec_many(WRITER, count),
                    pncounter_merge(READER, WRITER),
                    pncounter_read(READER),
                ]
            };
            property.every(
                shrink::never([ROUNDS.map(round).concat()]),
                illustrated(PNCOUNTER, matches_reference),
            )
        })
        .and_then(|| {
            let mut script: Vec<_> = (0..=u8::MAX).map(|name| pncounter_inc(WRITER, name)).collect();
            script.extend([
                pncounter_inc(READER, 0),
                pncounter_merge(READER, WRITER),
                pncounter_read(READER),
            ]);
            property.every(vec![script], matches_reference)
        })
        .and_then(|| check_pncounter_actors(property))
}

/// R18: the merge of two `PNCounter` is commutative, associative and idempotent.
pub fn pncounter_merge_obeys_the_laws(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::laws(
        property.cases(16),
        &PNCOUNTER,
        some(PNCOUNTER.among(REPLICAS, signed_update(REPLICAS))),
    )
}

/// R18: `PNCounter` replicas that have observed each other's changes read the same.
pub fn pncounters_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::converges(property.cases(16), &PNCOUNTER, |count| {
        some(PNCOUNTER.among(0..count, signed_update(0..count)))
    })
}
