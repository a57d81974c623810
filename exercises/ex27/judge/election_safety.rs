//! The critical check of one node in elections.

use ex27_protocol::{Response, Role, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, assuming};
use proptest::{collection::vec, prelude::*};

use crate::judge::corners::{REACHABLE_NUMBER, election_corners, voter_id_corners};
use crate::judge::election_histories::{histories_of_requested_terms, is_possible};
use crate::judge::election_model::election_is_safe;
use crate::judge::election_scripts::{OWN_ID, ask_for_vote, grant, refuse, unanimous_election};

/// R2, R3, R1, R4: a node votes once per term, never in a stale term, and leads only with a
/// majority in its term.
pub fn node_votes_and_leads_only_when_allowed(property: &mut PropertyRunner<Script>) -> Verdict {
    let half_is_a_majority = [2, 4, 6].map(unanimous_election);
    let own_vote_is_forgotten = [refuse(2, 1), grant(2, 1)]
        .map(|response| vec![new_node(OWN_ID, 3), start_election(), response, ask_for_vote(3, 1)]);
    let fixed = [Vec::from(half_is_a_majority), own_vote_is_forgotten.into()];

    // Shrinking could leave messages that no member would send.
    let predicate = assuming(is_possible, election_is_safe);
    let verdict = property
        .cases(160)
        .forall(histories_of_requested_terms(), &predicate)
        .and_then(|| property.cases(128).forall(repeated_elections(), &predicate))
        .and_then(|| property.every(fixed.concat(), &predicate))
        .and_then(|| election_corners(property, REACHABLE_NUMBER, &predicate))
        .and_then(|| voter_id_corners(property, &predicate));
    let verdict = require_a_leader(property, verdict);
    require_a_vote(property, verdict)
}

/// Fails a passing `verdict` if the node cannot help to elect a rival after its own candidacy.
fn require_a_vote(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    // A node may adopt the term at the first request, and vote only at the second.
    let script = [
        new_node(OWN_ID, 3),
        start_election(),
        ask_for_vote(2, 2),
        ask_for_vote(2, 2),
    ];
    let text = "the node refuses the only candidate of a new term";
    let grants = |response: &Response| matches!(response, Response::request_vote(vote) if vote.granted);
    property.require_progress(verdict, Progress::new(&script, text, grants))
}

/// Fails a passing `verdict` if the node cannot be elected.
fn require_a_leader(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let text = "the node does not lead, although every node has voted for it";
    let leads = |response: &Response| *response == Response::role(Role::Leader);
    property.require_progress(verdict, Progress::new(&unanimous_election(5), text, leads))
}

/// Generates up to three elections in a cluster of any small size. The last election gets repeated
/// and late votes, and the role is read after each vote.
fn repeated_elections() -> impl Strategy<Value = Vec<Step>> {
    (2..9_u16, 1..4_u64).prop_flat_map(|(size, last_term)| {
        let voter = 2..=u64::from(size);
        let term = prop_oneof![1 => 1..=last_term, 3 => Just(last_term)];

        vec((voter, term), 1..12).prop_map(move |responses| {
            let mut script = lost_elections(size, last_term - 1);
            script.push(start_election());
            for (voter, term) in responses {
                script.extend([answer_of(voter, term), role()]);
            }
            script
        })
    })
}

/// Returns the first `count` elections of a new node, none of which reaches a majority.
fn lost_elections(size: u16, count: u64) -> Vec<Step> {
    let mut script = vec![new_node(OWN_ID, size)];
    for term in 1..=count {
        script.push(start_election());
        for voter in 2..=u64::from(size) / 2 {
            script.push(answer_of(voter, term));
        }
    }
    script
}

/// Returns the answer of `voter` in `term`, which is always the same. One voter in five refuses,
/// and the refusing voters change with the term.
fn answer_of(voter: u64, term: u64) -> Step {
    let refuses = voter % 5 == (term + 3) % 5;
    vote_response(voter, term, !refuses)
}
