//! Steps and fixed scripts that several checks of elections share. The node under test is node 1.

use ex27_protocol::{Position, Step, steps::*};
use proptest::prelude::*;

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
/// of three.
pub fn in_any_role() -> impl Strategy<Value = Vec<Step>> {
    prop_oneof![
        Just(vec![new_node(3)]),
        Just(vec![new_node(3), start_election()]),
        Just(vec![new_node(3), start_election(), grant(2, 1)]),
    ]
}

/// Returns an election in which every vote arrives twice. The role is read after each voter.
pub fn unanimous_election(size: u16) -> Vec<Step> {
    let mut script = vec![new_node(size), start_election()];
    for voter in (2..=u64::from(size)).rev() {
        script.extend([grant(voter, 1), grant(voter, 1), role()]);
    }
    script
}

/// The outcome of a candidacy in a cluster of five, before the node stands again.
#[derive(Clone, Copy, PartialEq)]
enum Outcome {
    /// The node gets one vote, and its timer fires.
    TimedOut,
    /// The node gets one vote, and then sees a higher term.
    Overtaken,
    /// The node wins with two votes, and then sees a higher term.
    Deposed,
}

/// Returns scripts in which the votes of earlier candidacies would complete a later majority.
pub fn votes_outlive_their_candidacy() -> Vec<Vec<Step>> {
    let late_vote = vec![new_node(3), start_election(), start_election(), grant(2, 1), role()];

    let mut scripts = vec![late_vote];
    for outcome in [Outcome::TimedOut, Outcome::Overtaken, Outcome::Deposed] {
        for first_voters in [[2, 2, 2], [2, 3, 4], [2, 2, 4]] {
            scripts.push(three_candidacies(outcome, first_voters));
        }
    }
    scripts
}

/// Returns two candidacies with this `outcome`, and a third that wins. The votes of each candidacy
/// come from its node in `first_voters` and, for a win, from the node with the next ID.
fn three_candidacies(outcome: Outcome, first_voters: [u64; 3]) -> Vec<Step> {
    let mut script = vec![new_node(5)];
    let mut term = 0;

    for (round, voter) in first_voters.into_iter().enumerate() {
        term += 1;
        script.extend([start_election(), grant(voter, term), role()]);

        let is_last = round + 1 == first_voters.len();
        if is_last || outcome == Outcome::Deposed {
            script.extend([grant(voter + 1, term), role()]);
        }

        if outcome != Outcome::TimedOut {
            term += 1;
            script.push(ask_for_vote(5, term));
        }
    }
    script
}
