//! The corners of elections: unusual IDs, large clusters, and leaders that fail again and again.

use ex15_protocol::{Algorithm, Crash, Message, Node, Outgoing, Response, Script, Step, steps::*};
use judge::generators::{Outage, outages};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};

use crate::judge::Property;
use crate::judge::bully_safety::yields_to_higher_nodes;
use crate::judge::clusters::{agrees_on_one_leader, elects_the_highest};
use crate::judge::corners::{FEW, VERY_FEW, check_corners, first_ids, unusual_ids};
use crate::judge::elections::{Election, elections};
use crate::judge::messages::{coordinator_from, election_from, ok_from};
use crate::judge::raft::{leaves_at_most_one_leader, sole_candidacy, wins_with_a_majority};

/// The most times that a node fails.
const OUTAGES: usize = 17;

/// R3: `Bully` elects the highest node with any IDs, among many nodes, and after many failures.
pub fn bully_handles_unusual_ids_and_repeated_failures(property: &mut PropertyRunner<Script>) -> Verdict {
    cluster_corners(property, Algorithm::Bully, |case| {
        elects_the_highest(case)?;
        ends_in_order(case)
    })
    .and_then(|| {
        bully_node_corners(property, |case| {
            yields_to_higher_nodes(case)?;
            asks_all_higher_peers(case)
        })
    })
}

/// R4: `Ring` agrees on a leader with any IDs, among many nodes, and after many failures.
pub fn ring_handles_unusual_ids_and_repeated_failures(property: &mut PropertyRunner<Script>) -> Verdict {
    let is_right: Property = |case| {
        agrees_on_one_leader(case)?;
        ends_in_order(case)
    };
    let token_is_limited = |size| vec![cluster(Algorithm::Ring, first_ids(size)), elect(vec![1], 0)];

    cluster_corners(property, Algorithm::Ring, is_right).and_then(|| property.sizes(FEW, token_is_limited, is_right))
}

/// Helper: checks `holds` on clusters with unusual IDs, many nodes and repeated failures.
pub fn cluster_corners(property: &mut PropertyRunner<Script>, algorithm: Algorithm, holds: Property) -> Verdict {
    let mut scripts = Vec::new();
    for ids in unusual_ids() {
        let starters = vec![ids[0], ids[0], ids[1]];
        scripts.push(vec![cluster(algorithm, ids), elect(starters, 0), claimants()]);
    }

    let absence = |id| Outage {
        begin: vec![crash(id, Crash::Announced)],
        end: vec![revive(id)],
    };
    let election = |round: usize| vec![elect(vec![1], round as u16), claimants()];
    for failures in outages(&[absence(4), absence(3)], OUTAGES, election) {
        scripts.push(
            [
                vec![cluster(algorithm, first_ids(4))],
                election(0),
                failures,
                election(0),
            ]
            .concat(),
        );
    }

    // Only high nodes start, because a naive `Bully` sends exponentially many messages otherwise.
    let nodes_are_limited = |size| {
        let ids = first_ids(size);
        let starters = ids[ids.len() - 3..].to_vec();
        vec![cluster(algorithm, ids), elect(starters, 0)]
    };

    check_corners(property, &scripts, holds).and_then(|| property.sizes(VERY_FEW, nodes_are_limited, holds))
}

/// The property that the messages stop, and that `is_leader` is true exactly on the node that leads.
fn ends_in_order(case: &Case<'_, Script>) -> Result<(), Violation> {
    elections(case).iter().try_for_each(Election::require_quiet)?;

    let mut leading = Vec::new();
    for (at, _, response) in case.steps() {
        match response {
            Response::elect(outcome) => {
                let names_itself = outcome.leaders.iter().filter(|(id, leader)| *leader == Some(*id));
                leading = names_itself.map(|(id, _)| Node(*id)).collect();
            }
            Response::claimants(claimants) => {
                ensure!(*claimants == leading, Violation::wrong_value(at, &leading, claimants))
            }
            _ => {}
        }
    }
    Ok(())
}

/// Helper: checks `holds` on a single bully node with unusual IDs, many peers and many requests.
pub fn bully_node_corners(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    let mut scripts = Vec::new();
    for ids in unusual_ids() {
        let [lower, middle, higher] = [ids[0], ids[1], ids[2]];
        let mut script = vec![node(middle, Algorithm::Bully, vec![higher, lower])];
        for input in [start(), election_from(lower), ok_from(higher), coordinator_from(higher)] {
            script.extend([input, leader()]);
        }
        scripts.push(script);
    }

    let peers_are_limited = |count| vec![node(0, Algorithm::Bully, first_ids(count)), start(), leader()];
    let answers_run_out = |count| {
        let mut script = vec![node(2, Algorithm::Bully, vec![1, 3])];
        script.extend(vec![election_from(1); usize::from(count)]);
        script.push(leader());
        script
    };

    check_corners(property, &scripts, holds)
        .and_then(|| property.sizes(FEW, peers_are_limited, holds))
        .and_then(|| property.sizes(FEW, answers_run_out, holds))
}

/// The property that `start_election` sends an `Election` to each higher peer.
fn asks_all_higher_peers(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((_, Step::node { id, peers, .. }, _)) = case.steps().next() else {
        return Ok(());
    };

    for (at, _, response) in case.steps() {
        let Response::start(sent) = response else { continue };
        for &to in peers.iter().filter(|peer| *peer > id) {
            let expected = Outgoing {
                to,
                message: Message::Election(*id),
            };
            ensure!(
                sent.contains(&expected),
                Violation::new(at, format!("{expected:?}"), format!("{sent:?}"))
            );
        }
    }
    Ok(())
}

/// R5: a majority is counted exactly with any IDs, among many nodes, and among the latest peers.
pub fn majority_handles_unusual_ids_and_many_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut sole_candidates = Vec::new();
    let mut rivals = Vec::new();
    for ids in unusual_ids() {
        let creation = cluster(Algorithm::RaftBased, ids.clone());
        for (candidate, absent) in [(ids[0], ids[1]), (ids[2], ids[1])] {
            sole_candidates.push(vec![
                creation.clone(),
                crash(absent, Crash::Silent),
                elect(vec![candidate], 0),
            ]);
        }
        rivals.extend((0..3).map(|order| vec![creation.clone(), elect(vec![ids[0], ids[2]], order)]));
    }

    let mut old_peers_count = vec![cluster(Algorithm::RaftBased, first_ids(7))];
    old_peers_count.extend((1..=4).map(|id| crash(id, Crash::Announced)));
    old_peers_count.extend([elect(vec![5], 0), claimants()]);

    let votes_are_limited = |votes: u16| sole_candidacy(2 * u64::from(votes) - 1, votes.into(), 1);
    let half_is_enough = |votes: u16| sole_candidacy(2 * u64::from(votes), votes.into(), 1);

    check_corners(property, &sole_candidates, wins_with_a_majority)
        .and_then(|| {
            check_corners(property, &rivals, |case| {
                elections(case).iter().try_for_each(leaves_at_most_one_leader)
            })
        })
        .and_then(|| {
            check_corners(property, &[old_peers_count], |case| {
                agrees_on_one_leader(case)?;
                ends_in_order(case)
            })
        })
        .and_then(|| property.sizes(VERY_FEW, votes_are_limited, wins_with_a_majority))
        .and_then(|| property.sizes(33, half_is_enough, wins_with_a_majority))
}
