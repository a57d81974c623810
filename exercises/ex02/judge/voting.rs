//! Checks of a single voter.

use ex02_protocol::{Position, Script, Size, Step, TERMS, steps::*};
use judge::{PropertyRunner, Verdict, assuming};
use proptest::{collection::vec, prelude::*};

use crate::judge::comparison::{check_fixed, matches_reference};
use crate::judge::generators::{PAST_HISTORY, alone, any_peer, any_slot, new_follower, starting_with};
use crate::judge::preconditions::vote_requests_are_valid;
use crate::judge::scenarios::{elections, observed};

/// R3: `handle_request_vote` always grants the current term's first up-to-date candidate, and
/// refuses all others.
pub fn an_eligible_candidate_gets_the_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    let repeated_request_is_refused = observed(elections::rivals, &[]);
    let refusal_uses_up_the_vote = observed(elections::log_comparisons, &[]);
    let fixed = [repeated_request_is_refused, refusal_uses_up_the_vote].concat();

    let matches_if_valid = assuming(vote_requests_are_valid, matches_reference);
    property
        .cases(192)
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
