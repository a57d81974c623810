//! The hidden checks of EX02.
//!
//! Ordinary checks compare single nodes with the reference where the statement determines their
//! behaviour. Critical checks never do: `rules` rejects only the unsafe direction of each rule,
//! `safety` checks clusters against figure 3 of the Raft paper, and progress is critical only once
//! all faults have ended.
//!
//! # Designs that must pass
//!
//! - A leader may start probing at any index, back up one entry at a time, retry at once or at the
//!   next heartbeat, and send extra requests.
//! - Conflict hints have no fixed meaning, so scripts never give one to a leader.
//! - A node may refuse votes once it knows the leader, and give up when a majority refuses it.
//! - Outputs may come in any order and include extra election timeouts within the range.
//! - A node may panic on impossible messages, so generated and fixed scripts contain none.

mod cluster;
mod election;
mod follower;
mod leader;
mod model;
mod node_histories;
mod progress;
mod rules;
mod safety;
mod scenarios;
mod search;
mod timers;

use ex02_protocol::{HISTORIES, NodeIndex, NodeSet, Peer, Response, Script, Size, Slot, Step, TERMS, steps::*};
use judge::{Case, Violation, ensure};
use proptest::{prelude::*, sample::select};

judge::main!(crate::driver::Driver);

/// The slot of the single node in fixed scripts.
const NODE: Slot = 0;
/// The command of a proposal whose value does not matter.
const COMMAND: u32 = 7;
/// More entries than a batch of 1000 or 1024 holds.
const LONG_LOG: usize = 1100;

// The timers of a node, in milliseconds, unless a script is about them.
const MIN_TIMEOUT: u64 = 150;
const MAX_TIMEOUT: u64 = 300;
const HEARTBEAT: u64 = 50;

// The nodes of a cluster, named as in reports.
const N1: NodeIndex = 0;
const N2: NodeIndex = 1;
const N3: NodeIndex = 2;
const N4: NodeIndex = 3;
const N5: NodeIndex = 4;

/// Returns the set of `nodes`.
fn reaching(nodes: &[NodeIndex]) -> NodeSet {
    nodes.iter().fold(0, |set, node| set | (1 << node))
}

/// Generates a slot, and thereby a history.
fn slot() -> impl Strategy<Value = Slot> {
    0..HISTORIES
}

fn peer() -> impl Strategy<Value = Peer> {
    select(vec![2, 3, 4, 5])
}

/// Generates a cluster size. The sizes have majorities of two and three, and one is even.
fn size() -> impl Strategy<Value = Size> {
    select(vec![Size::Three, Size::Four, Size::Five])
}

/// Generates an `AppendEntries` with part of a leader's log, often from its start or to its end.
/// `leader_commit` is at most `commit`.
fn appending(n: Slot, commit: u64) -> impl Strategy<Value = Step> {
    let prev = prop_oneof![2 => Just(0), 3 => 0..8_u64];
    let count = prop_oneof![1 => Just(9), 1 => 0..6_u64];
    (1..=TERMS, prev, count, 0..=commit)
        .prop_map(move |(term, prev, count, commit)| append(n, term, prev, count, commit))
}

/// Returns steps that make a node the leader of `term + 1`, with the log of the leader of `term`.
/// The last step is the deciding vote.
fn winning(n: Slot, size: Size, term: u64) -> Vec<Step> {
    let log = (term > 0).then(|| append(n, term, 0, u64::MAX, 0));
    let votes = [2, 3].into_iter().take(usize::from(size.nodes()) / 2);
    let begin = [start(n, size)].into_iter().chain(log).chain([election_timeout(n)]);
    begin.chain(votes.map(|peer| voted(n, peer, term + 1, true))).collect()
}

/// Prepends the creation of node 1 of five to the steps of slot `n`.
fn started(n: Slot, steps: Vec<Step>) -> Vec<Step> {
    [vec![start(n, Size::Five)], steps].concat()
}

/// Compares with the reference after `blur` has erased irrelevant parts of the responses.
fn matches_reference_except(blur: impl Fn(&mut Response)) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| {
        for ((at, _, seen), expected) in case.steps().zip(case.expected()) {
            let (mut seen, mut expected) = (seen.clone(), expected.clone());
            blur(&mut seen);
            blur(&mut expected);
            ensure!(seen == expected, case.wrong_response(at));
        }
        Ok(())
    }
}

/// Erases everything but the term from responses to requests.
fn only_terms(seen: &mut Response) {
    match seen {
        Response::request_vote(ballot) => ballot.granted = false,
        Response::append(stored) | Response::deliver(stored) => stored.success = false,
        _ => {}
    }
}

/// Returns the highest term among a script's appends, clamped to the terms of the history.
fn last_append(steps: &[&Step]) -> u64 {
    let term = |step: &&Step| match step {
        Step::append { term, .. } => Some((*term).clamp(1, TERMS)),
        _ => None,
    };
    steps.iter().filter_map(term).max().unwrap_or(0)
}
