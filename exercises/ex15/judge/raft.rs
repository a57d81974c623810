//! Elections by majority.

use ex15_protocol::{Algorithm, Message, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{prelude::*, sample::select, sample::subsequence};

use crate::judge::elections::{Election, elections};
use crate::judge::fixed;
use crate::judge::specified::matches_if_specified;

fn voter(total: u64) -> Step {
    node(0, 1, Algorithm::RaftBased, (2..=total).collect())
}

/// R6: a node votes for one candidate, possibly itself, and only `on_timeout` frees its vote.
pub fn node_votes_once_until_a_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let candidate = || 2..6_u64;
    let scripts = (candidate(), candidate(), any::<bool>()).prop_map(|(one, other, stands)| {
        let other = if other == one { 6 } else { other };
        let first = if stands {
            start(0)
        } else {
            receive(0, one, Message::Election(one))
        };
        let mut script = vec![voter(6), first, receive(0, other, Message::Election(other))];
        if !stands {
            script.extend([timeout(0), receive(0, other, Message::Election(other))]);
        }
        script
    });
    property
        .cases(48)
        .forall(scripts, matches_if_specified)
        .and_then(|| fixed::run(property, fixed::kept_votes(), &matches_reference))
}

/// R6: a candidate becomes leader exactly when more than half of all nodes have voted for it.
pub fn candidate_wins_exactly_with_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..8_u64).prop_map(|total| {
        let mut script = vec![voter(total), start(0), is_leader(0)];
        // Stop at the deciding vote.
        for from in 2..=total / 2 + 1 {
            script.extend([receive(0, from, Message::Ok(from)), is_leader(0), leader(0)]);
        }
        script
    });
    property
        .cases(32)
        .forall(scripts, matches_if_specified)
        .and_then(|| fixed::run(property, fixed::majorities(), &matches_reference))
}

/// R6: each node's vote counts exactly once.
pub fn candidate_counts_each_voter_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (5..9_u64, 2..5_u64).prop_map(|(total, from)| {
        let again = || receive(0, from, Message::Ok(from));
        vec![voter(total), start(0), again(), again(), again(), again(), is_leader(0)]
    });
    property
        .cases(24)
        .forall(scripts, matches_if_specified)
        .and_then(|| fixed::run(property, fixed::repeated_votes(), &matches_reference))
}

/// R6: a vote has no effect on a node that is not a candidate.
pub fn non_candidate_ignores_votes(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (5..9_u64, 2..5_u64).prop_map(|(total, winner)| {
        let mut script = vec![voter(total), start(0), receive(0, winner, Message::Coordinator(winner))];
        script.extend(
            (2..=total)
                .filter(|from| *from != winner)
                .map(|from| receive(0, from, Message::Ok(from))),
        );
        script.extend([leader(0), is_leader(0)]);
        script
    });
    property
        .cases(24)
        .forall(scripts, matches_if_specified)
        .and_then(|| fixed::run(property, fixed::stray_votes(), &matches_reference))
}

/// R6: votes from before a timeout do not count in a candidate's next election.
pub fn a_new_election_needs_new_votes(property: &mut PropertyRunner<Script>) -> Verdict {
    let vote = |from| receive(0, from, Message::Ok(from));
    // A candidate may or may not restart by itself on timeout, so only `is_leader` is compared.
    let script = [
        voter(5),
        start(0),
        vote(2),
        timeout(0),
        start(0),
        vote(3),
        is_leader(0),
        vote(2),
        is_leader(0),
    ];
    property.every(shrink::never([&script]), |case| {
        for (at, _, seen) in case.steps() {
            let expected = at == script.len() - 1;
            if *seen == Response::is_leader(!expected) {
                return Err(Violation::wrong_value(at, expected, !expected));
            }
        }
        Ok(())
    })
}

/// R6: at most one candidate wins, and a sole candidate wins if a majority is running.
pub fn at_most_one_candidate_wins(property: &mut PropertyRunner<Script>) -> Verdict {
    let ids = subsequence((1..9_u64).collect::<Vec<_>>(), 2..8);
    let scripts = ids.prop_flat_map(|ids| {
        let starters = prop_oneof![
            subsequence(ids.clone(), 2..=ids.len()),
            select(ids.clone()).prop_map(|one| vec![one]),
        ];
        let stopped = subsequence(ids.clone(), 0..ids.len());
        (Just(ids), stopped, starters, any::<u16>()).prop_map(|(ids, stopped, starters, order)| {
            let mut script = vec![cluster(Algorithm::RaftBased, ids)];
            script.extend(stopped.into_iter().map(|id| crash(id, false)));
            script.push(elect(starters, order));
            script
        })
    });
    property.cases(128).forall(scripts, one_winner)
}

fn one_winner(case: &Case<'_, Script>) -> Result<(), Violation> {
    let total = case.steps().find_map(|(_, step, _)| match step {
        Step::cluster {
            algorithm: Algorithm::RaftBased,
            ids,
        } => Some(ids.len()),
        _ => None,
    });
    let Some(total) = total else { return Ok(()) };
    for Election {
        at,
        live,
        starters,
        outcome,
        ..
    } in elections(case)
    {
        let fail = |expected: &str, actual: String| Err(Violation::new(at, expected, actual));
        if !outcome.is_quiet {
            return fail(
                "the nodes stop sending",
                "messages are still in flight after 2000 deliveries".to_owned(),
            );
        }
        let winner = match outcome.winners[..] {
            [] => None,
            [one] => Some(one),
            _ => {
                return fail(
                    "at most one leader",
                    format!("nodes {:?} became leader", outcome.winners),
                );
            }
        };
        let is_possible = 2 * live.len() > total;
        match (winner, &starters[..]) {
            (Some(one), _) if !is_possible => {
                return fail(
                    &format!("no leader, because only {} of {total} nodes run", live.len()),
                    format!("node {one} became leader"),
                );
            }
            (None, [alone]) if is_possible => {
                return fail(
                    &format!("node {alone}, the only candidate, wins"),
                    "no node became leader".to_owned(),
                );
            }
            _ => {}
        }
        if let Some((id, leader)) = outcome.leaders.iter().find(|(_, leader)| *leader != winner) {
            return fail(
                &format!("leader() is {winner:?} on every running node"),
                format!("it is {leader:?} on node {id}"),
            );
        }
    }
    Ok(())
}
