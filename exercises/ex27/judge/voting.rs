//! Checks of a node that answers candidates and learns of other terms.

use ex27_protocol::{Position, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::compare::Aspect;
use crate::judge::election_histories::agrees_if_possible;
use crate::judge::election_scripts::{OWN_ID, ask_for_vote, in_any_role, refuse};

/// R2: a node's vote goes only to the first candidate of its current term, itself included, even if
/// asked again.
pub fn a_vote_is_given_once_a_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let request = (2..=5_u64, 1..5_u64).prop_map(|(candidate, term)| ask_for_vote(candidate, term));
    let event = prop_oneof![6 => request, 1 => Just(start_election())];
    let scripts = vec(event, 1..16).prop_map(|events| [vec![new_node(OWN_ID, 5)], events].concat());

    property.cases(128).forall(scripts, agrees_if_possible(&[Aspect::Vote]))
}

/// R14: `handle_request_vote` votes for a term's first candidate whose log is at least as up to
/// date.
pub fn a_vote_needs_an_up_to_date_log(property: &mut PropertyRunner<Script>) -> Verdict {
    /// The node's first term, which no entry exceeds.
    const FIRST_TERM: u64 = 4;

    let last_entry = (1..6_u64, 1..=FIRST_TERM).prop_map(|(index, term)| Position { index, term });
    let log_end = prop_oneof![1 => Just(Position::START), 9 => last_entry];
    let request = (2..6_u64, FIRST_TERM + 1..14, log_end.clone())
        .prop_map(|(candidate, term, last)| request_vote(candidate, term, last));

    let scripts = (log_end, vec(request, 1..8)).prop_map(|(own_log_end, requests)| {
        let mut script = vec![
            new_node(OWN_ID, 5),
            ask_for_vote(2, FIRST_TERM),
            update_log(own_log_end),
        ];
        script.extend(requests);
        script
    });

    property.forall(scripts, agrees_if_possible(&[Aspect::Vote]))
}

/// Generates some steps from the strategy `event`, each followed by a read of the role or the term.
fn with_reads(event: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let read = prop_oneof![Just(role()), Just(current_term())];
    let event_and_read = (event, read).prop_map(|(event, read)| [event, read]);
    vec(event_and_read, 1..8).prop_map(|pairs| pairs.concat())
}

/// Checks the role and the term of a node that gets messages from another node in any term.
/// `message` makes the step for a sender and a term.
fn check_terms(property: &mut PropertyRunner<Script>, message: fn(u64, u64) -> Step) -> Verdict {
    let messages = with_reads((2..4_u64, 1..9_u64).prop_map(move |(sender, term)| message(sender, term)));
    let scripts = (in_any_role(), messages).prop_map(|(start, messages)| [start, messages].concat());

    let aspects = &[Aspect::VoterTerm, Aspect::Role, Aspect::CurrentTerm];
    property.cases(128).forall(scripts, agrees_if_possible(aspects))
}

/// R4: a request of a higher term, and no other, makes the node a follower in that term, which its
/// responses then carry.
pub fn a_higher_term_is_adopted(property: &mut PropertyRunner<Script>) -> Verdict {
    check_terms(property, ask_for_vote)
}

/// R4: a vote response of a higher term, and no other, makes the node a follower in that term.
pub fn higher_term_in_a_response_is_adopted(property: &mut PropertyRunner<Script>) -> Verdict {
    check_terms(property, refuse)
}

/// R4: a node that adopts a higher term can vote in that term.
pub fn higher_term_resets_the_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    let peer = || 2..4_u64;
    let round = (1..4_u64, peer(), peer());

    let scripts = (in_any_role(), vec(round, 1..4)).prop_map(|(mut script, rounds)| {
        let mut term = 1;
        for (term_increase, voter, candidate) in rounds {
            term += term_increase;
            script.extend([refuse(voter, term), ask_for_vote(candidate, term)]);
        }
        script
    });
    property.cases(64).forall(scripts, agrees_if_possible(&[Aspect::Vote]))
}
