//! Keys and versions (R11, R12). No node restarts, because the statement leaves that case open.
//!
//! The critical checks read the public field `state`, so that they need no accessor.

use crate::judge::corners::key_corners;
use crate::judge::progress::About;
use crate::judge::updates::owned_pairs;
use ex22_protocol::{KeyCall, KeyState, Replica, Response, Script, Step, steps::*};
use judge::replicas::Replicas;
use judge::replicas::traffic::{REPLICAS, some};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, with_suffix};
use proptest::prelude::*;
use runner::schedule::Schedule;
use std::collections::BTreeMap;
use std::ops::Range;

const KEYS: Replicas<Script> = Replicas {
    copy,
    merge,
    look: |replica| vec![stored_keys(replica)],
};

/// Generates a write of one of three keys by one of these `replicas`.
fn writes(replicas: Range<Replica>) -> impl Strategy<Value = Step> {
    (replicas, 0..3_u8, 0..4_u8).prop_map(|(replica, key, value)| set(replica, key, value))
}

/// Generates writes, merges and delayed merges among these `replicas`.
fn histories(replicas: Range<Replica>) -> impl Strategy<Value = Vec<Step>> {
    some(KEYS.among(replicas.clone(), writes(replicas)))
}

/// R11: a node knows itself from `new` on, and has the last value that `set` gave each key.
pub fn set_stores_the_latest_value_of_each_key(property: &mut PropertyRunner<Script>) -> Verdict {
    const WRITERS: Range<Replica> = 0..2;

    let step = prop_oneof![3 => writes(WRITERS), 2 => WRITERS.prop_map(own_keys), 1 => WRITERS.prop_map(keys)];
    property.cases(64).forall(some(step), matches_reference)
}

/// R11: `set` increases the node's version whenever it changes a key.
pub fn set_increases_the_node_version(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => writes(0..1), 1 => Just(versions(0))];

    let verdict = property.cases(32).forall(some(step), check_versions);
    property.require_progress(verdict, About::Versions.progress())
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

        let own_entry = versions.iter().find(|(writer, _)| writer.0 == 0);
        let version = own_entry.map(|(_, version)| *version);
        if has_changed && let Some(old_version) = last_version {
            let expected = format!("a version of n0 above {old_version}");
            match version {
                Some(version) if version > old_version => {}
                Some(version) => return Err(Violation::new(at, expected, format!("version: {version}"))),
                None => return Err(Violation::new(at, expected, "n0 is missing")),
            }
        }

        last_version = version;
        has_changed = false;
    }
    Ok(())
}

/// R12: `set` writes under a higher version, and `merge` adopts exactly the unknown or higher
/// states, whole.
pub fn merge_adopts_states_with_higher_versions(property: &mut PropertyRunner<Script>) -> Verdict {
    let reads: Vec<Step> = REPLICAS.flat_map(KEYS.look).collect();

    property
        .cases(80)
        .forall(with_suffix(histories(REPLICAS), &reads), matches_reference)
        .and_then(|| key_corners(property))
}

/// Returns the step in which c0 merges a state of n1 with this version and these keys.
fn merge_n1(version: u64, keys: &[(&str, &str)]) -> Step {
    let state = KeyState {
        id: "n1".to_owned(),
        version,
        keys: owned_pairs(keys),
    };
    merge_nodes(0, vec![state])
}

/// R12: `merge` adopts the whole state of an unknown node or a higher version, and changes nothing
/// else.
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
    let node_without_keys_is_skipped = vec![merge_n1(0, &[]), other_nodes(0)];

    let mut another_node_counts_as_own = vec![set(0, 0, 0), set(1, 1, 1), merge(0, 1), merge(1, 0)];
    another_node_counts_as_own.extend([own_keys(0), own_keys(1), keys(0)]);

    let scripts = [
        states_are_merged_key_by_key,
        node_without_keys_is_skipped,
        another_node_counts_as_own,
    ];
    property.every(scripts, matches_reference)
}

/// R12: calls of `set` and `merge` that overlap finish and lose no key.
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
    script.extend([merge(2, 0), stored_keys(0), stored_keys(2)]);
    script
}
