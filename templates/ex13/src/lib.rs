//! EX13: a Raft node on openraft.
//!
//! Replace each `todo!()` and choose the internal structure of the opaque types. The names and
//! types of this interface must not change; the requirements are in the statement. You may split
//! the code into several modules, provided that you re-export everything here.

use std::fmt::Debug;
use std::io::Cursor;
use std::ops::RangeBounds;

use openraft::error::{InstallSnapshotError, RPCError};
use openraft::network::{RPCOption, RaftNetwork, RaftNetworkFactory};
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse, VoteRequest,
    VoteResponse,
};
use openraft::storage::{LogFlushed, RaftLogStorage, RaftStateMachine};
use openraft::{
    Config, OptionalSend, RaftLogReader, RaftSnapshotBuilder, RaftTypeConfig, Snapshot, SnapshotMeta, StoredMembership,
    Vote,
};
use serde::{Deserialize, Serialize};

pub use openraft::EntryPayload;

openraft::declare_raft_types!(
    /// The types over which openraft is generic.
    pub TypeConfig:
        D = Request,
        R = Response,
        NodeId = u64,
        Node = NodeInfo,
        Entry = openraft::Entry<TypeConfig>,
        SnapshotData = Cursor<Vec<u8>>,
        AsyncRuntime = openraft::TokioRuntime,
);

/// A client request.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum Request {
    /// Sets the value of a key.
    Set {
        /// The key.
        key: String,
        /// The value.
        value: Vec<u8>,
    },
    /// Deletes a key.
    Delete {
        /// The key.
        key: String,
    },
}

/// A response of the state machine.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum Response {
    /// The request succeeded.
    Ok,
    /// A value, or its absence.
    Value(Option<Vec<u8>>),
    /// The request cannot be executed.
    Error(String),
}

/// The cluster's record of a node.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeInfo {
    /// The node's ID.
    pub id: u64,
    /// The address.
    pub addr: String,
}

/// The position of an entry in the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LogId {
    /// The term.
    pub term: u64,
    /// The index.
    pub index: u64,
}

/// A log entry, as `append_to_log` takes it.
pub struct Entry<C: RaftTypeConfig> {
    /// The entry's position.
    pub log_id: LogId,
    /// The entry's contents.
    pub payload: EntryPayload<C>,
}

/// A storage error.
pub type StorageError = openraft::StorageError<u64>;

/// A node's stable storage: vote, log and last snapshot. A clone is another handle to the same
/// storage.
#[derive(Clone, Default)]
pub struct MemStorage {
    // Your choice.
}

impl MemStorage {
    /// Creates empty storage.
    pub fn new() -> Self {
        todo!()
    }

    /// Appends entries that extend the log.
    pub async fn append_to_log(&mut self, entries: Vec<Entry<TypeConfig>>) -> Result<(), StorageError> {
        todo!()
    }
}

impl RaftLogReader<TypeConfig> for MemStorage {
    /// Returns the entries whose indices are in `range`, in order (R4).
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: RB,
    ) -> Result<Vec<openraft::Entry<TypeConfig>>, StorageError> {
        todo!()
    }
}

impl RaftLogStorage<TypeConfig> for MemStorage {
    type LogReader = Self;

    /// Returns the IDs of the last purged entry and of the last entry (R4).
    async fn get_log_state(&mut self) -> Result<openraft::LogState<TypeConfig>, StorageError> {
        todo!()
    }

    /// Returns a reader of the same log, for replication.
    async fn get_log_reader(&mut self) -> Self {
        todo!()
    }

    /// Stores the node's vote (R5).
    async fn save_vote(&mut self, vote: &Vote<u64>) -> Result<(), StorageError> {
        todo!()
    }

    /// Returns the last saved vote (R5).
    async fn read_vote(&mut self) -> Result<Option<Vote<u64>>, StorageError> {
        todo!()
    }

    /// Extends the log, and tells `callback` once the entries are stored (R4).
    async fn append<I>(&mut self, entries: I, callback: LogFlushed<TypeConfig>) -> Result<(), StorageError>
    where
        I: IntoIterator<Item = openraft::Entry<TypeConfig>> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        todo!()
    }

    /// Deletes this entry and all later entries (R4).
    async fn truncate(&mut self, log_id: openraft::LogId<u64>) -> Result<(), StorageError> {
        todo!()
    }

    /// Deletes the entries up to and including `log_id` (R4).
    async fn purge(&mut self, log_id: openraft::LogId<u64>) -> Result<(), StorageError> {
        todo!()
    }
}

/// A key-value state machine.
#[derive(Clone)]
pub struct KvStateMachine {
    // Your choice.
}

impl KvStateMachine {
    /// Creates the state machine of the node that has this storage.
    pub async fn open(storage: &MemStorage) -> Result<Self, StorageError> {
        todo!()
    }

    /// Returns the value of a key, according to the entries applied here.
    pub async fn get(&self, key: &str) -> Option<Vec<u8>> {
        todo!()
    }
}

impl RaftSnapshotBuilder<TypeConfig> for KvStateMachine {
    /// Builds a snapshot of the applied entries, which becomes the current snapshot (R7).
    async fn build_snapshot(&mut self) -> Result<Snapshot<TypeConfig>, StorageError> {
        todo!()
    }
}

impl RaftStateMachine<TypeConfig> for KvStateMachine {
    type SnapshotBuilder = Self;

    /// Returns the last applied entry and the latest membership (R6).
    async fn applied_state(
        &mut self,
    ) -> Result<(Option<openraft::LogId<u64>>, StoredMembership<u64, NodeInfo>), StorageError> {
        todo!()
    }

    /// Applies the entries in order, and returns one response for each (R6).
    async fn apply<I>(&mut self, entries: I) -> Result<Vec<Response>, StorageError>
    where
        I: IntoIterator<Item = openraft::Entry<TypeConfig>> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        todo!()
    }

    /// Returns the builder of the next snapshot (R7).
    async fn get_snapshot_builder(&mut self) -> Self {
        todo!()
    }

    /// Returns an empty buffer for a snapshot from the leader (R7).
    async fn begin_receiving_snapshot(&mut self) -> Result<Box<Cursor<Vec<u8>>>, StorageError> {
        todo!()
    }

    /// Replaces the whole state with a snapshot (R7).
    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta<u64, NodeInfo>,
        snapshot: Box<Cursor<Vec<u8>>>,
    ) -> Result<(), StorageError> {
        todo!()
    }

    /// Returns the last snapshot that was built or installed (R7).
    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot<TypeConfig>>, StorageError> {
        todo!()
    }
}

/// An in-process network. A clone is another handle to the same network.
#[derive(Clone, Default)]
pub struct Router {
    // Your choice.
}

impl Router {
    /// Creates a network without nodes.
    pub fn new() -> Self {
        todo!()
    }

    /// Cuts a node off from the others.
    pub fn isolate(&self, id: u64) {
        todo!()
    }

    /// Ends a node's isolation.
    pub fn reconnect(&self, id: u64) {
        todo!()
    }
}

/// The network as seen from a node; creates the connections to its peers.
pub struct NetworkImpl {
    // Your choice.
}

/// A connection to a peer.
pub struct Connection {
    // Your choice.
}

/// The error of a call.
type CallError<E = openraft::error::Infallible> = RPCError<u64, NodeInfo, openraft::error::RaftError<u64, E>>;

impl RaftNetworkFactory<TypeConfig> for NetworkImpl {
    type Network = Connection;

    /// Creates a connection to the node `target` (R8).
    async fn new_client(&mut self, target: u64, node: &NodeInfo) -> Connection {
        todo!()
    }
}

impl RaftNetwork<TypeConfig> for Connection {
    /// Sends entries or a heartbeat to the peer (R8).
    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<AppendEntriesResponse<u64>, CallError> {
        todo!()
    }

    /// Sends a chunk of a snapshot to the peer (R7).
    async fn install_snapshot(
        &mut self,
        rpc: InstallSnapshotRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<InstallSnapshotResponse<u64>, CallError<InstallSnapshotError>> {
        todo!()
    }

    /// Asks the peer for its vote (R8).
    async fn vote(&mut self, rpc: VoteRequest<u64>, option: RPCOption) -> Result<VoteResponse<u64>, CallError> {
        todo!()
    }
}

/// A complete Raft node.
pub struct RaftNode {
    // Your choice.
}

impl RaftNode {
    /// Creates a single-node cluster (R1).
    pub async fn new(id: u64, config: Config) -> Result<Self, RaftError> {
        todo!()
    }

    /// Starts a node on a router. The node belongs to no cluster yet.
    pub async fn start(id: u64, config: Config, router: &Router, storage: MemStorage) -> Result<Self, RaftError> {
        todo!()
    }

    /// Forms a cluster of these nodes.
    pub async fn initialize(&self, members: Vec<u64>) -> Result<(), RaftError> {
        todo!()
    }

    /// Has the cluster execute a request (R2).
    pub async fn client_write(&self, req: Request) -> Result<Response, RaftError> {
        todo!()
    }

    /// Performs a linearizable read (R3).
    pub async fn client_read(&self, key: &str) -> Result<Option<Vec<u8>>, RaftError> {
        todo!()
    }

    /// Makes these nodes the voters (R9).
    pub async fn change_membership(&self, members: Vec<u64>) -> Result<(), RaftError> {
        todo!()
    }

    /// Returns the node's current state (R10).
    pub fn metrics(&self) -> RaftMetrics {
        todo!()
    }

    /// Returns whether the node is leader, as far as it knows.
    pub fn is_leader(&self) -> bool {
        todo!()
    }

    /// Returns the leader, as far as the node knows.
    pub fn current_leader(&self) -> Option<u64> {
        todo!()
    }
}

/// The metrics of a node.
#[derive(Debug, Clone)]
pub struct RaftMetrics {
    /// The node's ID.
    pub id: u64,
    /// The node's role.
    pub state: RaftState,
    /// The node's term.
    pub current_term: u64,
    /// The leader that the node knows.
    pub current_leader: Option<u64>,
    /// The index of the last entry, or 0.
    pub last_log_index: u64,
    /// The index of the last applied entry, or 0.
    pub last_applied: u64,
    /// The voters.
    pub membership: Vec<u64>,
}

/// The roles of Raft.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum RaftState {
    /// The node follows a leader.
    Follower,
    /// The node is asking for votes.
    Candidate,
    /// The node leads the cluster.
    Leader,
}

/// An error of a node.
#[derive(Debug, thiserror::Error)]
pub enum RaftError {
    /// Another node is leader, or this node knows no leader.
    #[error("Not leader, leader is {0:?}")]
    NotLeader(Option<u64>),
    /// A failure of the storage or of the node itself.
    #[error("Storage error: {0}")]
    Storage(String),
    /// A failure that involves other nodes.
    #[error("Network error: {0}")]
    Network(String),
}

// Extensions. The statement says whether they count.

impl RaftNode {
    /// Stops the node (R12).
    pub async fn shutdown(&self) -> Result<(), RaftError> {
        todo!()
    }
}
