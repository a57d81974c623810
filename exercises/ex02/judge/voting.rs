//! Checks of a single voter.

use ex02_protocol::{Position, Response, Script, Size, Step, TERMS, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, assuming, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::NODE;
use crate::judge::comparison::check_fixed;
use crate::judge::generators::{PAST_HISTORY, alone, any_peer, any_slot, new_follower, starting_with};
use crate::judge::preconditions::vote_requests_are_valid;
use crate::judge::scenarios::{elections, observed};

/// R3: a node votes for at most one candidate per term, itself included, and never in a stale term.
pub fn a_vote_is_given_once_a_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let vote_is_forgotten = observed(elections::rivals, &[]);

    let verdict = property
        .cases(128)
        .forall(rival_requests(), grants_no_extra_vote)
        .and_then(|| check_fixed(property, vote_is_forgotten, grants_no_extra_vote));
    property.require_progress(verdict, grants_a_first_vote())
}

/// R3: a node never votes for a candidate whose log is less up to date than its own.
pub fn a_vote_needs_an_up_to_date_log(property: &mut PropertyRunner<Script>) -> Verdict {
    let logs_are_compared_wrongly = observed(elections::log_comparisons, &[]);

    let verdict = property
        .cases(192)
        .forall(
            requests_with_logs(),
            assuming(vote_requests_are_valid, grants_no_extra_vote),
        )
        .and_then(|| check_fixed(property, logs_are_compared_wrongly, grants_no_extra_vote));
    property.require_progress(verdict, grants_a_first_vote())
}

/// R3: hearing from a leader does not allow a second vote in the same term.
pub fn append_entries_does_not_reset_the_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    let leader_clears_the_vote = observed(elections::late_rivals, &[]);

    let verdict = check_fixed(property, leader_clears_the_vote, grants_no_extra_vote);
    property.require_progress(verdict, grants_a_first_vote())
}

/// R3: in each term, the vote goes to the first candidate with an up-to-date log, also when it asks
/// again.
pub fn an_eligible_candidate_gets_the_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    let repeated_request_is_refused = observed(elections::rivals, &[]);
    let refusal_uses_up_the_vote = observed(elections::log_comparisons, &[]);
    let fixed = [repeated_request_is_refused, refusal_uses_up_the_vote].concat();

    let matches_if_valid = assuming(vote_requests_are_valid, matches_reference);
    property
        .cases(96)
        .forall(rival_requests(), matches_reference)
        .and_then(|| property.forall(requests_with_logs(), matches_if_valid))
        .and_then(|| check_fixed(property, fixed, matches_reference))
}

/// Generates candidates with empty logs that compete in a few terms. Sometimes the node itself
/// becomes a candidate.
fn rival_requests() -> impl Strategy<Value = Vec<Step>> {
    any_slot().prop_flat_map(|slot| {
        let request =
            (any_peer(), 1..5_u64).prop_map(move |(from, term)| request_vote(slot, from, term, Position::START));
        let event = prop_oneof![6 => request, 1 => Just(election_timeout(slot))];
        starting_with(vec![start(slot, Size::Five)], vec(alone(event), 1..16))
    })
}

/// Generates a follower with a log, and candidates of later terms with other logs.
fn requests_with_logs() -> impl Strategy<Value = Vec<Step>> {
    (any_slot(), 1..=TERMS).prop_flat_map(|(slot, log_term)| {
        let request = (any_peer(), TERMS + 1..TERMS + 9, any_log_end())
            .prop_map(move |(from, term, last)| request_vote(slot, from, term, last));
        starting_with(new_follower(slot, Size::Five, log_term), vec(alone(request), 1..8))
    })
}

/// Generates the end of a log that is like the logs of a history, or sometimes empty.
fn any_log_end() -> impl Strategy<Value = Position> {
    let last_entry = (1..PAST_HISTORY, 1..=TERMS).prop_map(|(index, term)| Position { index, term });
    prop_oneof![1 => Just(Position::START), 9 => last_entry]
}

fn is_granted(response: &Response) -> bool {
    matches!(response, Response::request_vote(vote) if vote.granted)
}

/// Rejects a vote that the reference refuses. A needless refusal is safe, but ends the comparison:
/// the node may still have the vote that the reference has used up.
fn grants_no_extra_vote(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let is_granted_by_reference = is_granted(&case.expected()[at]);
        if is_granted(response) {
            ensure!(is_granted_by_reference, case.wrong_response(at));
        } else if is_granted_by_reference {
            break;
        }
    }
    Ok(())
}

/// Returns the progress that fails a node that never votes.
fn grants_a_first_vote() -> Progress<'static, Script> {
    let script = [start(NODE, Size::Five), request_vote(NODE, 2, 1, Position::START)];
    Progress::new(&script, "a new node refuses the first candidate", is_granted)
}
