//! Checks that a single node adopts higher terms.

use ex02_protocol::{Part, Position, Script, Slot, Step, TERMS, steps::*};
use judge::{PropertyRunner, Verdict, assuming};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::NODE;
use crate::judge::comparison::{check_fixed, matches_except_refusals};
use crate::judge::generators::{
    MAX_TERM, any_peer, any_size, any_slot, new_candidate, new_follower, new_leader, refused_vote, rejected_append,
    starting_with, with_query,
};
use crate::judge::preconditions::{leads_at_most_term_one, vote_requests_are_valid};
use crate::judge::scenarios::{elections, observed};

/// R1: a vote request or response makes the node a `Follower` of its term if, and only if, that
/// term is higher.
pub fn a_higher_term_is_adopted(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = messages_in_any_role(any_election_message);
    property.forall(scripts, assuming(vote_requests_are_valid, matches_except_refusals))
}

/// R1: an `AppendEntries` or its response makes the node a `Follower` of a higher term, never of a
/// lower term.
pub fn higher_term_in_append_entries_is_adopted(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = messages_in_any_role(any_replication_message);
    let leader_stays = observed(elections::depositions, &[state(NODE), term(NODE)]);

    property
        .forall(scripts, assuming(leads_at_most_term_one, matches_except_refusals))
        .and_then(|| check_fixed(property, leader_stays, matches_except_refusals))
}

/// Generates a new follower, or a candidate or leader of term 1, that receives messages. The node's
/// role or term is read after each message.
fn messages_in_any_role(any_message: fn(Slot) -> BoxedStrategy<Step>) -> impl Strategy<Value = Vec<Step>> {
    let roles: Vec<fn(_, _, _) -> _> = vec![new_follower, new_candidate, new_leader];

    (any_slot(), any_size(), select(roles)).prop_flat_map(move |(slot, size, new_node)| {
        let query = select(vec![state(slot), term(slot)]);
        let messages = vec(with_query(any_message(slot), query), 1..10);
        starting_with(new_node(slot, size, 0), messages)
    })
}

/// Generates a vote request from a node that every cluster size has, or a refused vote. Refusals
/// have a term above 1, because a candidate that a majority refuses may give up.
fn any_election_message(slot: Slot) -> BoxedStrategy<Step> {
    let candidate = select(vec![2, 3]);
    let request =
        (candidate, TERMS + 1..=MAX_TERM).prop_map(move |(from, term)| request_vote(slot, from, term, Position::START));
    let refusal = (any_peer(), 2..=MAX_TERM).prop_map(move |(from, term)| refused_vote(slot, from, term));

    prop_oneof![request, refusal].boxed()
}

/// Generates an `AppendEntries` or a negative response, with a term above 1.
fn any_replication_message(slot: Slot) -> BoxedStrategy<Step> {
    let rejection = (any_peer(), 2..=MAX_TERM).prop_map(move |(from, term)| rejected_append(slot, from, term));
    let request = (2..=TERMS, 0..4_u64).prop_map(move |(term, prev)| {
        let part = Part {
            term,
            prev,
            count: 2,
            commit: 0,
        };
        append(slot, part)
    });

    prop_oneof![rejection, request].boxed()
}
