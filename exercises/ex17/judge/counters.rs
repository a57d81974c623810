//! Checks of `GCounter` and `PNCounter`. Each actor has one writer, so the statement determines
//! every count.

use std::ops::Range;

use ex17_protocol::{MAIN_ACTOR, Script, Slot, Step, steps::*};
use judge::replicas::histories::illustrated;
use judge::replicas::traffic::{REPLICAS, some};
use judge::replicas::{self, Replicas};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::corners::{gcounter_corners, pncounter_corners};
use crate::judge::{ACTOR_INDICES, HISTORIES, TWO_REPLICAS};

/// The index of a replica's second actor.
const SECOND_ACTOR: u8 = 1;

pub const GCOUNTER: Replicas<Script> = Replicas {
    copy: gcounter_copy,
    merge: gcounter_merge,
    look: |slot| vec![gcounter_read(slot)],
};
const PNCOUNTER: Replicas<Script> = Replicas {
    copy: pncounter_copy,
    merge: pncounter_merge,
    look: |slot| vec![pncounter_read(slot)],
};

/// Generates an increment of one of the `GCounter`s in `slots`.
fn increment(slots: Range<Slot>) -> impl Strategy<Value = Step> {
    (slots, ACTOR_INDICES).prop_map(|(slot, actor_index)| gcounter_inc(slot, actor_index))
}

/// Generates an increment, a merge or a message among the `GCounter`s in `slots`.
fn gcounter_change(slots: Range<Slot>) -> impl Strategy<Value = Step> {
    GCOUNTER.among(slots.clone(), increment(slots))
}

/// R3: `GCounter::read` returns the number of calls of `inc`, over all actors.
pub fn gcounter_reads_the_sum(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = TWO_REPLICAS.prop_map(gcounter_read);
    let scripts = some(prop_oneof![increment(TWO_REPLICAS), read]);
    property.cases(48).forall(scripts, matches_reference)
}

/// R3, R17: `GCounter::merge` keeps the larger count of each actor, and `read` returns their sum.
pub fn gcounter_merge_keeps_the_larger_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = REPLICAS.prop_map(gcounter_read);
    let scripts = some(prop_oneof![2 => gcounter_change(REPLICAS), 1 => read]);
    let predicate = illustrated(GCOUNTER, matches_reference);

    // A `GCounter` has no removals, so a history has the increments of a second actor instead.
    let write = |slot, _key, _number| gcounter_inc(slot, MAIN_ACTOR);
    let other_write = |slot, _key, _number| gcounter_inc(slot, SECOND_ACTOR);

    let verdict = property.cases(96).forall(scripts, &predicate);
    verdict
        .and_then(|| HISTORIES.check(property, GCOUNTER, [write, other_write], matches_reference))
        .and_then(|| replicas::laws(property.cases(16), &GCOUNTER, some(gcounter_change(REPLICAS))))
        .and_then(|| replicas::converges(property.cases(16), &GCOUNTER, |count| some(gcounter_change(0..count))))
        .and_then(|| gcounter_corners(property))
}

/// Generates an increment or a decrement of one of the `PNCounter`s in `slots`.
fn signed_update(slots: Range<Slot>) -> impl Strategy<Value = Step> {
    (slots, ACTOR_INDICES, any::<bool>()).prop_map(|(slot, actor_index, is_increment)| {
        if is_increment {
            pncounter_inc(slot, actor_index)
        } else {
            pncounter_dec(slot, actor_index)
        }
    })
}

/// Generates an update, a merge or a message among the `PNCounter`s in `slots`.
fn pncounter_change(slots: Range<Slot>) -> impl Strategy<Value = Step> {
    PNCOUNTER.among(slots.clone(), signed_update(slots))
}

/// R4: `PNCounter::read` returns the increments minus the decrements.
pub fn pncounter_reads_the_signed_sum(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = TWO_REPLICAS.prop_map(pncounter_read);
    let scripts = some(prop_oneof![signed_update(TWO_REPLICAS), read]);
    property.cases(48).forall(scripts, matches_reference)
}

/// R4, R17: `PNCounter::read` counts each `inc` and each `dec` once, also after `merge`.
pub fn pncounter_merge_keeps_increments_and_decrements(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = REPLICAS.prop_map(pncounter_read);
    // The scripts are longer than usual, because increments and decrements often cancel out.
    let scripts = vec(prop_oneof![2 => pncounter_change(REPLICAS), 1 => read], 8..32);
    let predicate = illustrated(PNCOUNTER, matches_reference);

    let write = |slot, _key, _number| pncounter_inc(slot, MAIN_ACTOR);
    let remove = |slot, _key, _number| pncounter_dec(slot, MAIN_ACTOR);

    let verdict = property.cases(96).forall(scripts, &predicate);
    verdict
        .and_then(|| HISTORIES.check(property, PNCOUNTER, [write, remove], matches_reference))
        .and_then(|| replicas::laws(property.cases(16), &PNCOUNTER, some(pncounter_change(REPLICAS))))
        .and_then(|| replicas::converges(property.cases(16), &PNCOUNTER, |count| some(pncounter_change(0..count))))
        .and_then(|| pncounter_corners(property))
}
