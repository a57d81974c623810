//! Checks of `GCounter` and `PNCounter`. Each actor has one writer, so the statement determines
//! every count.

use std::ops::Range;

use ex17_protocol::{MAIN_ACTOR, Script, Slot, Step, steps::*};
use judge::replicas::histories::illustrated;
use judge::replicas::traffic::{REPLICAS, some};
use judge::replicas::{self, Replicas};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::bursts::{check_gcounter_actors, check_pncounter_actors};
use crate::judge::{ACTOR_INDICES, HISTORIES, READER, TWO_REPLICAS, WRITER};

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

/// R3: a `GCounter` reads the total number of increments.
pub fn gcounter_reads_the_sum(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = TWO_REPLICAS.prop_map(gcounter_read);
    let scripts = some(prop_oneof![increment(TWO_REPLICAS), read]);
    property.cases(96).forall(scripts, matches_reference)
}

/// R3: merging a `GCounter` keeps the larger count of each actor.
pub fn gcounter_merge_keeps_the_larger_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = REPLICAS.prop_map(gcounter_read);
    let scripts = some(prop_oneof![2 => gcounter_change(REPLICAS), 1 => read]);
    let predicate = illustrated(GCOUNTER, matches_reference);

    // A `GCounter` has no removals, so a history has the increments of a second actor instead.
    let write = |slot, _key, _number| gcounter_inc(slot, MAIN_ACTOR);
    let other_write = |slot, _key, _number| gcounter_inc(slot, SECOND_ACTOR);

    let count_wraps = high_counts(&GCOUNTER, gcounter_inc_many);
    let merge_drops_actors = many_actors(&GCOUNTER, gcounter_inc);

    let verdict = property.cases(96).forall(scripts, &predicate);
    verdict
        .and_then(|| HISTORIES.check(property, GCOUNTER, [write, other_write], matches_reference))
        .and_then(|| property.every(shrink::never([count_wraps]), &predicate))
        .and_then(|| property.every([merge_drops_actors], matches_reference))
        .and_then(|| check_gcounter_actors(property))
}

/// R18: the merge of two `GCounter` is commutative, associative and idempotent.
pub fn gcounter_merge_obeys_the_laws(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::laws(property.cases(16), &GCOUNTER, some(gcounter_change(REPLICAS)))
}

/// R18: `GCounter` replicas that have observed each other's increments read the same.
pub fn gcounters_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::converges(property.cases(16), &GCOUNTER, |count| some(gcounter_change(0..count)))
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

/// R4: a `PNCounter` reads its increments minus its decrements.
pub fn pncounter_reads_the_signed_sum(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = TWO_REPLICAS.prop_map(pncounter_read);
    let scripts = some(prop_oneof![signed_update(TWO_REPLICAS), read]);
    property.cases(96).forall(scripts, matches_reference)
}

/// R4: merging loses no increment and no decrement, and counts none of them twice.
pub fn pncounter_merge_keeps_increments_and_decrements(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = REPLICAS.prop_map(pncounter_read);
    // The scripts are longer than usual, because increments and decrements often cancel out.
    let scripts = vec(prop_oneof![2 => pncounter_change(REPLICAS), 1 => read], 8..32);
    let predicate = illustrated(PNCOUNTER, matches_reference);

    let write = |slot, _key, _number| pncounter_inc(slot, MAIN_ACTOR);
    let remove = |slot, _key, _number| pncounter_dec(slot, MAIN_ACTOR);

    let count_wraps = high_counts(&PNCOUNTER, pncounter_dec_many);
    let merge_drops_actors = many_actors(&PNCOUNTER, pncounter_inc);

    let verdict = property.cases(96).forall(scripts, &predicate);
    verdict
        .and_then(|| HISTORIES.check(property, PNCOUNTER, [write, remove], matches_reference))
        .and_then(|| property.every(shrink::never([count_wraps]), &predicate))
        .and_then(|| property.every([merge_drops_actors], matches_reference))
        .and_then(|| check_pncounter_actors(property))
}

/// R18: the merge of two `PNCounter` is commutative, associative and idempotent.
pub fn pncounter_merge_obeys_the_laws(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::laws(property.cases(16), &PNCOUNTER, some(pncounter_change(REPLICAS)))
}

/// R18: `PNCounter` replicas that have observed each other's changes read the same.
pub fn pncounters_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::converges(property.cases(16), &PNCOUNTER, |count| some(pncounter_change(0..count)))
}

/// Returns a script in which one actor's count passes the limits of an `i8`, a `u8` and a `u16`.
/// Another replica merges and reads after each round. `update_many` builds the step that updates a
/// slot a number of times.
fn high_counts(counter: &Replicas<Script>, update_many: fn(Slot, u32) -> Step) -> Vec<Step> {
    const UPDATES_PER_ROUND: [u32; 4] = [200, 60, 65_280, 1];

    let mut script = Vec::new();
    for updates in UPDATES_PER_ROUND {
        script.push(update_many(WRITER, updates));
        script.push((counter.merge)(READER, WRITER));
        script.extend((counter.look)(READER));
    }
    script
}

/// Returns a script in which a replica with one actor merges a replica with 256 actors, and is
/// read. `increment` builds a step from a slot and the index of an actor.
fn many_actors(counter: &Replicas<Script>, increment: fn(Slot, u8) -> Step) -> Vec<Step> {
    let mut script = Vec::new();
    for actor_index in 0..=u8::MAX {
        script.push(increment(WRITER, actor_index));
    }

    script.push(increment(READER, MAIN_ACTOR));
    script.push((counter.merge)(READER, WRITER));
    script.extend((counter.look)(READER));
    script
}
