//! Checks of a node that answers candidates and learns of other terms.

use ex27_protocol::{Position, Response, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, Violation, assuming, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::compare::Aspect;
use crate::judge::election_histories::{BASIC_CALLS, agrees_if_possible, all_calls, histories, is_possible};
use crate::judge::election_scripts::{
    LARGE_CLUSTER, TWO_IN_6_BITS, TWO_IN_8_BITS, ask_for_vote, grant, in_any_role, log_positions_are_truncated, refuse,
};
use crate::judge::{Case, HUGE, PAST_U32};

fn is_granted_vote(response: &Response) -> bool {
    matches!(response, Response::request_vote(vote) if vote.granted)
}

/// Rejects a vote that the reference refuses. A needless refusal is safe, so such a refusal only
/// ends the comparison.
fn grants_no_extra_vote(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let is_granted = is_granted_vote(response);
        let is_due = is_granted_vote(&case.expected()[at]);

        if is_granted && !is_due {
            return Err(case.wrong_response(at));
        }
        if is_due && !is_granted {
            break;
        }
    }
    Ok(())
}

/// Fails a passing `verdict` if the node never votes.
fn require_a_vote(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let script = [new_node(5), ask_for_vote(2, 1)];
    let progress = Progress::new(&script, "a new node refuses the first candidate", is_granted_vote);
    property.require_progress(verdict, progress)
}

/// R3: a node votes for at most one candidate per term, itself included, and never in a stale term.
pub fn a_vote_is_given_once_a_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let request = (2..6_u64, 1..5_u64).prop_map(|(candidate, term)| ask_for_vote(candidate, term));
    let event = prop_oneof![6 => request, 1 => Just(start_election())];
    let scripts = vec(event, 1..16).prop_map(|events| [vec![new_node(5)], events].concat());

    let rival_gets_a_vote_too = [3, TWO_IN_6_BITS, TWO_IN_8_BITS].map(|rival| {
        vec![
            new_node(LARGE_CLUSTER),
            ask_for_vote(2, 2),
            ask_for_vote(rival, 2),
            ask_for_vote(rival, 2),
            ask_for_vote(2, 1),
            ask_for_vote(rival, 1),
            ask_for_vote(rival, 2),
        ]
    });
    let own_vote_is_forgotten =
        [refuse(2, 1), grant(2, 1)].map(|response| vec![new_node(3), start_election(), response, ask_for_vote(3, 1)]);
    let fixed = rival_gets_a_vote_too.into_iter().chain(own_vote_is_forgotten);

    let predicate = assuming(is_possible, grants_no_extra_vote);
    let verdict = property
        .cases(128)
        .forall(scripts, &predicate)
        .and_then(|| property.every(fixed, &predicate));
    require_a_vote(property, verdict)
}

/// R3, R19: learning the leader or seeing the current term again does not allow a second vote.
pub fn vote_is_not_reset_within_its_term(property: &mut PropertyRunner<Script>) -> Verdict {
    const TERM: u64 = 2;

    let events = [
        observe_leader(TERM),
        observe_leader(TERM - 1),
        observe_term(TERM),
        observe_term(TERM - 1),
        update_log(Position::new(1, 1)),
    ];
    let eligible_rival = request_vote(3, TERM, Position::new(5, 1));

    let mut scripts = Vec::new();
    for event in events {
        for first_vote in [start_election(), ask_for_vote(2, TERM)] {
            let mut script = vec![new_node(5), observe_term(TERM - 1), first_vote];
            script.extend([event.clone(), event.clone(), eligible_rival.clone()]);
            scripts.push(script);
        }
    }

    let verdict = property.every(shrink::never(scripts), grants_no_extra_vote);
    require_a_vote(property, verdict)
}

/// R3, R19: a node never votes for a candidate whose log is less up to date than its own, for a
/// second candidate in one term, or in a stale term.
pub fn a_vote_needs_an_up_to_date_log(property: &mut PropertyRunner<Script>) -> Verdict {
    /// The node's first term, which no entry exceeds.
    const FIRST_TERM: u64 = 4;

    let last_entry = (1..6_u64, 1..=FIRST_TERM).prop_map(|(index, term)| Position { index, term });
    let log_end = prop_oneof![1 => Just(Position::START), 9 => last_entry];
    let request = (2..6_u64, FIRST_TERM + 1..14, log_end.clone())
        .prop_map(|(candidate, term, last)| request_vote(candidate, term, last));

    let scripts = (log_end, vec(request, 1..8)).prop_map(|(own_log_end, requests)| {
        let mut script = vec![new_node(5), ask_for_vote(2, FIRST_TERM), update_log(own_log_end)];
        script.extend(requests);
        script
    });

    let predicate = assuming(is_possible, grants_no_extra_vote);
    let verdict = property
        .forall(scripts, &predicate)
        .and_then(|| property.every(log_positions_are_truncated(), &predicate));
    require_a_vote(property, verdict)
}

/// Generates some steps from the strategy `event`, each followed by a read of the role or the term.
fn with_reads(event: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let read = prop_oneof![Just(role()), Just(current_term())];
    let event_and_read = (event, read).prop_map(|(event, read)| [event, read]);
    vec(event_and_read, 1..8).prop_map(|pairs| pairs.concat())
}

/// R5: a message with a higher term makes the node a follower in that term, which its responses
/// then carry.
pub fn a_higher_term_is_adopted(property: &mut PropertyRunner<Script>) -> Verdict {
    let message = prop_oneof![
        (2..4_u64, 1..9_u64).prop_map(|(candidate, term)| ask_for_vote(candidate, term)),
        (2..4_u64, 1..9_u64).prop_map(|(voter, term)| refuse(voter, term)),
    ];
    let scripts = (in_any_role(), with_reads(message)).prop_map(|(start, messages)| [start, messages].concat());

    let aspects = &[Aspect::VoterTerm, Aspect::Role, Aspect::CurrentTerm];
    property.forall(scripts, agrees_if_possible(aspects))
}

/// R5: a node that adopts a higher term can vote in that term.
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

/// R5, R19: a node follows a leader of the current or a higher term, and ignores stale terms.
pub fn node_follows_a_leader_unless_its_term_is_stale(property: &mut PropertyRunner<Script>) -> Verdict {
    let news = prop_oneof![(2..7_u64).prop_map(observe_leader), (0..7_u64).prop_map(observe_term)];

    let scripts = (in_any_role(), any::<bool>(), with_reads(news)).prop_map(|(mut script, has_rival, news)| {
        // A rival can lead the first term only if the node has not won that term.
        let has_won = script.contains(&grant(2, 1));
        if has_rival && !has_won {
            script.extend([observe_leader(1), role()]);
        }
        script.extend(news);
        script
    });

    let aspects = &[Aspect::LeaderAccepted, Aspect::Role, Aspect::CurrentTerm];
    property.forall(scripts, agrees_if_possible(aspects))
}

/// R3, R4: in every term, a node grants its vote to the first eligible candidate, repeats that
/// answer, and reports a win only for the deciding vote.
pub fn votes_are_granted_and_counted_in_every_term(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut refusals_end_the_candidacy = vec![new_node(5), start_election()];
    refusals_end_the_candidacy.extend([2, 2, 2, 3].map(|voter| refuse(voter, 1)));
    refusals_end_the_candidacy.extend([4, 4, 5, 5].map(|voter| grant(voter, 1)));

    property
        .cases(96)
        .forall(
            histories(BASIC_CALLS.to_vec()),
            assuming(is_possible, matches_reference),
        )
        .and_then(|| property.every(shrink::never([refusals_end_the_candidacy]), matches_reference))
}

/// R5, R3, R19: the rules for terms and votes still apply after changes of leader and of the log.
pub fn elections_continue_after_leader_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let own_log = Position::new(3, 2);
    let shorter_log = Position::new(2, 2);
    let eligible_logs = [
        own_log,
        Position::new(4, 2),
        Position::new(PAST_U32, 2),
        Position::new(1, 3),
    ];

    let refused_candidate_uses_up_the_vote = eligible_logs.map(|eligible_log| {
        vec![
            new_node(5),
            observe_leader(2),
            update_log(Position::new(HUGE, 1)),
            update_log(own_log),
            request_vote(2, 4, shorter_log),
            current_term(),
            request_vote(3, 4, eligible_log),
        ]
    });

    let predicate = assuming(is_possible, matches_reference);
    property
        .cases(128)
        .forall(histories(all_calls()), &predicate)
        .and_then(|| property.every(refused_candidate_uses_up_the_vote, &predicate))
}
