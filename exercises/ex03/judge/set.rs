//! Checks of `ORSet`. The causal history determines every answer, so tags are never inspected.

use std::ops::Range;

use ex03_protocol::{Response, Script, Slot, Step, steps::*};
use judge::replicas::histories::{KEYS, OLD, Writer, illustrated};
use judge::replicas::traffic::{MESSAGES, REPLICAS, plays_by_the_rules, some, some_meetings};
use judge::replicas::{self, Presence, Replicas};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{prelude::*, sample::select};

use crate::judge::progress::non_empty_after;
use crate::judge::tombstones::{CHURN, REMOVED, require_none_restored};
use crate::judge::{A, B, BURST, C, HISTORIES, MANY, PAST_8_BITS, critical_histories};

const SET: Replicas<Script> = Replicas {
    copy: set_copy,
    merge: set_merge,
    look: |c| ["x", "y"].map(|value| set_contains(c, value.into())).to_vec(),
};

/// The distance between the values that a burst looks up. A lookup may take linear time.
const SAMPLE_STRIDE: usize = 47;

/// Builds the step that removes a value.
type Remove = fn(Slot, String) -> Step;

/// Returns whether removing an absent value returns. A panic there loses no insertion, so the
/// critical checks then leave such removals out.
fn removes_absent_values(property: &mut PropertyRunner<Script>) -> bool {
    let remove = || set_remove(A, "x".into());
    let script = [remove(), set_insert(A, "x".into()), remove(), remove()];
    property.returns(&script)
}

fn removal(of_absent_values: bool) -> Remove {
    if of_absent_values {
        set_remove
    } else {
        set_remove_present
    }
}

/// Generates mostly the same value, so that replicas insert and remove it concurrently.
fn value() -> impl Strategy<Value = String> {
    select(vec!["x", "x", "x", "y"]).prop_map(str::to_owned)
}

/// Generates a two-way merge followed by a query of both replicas.
fn meetings() -> impl Strategy<Value = Vec<Step>> {
    SET.meeting(REPLICAS, |c| set_contains(c, "x".to_owned()))
}

fn inserting(sets: Range<Slot>) -> impl Strategy<Value = Step> {
    (sets, value()).prop_map(|(c, value)| set_insert(c, value))
}

fn removing(sets: Range<Slot>, remove: Remove) -> impl Strategy<Value = Step> {
    (sets, value()).prop_map(move |(c, value)| remove(c, value))
}

fn writing(sets: Range<Slot>, remove: Remove) -> impl Strategy<Value = Step> {
    prop_oneof![3 => inserting(sets.clone()), 2 => removing(sets, remove)]
}

/// Generates merges from both other replicas, followed by a query.
fn merges_from_both() -> impl Strategy<Value = Vec<Step>> {
    (REPLICAS, 1..3_u8).prop_map(|(c, further)| {
        let [first, second] = [further, 3 - further].map(|further| (c + further) % REPLICAS.end);
        vec![
            set_merge(c, first),
            set_merge(c, second),
            set_contains(c, "x".to_owned()),
        ]
    })
}

/// Generates the slot of a replica or of a message in transit.
fn observed() -> impl Strategy<Value = Slot> {
    prop_oneof![4 => REPLICAS, 1 => MESSAGES]
}

/// R7: a set contains exactly the values that were inserted and not removed since.
pub fn a_set_contains_what_was_inserted(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = (0..2_u8, value()).prop_map(|(c, value)| set_contains(c, value));
    property
        .cases(128)
        .forall(some(prop_oneof![writing(0..2, set_remove), read]), matches_reference)
}

/// R7: `remove` returns true exactly if the value was present.
pub fn set_remove_returns_whether_the_value_was_present(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(128)
        .forall(some(writing(0..2, set_remove)), matches_reference)
}

/// R7: `values`, `len` and `is_empty` count each value once, however often it was inserted.
pub fn a_set_lists_each_value_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = prop_oneof![
        (0..2_u8).prop_map(set_values),
        (0..2_u8).prop_map(set_len),
        (0..2_u8).prop_map(set_is_empty),
    ];
    property
        .cases(128)
        .forall(some(prop_oneof![writing(0..2, set_remove), read]), matches_reference)
        .and_then(|| {
            property.every(
                shrink::never([[
                    set_insert_many(A, 300),
                    set_insert_many(A, 70),
                    set_len(A),
                    set_values(A),
                ]]),
                matches_reference,
            )
        })
}

/// R8: a removal deletes exactly the insertions that its replica has observed, so a concurrent
/// insertion wins.
pub fn set_insert_wins_over_a_concurrent_remove(property: &mut PropertyRunner<Script>) -> Verdict {
    let of_absent_values = removes_absent_values(property);
    let step = prop_oneof![
        3 => writing(REPLICAS, removal(of_absent_values)),
        2 => SET.merging(REPLICAS),
        1 => (REPLICAS, value()).prop_map(|(c, value)| set_contains(c, value)),
    ];
    property
        .cases(256)
        .forall(some_meetings(step, meetings()), illustrated(SET, observed_remove))
        .and_then(|| check_histories(property, of_absent_values))
        .and_then(|| {
            let mut script = vec![insert_key(A, 0, 0); PAST_8_BITS as usize];
            script.extend([
                set_merge(B, A),
                remove_key(B, 0, 0),
                set_merge(B, A),
                set_contains(B, "x".into()),
                insert_key(A, 0, 0),
                set_merge(B, A),
                set_contains(B, "x".into()),
            ]);
            property.every(vec![script], illustrated(SET, observed_remove))
        })
        .and_then(|| {
            let script = [
                set_insert_many(A, BURST),
                set_merge(B, A),
                set_contains_many(B, BURST, SAMPLE_STRIDE),
            ];
            property.burst(&script, matches_reference)
        })
}

/// Checks `contains` in the histories of a critical check.
fn check_histories(property: &mut PropertyRunner<Script>, of_absent_values: bool) -> Verdict {
    let remove: Writer<Script> = if of_absent_values {
        remove_key
    } else {
        |c, key, _| set_remove_present(c, KEYS[key].into())
    };
    let histories = critical_histories(property, |c| insert_key(c, 0, 0));
    histories.check(property, MEMBERSHIP, [insert_key, remove], observed_remove)
}

/// R8: merging an old state does not restore a removed value.
pub fn merging_an_old_set_does_not_restore_removed_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let of_absent_values = removes_absent_values(property);
    let step = prop_oneof![
        4 => SET.among(REPLICAS, writing(REPLICAS, removal(of_absent_values))),
        1 => SET.messages(REPLICAS),
        1 => (observed(), value()).prop_map(|(c, value)| set_contains(c, value)),
    ];
    property
        .cases(256)
        .forall(
            some_meetings(step, prop_oneof![meetings(), merges_from_both()]),
            illustrated(SET, observed_remove),
        )
        .and_then(|| check_histories(property, of_absent_values))
        .and_then(|| {
            let script = long_history(|c| set_count(c, MANY));
            property.every(shrink::never([&script]), illustrated(SET, matches_reference))
        })
        .and_then(|| require_none_restored(property, &late_messages()))
}

/// Returns scripts in which a removal is separated from an old state by very many removals, merges
/// or insertions, or deletes the insertions of very many replicas.
fn late_messages() -> [Vec<Step>; 4] {
    // Tombstones may be collected in a removal or in a merge, or left out of a merge.
    let many_removals = vec![
        set_insert_many(A, REMOVED),
        set_copy(A, OLD),
        set_remove_many(A, REMOVED),
        set_churn(A, CHURN),
        set_merge(A, B),
        set_merge(C, A),
        set_merge(C, OLD),
        set_count(C, REMOVED),
    ];

    let insert = || set_insert_many(A, 1);
    let save = || set_copy(A, OLD);
    let remove = || set_remove_many(A, 1);
    let deliver = |mut script: Vec<Step>| {
        script.extend([set_merge(A, OLD), set_count(A, 1)]);
        script
    };
    [
        many_removals,
        deliver(vec![insert(), save(), remove(), set_merge_many(A, B, BURST)]),
        deliver(vec![insert(), save(), set_repeat(A, BURST), remove()]),
        deliver(vec![set_merge_writers(A, MANY), save(), remove()]),
    ]
}

/// R8: after a merge, `values`, `len`, `is_empty` and `remove` agree with the observed insertions
/// and removals.
pub fn set_queries_are_correct_after_merges(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = (observed(), 0..3_u8).prop_map(|(c, read)| match read {
        0 => set_values(c),
        1 => set_len(c),
        _ => set_is_empty(c),
    });
    let step = prop_oneof![3 => SET.among(REPLICAS, writing(REPLICAS, set_remove)), 2 => read];
    property
        .cases(256)
        .forall(some(step), illustrated(SET, observed_remove))
        .and_then(|| {
            HISTORIES.check(
                property,
                Replicas {
                    look: |c| vec![set_values(c), set_len(c), set_is_empty(c)],
                    ..SET
                },
                [insert_key, remove_key],
                matches_reference,
            )
        })
        .and_then(|| {
            property.every(
                shrink::never([long_history(set_values)]),
                illustrated(SET, matches_reference),
            )
        })
}

/// Returns a script in which an old state arrives after the removal of many values.
fn long_history(read: fn(Slot) -> Step) -> Vec<Step> {
    vec![
        set_insert_many(A, MANY),
        set_copy(A, OLD),
        set_merge(B, A),
        read(B),
        set_remove_many(B, MANY - 2),
        set_merge(C, B),
        set_merge(C, OLD),
        read(C),
        set_insert_many(A, 2),
        set_merge(A, C),
        set_merge(A, OLD),
        read(A),
    ]
}

/// Compares each query with a model of the observed insertions and removals.
fn observed_remove(case: &Case<'_, Script>) -> Result<(), Violation> {
    let written = |step: &Step| match step {
        Step::set_insert { c, .. } | Step::set_remove { c, .. } | Step::set_remove_present { c, .. } => {
            Some((*c, false))
        }
        Step::set_copy { copy, .. } => Some((*copy, true)),
        _ => None,
    };
    if !plays_by_the_rules(written, case.steps().map(|(_, step, _)| step)) {
        return Ok(());
    }
    let mut sets = Presence::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::set_insert { c, value }, _) => sets.insert(at, *c, value),
            (Step::set_remove { c, value } | Step::set_remove_present { c, value }, _) => sets.remove(at, *c, value),
            (Step::set_merge { c, other }, _) => sets.merge(*c, *other),
            (Step::set_copy { c, copy }, _) => sets.copy(*c, *copy),
            (Step::set_contains { c, value }, Response::set_contains(answer)) => {
                sets.contains(at, *c, value, *answer)?
            }
            (Step::set_values { c }, Response::set_values(values)) => {
                sets.all(at, *c, values, |there| values.iter().eq(there.iter()))?;
            }
            (Step::set_len { c }, Response::set_len(len)) => {
                sets.all(at, *c, len, |there| *len == there.len() as u64)?
            }
            (Step::set_is_empty { c }, Response::set_is_empty(is_empty)) => {
                sets.all(at, *c, is_empty, |there| *is_empty == there.is_empty())?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// R11: the merge of two `ORSet` is commutative, associative and idempotent.
pub fn set_merge_is_commutative_associative_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let remove = removal(removes_absent_values(property));
    let scripts = some(SET.among(REPLICAS, writing(REPLICAS, remove)));
    let verdict = replicas::laws(property.cases(96), &SET, scripts);
    property.require_progress(verdict, non_empty_after(&SET, &[set_insert(A, "x".to_owned())]))
}

/// R11: `ORSet` replicas that have observed each other's changes have the same values.
pub fn sets_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    let remove = removal(removes_absent_values(property));
    let verdict = replicas::converges(property.cases(96), &SET, |count| {
        some(SET.among(0..count, writing(0..count, remove)))
    });
    property.require_progress(verdict, non_empty_after(&SET, &[set_insert(A, "x".to_owned())]))
}

fn insert_key(c: Slot, key: usize, _: u32) -> Step {
    set_insert(c, KEYS[key].into())
}

fn remove_key(c: Slot, key: usize, _: u32) -> Step {
    set_remove(c, KEYS[key].into())
}

/// Reads the two values that have the same hash.
const MEMBERSHIP: Replicas<Script> = Replicas {
    look: |c| KEYS.map(|key| set_contains(c, key.into())).to_vec(),
    ..SET
};
