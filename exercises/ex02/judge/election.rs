//! Checks of a single candidate: its vote requests, and its victory.

use ex02_protocol::{Part, Peer, Response, Script, Size, Slot, Step, TERMS, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, assuming, ensure};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::NODE;
use crate::judge::comparison::{
    check_fixed, matches_except_refusals, matches_reference, require_same_leader_and_targets,
};
use crate::judge::generators::{PAST_HISTORY, any_peer, any_size, any_slot, new_leader, starting_with, with_query};
use crate::judge::preconditions::{votes_are_possible, wins_the_next_term};
use crate::judge::scenarios::{elections, observe, observed};

/// The number of scripts of a generator that has few choices.
const FEW_CASES: u32 = 64;
/// One in this many voters refuses its vote.
const REFUSAL_PERIOD: u64 = 4;

/// R2: `on_election_timeout` makes a `Candidate` of the next term, with one vote request for each
/// other node.
pub fn a_timeout_starts_an_election(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (any_slot(), any_size()).prop_flat_map(|(slot, size)| {
        let elections = vec(timeout_with_queries(slot), 1..4);
        starting_with(vec![start(slot, size)], elections)
    });

    let later_election_asks_fewer_nodes = observed(elections::candidacies, &[votes_sent(NODE)]);

    property
        .cases(FEW_CASES)
        .forall(scripts, matches_reference)
        .and_then(|| {
            check_fixed(
                property,
                later_election_asks_fewer_nodes,
                sends_the_expected_vote_requests,
            )
        })
}

/// Generates an election timeout, followed by queries about its effect.
fn timeout_with_queries(slot: Slot) -> impl Strategy<Value = Vec<Step>> {
    let query = select(vec![state(slot), term(slot), votes_sent(slot)]);
    vec(query, 1..4).prop_map(move |queries| [vec![election_timeout(slot)], queries].concat())
}

/// R2: `on_election_timeout` sends each other node the new term, and the index and term of the last
/// entry.
pub fn vote_request_carries_last_log_index_and_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (any_slot(), any_size(), 1..=TERMS, 1..PAST_HISTORY).prop_map(|(slot, size, term, count)| {
        let first_entries = Part {
            count,
            ..Part::whole_log(term)
        };
        vec![
            start(slot, size),
            append(slot, first_entries),
            election_timeout(slot),
            votes_sent(slot),
        ]
    });

    let mut log_end_is_stale_after_a_conflict = observed(elections::log_comparisons, &[]);
    for script in &mut log_end_is_stale_after_a_conflict {
        script.extend([election_timeout(NODE), election_timeout(NODE), votes_sent(NODE)]);
    }

    property
        .cases(FEW_CASES)
        .forall(scripts, matches_reference)
        .and_then(|| {
            check_fixed(
                property,
                log_end_is_stale_after_a_conflict,
                sends_the_expected_vote_requests,
            )
        })
}

/// Requires the reference's vote requests after each call in which the reference sends any.
pub fn sends_the_expected_vote_requests(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let expected = &case.expected()[at];
        let has_requests = matches!(expected, Response::votes_sent(requests) if !requests.is_empty());
        if has_requests {
            ensure!(response == expected, case.wrong_response(at));
        }
    }
    Ok(())
}

/// R4: a candidate leads exactly when more than half of the nodes have voted for it in the current
/// term.
pub fn candidate_becomes_leader_with_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (any_slot(), any_size(), 1..4_u64, 0..REFUSAL_PERIOD)
        .prop_flat_map(|(slot, size, last_term, salt)| repeated_elections(Voters { slot, salt }, size, last_term));

    let wrong_votes_count = observed(elections::candidacies, &[state(NODE)]);

    let mut majority_is_miscalculated = Vec::new();
    for size in [2, 4, 6, 7] {
        let election = elections::unanimous_election(size);
        majority_is_miscalculated.push(observe(election, &[state(NODE)]));
    }

    property
        .forall(scripts, assuming(votes_are_possible, matches_reference))
        .and_then(|| check_fixed(property, wrong_votes_count, matches_except_refusals))
        .and_then(|| check_fixed(property, majority_is_miscalculated, matches_reference))
}

/// The nodes that answer the candidate in `slot`.
#[derive(Clone, Copy)]
struct Voters {
    slot: Slot,
    /// Selects the voters that refuse.
    salt: u64,
}

impl Voters {
    /// Returns the response of `voter` in `term`, which is the same each time.
    fn response(self, voter: Peer, term: u64) -> Step {
        let refuses = (voter + term + self.salt).is_multiple_of(REFUSAL_PERIOD);
        vote_response(self.slot, voter, term, !refuses)
    }
}

/// Generates a candidate that loses each election before `last_term`. In `last_term` the candidate
/// gets responses, most of which are of that term.
fn repeated_elections(voters: Voters, size: Size, last_term: u64) -> impl Strategy<Value = Vec<Step>> {
    let slot = voters.slot;

    let mut elections = vec![start(slot, size)];
    for lost_term in 1..last_term {
        elections.push(election_timeout(slot));

        // In a cluster of three, one vote would win the election.
        if size != Size::Three {
            elections.push(voters.response(2, lost_term));
        }
    }
    elections.push(election_timeout(slot));

    let response_term = prop_oneof![1 => 1..=last_term, 3 => Just(last_term)];
    let response = (any_peer(), response_term).prop_map(move |(voter, term)| voters.response(voter, term));
    let query = prop_oneof![3 => Just(state(slot)), 1 => Just(term(slot))];
    starting_with(elections, vec(with_query(response, query), 1..8))
}

/// R4: the winning vote makes a `Leader` that is its own `leader_id` and sends `AppendEntries` to
/// all others.
pub fn new_leader_sends_append_entries_immediately(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (any_slot(), any_size(), 0..=TERMS).prop_map(|(slot, size, log_term)| {
        let mut script = new_leader(slot, size, log_term);
        script.extend([state(slot), leader(slot), appends_sent(slot)]);
        script
    });
    let later_victory_is_silent = observed(elections::candidacies, &[leader(NODE), appends_sent(NODE)]);

    property
        .cases(FEW_CASES)
        .forall(scripts, assuming(wins_the_next_term, announces_its_victory))
        .and_then(|| check_fixed(property, later_victory_is_silent, announces_its_victory))
}

/// Requires the reference's role. Also requires the reference's `leader_id` if the reference knows
/// a leader, and the targets of the reference's `AppendEntries` if the reference sends any.
pub fn announces_its_victory(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let expected = &case.expected()[at];
        match (response, expected) {
            (_, Response::state(_) | Response::leader(Some(_))) => {
                ensure!(response == expected, case.wrong_response(at));
            }
            (Response::appends_sent(actual), Response::appends_sent(expected)) if !expected.is_empty() => {
                require_same_leader_and_targets(at, actual, expected)?;
            }
            _ => {}
        }
    }
    Ok(())
}
