//! Checks of a single k-bucket.

use ex14_protocol::{Contact, Id, Response, Script, Step, addresses, node_id, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};
use std::collections::BTreeSet;

/// R3: a bucket keeps every contact until it is full, and never holds more than `k`.
pub fn bucket_holds_at_most_k_contacts(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..8_u16, 0..12_u16).prop_map(|(k, count)| {
        let mut script = vec![bucket(k), bucket_full()];
        for n in 0..count {
            script.extend([bucket_add(node_id(n), 1), bucket_full()]);
        }
        script.push(bucket_nodes());
        script
    });
    let examples = [21, 257].map(|k| {
        let adds = (250..252 + k).flat_map(|n| [bucket_add(node_id(n), 1), bucket_full()]);
        [bucket(k)].into_iter().chain(adds).chain([bucket_nodes()]).collect()
    });
    property
        .cases(96)
        .forall(script, has_the_right_size)
        .and_then(|| property.every(shrink::if_short(examples), has_the_right_size))
}

fn has_the_right_size(case: &Case<'_, Script>) -> Result<(), Violation> {
    let (mut k, mut added) = (20, BTreeSet::new());
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::bucket { k: size }, _) => (k, added) = (usize::from(*size), BTreeSet::new()),
            (Step::bucket_add { id, .. }, _) => {
                added.insert(*id);
            }
            (_, Response::bucket_full(full)) if *full != (added.len() >= k) => {
                return Err(Violation::wrong_value(at, !full, full));
            }
            (_, Response::bucket_nodes(nodes)) if nodes.len() != added.len().min(k) => {
                return Err(Violation::new(
                    at,
                    format!("{} contacts", added.len().min(k)),
                    nodes.len(),
                ));
            }
            _ => {}
        }
    }
    Ok(())
}

/// R3: adding a contact again leaves one entry, with the new addresses.
pub fn bucket_updates_a_known_contact(property: &mut PropertyRunner<Script>) -> Verdict {
    let adding = (0..5_u16, 0..9_u8).prop_map(|(n, version)| bucket_add(node_id(n), version));
    let script =
        vec(adding, 1..16).prop_map(|steps| [vec![bucket(5)], steps, vec![bucket_nodes(), bucket_full()]].concat());
    // A shrunk script may use the driver's default bucket, which holds 20.
    let examples = [
        [1, 255, 0, 2]
            .map(|version| [bucket_add(node_id(0), version), bucket_nodes()])
            .concat(),
        [1, 2]
            .into_iter()
            .flat_map(|version| (256..276).map(move |n| bucket_add(node_id(n), version)))
            .chain([bucket_nodes()])
            .collect(),
    ];
    property
        .cases(128)
        .forall(script, matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R3: a newcomer to a full bucket is discarded or replaces the least recently seen contact.
pub fn full_bucket_evicts_only_the_least_recently_seen(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..6_u16, vec((0..10_u16, 0..9_u8), 1..24)).prop_map(|(k, adding)| {
        let adding = adding.into_iter();
        let steps = adding.flat_map(|(n, version)| [bucket_add(node_id(n), version), bucket_nodes()]);
        [bucket(k)].into_iter().chain(steps).collect::<Vec<Step>>()
    });
    property.cases(128).forall(script, |case: &Case<'_, Script>| {
        // The contents that either policy allows, least recently seen first.
        let mut possible: Vec<Vec<Contact>> = vec![Vec::new()];
        let mut k = 20;
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (Step::bucket { k: size }, _) => (k, possible) = (usize::from(*size), vec![Vec::new()]),
                (Step::bucket_add { id, version }, _) => {
                    possible = possible
                        .into_iter()
                        .flat_map(|held| possible_contents(held, *id, *version, k))
                        .collect();
                    possible.sort();
                    possible.dedup();
                }
                (_, Response::bucket_nodes(nodes)) => {
                    let allowed = possible.clone();
                    possible.retain(|held| {
                        let mut held = held.clone();
                        held.sort();
                        held == *nodes
                    });
                    if possible.is_empty() {
                        let ids = |held: &Vec<Contact>| held.iter().map(|(id, _)| *id).collect::<BTreeSet<Id>>();
                        if let Some(held) = allowed.iter().find(|held| ids(held) == ids(nodes)) {
                            return Err(
                                Violation::new(at, format!("{held:?} in any order"), format!("{nodes:?}"))
                                    .rule("A bucket has one entry per ID, with the addresses added last."),
                            );
                        }
                        let allowed: Vec<_> = allowed.iter().map(ids).collect();
                        return Err(Violation::new(
                            at,
                            format!("one of {allowed:?}"),
                            format!("{:?}", ids(nodes)),
                        ));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// Returns the contents that each allowed policy gives after adding `id`, least recently seen first.
fn possible_contents(mut held: Vec<Contact>, id: Id, version: u8, k: usize) -> Vec<Vec<Contact>> {
    let seen = (id, addresses(version));
    let before = held.len();
    held.retain(|(known, _)| *known != id);
    if held.len() < before || before < k {
        held.push(seen);
        return vec![held];
    }
    let kept = held.clone();
    held.remove(0);
    held.push(seen);
    vec![kept, held]
}
