//! Elections by majority: a single node compared with the reference, and whole clusters.

pub mod scripts;

use ex15_protocol::{Algorithm, Crash, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::prelude::*;
use proptest::sample::{select, subsequence};

use crate::judge::elections::{Election, elections};
use crate::judge::messages::{coordinator_from, election_from, ok_from};
use crate::judge::specified::matches_if_specified;
use crate::judge::{check_fixed, distinct_ids};

/// Returns the step that creates node 1 of the nodes 1 to `cluster_size`.
pub fn first_node_of(cluster_size: u64) -> Step {
    node(1, Algorithm::RaftBased, (2..=cluster_size).collect())
}

/// R6: a node votes for one candidate, possibly itself, and only `on_timeout` frees its vote.
pub fn node_votes_once_until_a_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let two_candidates = distinct_ids(2..7, 2..3).prop_shuffle();
    let generated = (two_candidates, any::<bool>()).prop_map(|(candidates, votes_for_itself)| {
        let first_request = election_from(candidates[0]);
        let second_request = election_from(candidates[1]);

        if votes_for_itself {
            vec![first_node_of(6), start(), second_request]
        } else {
            vec![
                first_node_of(6),
                first_request,
                second_request.clone(),
                timeout(),
                second_request,
            ]
        }
    });

    property
        .cases(48)
        .forall(generated, matches_if_specified)
        .and_then(|| check_fixed(property, &scripts::kept_votes(), matches_reference))
}

/// R6: a candidate becomes leader exactly when more than half of all nodes have voted for it.
pub fn candidate_wins_exactly_with_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = (1..8_u64).prop_map(|cluster_size| {
        let mut script = vec![first_node_of(cluster_size), start(), is_leader()];

        let deciding_voter = cluster_size / 2 + 1;
        for voter in 2..=deciding_voter {
            script.extend([ok_from(voter), is_leader(), leader()]);
        }
        script
    });

    property
        .cases(32)
        .forall(generated, matches_if_specified)
        .and_then(|| check_fixed(property, &scripts::bare_majorities(), matches_reference))
}

/// R6: each node's vote counts exactly once.
pub fn candidate_counts_each_voter_once(property: &mut PropertyRunner<Script>) -> Verdict {
    /// Enough votes to win in the largest cluster, if each repetition counted.
    const REPETITIONS: usize = 4;

    let generated = (5..9_u64, 2..5_u64).prop_map(|(cluster_size, voter)| {
        let mut script = vec![first_node_of(cluster_size), start()];
        script.extend(vec![ok_from(voter); REPETITIONS]);
        script.push(is_leader());
        script
    });

    property
        .cases(24)
        .forall(generated, matches_if_specified)
        .and_then(|| check_fixed(property, &scripts::repeated_votes(), matches_reference))
}

/// R6: a vote has no effect on a node that is not a candidate.
pub fn non_candidate_ignores_votes(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = (5..9_u64, 2..5_u64).prop_map(|(cluster_size, winner)| {
        let mut script = vec![first_node_of(cluster_size), start(), coordinator_from(winner)];
        for voter in 2..=cluster_size {
            if voter != winner {
                script.push(ok_from(voter));
            }
        }
        script.extend([leader(), is_leader()]);
        script
    });

    property
        .cases(24)
        .forall(generated, matches_if_specified)
        .and_then(|| check_fixed(property, &scripts::stray_votes(), matches_reference))
}

/// R6: votes from before a timeout do not count in a candidate's next election.
pub fn a_new_election_needs_new_votes(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut script = vec![first_node_of(5), start(), ok_from(2), timeout()];
    script.extend([start(), ok_from(3), is_leader()]);
    script.extend([ok_from(2), is_leader()]);
    let last_step = script.len() - 1;

    // A candidate may or may not restart by itself on timeout, so only `is_leader` is compared.
    property.every(shrink::never([&script]), |case| {
        for (at, _, response) in case.steps() {
            let has_majority = at == last_step;
            if let Response::is_leader(is_leader) = *response
                && is_leader != has_majority
            {
                return Err(Violation::wrong_value(at, has_majority, is_leader));
            }
        }
        Ok(())
    })
}

/// R6: at most one candidate wins, and a sole candidate wins if a majority is running.
pub fn at_most_one_candidate_wins(property: &mut PropertyRunner<Script>) -> Verdict {
    let parts = distinct_ids(1..9, 2..8).prop_flat_map(|ids| {
        let several_starters = subsequence(ids.clone(), 2..=ids.len());
        let one_starter = select(ids.clone()).prop_map(|id| vec![id]);
        let crashed = subsequence(ids.clone(), 0..ids.len());
        (
            Just(ids),
            crashed,
            prop_oneof![several_starters, one_starter],
            any::<u16>(),
        )
    });

    let generated = parts.prop_map(|(ids, crashed, starters, order)| {
        let mut script = vec![cluster(Algorithm::RaftBased, ids)];
        for id in crashed {
            script.push(crash(id, Crash::Silent));
        }
        script.push(elect(starters, order));
        script
    });
    property.cases(128).forall(generated, follows_the_majority)
}

/// The property that an election ends, that its result is possible with the running nodes, and that
/// all running nodes know that result.
fn follows_the_majority(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((_, Step::cluster { algorithm, ids }, _)) = case.steps().next() else {
        return Ok(());
    };
    if *algorithm != Algorithm::RaftBased {
        return Ok(());
    }

    for election in elections(case) {
        election.require_quiet()?;
        require_possible_winners(&election, ids.len())?;

        let winner = election.outcome.winners.first().copied();
        election.require_leader_everywhere(winner)?;
    }
    Ok(())
}

/// Requires at most one winner, no winner without a running majority, and the victory of a sole
/// candidate with such a majority.
fn require_possible_winners(election: &Election, cluster_size: usize) -> Result<(), Violation> {
    let winners = &election.outcome.winners;
    let running = election.live.len();
    let is_majority_running = 2 * running > cluster_size;

    if winners.len() > 1 {
        let actual = format!("nodes {winners:?} became leader");
        return Err(Violation::new(election.at, "at most one leader", actual));
    }

    if let Some(winner) = winners.first()
        && !is_majority_running
    {
        let expected = format!("no leader, because only {running} of {cluster_size} nodes run");
        return Err(Violation::new(
            election.at,
            expected,
            format!("node {winner} became leader"),
        ));
    }

    if let [candidate] = election.starters[..]
        && is_majority_running
        && winners.is_empty()
    {
        let expected = format!("node {candidate}, the only candidate, wins");
        return Err(Violation::new(election.at, expected, "no node became leader"));
    }
    Ok(())
}
