//! Elections in simulated clusters, with crashes and varying message orders.

use ex15_protocol::{Algorithm, Crash, Node, Response, Script, Step, steps::*};
use judge::generators::{Outage, outages};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, prelude::*};

use crate::judge::corners::{VERY_FEW, first_ids, ordinary_ids};
use crate::judge::elections::{Election, elections, until_a_node_is_alone};
use crate::judge::progress::elects_a_leader;
use crate::judge::{Property, distinct_ids};

/// The kind of faults between two elections.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Faults {
    None,
    /// Crashes and restarts, of which all nodes learn through `set_peers`.
    Announced,
    /// Crashes that only timeouts reveal.
    Silent,
}

/// The ID of a node that is absent at first, and higher than all other nodes.
const LATECOMER: u64 = 40;

/// The most times that a node fails.
const OUTAGES: usize = 17;

/// Generates one or two faults of this kind in a cluster of the nodes `ids`.
fn faults(kind: Faults, ids: Vec<u64>) -> BoxedStrategy<Vec<Step>> {
    let announced_crash = select(ids.clone()).prop_map(|id| crash(id, Crash::Announced));
    let silent_crash = select(ids.clone()).prop_map(|id| crash(id, Crash::Silent));
    let restart = prop_oneof![select(ids), Just(LATECOMER)].prop_map(revive);

    let fault = match kind {
        Faults::None => return Just(Vec::new()).boxed(),
        Faults::Announced => prop_oneof![2 => announced_crash, 1 => restart].boxed(),
        Faults::Silent => silent_crash.boxed(),
    };
    vec(fault, 1..=2).boxed()
}

/// Generates faults, and an election that any of the nodes `ids` start. If the faults are silent
/// crashes, the nodes then time out once.
fn election_after_faults(kind: Faults, ids: Vec<u64>) -> impl Strategy<Value = Vec<Step>> {
    let starters = subsequence(ids.clone(), 1..=ids.len()).prop_shuffle();

    (faults(kind, ids), starters, any::<u16>()).prop_map(move |(mut steps, starters, order)| {
        steps.push(elect(starters, order));
        if kind == Faults::Silent {
            steps.push(time_out_all(order));
        }
        steps
    })
}

/// Generates a cluster and several elections, with faults of this `kind` in between.
fn successive_elections(algorithm: Algorithm, kind: Faults) -> impl Strategy<Value = Vec<Step>> {
    let parts = distinct_ids(0..LATECOMER, 2..7)
        .prop_shuffle()
        .prop_flat_map(move |ids| {
            let first_starter = select(ids.clone());
            let later_elections = vec(election_after_faults(kind, ids.clone()), 1..4);
            (Just(ids), first_starter, any::<u16>(), later_elections)
        });

    parts.prop_map(move |(ids, first_starter, order, later_elections)| {
        let mut script = vec![cluster(algorithm, ids), elect(vec![first_starter], order)];
        script.extend(later_elections.concat());
        until_a_node_is_alone(script)
    })
}

/// The property that all nodes recognise the highest running node, and that no other node
/// becomes leader meanwhile.
pub fn elects_the_highest(case: &Case<'_, Script>) -> Result<(), Violation> {
    for election in elections(case) {
        let Some(&highest) = election.live.last() else { continue };
        if election.starters.is_empty() {
            continue;
        }

        for &winner in &election.outcome.winners {
            if winner != highest {
                let expected = format!("only n{highest} becomes leader");
                return Err(Violation::new(
                    election.at,
                    expected,
                    format!("n{winner} became leader"),
                ));
            }
        }

        if election.is_final {
            election.require_leader_everywhere(Some(highest))?;
        }
    }
    Ok(())
}

/// Generates elections in which all nodes know their live peers.
fn informed_elections(algorithm: Algorithm) -> impl Strategy<Value = Vec<Step>> {
    prop_oneof![
        successive_elections(algorithm, Faults::None),
        successive_elections(algorithm, Faults::Announced)
    ]
}

/// R3: with `Bully`, only the highest running node wins, and all running nodes then follow that
/// node.
pub fn bully_elects_the_highest_node(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(128)
        .forall(informed_elections(Algorithm::Bully), elects_the_highest)
        .and_then(|| cluster_corners(property, Algorithm::Bully, &ordinary_ids(), elects_the_highest))
}

/// Helper: checks `holds` on clusters with each of the `id_groups`, many nodes and repeated failures.
pub fn cluster_corners(
    property: &mut PropertyRunner<Script>,
    algorithm: Algorithm,
    id_groups: &[Vec<u64>],
    holds: Property,
) -> Verdict {
    let mut scripts = Vec::new();
    for ids in id_groups {
        let starters = vec![ids[0], ids[0], ids[1]];
        scripts.push(vec![cluster(algorithm, ids.clone()), elect(starters, 0), claimants()]);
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

    property
        .corners(|property| property.every(scripts, holds))
        .and_then(|| property.sizes(VERY_FEW, nodes_are_limited, holds))
}

/// The property that after an election, `is_leader` is true on no node but the highest.
fn only_the_highest_claims_to_lead(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some(election) = elections(case).pop() else {
        return Ok(());
    };
    let Some(&highest) = election.live.last() else {
        return Ok(());
    };

    for (at, _, response) in case.steps().skip(election.at) {
        let Response::claimants(claimants) = response else {
            continue;
        };

        let expected = format!("only n{highest} becomes leader");
        ensure!(
            claimants.iter().all(|claimant| *claimant == Node(highest)),
            Violation::new(at, expected, format!("{claimants:?}"))
        );
    }
    Ok(())
}

/// R3: after a first `Bully` election, all nodes follow the highest node, and `is_leader` is false
/// on the other nodes.
pub fn first_bully_election_has_one_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let parts = distinct_ids(0..LATECOMER, 3..7).prop_flat_map(|ids| (select(ids.clone()), Just(ids), any::<u16>()));
    let scripts = parts.prop_map(|(starter, ids, order)| {
        vec![cluster(Algorithm::Bully, ids), elect(vec![starter], order), claimants()]
    });

    property.cases(32).forall(scripts, |case| {
        elects_the_highest(case)?;
        only_the_highest_claims_to_lead(case)
    })
}

/// The property that an election has one winner, whom all running nodes then follow.
pub fn agrees_on_one_leader(case: &Case<'_, Script>) -> Result<(), Violation> {
    for election in elections(case) {
        if election.starters.is_empty() {
            continue;
        }
        election.require_at_most_one_winner()?;

        let leaders = &election.outcome.leaders;
        let Some(&(winner, _)) = leaders.iter().find(|(id, leader)| *leader == Some(*id)) else {
            return Err(Violation::new(
                election.at,
                "a running node leads",
                format!("{:?}", election.outcome),
            ));
        };
        election.require_leader_everywhere(Some(winner))?;
    }
    Ok(())
}

/// R4: with `Ring`, exactly one running node wins, and all running nodes then follow that node.
pub fn ring_agrees_on_one_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(128)
        .forall(informed_elections(Algorithm::Ring), agrees_on_one_leader)
}

/// Requires that the elections of `algorithm` end, and that an election has a winner.
fn check_termination(property: &mut PropertyRunner<Script>, algorithm: Algorithm) -> Verdict {
    let verdict = property.cases(80).forall(informed_elections(algorithm), |case| {
        elections(case).iter().try_for_each(Election::require_quiet)
    });
    property.require_progress(verdict, elects_a_leader(algorithm))
}

/// R3: in a `Bully` election, `handle_message` stops returning messages in the end.
pub fn bully_election_stops_sending(property: &mut PropertyRunner<Script>) -> Verdict {
    check_termination(property, Algorithm::Bully)
}

/// R4: in a `Ring` election, `handle_message` stops returning messages in the end.
pub fn ring_election_stops_sending(property: &mut PropertyRunner<Script>) -> Verdict {
    check_termination(property, Algorithm::Ring)
}

/// R14: only the highest running node wins, at the latest after `on_timeout`, and all nodes follow
/// that node.
pub fn bully_elects_a_new_leader_after_a_silent_crash(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(80).forall(
        successive_elections(Algorithm::Bully, Faults::Silent),
        elects_the_highest,
    )
}
