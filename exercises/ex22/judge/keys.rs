//! Keys and versions (R15, R16). No node restarts, because the statement leaves that case open.

use crate::judge::key_scripts::{
    large_merge_is_truncated, merge_n1, mistakes_in_merge, mistakes_in_set, set_drops_keys_when_full, unusual_texts,
    version_wraps_in_a_byte,
};
use crate::judge::progress::About;
use ex22_protocol::{KeyCall, Replica, Response, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::replicas::traffic::{REPLICAS, some};
use judge::replicas::{self, Replicas};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, with_suffix};
use proptest::{prelude::*, sample::select};
use runner::Protocol;
use runner::schedule::Schedule;
use std::collections::BTreeMap;
use std::ops::Range;

const KEYS: Replicas<Script> = Replicas {
    copy,
    merge,
    look: |replica| vec![keys(replica)],
};

/// Generates a write of one of three keys by one of these `replicas`.
fn writes(replicas: Range<Replica>) -> impl Strategy<Value = Step> {
    (replicas, 0..3_u8, 0..4_u8).prop_map(|(replica, key, value)| set(replica, key, value))
}

/// Generates writes, merges and delayed merges among these `replicas`.
fn histories(replicas: Range<Replica>) -> impl Strategy<Value = Vec<Step>> {
    some(KEYS.among(replicas.clone(), writes(replicas)))
}

/// Like [`histories`], with empty and similar texts as keys and values.
fn histories_of_unusual_texts() -> impl Strategy<Value = Vec<Step>> {
    let text = || prop_oneof![1 => Just(String::new()), 3 => select(unusual_texts())];
    let write = (REPLICAS, text(), text()).prop_map(|(replica, key, value)| set_text(replica, key, value));
    some(KEYS.among(REPLICAS, write))
}

/// Generates merges of states of n1 with small and huge versions, in any order. The state of each
/// version has a value of its own.
fn histories_of_large_versions() -> impl Strategy<Value = Vec<Step>> {
    let versions = select(boundary_values(1..=u64::MAX));
    let merges = versions.prop_map(|version| merge_n1(version, &[("a", &version.to_string())]));
    some(prop_oneof![merges, Just(other_nodes(0))])
}

/// Returns the steps that read the keys of each replica.
fn read_all_replicas() -> Vec<Step> {
    REPLICAS.map(keys).collect()
}

/// R15: a node knows itself from the start, and holds the latest value of each key that it set.
pub fn set_stores_the_latest_value_of_each_key(property: &mut PropertyRunner<Script>) -> Verdict {
    const WRITERS: Range<Replica> = 0..2;

    let step = prop_oneof![3 => writes(WRITERS), 2 => WRITERS.prop_map(own_keys), 1 => WRITERS.prop_map(keys)];
    property
        .cases(64)
        .forall(some(step), matches_reference)
        .and_then(|| property.every(mistakes_in_set(own_keys), matches_reference))
}

/// R15: a node's version increases whenever its keys change.
pub fn set_increases_the_node_version(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => writes(0..1), 1 => Just(versions(0))];

    let verdict = property.cases(32).forall(some(step), check_versions);
    property
        .require_progress(verdict, About::Versions.progress())
        .and_then(|| property.every([version_wraps_in_a_byte(&versions(0))], check_versions))
}

/// Checks that the version of n0 rises between two reads, if a write in between changed a key.
fn check_versions(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut written = BTreeMap::new();
    let mut has_changed = false;
    let mut last_version = None;

    for (at, step, response) in case.steps() {
        if let Step::set { key, value, .. } = step {
            let old_value = written.insert(key, value);
            has_changed |= old_value != Some(value);
        }
        let Response::versions(versions) = response else {
            continue;
        };

        let own_entry = versions.iter().find(|(writer, _)| *writer == 0);
        let version = own_entry.map(|(_, version)| *version);
        if has_changed && let Some(old_version) = last_version {
            let expected = format!("a version of n0 above {old_version}");
            match version {
                Some(version) if version > old_version => {}
                Some(version) => return Err(Violation::new(at, expected, format!("version {version}"))),
                None => return Err(Violation::new(at, expected, "n0 is missing")),
            }
        }

        last_version = version;
        has_changed = false;
    }
    Ok(())
}

/// R16: `merge` adopts the whole state of unknown nodes and of higher versions, and nothing else.
pub fn merge_adopts_states_with_higher_versions(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(32)
        .forall(
            with_suffix(histories(REPLICAS), &read_all_replicas()),
            matches_reference,
        )
        .and_then(|| property.every(mistakes_in_merge(), matches_reference))
}

/// R16: a higher version replaces all keys of a node, and any other version changes none.
pub fn only_a_higher_version_replaces_all_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    // `set` cannot produce these states: keys vanish, and equal versions have different keys.
    let states_are_merged_key_by_key = vec![
        merge_n1(3, &[("z", "1")]),
        merge_n1(5, &[("a", "1")]),
        other_nodes(0),
        merge_n1(4, &[("b", "2")]),
        merge_n1(5, &[("c", "3"), ("d", "4")]),
        other_nodes(0),
        merge_n1(6, &[]),
        other_nodes(0),
    ];
    property.every([states_are_merged_key_by_key], matches_reference)
}

/// R16: merging is commutative, associative and idempotent.
pub fn merge_is_commutative_associative_and_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = replicas::laws(property.cases(12), &KEYS, histories(REPLICAS));
    property.require_progress(verdict, About::Keys.progress())
}

/// R16: nodes that have merged the same writes hold the same keys.
pub fn nodes_that_merge_the_same_writes_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = replicas::converges(property.cases(12), &KEYS, |count| histories(0..count));
    property.require_progress(verdict, About::Keys.progress())
}

/// R16, R15: a node holds the keys of the latest state that it has written or merged for each node.
pub fn keys_are_never_lost_or_stale(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = prop_oneof![
        6 => histories(REPLICAS),
        2 => histories_of_unusual_texts(),
        1 => histories_of_large_versions(),
    ];

    let mut version_wraps = version_wraps_in_a_byte(&merge(1, 0));
    version_wraps.push(keys(1));
    let fixed = [mistakes_in_set(keys), mistakes_in_merge(), vec![version_wraps]].concat();

    property
        .cases(112)
        .forall(with_suffix(scripts, &read_all_replicas()), holds_the_latest_keys)
        .and_then(|| property.every(fixed, holds_the_latest_keys))
        .and_then(|| property.burst(&large_merge_is_truncated(), holds_the_latest_keys))
        .and_then(|| property.burst(&set_drops_keys_when_full(), holds_the_latest_keys))
}

/// Returns `response` without versions and without nodes that have no keys.
fn only_keys(response: &Response) -> Response {
    let mut response = response.clone();
    match &mut response {
        Response::keys(writers) => writers.retain(|(_, keys)| !keys.is_empty()),
        Response::other_nodes(states) => {
            states.retain(|state| !state.keys.is_empty());
            for state in states {
                state.version = 0;
            }
        }
        _ => {}
    }
    response
}

/// Compares the keys with the reference's. A violation names R15 before the first merge, and R16
/// after it.
fn holds_the_latest_keys(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut rule = "R15: a node holds the latest value of each key that it has set.";
    for ((at, step, actual), expected) in case.steps().zip(case.expected()) {
        if matches!(step, Step::merge { .. } | Step::merge_nodes { .. } | Step::copy { .. }) {
            rule = "R16: a merge takes the latest state of each node, so every write must raise the version.";
        }

        if only_keys(actual) != only_keys(expected) {
            let expected = format!("the keys of {}", Script::show(expected));
            return Err(Violation::new(at, expected, Script::show(actual)).rule(rule));
        }
    }
    Ok(())
}

/// R16, R14: writes and merges that overlap lose no key, on the node or on those that merge it.
pub fn concurrent_writes_lose_no_key(property: &mut PropertyRunner<Script>) -> Verdict {
    use KeyCall::{Merge, Set};

    // Both orders of each pair end with the same keys.
    let scripts = vec![
        race_script(Set(0, 1, 1), Set(0, 2, 2)),
        race_script(Set(0, 1, 1), Merge(0, 1)),
        race_script(Set(0, 1, 1), Merge(2, 0)),
        race_script(Merge(0, 1), Merge(0, 2)),
    ];
    let verdict = property.atomic(scripts);
    property.require_progress(verdict, About::Keys.progress())
}

/// Returns a script in which two calls race while c2 holds an old state of c1. Afterwards c2 merges
/// c0, and both are read.
fn race_script(first: KeyCall, second: KeyCall) -> Vec<Step> {
    let mut script = vec![set(1, 0, 0), merge(2, 1), set(1, 0, 1), set(2, 0, 0)];
    script.push(race_keys(first, second, Schedule::default()));
    script.extend([merge(2, 0), keys(0), keys(2)]);
    script
}
