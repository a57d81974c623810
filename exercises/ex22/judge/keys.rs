//! Keys and versions. No node restarts, because the statement leaves that case open.

use crate::judge::fixed;
use crate::judge::progress::About;
use ex22_protocol::{KeyCall, Replica, Response, Script, Step, steps::*};
use judge::replicas::traffic::{REPLICAS, some};
use judge::replicas::{self, Replicas};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, matches_reference, with_suffix};
use proptest::prelude::*;
use runner::Protocol;
use runner::schedule::Schedule;
use std::collections::BTreeMap;

const KEYS: Replicas<Script> = Replicas {
    copy,
    merge,
    look: |c| vec![keys(c)],
};

fn writing(nodes: std::ops::Range<Replica>) -> impl Strategy<Value = Step> {
    (nodes, 0..3_u8, 0..4_u8).prop_map(|(c, key, value)| set(c, key, value))
}

/// R15: a node knows itself from the start, and holds the latest value of each key that it set.
pub fn set_stores_the_latest_value_of_each_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => writing(0..2), 2 => (0..2_u8).prop_map(own_keys), 1 => (0..2_u8).prop_map(keys)];
    property
        .cases(64)
        .forall(some(step), matches_reference)
        .and_then(|| property.every(fixed::writes(own_keys), matches_reference))
}

/// R15: a node's version increases whenever its keys change.
pub fn set_increases_the_node_version(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => writing(0..1), 1 => Just(versions(0))];
    let verdict = property.cases(32).forall(some(step), check_versions);
    property
        .require_progress(verdict, About::Versions.progress())
        .and_then(|| property.every(fixed::rewrites(), check_versions))
}

fn check_versions(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut written = BTreeMap::new();
    let mut changed = false;
    let mut latest = None;
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::set { key, value, .. }, _) => changed |= written.insert(*key, *value) != Some(*value),
            (_, Response::versions(versions)) => {
                let now = versions
                    .iter()
                    .find(|(node, _)| *node == 0)
                    .map(|(_, version)| *version);
                if changed && latest.is_some() && now <= latest {
                    return Err(Violation::new(
                        at,
                        format!("a version of n0 above {}", latest.unwrap_or(0)),
                        now.map_or("n0 is missing".to_owned(), |version| format!("version {version}")),
                    ));
                }
                (latest, changed) = (now, false);
            }
            _ => {}
        }
    }
    Ok(())
}

/// R16: `merge` adopts the whole state of unknown nodes and of higher versions, and nothing else.
pub fn merge_adopts_states_with_higher_versions(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = some(KEYS.among(REPLICAS, writing(REPLICAS)));
    let ending = [0, 1, 2].map(keys);
    property
        .cases(32)
        .forall(with_suffix(script, &ending), matches_reference)
        .and_then(|| property.every(fixed::merges(), matches_reference))
}

/// R16: a higher version replaces all keys of a node, and any other version changes none.
pub fn only_a_higher_version_replaces_all_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(fixed::replacements(), matches_reference)
}

/// R16: merging is commutative, associative and idempotent.
pub fn merge_is_commutative_associative_and_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = replicas::laws(property.cases(12), &KEYS, some(KEYS.among(REPLICAS, writing(REPLICAS))));
    property.require_progress(verdict, About::Keys.progress())
}

/// R16: nodes that have merged the same writes hold the same keys.
pub fn nodes_that_merge_the_same_writes_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = replicas::converges(property.cases(12), &KEYS, |count| {
        some(KEYS.among(0..count, writing(0..count)))
    });
    property.require_progress(verdict, About::Keys.progress())
}

/// R16, R15: a node holds the keys of the latest state that it has written or merged for each node.
pub fn keys_are_never_lost_or_stale(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = some(KEYS.among(REPLICAS, writing(REPLICAS)));
    let rewrites = (0..=u8::MAX)
        .chain([0])
        .flat_map(|value| [set(0, 0, value), merge(1, 0)]);
    let rewrites = rewrites.chain([keys(1)]).collect();
    property
        .cases(96)
        .forall(with_suffix(script, &[0, 1, 2].map(keys)), holds_the_latest_keys)
        .and_then(|| {
            property.every(
                [fixed::writes(keys), fixed::merges(), vec![rewrites]].concat(),
                holds_the_latest_keys,
            )
        })
        .and_then(|| property.burst(&large_merge(), holds_the_latest_keys))
        .and_then(|| property.burst(&many_writes(), holds_the_latest_keys))
}

/// Returns a burst of writes of distinct keys, which another node then merges.
fn many_writes() -> Vec<Step> {
    let writes = (0..BURST).map(|key| set_text(0, format!("k{key}"), "v".to_owned()));
    writes.chain([merge(1, 0), keys(1)]).collect()
}

/// Returns a merge of a burst of nodes, one of which has a burst of keys.
fn large_merge() -> [Step; 2] {
    let node = |node, keys| {
        let pairs = (0..keys).map(|key| (format!("k{key}"), "v".to_owned()));
        (format!("n{node}"), 1, pairs.collect())
    };
    let nodes = (2..BURST).map(|other| node(other, 1)).chain([node(1, BURST)]);
    [merge_nodes(0, nodes.collect()), other_nodes(0)]
}

/// Compares the keys with the reference's. Versions, and nodes without keys, do not count.
fn holds_the_latest_keys(case: &Case<'_, Script>) -> Result<(), Violation> {
    let project = |response: &Response| {
        let mut response = response.clone();
        match &mut response {
            Response::keys(nodes) => nodes.retain(|(_, keys)| !keys.is_empty()),
            Response::other_nodes(nodes) => {
                nodes.retain(|(_, _, keys)| !keys.is_empty());
                nodes.iter_mut().for_each(|(_, version, _)| *version = 0);
            }
            _ => {}
        }
        response
    };
    let mut rule = "R15: a node holds the latest value of each key that it has set.";
    for ((at, step, actual), expected) in case.steps().zip(case.expected()) {
        if matches!(step, Step::merge { .. } | Step::merge_nodes { .. } | Step::copy { .. }) {
            rule = "R16: a merge takes the latest state of each node, so every write must raise the version.";
        }
        if project(actual) != project(expected) {
            let expected = format!("the keys of {}", Script::show(expected));
            return Err(Violation::new(at, expected, Script::show(actual)).rule(rule));
        }
    }
    Ok(())
}

/// R16, R14: writes and merges that overlap lose no key, on the node or on those that merge it.
pub fn concurrent_writes_lose_no_key(property: &mut PropertyRunner<Script>) -> Verdict {
    use KeyCall::{Merge, Set};
    let pairs = [
        (Set(0, 1, 1), Set(0, 2, 2)),
        (Set(0, 1, 1), Merge(0, 1)),
        (Set(0, 1, 1), Merge(2, 0)),
        (Merge(0, 1), Merge(0, 2)),
    ];
    // c2 holds an old state of c1. Both orders of each pair end with the same keys.
    let scripts = pairs.map(|(a, b)| {
        let race = race_keys(a, b, Schedule::default());
        vec![
            set(1, 0, 0),
            merge(2, 1),
            set(1, 0, 1),
            set(2, 0, 0),
            race,
            merge(2, 0),
            keys(0),
            keys(2),
        ]
    });
    let verdict = property.atomic(scripts.into());
    property.require_progress(verdict, About::Keys.progress())
}
