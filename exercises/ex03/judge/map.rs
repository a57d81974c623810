//! Checks of `LWWMap`.

use std::collections::BTreeMap;
use std::ops::Range;

use ex03_protocol::{EMPTY_ID, Response, Script, Slot, Step, steps::*};
use judge::replicas::histories::{self, OLD, Writer, illustrated};
use judge::replicas::traffic::{MESSAGES, REPLICAS, plays_by_the_rules, some, some_meetings};
use judge::replicas::{self, Replicas, Writes};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink, with_suffix};
use proptest::{prelude::*, sample::select};

use crate::judge::progress::non_empty_after;
use crate::judge::tombstones::{CHURN, REMOVED, require_none_restored};
use crate::judge::{A, B, BURST, C, MANY, critical_histories};

const KEYS: [&str; 2] = ["x", "y"];
const MAP: Replicas<Script> = Replicas {
    copy: map_copy,
    merge: map_merge,
    look: |c| KEYS.map(|key| map_get(c, key.to_owned())).to_vec(),
};

fn key() -> impl Strategy<Value = String> {
    select(KEYS.to_vec()).prop_map(str::to_owned)
}

/// Builds the step that removes a key.
type Remove = fn(Slot, String) -> Step;

/// Returns whether removing a key without a value returns. A panic there loses no write, so the
/// critical checks then leave such removals out.
fn removes_absent_keys(property: &mut PropertyRunner<Script>) -> bool {
    let remove = || map_remove(A, "x".into());
    let script = [remove(), map_insert(A, "x".into(), 1), remove(), remove()];
    property.returns(&script)
}

fn removal(of_absent_keys: bool) -> Remove {
    if of_absent_keys { map_remove } else { map_remove_present }
}

fn writing(maps: Range<Slot>, remove: Remove) -> impl Strategy<Value = Step> {
    (maps, key(), 0..5_u8).prop_map(move |(c, key, kind)| match kind {
        0..3 => map_insert(c, key, 0),
        _ => remove(c, key),
    })
}

/// Gives each insertion a distinct value.
fn numbered(mut script: Vec<Step>) -> Vec<Step> {
    for (step, number) in script.iter_mut().zip(1..) {
        if let Step::map_insert { value, .. } = step {
            *value = number;
        }
    }
    script
}

/// Generates writes and merges among `maps`.
fn updates(maps: Range<Slot>, remove: Remove) -> impl Strategy<Value = Vec<Step>> {
    let write = writing(maps.clone(), remove);
    let write_or_merge = MAP.among(maps, write);
    some(write_or_merge).prop_map(numbered)
}

fn reading(maps: impl Strategy<Value = Slot>) -> impl Strategy<Value = Step> {
    (maps, key()).prop_map(|(c, key)| map_get(c, key))
}

/// R9: `get` returns the last value inserted under a key, unless the key was removed since.
pub fn map_get_returns_the_last_value_inserted(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = some(prop_oneof![writing(0..2, map_remove), reading(0..2_u8)]);
    let with_the_empty_id = [map_insert(EMPTY_ID, "x".into(), 1), map_get(EMPTY_ID, "x".into())];
    property
        .cases(128)
        .forall(script.prop_map(numbered), matches_reference)
        .and_then(|| property.every(shrink::never([&with_the_empty_id]), matches_reference))
}

/// R9: `keys` and `contains_key` report exactly the keys that have a value.
pub fn map_keys_excludes_removed_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = prop_oneof![
        (0..2_u8).prop_map(map_keys),
        (0..2_u8, key()).prop_map(|(c, key)| map_contains_key(c, key)),
    ];
    property
        .cases(128)
        .forall(some(prop_oneof![writing(0..2, map_remove), read]), matches_reference)
        .and_then(|| {
            property.every(
                shrink::never([[map_insert_many(A, 1100, MANY), map_remove_many(A, 2), map_keys(A)]]),
                matches_reference,
            )
        })
}

/// R10: an insertion or removal overrides the writes that its replica has observed, and all
/// replicas pick the same winner.
pub fn map_replicas_agree_on_the_last_writer(property: &mut PropertyRunner<Script>) -> Verdict {
    let of_absent_keys = removes_absent_keys(property);
    let remove_key: Writer<Script> = if of_absent_keys {
        |c, key, _| map_remove(c, histories::KEYS[key].into())
    } else {
        |c, key, _| map_remove_present(c, histories::KEYS[key].into())
    };
    let step = prop_oneof![
        3 => MAP.among(REPLICAS, writing(REPLICAS, removal(of_absent_keys))),
        1 => reading(prop_oneof![3 => REPLICAS, 1 => MESSAGES]),
    ];
    let look = |c| map_get(c, KEYS[0].to_owned());
    let script = some_meetings(step, MAP.meeting(REPLICAS, look));
    property
        .cases(256)
        .forall(script.prop_map(numbered), illustrated(MAP, explained_by_one_order))
        .and_then(|| {
            critical_histories(property, |c| map_insert(c, "x".into(), 1)).check(
                property,
                Replicas {
                    look: |c| histories::KEYS.map(|key| map_get(c, key.into())).to_vec(),
                    ..MAP
                },
                [
                    |c, key, value| map_insert(c, histories::KEYS[key].into(), value),
                    remove_key,
                ],
                explained_by_one_order,
            )
        })
        .and_then(|| property.every(shrink::never([long_history()]), illustrated(MAP, matches_reference)))
        .and_then(|| {
            let script = [map_insert_many(A, BURST, BURST), map_merge(B, A), map_count(B, BURST)];
            property.burst(&script, matches_reference)
        })
        .and_then(|| require_none_restored(property, &late_messages()))
}

/// Returns scripts in which a removal is separated from an old state by very many removals or
/// merges.
fn late_messages() -> [Vec<Step>; 2] {
    let script = |keys, later: &[Step]| {
        let removal = [
            map_insert_many(A, keys, keys),
            map_copy(A, OLD),
            map_remove_many(A, keys),
        ];
        let delivery = [map_merge(C, A), map_merge(C, OLD), map_count(C, keys)];
        [&removal[..], later, &delivery].concat()
    };

    // Tombstones may be collected in a removal or in a merge, or left out of a merge.
    [
        script(REMOVED, &[map_churn(A, CHURN), map_merge(A, B)]),
        script(1, &[map_merge_many(A, B, BURST)]),
    ]
}

fn explained_by_one_order(case: &Case<'_, Script>) -> Result<(), Violation> {
    let written = |step: &Step| match step {
        Step::map_insert { c, .. } | Step::map_remove { c, .. } | Step::map_remove_present { c, .. } => {
            Some((*c, false))
        }
        Step::map_copy { copy, .. } => Some((*copy, true)),
        _ => None,
    };
    if !plays_by_the_rules(written, case.steps().map(|(_, step, _)| step)) {
        return Ok(());
    }
    let mut writes = Writes::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::map_insert { c, key, value }, _) => {
                let is_unique = writes.value(at, *c, key, *value);
                if !is_unique {
                    return Ok(());
                }
            }
            (Step::map_remove { c, key } | Step::map_remove_present { c, key }, _) => writes.removal(at, *c, key),
            (Step::map_merge { c, other }, _) => writes.merge(*c, *other),
            (Step::map_copy { c, copy }, _) => writes.copy(*c, *copy),
            (Step::map_get { c, key }, Response::map_get(shown)) => writes.read(at, *c, key, *shown)?,
            _ => {}
        }
    }
    Ok(())
}

/// R10: after a merge, `keys` and `contains_key` agree with `get`.
pub fn map_keys_agrees_with_get_after_merges(property: &mut PropertyRunner<Script>) -> Verdict {
    let queries = |c| {
        let at_key = |key: &str| [map_get(c, key.to_owned()), map_contains_key(c, key.to_owned())];
        [KEYS.map(at_key).concat(), vec![map_keys(c)]].concat()
    };
    let ending: Vec<Step> = REPLICAS.chain(MESSAGES).flat_map(queries).collect();
    let verdict = property
        .cases(128)
        .forall(with_suffix(updates(REPLICAS, map_remove), &ending), |case| {
            let mut has_value = BTreeMap::new();
            for (at, step, response) in case.steps() {
                match (step, response) {
                    (Step::map_get { c, key }, Response::map_get(value)) => {
                        has_value.insert((*c, key.as_str()), value.is_some());
                    }
                    (Step::map_contains_key { c, key }, Response::map_contains_key(answer)) => {
                        let truth = has_value.get(&(*c, key.as_str()));
                        ensure!(
                            truth.is_none_or(|truth| truth == answer),
                            Violation::new(at, format!("{}, in agreement with `get`", !answer), answer)
                        );
                    }
                    (Step::map_keys { c }, Response::map_keys(keys)) => {
                        let there = has_value
                            .iter()
                            .filter(|((slot, _), has_value)| slot == c && **has_value);
                        let expected: Vec<_> = there.map(|((_, key), _)| *key).collect();
                        if expected != *keys {
                            return Err(Violation::new(
                                at,
                                format!("{expected:?}, in agreement with `get`"),
                                format!("{keys:?}"),
                            ));
                        }
                    }
                    _ => {}
                }
            }
            Ok(())
        });
    property
        .require_progress(verdict, non_empty_after(&MAP, &[map_insert(A, "x".to_owned(), 1)]))
        .and_then(|| {
            let mut script = vec![map_insert(A, "x".into(), 1)];
            script.extend(vec![pause(); 5]);
            script.extend([map_insert(B, "x".into(), 2), map_merge(A, B), map_get(A, "x".into())]);
            let rule = "If new replicas A and then B write a key ten milliseconds apart, B wins.";
            property.every(shrink::never([&script]), |case| {
                matches_reference(case).map_err(|violation| violation.rule(rule))
            })
        })
}

/// R11: the merge of two `LWWMap` is commutative, associative and idempotent.
pub fn map_merge_is_commutative_associative_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let remove = removal(removes_absent_keys(property));
    let verdict = replicas::laws(property.cases(96), &MAP, updates(REPLICAS, remove));
    property.require_progress(verdict, non_empty_after(&MAP, &[map_insert(A, "x".to_owned(), 1)]))
}

/// R11: `LWWMap` replicas that have observed each other's writes have the same keys and values.
pub fn maps_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    let remove = removal(removes_absent_keys(property));
    let verdict = replicas::converges(property.cases(96), &MAP, |count| updates(0..count, remove));
    property.require_progress(verdict, non_empty_after(&MAP, &[map_insert(A, "x".to_owned(), 1)]))
}

/// Returns a script with many keys, removals and overwrites. No writes of a key are concurrent, so
/// the reads are determined as long as the script is not shrunk.
fn long_history() -> Vec<Step> {
    let key = || "0".to_owned();
    // More writes of one key than a history of 4096 holds.
    let overwrites = 4100;
    vec![
        map_insert_many(B, MANY, MANY),
        map_copy(B, OLD),
        map_merge(A, B),
        map_count(A, MANY),
        map_remove_many(A, MANY - 2),
        map_merge(C, A),
        map_merge(C, OLD),
        map_count(C, MANY),
        map_merge(B, C),
        map_count(B, MANY),
        map_insert_many(B, overwrites, 1),
        map_merge(A, B),
        map_get(A, key()),
        map_insert(A, key(), 7),
        map_merge(B, A),
        map_get(B, key()),
        map_merge(B, OLD),
        map_count(B, MANY),
    ]
}
