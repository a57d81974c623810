//! Checks of `LWWMap`.

use std::collections::BTreeSet;

use ex03_protocol::{EMPTY_ID, PAUSE_MS, Response, Script, Step, steps::*};
use judge::replicas::histories::{self, Writer, illustrated};
use judge::replicas::traffic::{MESSAGES, REPLICAS, some};
use judge::replicas::{self, Replicas};
use judge::{PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::prelude::*;

use crate::judge::causality::one_order_explains_all_reads;
use crate::judge::map_scripts::{
    CLOCK_MOVES_ON, KEY, KEYS, MAP, Removals, any_key, large_map_loses_writes, lookup, removals_are_forgotten, updates,
    updates_and_reads, write,
};
use crate::judge::progress::require_content;
use crate::judge::tombstones::require_none_restored;
use crate::judge::{A, B, BURST, Case, MANY, UNMERGED, critical_histories, with_distinct_values};

/// R9: `get` returns the last value inserted under a key, unless the key was removed since.
pub fn map_get_returns_the_last_value_inserted(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![write(UNMERGED, Removals::Any), lookup(UNMERGED)];
    let empty_id_is_refused = vec![map_insert(EMPTY_ID, KEY.into(), 1), map_get(EMPTY_ID, KEY.into())];

    property
        .cases(128)
        .forall(some(step).prop_map(with_distinct_values), matches_reference)
        .and_then(|| property.every(shrink::never([empty_id_is_refused]), matches_reference))
}

/// R9: `keys` and `contains_key` report exactly the keys that have a value.
pub fn map_keys_excludes_removed_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    /// The number of insertions, which write some of the [`MANY`] keys twice.
    const INSERTIONS: u32 = MANY + 70;

    let step = prop_oneof![
        2 => write(UNMERGED, Removals::Any),
        1 => UNMERGED.prop_map(map_keys),
        1 => (UNMERGED, any_key()).prop_map(|(slot, key)| map_contains_key(slot, key)),
    ];
    let long_list_is_wrong = vec![map_insert_many(A, INSERTIONS, MANY), map_remove_many(A, 2), map_keys(A)];

    property
        .cases(128)
        .forall(some(step), matches_reference)
        .and_then(|| property.every(shrink::never([long_list_is_wrong]), matches_reference))
}

/// R10: an insertion or removal overrides the writes that its replica has observed, and all
/// replicas pick the same winner.
pub fn map_replicas_agree_on_the_last_writer(property: &mut PropertyRunner<Script>) -> Verdict {
    let removals = Removals::tolerated_by(property);
    let merge_drops_keys = [map_insert_many(A, BURST, BURST), map_merge(B, A), map_count(B, BURST)];

    let predicate = illustrated(MAP, one_order_explains_all_reads);
    property
        .cases(232)
        .forall(updates_and_reads(removals), &predicate)
        .and_then(|| check_histories(property, removals))
        .and_then(|| {
            property
                .epilogue(CLOCK_MOVES_ON)
                .cases(12)
                .forall(updates_and_reads(removals), &predicate)
        })
        .and_then(|| {
            property.every(
                shrink::never([large_map_loses_writes()]),
                illustrated(MAP, matches_reference),
            )
        })
        .and_then(|| property.burst(&merge_drops_keys, matches_reference))
        .and_then(|| require_none_restored(property, &removals_are_forgotten()))
}

/// Checks `get` in the shared histories of a critical check, whose two keys have the same hash.
fn check_histories(property: &mut PropertyRunner<Script>, removals: Removals) -> Verdict {
    let maps = Replicas {
        look: |slot| histories::KEYS.map(|key| map_get(slot, key.into())).to_vec(),
        ..MAP
    };

    let insert: Writer<Script> = |slot, key, value| map_insert(slot, histories::KEYS[key].into(), value);
    let remove: Writer<Script> = match removals {
        Removals::Any => |slot, key, _value| map_remove(slot, histories::KEYS[key].into()),
        Removals::OnlyPresent => |slot, key, _value| map_remove_present(slot, histories::KEYS[key].into()),
    };

    let histories = critical_histories(property, |slot| map_insert(slot, KEY.into(), 1));
    histories.check(property, maps, [insert, remove], one_order_explains_all_reads)
}

/// R10: after a merge, `keys` and `contains_key` agree with `get`.
pub fn map_keys_agrees_with_get_after_merges(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut queries = Vec::new();
    for slot in REPLICAS.chain(MESSAGES) {
        for key in KEYS {
            queries.extend([map_get(slot, key.into()), map_contains_key(slot, key.into())]);
        }
        queries.push(map_keys(slot));
    }

    let scripts = with_suffix(updates(REPLICAS, Removals::Any), &queries);
    let verdict = property.cases(128).forall(scripts, queries_agree_with_get);
    require_an_insertion(property, verdict).and_then(|| require_the_later_write(property))
}

/// Checks `contains_key` and `keys` against the calls of `get` before them. In the script, the
/// queries of one map are consecutive, and end with `keys`.
fn queries_agree_with_get(case: &Case<'_>) -> Result<(), Violation> {
    // The keys of the current map for which `get` has returned a value.
    let mut found_keys = BTreeSet::new();

    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::map_get { key, .. }, Response::map_get(Some(_))) => {
                found_keys.insert(key);
            }
            (Step::map_contains_key { key, .. }, Response::map_contains_key(answer)) => {
                let expected = found_keys.contains(key);
                if *answer != expected {
                    return Err(Violation::new(
                        at,
                        format!("{expected}, in agreement with `get`"),
                        answer,
                    ));
                }
            }
            (Step::map_keys { .. }, Response::map_keys(keys)) => {
                let expected: Vec<String> = found_keys.iter().copied().cloned().collect();
                if *keys != expected {
                    let expected = format!("{expected:?}, in agreement with `get`");
                    return Err(Violation::new(at, expected, format!("{keys:?}")));
                }
                found_keys.clear();
            }
            _ => {}
        }
    }
    Ok(())
}

/// Helper: checks that B wins if new replicas A and then B write a key ten milliseconds apart.
fn require_the_later_write(property: &mut PropertyRunner<Script>) -> Verdict {
    const GAP_MS: u64 = 10;

    let mut script = vec![map_insert(A, KEY.into(), 1)];
    script.extend(vec![pause(); GAP_MS.div_ceil(PAUSE_MS) as usize]);
    script.extend([map_insert(B, KEY.into(), 2), map_merge(A, B), map_get(A, KEY.into())]);

    let rule = "If new replicas A and then B write a key ten milliseconds apart, B wins.";
    property.every(shrink::never([script]), |case| {
        matches_reference(case).map_err(|violation| violation.rule(rule))
    })
}

/// Fails a passing `verdict` if `get` does not find an inserted key.
fn require_an_insertion(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    require_content(property, verdict, map_insert(A, KEY.into(), 1), map_get(A, KEY.into()))
}

/// R11: the merge of two `LWWMap` is commutative, associative and idempotent.
pub fn map_merge_is_commutative_associative_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let removals = Removals::tolerated_by(property);
    let verdict = replicas::laws(property.cases(96), &MAP, updates(REPLICAS, removals));
    require_an_insertion(property, verdict)
}

/// R11: `LWWMap` replicas that have observed each other's writes have the same keys and values.
pub fn maps_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    let removals = Removals::tolerated_by(property);
    let verdict = replicas::converges(property.cases(96), &MAP, |count| updates(0..count, removals));
    require_an_insertion(property, verdict)
}
