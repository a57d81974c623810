//! Checks of `Orswot`. The causal history determines every answer, so dots are never inspected.
//!
//! A panic on the removal of an absent element does no harm, so critical checks use
//! `orswot_try_remove`.

use std::ops::Range;

use ex17_protocol::{Response, Script, Slot, Step, steps::*};
use judge::replicas::histories::{KEYS, OLD, illustrated};
use judge::replicas::traffic::{MESSAGES, REPLICAS, pairs, plays_by_the_rules, some, some_meetings};
use judge::replicas::{self, Presence, Replicas};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{prelude::*, sample::select};

use crate::judge::bursts::{check_orswot_elements, check_orswot_removals};
use crate::judge::{HISTORIES, MANY, READER, THIRD, WRITER};

/// More additions of one element than a `u8` counts.
const REPEATS: usize = 260;

const ORSWOT: Replicas<Script> = Replicas {
    copy: orswot_copy,
    merge: orswot_merge,
    look: |c| ["x", "y"].map(|value| orswot_contains(c, value.into())).to_vec(),
};

/// Generates mostly the same value, so that replicas add and remove it concurrently.
fn value() -> impl Strategy<Value = String> {
    select(vec!["x", "x", "x", "y"]).prop_map(str::to_owned)
}

fn query(c: Slot) -> Step {
    orswot_contains(c, "x".to_owned())
}

fn writing(sets: Range<Slot>) -> impl Strategy<Value = Step> {
    writing_with(sets, orswot_try_remove)
}

fn writing_with(sets: Range<Slot>, remove: fn(Slot, String) -> Step) -> impl Strategy<Value = Step> {
    let adding = (sets.clone(), value(), 0..2_u8).prop_map(|(c, value, name)| orswot_add(c, value, name));
    let removing = (sets, value()).prop_map(move |(c, value)| remove(c, value));
    prop_oneof![3 => adding, 2 => removing]
}

/// Generates merges from both other replicas, followed by a query.
fn merges_from_both() -> impl Strategy<Value = Vec<Step>> {
    pairs(REPLICAS).prop_map(|(c, first)| {
        let second = REPLICAS.sum::<Slot>() - c - first;
        vec![orswot_merge(c, first), orswot_merge(c, second), query(c)]
    })
}

/// Generates the slot of a replica or of a message.
fn observed() -> impl Strategy<Value = Slot> {
    prop_oneof![4 => REPLICAS, 1 => MESSAGES]
}

/// R6: an `Orswot` contains exactly the elements that were added and not removed since.
pub fn an_orswot_contains_what_was_added_and_not_removed(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = (0..2_u8, value()).prop_map(|(c, value)| orswot_contains(c, value));
    property.cases(128).forall(
        some(prop_oneof![writing_with(0..2, orswot_remove), read]),
        matches_reference,
    )
}

/// R6: `iter` gives each value once, however often it was added.
pub fn an_orswot_lists_each_value_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = (0..2_u8).prop_map(orswot_values);
    property
        .cases(96)
        .forall(some(prop_oneof![writing(0..2), read]), matches_reference)
}

/// R7: a removal from an `Orswot` cancels exactly the additions that its replica has observed, so a
/// concurrent addition wins.
pub fn orswot_add_wins_over_a_concurrent_remove(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => writing(REPLICAS), 2 => ORSWOT.merging(REPLICAS), 1 => REPLICAS.prop_map(query)];
    let script = some_meetings(step, ORSWOT.meeting(REPLICAS, query));
    property
        .cases(128)
        .forall(script, illustrated(ORSWOT, observed_remove))
        .and_then(|| HISTORIES.check(property, MEMBERSHIP, [insert_key, remove_key], observed_remove))
        .and_then(|| {
            let add = orswot_add(WRITER, "x".into(), 0);
            let mut script = vec![add.clone(); REPEATS];
            script.extend([
                orswot_merge(READER, WRITER),
                orswot_try_remove(READER, "x".into()),
                orswot_merge(READER, WRITER),
                query(READER),
                add,
                orswot_merge(READER, WRITER),
                query(READER),
            ]);
            property.every(vec![script], illustrated(ORSWOT, observed_remove))
        })
        .and_then(|| check_orswot_elements(property))
}

/// R7: merging an old state into an `Orswot` does not restore a removed element.
pub fn orswot_merge_does_not_restore_removed_elements(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        4 => ORSWOT.among(REPLICAS, writing(REPLICAS)),
        1 => ORSWOT.messages(REPLICAS),
        1 => observed().prop_map(query),
    ];
    let meetings = prop_oneof![ORSWOT.meeting(REPLICAS, query), merges_from_both()];
    property
        .cases(192)
        .forall(some_meetings(step, meetings), illustrated(ORSWOT, observed_remove))
        .and_then(|| HISTORIES.check(property, MEMBERSHIP, [insert_key, remove_key], observed_remove))
        .and_then(|| {
            let script = long_history(|c| orswot_count(c, MANY));
            property.every(shrink::never([&script]), illustrated(ORSWOT, matches_reference))
        })
        .and_then(|| check_orswot_removals(property))
}

/// R7: after a merge, `Orswot::iter` returns each present element once.
pub fn merged_orswot_lists_each_element_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![4 => ORSWOT.among(REPLICAS, writing(REPLICAS)), 1 => observed().prop_map(orswot_values)];
    let script = some_meetings(step, ORSWOT.meeting(REPLICAS, orswot_values));
    property
        .cases(128)
        .forall(script, illustrated(ORSWOT, observed_remove))
        .and_then(|| HISTORIES.check(property, LISTING, [insert_key, remove_key], matches_reference))
        .and_then(|| {
            property.every(
                shrink::never([long_history(orswot_values)]),
                illustrated(ORSWOT, matches_reference),
            )
        })
}

/// Returns a script in which an old state arrives after the removal of many elements.
fn long_history(read: fn(Slot) -> Step) -> Vec<Step> {
    let kept = 2;
    let added_again = 2;
    vec![
        orswot_add_many(WRITER, MANY),
        orswot_copy(WRITER, OLD),
        orswot_merge(READER, WRITER),
        read(READER),
        orswot_remove_many(READER, MANY - kept),
        orswot_merge(THIRD, READER),
        orswot_merge(THIRD, OLD),
        read(THIRD),
        orswot_add_many(WRITER, added_again),
        orswot_merge(WRITER, THIRD),
        orswot_merge(WRITER, OLD),
        read(WRITER),
    ]
}

/// Compares each query with a model of the observed additions and removals.
fn observed_remove(case: &Case<'_, Script>) -> Result<(), Violation> {
    let written = |step: &Step| match step {
        Step::orswot_add { c, .. } | Step::orswot_try_remove { c, .. } => Some((*c, false)),
        Step::orswot_copy { copy, .. } => Some((*copy, true)),
        _ => None,
    };
    if !plays_by_the_rules(written, case.steps().map(|(_, step, _)| step)) {
        return Ok(());
    }
    let mut sets = Presence::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::orswot_add { c, value, .. }, _) => sets.insert(at, *c, value),
            (Step::orswot_try_remove { c, value }, _) => sets.remove(at, *c, value),
            (Step::orswot_merge { c, other }, _) => sets.merge(*c, *other),
            (Step::orswot_copy { c, copy }, _) => sets.copy(*c, *copy),
            (Step::orswot_contains { c, value }, Response::orswot_contains(answer)) => {
                sets.contains(at, *c, value, *answer)?;
            }
            (Step::orswot_values { c }, Response::orswot_values(values)) => {
                sets.all(at, *c, values, |there| values.iter().eq(there.iter()))?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// R18: the merge of two `Orswot` is commutative, associative and idempotent.
pub fn orswot_merge_obeys_the_laws(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::laws(
        property.cases(40),
        &ORSWOT,
        some(ORSWOT.among(REPLICAS, writing(REPLICAS))),
    )
}

/// R18: `Orswot` replicas that have observed each other's changes have the same values.
pub fn orswots_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::converges(property.cases(40), &ORSWOT, |count| {
        some(ORSWOT.among(0..count, writing(0..count)))
    })
}

fn insert_key(c: Slot, key: usize, _: u32) -> Step {
    orswot_add(c, KEYS[key].into(), 0)
}

fn remove_key(c: Slot, key: usize, _: u32) -> Step {
    orswot_try_remove(c, KEYS[key].into())
}

/// Reads replicas through `iter`.
const LISTING: Replicas<Script> = Replicas {
    look: |c| vec![orswot_values(c)],
    ..ORSWOT
};

/// Reads the two elements that have the same hash.
const MEMBERSHIP: Replicas<Script> = Replicas {
    look: |c| KEYS.map(|key| orswot_contains(c, key.into())).to_vec(),
    ..ORSWOT
};
