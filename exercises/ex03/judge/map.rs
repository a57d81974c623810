//! Checks of `LWWMap`.

use std::collections::BTreeMap;
use std::ops::Range;

use ex03_protocol::{Response, Script, Slot, Step, steps::*};
use judge::replicas::histories::{self, OLD, illustrated};
use judge::replicas::traffic::{MESSAGES, REPLICAS, plays_by_the_rules, some, some_meetings};
use judge::replicas::{self, Replicas, Writes};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink, with_suffix};
use proptest::{prelude::*, sample::select};

use crate::judge::HISTORIES;
use crate::judge::progress::non_empty_after;

const KEYS: [&str; 2] = ["x", "y"];
const MAP: Replicas<Script> = Replicas {
    copy: map_copy,
    merge: map_merge,
    look: |c| KEYS.map(|key| map_get(c, key.to_owned())).to_vec(),
};

fn key() -> impl Strategy<Value = String> {
    select(KEYS.to_vec()).prop_map(str::to_owned)
}

fn writing(maps: Range<Slot>) -> impl Strategy<Value = Step> {
    (maps, key(), 0..5_u8).prop_map(|(c, key, kind)| match kind {
        0..3 => map_insert(c, key, 0),
        _ => map_remove(c, key),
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

fn updates(maps: Range<Slot>) -> impl Strategy<Value = Vec<Step>> {
    some(MAP.among(maps.clone(), writing(maps))).prop_map(numbered)
}

fn reading(maps: impl Strategy<Value = Slot>) -> impl Strategy<Value = Step> {
    (maps, key()).prop_map(|(c, key)| map_get(c, key))
}

/// R9: `get` returns the last value inserted under a key, unless the key was removed since.
pub fn map_get_returns_the_last_value_inserted(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = some(prop_oneof![writing(0..2), reading(0..2_u8)]);
    property.cases(128).forall(script.prop_map(numbered), matches_reference)
}

/// R9: `keys` and `contains_key` report exactly the keys that have a value.
pub fn map_keys_excludes_removed_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = prop_oneof![
        (0..2_u8).prop_map(map_keys),
        (0..2_u8, key()).prop_map(|(c, key)| map_contains_key(c, key)),
    ];
    property
        .cases(128)
        .forall(some(prop_oneof![writing(0..2), read]), matches_reference)
        .and_then(|| {
            property.every(
                shrink::never([[map_insert_many(0, 1100, 1030), map_remove_many(0, 2), map_keys(0)]]),
                matches_reference,
            )
        })
}

/// R10: an insertion or removal overrides the writes that its replica has observed, and all
/// replicas pick the same winner.
pub fn map_replicas_agree_on_the_last_writer(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => MAP.among(REPLICAS, writing(REPLICAS)),
        1 => reading(prop_oneof![3 => REPLICAS, 1 => MESSAGES]),
    ];
    let look = |c| map_get(c, KEYS[0].to_owned());
    let script = some_meetings(step, MAP.meeting(REPLICAS, look));
    property
        .cases(256)
        .forall(script.prop_map(numbered), illustrated(MAP, explained_by_one_order))
        .and_then(|| {
            HISTORIES.check(
                property,
                Replicas {
                    look: |c| histories::KEYS.map(|key| map_get(c, key.into())).to_vec(),
                    ..MAP
                },
                [
                    |c, key, value| map_insert(c, histories::KEYS[key].into(), value),
                    |c, key, _| map_remove(c, histories::KEYS[key].into()),
                ],
                explained_by_one_order,
            )
        })
        .and_then(|| property.every(shrink::never([long_history()]), illustrated(MAP, matches_reference)))
}

fn explained_by_one_order(case: &Case<'_, Script>) -> Result<(), Violation> {
    let written = |step: &Step| match step {
        Step::map_insert { c, .. } | Step::map_remove { c, .. } => Some((*c, false)),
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
            (Step::map_remove { c, key }, _) => writes.removal(at, *c, key),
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
        .forall(with_suffix(updates(REPLICAS), &ending), |case| {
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
        .require_progress(verdict, non_empty_after(&MAP, &[map_insert(0, "x".to_owned(), 1)]))
        .and_then(|| {
            let mut script = vec![map_insert(0, "x".into(), 1)];
            script.extend(vec![pause(); 5]);
            script.extend([map_insert(1, "x".into(), 2), map_merge(0, 1), map_get(0, "x".into())]);
            let rule = "If new replicas A and then B write a key ten milliseconds apart, B wins.";
            property.every(shrink::never([&script]), |case| {
                matches_reference(case).map_err(|violation| violation.rule(rule))
            })
        })
}

/// R11: the merge of two `LWWMap` is commutative, associative and idempotent.
pub fn map_merge_is_commutative_associative_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = replicas::laws(property.cases(96), &MAP, updates(REPLICAS));
    property.require_progress(verdict, non_empty_after(&MAP, &[map_insert(0, "x".to_owned(), 1)]))
}

/// R11: `LWWMap` replicas that have observed each other's writes have the same keys and values.
pub fn maps_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = replicas::converges(property.cases(96), &MAP, |count| updates(0..count));
    property.require_progress(verdict, non_empty_after(&MAP, &[map_insert(0, "x".to_owned(), 1)]))
}

/// Returns a script with many keys, removals and overwrites. No writes of a key are concurrent, so
/// the reads are determined as long as the script is not shrunk.
fn long_history() -> Vec<Step> {
    let key = || "0".to_owned();
    vec![
        map_insert_many(1, 1030, 1030),
        map_copy(1, OLD),
        map_merge(0, 1),
        map_count(0, 1030),
        map_remove_many(0, 1028),
        map_merge(2, 0),
        map_merge(2, OLD),
        map_count(2, 1030),
        map_merge(1, 2),
        map_count(1, 1030),
        map_insert_many(1, 4100, 1),
        map_merge(0, 1),
        map_get(0, key()),
        map_insert(0, key(), 7),
        map_merge(1, 0),
        map_get(1, key()),
        map_merge(1, OLD),
        map_count(1, 1030),
    ]
}
