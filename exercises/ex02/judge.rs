//! The hidden checks of EX02.
//!
//! Ordinary checks compare single nodes with the reference where the statement determines their
//! behaviour. Critical checks never do. The modules `*_rules` reject only the unsafe direction of
//! each rule on a single node, `safety` and `commit_safety` check clusters against figure 3 of the
//! Raft paper, and `progress` requires that a cluster recovers.
//!
//! # Designs that must pass
//!
//! - A leader may start probing at any index, back up one entry at a time, retry at once or at the
//!   next heartbeat, send extra requests, and limit the entries of a request.
//! - A follower may remove a conflicting entry at `prev_log_index` when it refuses a request.
//! - In a cluster of three, a follower that commits the entries of its leader's term at once is safe.
//!   It loses points, but is not capped.
//! - The same holds for a follower that remembers the highest `leader_commit`, for a leader that
//!   buffers commands until its next heartbeat or its deposition, and for a leader that refuses
//!   commands until its own entries are committed.
//! - Conflict hints have no fixed meaning, so the submission's own followers answer a leader.
//! - A leader may step down if no majority answers its heartbeats.
//! - A node may refuse votes once it knows the leader, and give up when a majority refuses it.
//! - Outputs may come in any order and include extra election timeouts within the range.
//! - A node may panic on a response to a request that it never sent, so no critical check sends one.
//!   Ordinary checks do, because R1 and R8 fix the effect of any response.
//! - A node may lag behind a script's terms, because it has ignored a candidate, or because a refusal
//!   without hints made it panic and was dropped. It then gets no vote of an election that it has missed.
//! - A seed may multiply the ID or the term. Only one ordinary check has large IDs and terms.
//!
//! A script that is compared with the reference is judged up to the heartbeat at which a leader
//! steps down for lack of answers.

mod cluster;
mod commit_rules;
mod commit_safety;
mod commitment;
mod comparison;
mod corners;
mod determinism;
mod election;
mod election_rules;
mod follower;
mod generators;
mod getters;
mod inspected_calls;
mod inspection;
mod leader;
mod lifetimes;
mod log_rules;
mod model;
mod outages;
mod preconditions;
mod progress;
mod recovery;
mod safety;
mod scenarios;
mod schedules;
mod search;
mod terms;
mod timers;
mod voting;

use ex02_protocol::{NodeIndex, NodeSet, Script, Slot};

judge::main!(crate::driver::Driver);

/// The slot of the single node in fixed scripts.
const NODE: Slot = 0;
/// The command of a proposal whose value does not matter.
const COMMAND: u32 = 7;

// The nodes of a cluster, named as in reports.
const N1: NodeIndex = 0;
const N2: NodeIndex = 1;
const N3: NodeIndex = 2;
const N4: NodeIndex = 3;
const N5: NodeIndex = 4;

/// Returns the set of `nodes`.
fn reaching(nodes: &[NodeIndex]) -> NodeSet {
    let mut set = 0;
    for node in nodes {
        set |= 1 << node;
    }
    set
}

/// Returns the set of all nodes of a cluster that has this many `nodes`.
fn reaching_all(nodes: u8) -> NodeSet {
    (1 << nodes) - 1
}
