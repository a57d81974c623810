//! A replicated key-value store built on the openraft crate.
//!
//! # The idea
//!
//! openraft implements Raft (Ongaro and Ousterhout, *In Search of an Understandable Consensus
//! Algorithm*, 2014). The application supplies storage (`RaftLogStorage`), a state machine
//! (`RaftStateMachine`, `RaftSnapshotBuilder`), networking (`RaftNetworkFactory`, `RaftNetwork`)
//! and a client API. A `RaftTypeConfig` names the types they share. openraft runs its own event
//! loop, whereas TiKV's raft-rs leaves tasks and timers to the application.
//!
//! # The contract
//!
//! - [`RaftNode::client_write`] returns `Ok` only after a majority has stored the write and the
//!   state machine has applied it. The write then survives the failure of any minority.
//! - [`RaftNode::client_read`] is linearizable: it reflects every write acknowledged before the
//!   call.
//! - A non-leader returns [`RaftError::NotLeader`], with the leader's ID if known.
//! - [`RaftNode::change_membership`] returns once the new voter set has fully replaced the old one.
//! - [`MemStorage`] outlives its node. A node restarted on it recovers its vote, log, snapshot and
//!   last committed log ID.
//!
//! # Invariants
//!
//! - The log has no gaps after the last purged entry.
//! - The snapshot covers every purged entry.
//! - The state machine's data, membership and last applied entry change together, under one lock.
//!
//! # Cost
//!
//! A write takes one round trip to a majority, and a read takes one heartbeat round. A snapshot
//! copies the whole map.
//!
//! # Common mistakes
//!
//! - Reading the local map without confirming leadership, so a deposed leader returns stale data.
//! - Forgetting the last purged log ID, so a fully purged log looks new and later entries leave a
//!   gap.
//! - Merging a snapshot into the existing map instead of replacing it, so deleted keys survive.
//! - Making a node a voter without first adding it as a learner, which openraft rejects, or keeping
//!   removed voters.
//! - Trusting `add_learner` to wait for the new node, or not implementing `save_committed`.
//!
//! # Example
//!
//! ```
//! use ex13::{RaftNode, Request};
//! use openraft::Config;
//!
//! # tokio::runtime::Builder::new_current_thread().enable_time().build().unwrap().block_on(async {
//! let node = RaftNode::new(1, Config::default()).await?;
//! while !node.is_leader() {
//!     tokio::task::yield_now().await;
//! }
//! node.client_write(Request::Set { key: "mode".into(), value: b"blue".into() }).await?;
//! assert_eq!(node.client_read("mode").await?, Some(b"blue".to_vec()));
//! # Ok::<(), ex13::RaftError>(())
//! # }).unwrap();
//! ```

#![expect(
    clippy::result_large_err,
    reason = "the library's own errors are large, and its traits return them by value"
)]

mod config;
mod error;
mod log;
mod metrics;
mod network;
mod node;
mod state_machine;
mod storage;
#[cfg(test)]
mod tests;

pub use config::{NodeInfo, Request, Response, TypeConfig};
pub use error::RaftError;
pub use log::{Entry, LogId};
pub use metrics::{RaftMetrics, RaftState};
pub use network::{Connection, NetworkImpl, Router};
pub use node::RaftNode;
pub use openraft::EntryPayload;
pub use state_machine::KvStateMachine;
pub use storage::{MemStorage, StorageError};
