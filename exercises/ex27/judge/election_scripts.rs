//! Steps and fixed scripts that several checks of elections share.

use ex27_protocol::{Position, Step, steps::*};
use proptest::prelude::*;

/// The ID of the node under test, except at corners.
pub const OWN_ID: u64 = 1;

/// Returns the step in which `candidate`, whose log is empty, asks for a vote in `term`.
pub fn ask_for_vote(candidate: u64, term: u64) -> Step {
    request_vote(candidate, term, Position::START)
}

/// Returns the step in which `voter` grants its vote in `term`.
pub fn grant(voter: u64, term: u64) -> Step {
    vote_response(voter, term, true)
}

/// Returns the step in which `voter`, which is in `term`, refuses its vote.
pub fn refuse(voter: u64, term: u64) -> Step {
    vote_response(voter, term, false)
}

/// Generates steps that make the node a follower, or a candidate or leader of term 1, in a cluster
/// of five. The leader has one vote more than it needs, so that a miscounted majority does not
/// change its role.
pub fn in_any_role() -> impl Strategy<Value = Vec<Step>> {
    prop_oneof![
        Just(vec![new_node(OWN_ID, 5)]),
        Just(vec![new_node(OWN_ID, 5), start_election()]),
        Just(vec![
            new_node(OWN_ID, 5),
            start_election(),
            grant(3, 1),
            grant(4, 1),
            grant(5, 1)
        ]),
    ]
}

/// Returns an election in which every vote arrives twice. The role is read after each voter.
pub fn unanimous_election(size: u16) -> Vec<Step> {
    let mut script = vec![new_node(OWN_ID, size), start_election()];
    for voter in (2..=u64::from(size)).rev() {
        script.extend([grant(voter, 1), grant(voter, 1), role()]);
    }
    script
}
