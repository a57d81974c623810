//! Keys that each node writes for itself, and all others read. No node begins a second life: what its first one has left behind is open.

use crate::judge::silence::{About, unless_silent};
use ex22_protocol::{Node, Response, Script, Step, steps::*};
use judge::replicas::traffic::{REPLICAS, some};
use judge::replicas::{self, Replicas};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::prelude::*;
use std::collections::BTreeMap;

const KEYS: Replicas<Script> = Replicas {
    copy,
    merge,
    look: |c| vec![keys(c)],
};

fn writing(nodes: std::ops::Range<Node>) -> impl Strategy<Value = Step> {
    (nodes, 0..3_u8, 0..4_u8).prop_map(|(c, key, value)| set(c, key, value))
}

/// R15: a node is known to itself from the beginning, and has the keys that it has written, each with its last value.
pub fn what_is_written_is_read(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => writing(0..2), 2 => (0..2_u8).prop_map(own_keys), 1 => (0..2_u8).prop_map(keys)];
    property.cases(64).forall(some(step), matches_reference)
}

/// R15: every change of a key has a higher version than what came before it.
pub fn versions_grow(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => writing(0..1), 1 => Just(versions(0))];
    let verdict = property.cases(32).forall(some(step), |case: &Case<'_, Script>| {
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
                        let text = "its keys have changed since, its version has not grown: nobody will hear of it";
                        return Err(Violation::at(at, text));
                    }
                    (latest, changed) = (now, false);
                }
                _ => {}
            }
        }
        Ok(())
    });
    unless_silent(property, About::Versions, verdict)
}

/// R16: a merge brings what is newer, also nodes that have not written yet, and leaves the rest alone, one's own keys included.
pub fn later_versions_win(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = some(KEYS.among(REPLICAS, writing(REPLICAS)));
    let ending = [0, 1, 2].map(keys);
    property.cases(160).forall_then(script, &ending, matches_reference)
}

/// R16: merging is commutative, associative and idempotent.
pub fn merge_obeys_the_laws(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = replicas::laws(property.cases(12), &KEYS, some(KEYS.among(REPLICAS, writing(REPLICAS))));
    unless_silent(property, About::Keys, verdict)
}

/// R16: nodes that have heard of the same writings read the same, in whatever order and however often they heard.
pub fn readers_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = replicas::converges(property.cases(12), &KEYS, |count| {
        some(KEYS.among(0..count, writing(0..count)))
    });
    unless_silent(property, About::Keys, verdict)
}
