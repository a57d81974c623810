//! The core of Raft, which lets nodes agree on a command log despite crashes and message loss.
//!
//! # Overview
//!
//! Nodes that apply the same commands in the same order reach the same state. In Raft (Ongaro and
//! Ousterhout 2014, "In Search of an Understandable Consensus Algorithm", extended version), a
//! *leader* appends commands to its log and replicates them. Each *term* has at most one leader,
//! because a leader needs a majority of votes and each node votes once per term (section 5.2). An
//! entry of the current term is *committed* once a majority stores it. Majorities overlap, and
//! nodes reject candidates with a less up-to-date log (section 5.4.1), so every later leader has
//! all committed entries.
//!
//! This crate implements figure 2 of the paper without I/O. The caller passes in timeouts and
//! messages, and performs the returned actions.
//!
//! # API
//!
//! - [`RaftCore::on_election_timeout`] and [`RaftCore::on_heartbeat_timeout`] handle timers.
//! - [`RaftCore::handle_request_vote`] and [`RaftCore::handle_request_vote_response`] handle
//!   elections.
//! - [`RaftCore::handle_append_entries`] and [`RaftCore::handle_append_entries_response`] handle
//!   replication.
//! - [`RaftCore::propose`] appends a command on the leader, to be sent with the next heartbeat. A
//!   new leader appends no no-op entry, so the first command has index 1.
//! - Each committed entry is returned once, in order, in [`RaftOutput::ApplyCommands`].
//! - Append requests contain all entries after `prev_log_index`. A success response has no index
//!   and acknowledges the leader's whole log, so the caller must not deliver one for a request sent
//!   before the latest proposal.
//!
//! # Invariants
//!
//! These are the properties of figure 3:
//!
//! - *Election safety*: each term has at most one leader.
//! - *Leader append-only*: a leader never changes or removes an entry in its own log.
//! - *Log matching*: two logs with the same term at an index are identical up to that index.
//! - *Leader completeness*: every leader of a later term has all committed entries.
//! - *State machine safety*: no two nodes apply different commands at the same index.
//!
//! Terms and commit indices never decrease, and `last_applied <= commit_index <= last index`.
//!
//! # Complexity
//!
//! A heartbeat to an up-to-date follower has constant size. Handling a response takes `O(n log n)`
//! for `n` nodes, and a proposal takes `O(1)`. Entries are cloned when sent and when applied.
//! Repairing a diverged follower takes one round trip per conflicting term.
//!
//! # Common mistakes
//!
//! - Committing an entry from an older term because a majority stores it: it can still be
//!   overwritten (figure 8).
//! - Always truncating at `prev_log_index`: a delayed request then removes newer entries.
//! - Committing up to `min(leader_commit, own last index)`: entries beyond those in the request may
//!   differ from the leader's.
//! - Voting without comparing logs, or comparing lengths before terms.
//! - Clearing the vote within a term, or keeping it in a new term.
//! - Counting duplicate votes or votes from an older term.
//! - Keeping followers' match indices after re-election: their entries may have been overwritten.
//! - Not stepping down before handling a message with a higher term.
//!
//! # Example
//!
//! ```
//! use ex02::{AppendEntriesResponse, RaftConfig, RaftCore, RaftOutput, RaftState, RequestVoteResponse};
//!
//! let config = RaftConfig {
//!     node_id: 1,
//!     cluster: vec![1, 2, 3],
//!     election_timeout_min: 150,
//!     election_timeout_max: 300,
//!     heartbeat_interval: 50,
//! };
//! let mut node = RaftCore::new(config);
//! node.on_election_timeout();
//! node.handle_request_vote_response(2, RequestVoteResponse { term: 1, vote_granted: true });
//! assert_eq!(node.state(), RaftState::Leader);
//!
//! assert_eq!(node.propose("set x"), Some(1));
//! node.on_heartbeat_timeout();
//! let stored = AppendEntriesResponse { term: 1, success: true, conflict_index: None, conflict_term: None };
//! let outputs = node.handle_append_entries_response(3, stored);
//! assert!(node.is_committed(1));
//! assert!(matches!(&outputs[..], [RaftOutput::ApplyCommands(entries)] if entries[0].command == "set x"));
//! ```

mod config;
mod election;
mod log;
mod messages;
mod node;
mod replication;

pub use config::RaftConfig;
pub use log::{LogEntry, LogIndex, Term};
pub use messages::{
    AppendEntriesRequest, AppendEntriesResponse, NodeId, RaftOutput, RequestVoteRequest, RequestVoteResponse,
};
pub use node::{RaftCore, RaftState};
