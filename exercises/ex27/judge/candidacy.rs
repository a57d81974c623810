//! Checks of a node that stands for election: its request, its majority and its timeout.

use std::ops::RangeInclusive;

use ex27_protocol::{Position, Response, Script, Step, steps::*};
use judge::generators::long_lengths;
use judge::{PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::compare::{Aspect, agrees_on};
use crate::judge::election_histories::agrees_if_possible;
use crate::judge::election_scripts::{
    ask_for_vote, grant, outsiders, unanimous_election, votes_outlive_their_candidacy,
};
use crate::judge::{Case, HUGE, PAST_U32};

/// The effects of `start_election`.
const CANDIDACY: &[Aspect] = &[Aspect::VoteRequest, Aspect::Role, Aspect::CurrentTerm];
const ROLE: &[Aspect] = &[Aspect::Role];

/// The valid election timeouts, in microseconds.
const TIMEOUTS: RangeInclusive<u64> = 150_000..=300_000;
/// The number of equal timeouts in a row that shows that timeouts are not randomized.
const DRAWS: usize = 24;

/// R2: `start_election` makes the node a candidate that requests votes for the next term.
pub fn a_timeout_starts_an_election(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (2..8_u16, 1..5_usize).prop_map(|(size, elections)| {
        let mut script = vec![new_node(size), role(), current_term()];
        for _ in 0..elections {
            script.extend([start_election(), role(), current_term()]);
        }
        script
    });
    property.cases(32).forall(scripts, agrees_if_possible(CANDIDACY))
}

/// R2, R19: a vote request carries the index and term last given to `update_log`.
pub fn vote_request_carries_the_last_log_index_and_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let growing_logs = vec((1..9_u64, 1..5_u64), 1..4).prop_map(|rounds| {
        let mut script = vec![new_node(3)];
        let mut last = Position::START;
        let mut own_term = 0;

        for (new_entries, new_terms) in rounds {
            // The entries came from the leader of their term, which had asked for votes.
            last = Position::new(last.index + new_entries, own_term + new_terms);
            script.extend([ask_for_vote(2, last.term), update_log(last), start_election()]);
            own_term = last.term + 1;
        }
        script
    });

    // Conflicts can lower both the last index and the last term.
    let mut log_end_never_decreases = vec![new_node(5), ask_for_vote(2, PAST_U32)];
    for (index, term) in [(9, 3), (4, 5), (2, 5), (7, 1), (HUGE, PAST_U32)] {
        log_end_never_decreases.extend([update_log(Position { index, term }), start_election(), start_election()]);
    }

    property
        .cases(64)
        .forall(growing_logs, agrees_if_possible(CANDIDACY))
        .and_then(|| property.every(shrink::never([log_end_never_decreases]), agrees_on(CANDIDACY)))
}

/// R2: the only node of a cluster becomes leader as soon as it starts an election.
pub fn a_node_alone_elects_itself(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![new_node(1), role(), start_election(), role(), current_term()];
    property.every(shrink::by_steps([script]), agrees_if_possible(CANDIDACY))
}

/// Generates scripts in which a new node starts some `elections`, and then gets vote responses from
/// the strategy `response`. The role is read after each response.
fn counting_votes(
    size: u16,
    elections: u64,
    response: impl Strategy<Value = Step>,
) -> impl Strategy<Value = Vec<Step>> {
    vec(response, 1..10).prop_map(move |responses| {
        let mut script = vec![new_node(size)];
        for _ in 0..elections {
            script.push(start_election());
        }
        for response in responses {
            script.extend([response, role()]);
        }
        script
    })
}

/// R4: a candidate becomes leader exactly when more than half of the nodes have voted for it.
pub fn candidate_wins_exactly_with_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    // One voter in four refuses, and a voter's answer is always the same.
    let scripts = (2..8_u16, 0..4_u64).prop_flat_map(|(size, refusing_remainder)| {
        let answer_of = move |voter| vote_response(voter, 1, voter % 4 != refusing_remainder);
        counting_votes(size, 1, (2..=u64::from(size)).prop_map(answer_of))
    });

    let sizes = (2..9).chain(long_lengths(257)).chain([600]);
    let majority_is_miscounted = sizes.map(|size| unanimous_election(size as u16));

    property
        .forall(scripts, agrees_if_possible(ROLE))
        .and_then(|| property.every(majority_is_miscounted, agrees_if_possible(ROLE)))
}

/// R4: only votes from nodes 1 to `cluster_size` count.
pub fn votes_from_non_members_do_not_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (2..6_u16).prop_flat_map(|size| {
        let last_member = u64::from(size);
        let voter = prop_oneof![4 => last_member + 1..last_member + 9, 1 => 2..=last_member];
        counting_votes(size, 1, voter.prop_map(|voter| grant(voter, 1)))
    });

    // The candidate's own vote, from node 1, is already counted.
    let mut any_vote_counts = Vec::new();
    for voter in outsiders(3).into_iter().chain([1]) {
        any_vote_counts.push(vec![new_node(3), start_election(), grant(voter, 1), role()]);
    }

    property
        .cases(64)
        .forall(scripts, agrees_if_possible(ROLE))
        .and_then(|| property.every(shrink::never(any_vote_counts), agrees_on(ROLE)))
}

/// R4: votes from an earlier term do not count.
pub fn votes_of_older_terms_do_not_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (2..5_u64).prop_flat_map(|elections| {
        let vote = (2..6_u64, 1..=elections).prop_map(|(voter, term)| grant(voter, term));
        counting_votes(5, elections, vote)
    });

    property
        .cases(128)
        .forall(scripts, agrees_if_possible(ROLE))
        .and_then(|| property.every(votes_outlive_their_candidacy(), agrees_if_possible(ROLE)))
}

/// R6: election timeouts are between 150 and 300 milliseconds, and chosen at random for each
/// election.
pub fn election_timeout_is_randomized_for_each_election(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut as_candidate = vec![new_node(5)];
    for _ in 0..12 * DRAWS {
        as_candidate.extend([start_election(), timeout()]);
    }

    let mut as_follower = vec![new_node(5)];
    for round in 1..=DRAWS as u64 {
        as_follower.extend([ask_for_vote(2, 2 * round), start_election(), timeout()]);
    }

    let mut as_new_node = Vec::new();
    for size in 1..100 {
        as_new_node.extend([new_node(size), timeout()]);
    }

    property.every([as_candidate, as_follower, as_new_node], timeouts_vary_within_range)
}

/// Checks that each timeout is in range, and that [`DRAWS`] elections in a row do not all get the
/// same timeout.
fn timeouts_vary_within_range(case: &Case<'_>) -> Result<(), Violation> {
    let mut has_node = false;
    let mut is_new_draw = false;
    let mut draws = Vec::new();

    for (at, _, response) in case.steps() {
        match *response {
            Response::new_node(()) => has_node = true,
            Response::start_election(_) if has_node => is_new_draw = true,
            Response::timeout(micros) if has_node => {
                let expected = "150 to 300 ms";
                ensure!(
                    micros >= *TIMEOUTS.start(),
                    Violation::new(at, expected, "less than 150 ms")
                );
                ensure!(
                    micros <= *TIMEOUTS.end(),
                    Violation::new(at, expected, "more than 300 ms")
                );

                if is_new_draw {
                    draws.push(micros);
                    is_new_draw = false;
                }
                if draws.ends_with(&[micros; DRAWS]) {
                    let actual = format!("the same timeout in {DRAWS} elections in a row");
                    return Err(Violation::new(at, "timeouts that vary", actual));
                }
            }
            _ => {}
        }
    }
    Ok(())
}
