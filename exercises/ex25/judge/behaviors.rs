//! The behaviours of participants: their meaning for a transaction, and generators.

use ex25_protocol::Behavior::{self, *};
use ex25_protocol::{Phase, TIMEOUT};
use proptest::{prelude::*, sample::select};

/// A participant that votes to commit well within the usual timeout.
pub const SLOW: Behavior = YesAfterMs(TIMEOUT / 2);
/// Behaviours that are combined exhaustively.
pub const COMMON: [Behavior; 5] = [Yes, No, Silent, DropsReply, YesNeverAcks];
/// Behaviours that prevent a commit.
pub const REFUSING: [Behavior; 7] = [
    No,
    Silent,
    DropsReply,
    Gone,
    VotesTimeout,
    NoAfterMs(TIMEOUT / 2),
    YesAfterMs(3 * TIMEOUT),
];

/// Returns the milliseconds that a participant takes to vote for a commit, or `None` if the
/// participant never votes for a commit.
pub fn commit_vote_delay(behavior: Behavior) -> Option<u64> {
    match behavior {
        YesAfterMs(delay) => Some(delay),
        Yes | YesOnceAllAsked | YesAcksAfterMs(_) | YesNeverAcks | YesThenGone => Some(0),
        No | NoAfterMs(_) | VotesTimeout | Silent | DropsReply | Gone => None,
    }
}

/// Returns the index of the first participant that never votes to commit, not even late.
pub fn first_without_commit_vote(behaviors: &[Behavior]) -> Option<usize> {
    behaviors
        .iter()
        .position(|behavior| commit_vote_delay(*behavior).is_none())
}

/// Returns whether a participant votes to commit within `timeout`.
pub fn agrees_in_time(behavior: Behavior, timeout: u64) -> bool {
    commit_vote_delay(behavior).is_some_and(|delay| delay < timeout)
}

/// Returns the decision that these participants call for, with the usual timeout.
pub fn right_decision(behaviors: &[Behavior]) -> Phase {
    let is_unanimous = behaviors.iter().all(|behavior| agrees_in_time(*behavior, TIMEOUT));
    if is_unanimous { Phase::Commit } else { Phase::Abort }
}

/// Returns whether a participant that was asked to vote may then wait for the decision. A
/// participant that refuses or fails waits for nothing.
pub fn may_await_the_decision(behavior: Behavior) -> bool {
    !matches!(
        behavior,
        No | NoAfterMs(_) | VotesTimeout | DropsReply | Gone | YesThenGone
    )
}

/// Generates the behaviour of a participant that keeps its receiver. Most participants agree, so
/// that a single refusal often decides a transaction.
pub fn reachable_behavior() -> impl Strategy<Value = Behavior> {
    const SHORT_DELAYS: [u64; 4] = [TIMEOUT / 8, TIMEOUT / 4, TIMEOUT / 2, TIMEOUT * 3 / 4];
    const LATE_DELAYS: [u64; 2] = [TIMEOUT * 5 / 4, TIMEOUT * 5 / 2];

    let agreement = prop_oneof![
        4 => Just(Yes),
        2 => select(&SHORT_DELAYS).prop_map(YesAfterMs),
        1 => select(&SHORT_DELAYS).prop_map(YesAcksAfterMs),
        1 => select(vec![YesNeverAcks, YesAcksAfterMs(LATE_DELAYS[0])]),
    ];
    let refusal = prop_oneof![
        4 => select(vec![No, VotesTimeout, Silent, DropsReply]),
        1 => select(&SHORT_DELAYS).prop_map(NoAfterMs),
        1 => select(&LATE_DELAYS).prop_map(YesAfterMs),
    ];
    prop_oneof![3 => agreement, 1 => refusal]
}

/// Generates the behaviour of a participant that may also drop its receiver.
pub fn any_behavior() -> impl Strategy<Value = Behavior> {
    prop_oneof![6 => reachable_behavior(), 1 => select(vec![Gone, YesThenGone])]
}
