//! Checks of a node that stands for election: its request and its majority.

use ex27_protocol::{Position, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::compare::{Aspect, agrees_on};
use crate::judge::election_histories::agrees_if_possible;
use crate::judge::election_scripts::{OWN_ID, ask_for_vote, unanimous_election};

/// The effects of `start_election`.
const CANDIDACY: &[Aspect] = &[Aspect::VoteRequest, Aspect::Role, Aspect::CurrentTerm];
const VICTORY: &[Aspect] = &[Aspect::Victory, Aspect::Role];

/// R1: a new node follows in term 0, and each `start_election` makes it a candidate in the next
/// term.
pub fn a_timeout_starts_an_election(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (2..8_u16, 1..5_usize).prop_map(|(size, elections)| {
        let mut script = vec![new_node(OWN_ID, size), role(), current_term()];
        for _ in 0..elections {
            script.extend([start_election(), role(), current_term()]);
        }
        script
    });
    property.cases(32).forall(scripts, agrees_if_possible(CANDIDACY))
}

/// R14: `start_election` requests votes for the next term, with the values last given to
/// `update_log`.
pub fn vote_request_carries_the_last_log_index_and_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let growing_logs = vec((1..9_u64, 1..5_u64), 1..4).prop_map(|rounds| {
        let mut script = vec![new_node(OWN_ID, 3)];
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
    let mut log_end_never_decreases = vec![new_node(OWN_ID, 5), ask_for_vote(2, 5)];
    for (index, term) in [(9, 3), (4, 5), (2, 5), (7, 1)] {
        log_end_never_decreases.extend([update_log(Position { index, term }), start_election(), start_election()]);
    }

    property
        .cases(64)
        .forall(growing_logs, agrees_if_possible(CANDIDACY))
        .and_then(|| property.every(shrink::never([log_end_never_decreases]), agrees_on(CANDIDACY)))
}

/// Generates scripts in which a new node starts an election, and then gets vote responses from
/// the strategy `response`. The role is read after each response.
fn counting_votes(size: u16, response: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    vec(response, 1..10).prop_map(move |responses| {
        let mut script = vec![new_node(OWN_ID, size), start_election()];
        for response in responses {
            script.extend([response, role()]);
        }
        script
    })
}

/// R3: `handle_vote_response` makes a leader, and returns `true`, exactly at the vote that gives a
/// majority.
pub fn candidate_wins_exactly_with_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    // One voter in four refuses, and a voter's answer is always the same.
    let scripts = (2..8_u16, 0..4_u64).prop_flat_map(|(size, refusing_remainder)| {
        let answer_of = move |voter| vote_response(voter, 1, voter % 4 != refusing_remainder);
        counting_votes(size, (2..=u64::from(size)).prop_map(answer_of))
    });

    let majority_is_miscounted = (2..9).map(unanimous_election);

    property
        .cases(128)
        .forall(scripts, agrees_if_possible(VICTORY))
        .and_then(|| property.every(majority_is_miscounted, agrees_if_possible(VICTORY)))
}
