//! Steps and fixed scripts that several checks of elections share. The node under test is node 1.

use ex27_protocol::{Position, Step, steps::*};
use judge::generators::boundary_values;
use proptest::prelude::*;

use crate::judge::{F64_LIMIT, PAST_U32};

/// An ID that a set of 64 bits takes for node 2.
pub const TWO_IN_6_BITS: u64 = 66;
/// An ID that becomes 2 in 8 bits.
pub const TWO_IN_8_BITS: u64 = 258;
/// An ID that becomes 2 in 32 bits.
pub const TWO_IN_32_BITS: u64 = PAST_U32 + 2;

/// The size of a cluster that includes [`TWO_IN_6_BITS`] and [`TWO_IN_8_BITS`].
pub const LARGE_CLUSTER: u16 = 300;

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

/// Returns IDs outside a cluster of `size` nodes. Truncation turns three of the IDs into node 2.
pub fn outsiders(size: u64) -> [u64; 6] {
    [0, size + 1, TWO_IN_6_BITS, TWO_IN_8_BITS, TWO_IN_32_BITS, u64::MAX]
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

/// Returns scripts that compare logs whose indices and terms are near integer limits.
pub fn log_positions_are_truncated() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for index in boundary_values(2..=F64_LIMIT) {
        // Real terms never get larger, and a timeout computed from the term could overflow.
        let term = index.min(PAST_U32);

        let shorter_log = Position::new(index - 1, term);
        let longer_but_older_log = Position::new(2 * index, term - 1);
        let shorter_but_newer_log = Position::new(1, term + 1);

        scripts.push(vec![
            new_node(5),
            ask_for_vote(2, term),
            update_log(Position::new(index, term)),
            request_vote(3, term + 2, shorter_log),
            request_vote(4, term + 2, longer_but_older_log),
            request_vote(5, term + 2, shorter_but_newer_log),
        ]);
    }
    scripts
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
