//! The steps and arguments from which the checks of single nodes build their scripts.

use ex02_protocol::{HISTORIES, Part, Peer, Position, Size, Slot, Step, TERMS, steps::*};
use proptest::{prelude::*, sample::select};

/// More entries than the logs of a history usually have.
pub const PAST_HISTORY: u64 = 9;
/// The end of a log that is at least as up to date as the logs of a history.
const BEST_LOG: Position = Position {
    index: PAST_HISTORY,
    term: TERMS,
};
/// The highest term of a generated message.
pub const MAX_TERM: u64 = 11;

/// Generates a slot, and thereby a history.
pub fn any_slot() -> impl Strategy<Value = Slot> {
    0..HISTORIES
}

/// Generates the ID of another node in a cluster of five.
pub fn any_peer() -> impl Strategy<Value = Peer> {
    select(vec![2, 3, 4, 5])
}

/// Generates a cluster size. The sizes have majorities of two and three, and one size is even.
pub fn any_size() -> impl Strategy<Value = Size> {
    select(vec![Size::Three, Size::Four, Size::Five])
}

/// Generates an `AppendEntries` with part of a leader's log, often from the log's start or to the
/// log's end. `leader_commit` is at most `max_commit`.
pub fn any_append(slot: Slot, max_commit: u64) -> impl Strategy<Value = Step> {
    let prev = prop_oneof![2 => Just(0), 3 => 0..8_u64];
    let count = prop_oneof![Just(PAST_HISTORY), 0..6_u64];

    (1..=TERMS, prev, count, 0..=max_commit).prop_map(move |(term, prev, count, commit)| {
        let part = Part {
            term,
            prev,
            count,
            commit,
        };
        append(slot, part)
    })
}

/// Generates a vote request with an up-to-date log, in a term after the history.
pub fn any_eligible_candidate(slot: Slot) -> impl Strategy<Value = Step> {
    (any_peer(), TERMS + 1..=MAX_TERM).prop_map(move |(from, term)| request_vote(slot, from, term, BEST_LOG))
}

/// Generates the proposal of a command.
pub fn any_proposal(slot: Slot) -> impl Strategy<Value = Step> {
    (1..1000_u32).prop_map(move |value| submit(slot, value))
}

/// Generates a script that has the steps of `start`, and then the steps of all `groups`.
pub fn starting_with(
    start: Vec<Step>,
    groups: impl Strategy<Value = Vec<Vec<Step>>>,
) -> impl Strategy<Value = Vec<Step>> {
    groups.prop_map(move |groups| [start.clone(), groups.concat()].concat())
}

/// Generates a group of one step.
pub fn alone(step: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    step.prop_map(|step| vec![step])
}

/// Generates a group of two steps: a `call`, and a `query` about the call's effect.
pub fn with_query(
    call: impl Strategy<Value = Step>,
    query: impl Strategy<Value = Step>,
) -> impl Strategy<Value = Vec<Step>> {
    (call, query).prop_map(|(call, query)| vec![call, query])
}

pub fn granted_vote(slot: Slot, from: Peer, term: u64) -> Step {
    vote_response(slot, from, term, true)
}

pub fn refused_vote(slot: Slot, from: Peer, term: u64) -> Step {
    vote_response(slot, from, term, false)
}

pub fn accepted_append(slot: Slot, from: Peer, term: u64) -> Step {
    append_response(slot, from, term, true)
}

pub fn rejected_append(slot: Slot, from: Peer, term: u64) -> Step {
    append_response(slot, from, term, false)
}

/// Returns steps that create a follower in `term`, with the whole log of that term's leader. In
/// term 0, the log is empty.
pub fn new_follower(slot: Slot, size: Size, term: u64) -> Vec<Step> {
    let mut steps = vec![start(slot, size)];
    if term > 0 {
        steps.push(append(slot, Part::whole_log(term)));
    }
    steps
}

/// Returns steps that create a candidate in `log_term + 1`, with the log of the leader of
/// `log_term`.
pub fn new_candidate(slot: Slot, size: Size, log_term: u64) -> Vec<Step> {
    let mut steps = new_follower(slot, size, log_term);
    steps.push(election_timeout(slot));
    steps
}

/// Returns steps that create the leader of `log_term + 1`, with the log of the leader of
/// `log_term`. The last step is the deciding vote.
pub fn new_leader(slot: Slot, size: Size, log_term: u64) -> Vec<Step> {
    let majority = u64::from(size.nodes()) / 2 + 1;

    let mut steps = new_candidate(slot, size, log_term);
    for voter in 2..=majority {
        steps.push(granted_vote(slot, voter, log_term + 1));
    }
    steps
}
