//! A replicated key-value store on openraft 0.9.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::fmt::Debug;
use std::io::{self, Cursor};
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex};

use openraft::error::{self as errors, RPCError, RemoteError, Unreachable};
use openraft::network::{RPCOption, RaftNetwork, RaftNetworkFactory};
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse,
    VoteRequest, VoteResponse,
};
use openraft::storage::{
    LogFlushed, LogState, RaftLogReader, RaftLogStorage, RaftSnapshotBuilder, RaftStateMachine,
    Snapshot,
};
use openraft::{
    CommittedLeaderId, Config, Raft, RaftTypeConfig, ServerState, StorageIOError, Vote,
};
use tokio::sync::RwLock;

pub use openraft::EntryPayload;

openraft::declare_raft_types!(
    pub TypeConfig:
        D = Request,
        R = Response,
        NodeId = u64,
        Node = NodeInfo,
        Entry = openraft::Entry<TypeConfig>,
        SnapshotData = Cursor<Vec<u8>>,
        AsyncRuntime = openraft::TokioRuntime,
);

pub type StorageError = openraft::StorageError<u64>;
type RaftEntry = openraft::Entry<TypeConfig>;
type RaftLogId = openraft::LogId<u64>;
type Membership = openraft::StoredMembership<u64, NodeInfo>;
type SnapshotMeta = openraft::SnapshotMeta<u64, NodeInfo>;
type RpcResult<T, E = errors::Infallible> =
    Result<T, RPCError<u64, NodeInfo, errors::RaftError<u64, E>>>;

#[derive(Debug, Clone, serde::Serialize, serde::Deserialize)]
pub enum Request {
    Set { key: String, value: Vec<u8> },
    Delete { key: String },
}

#[derive(Debug, Clone, serde::Serialize, serde::Deserialize)]
pub enum Response {
    Ok,
    Value(Option<Vec<u8>>),
    Error(String),
}

#[derive(Debug, Clone, serde::Serialize, serde::Deserialize, Default, PartialEq, Eq)]
pub struct NodeInfo {
    pub id: u64,
    pub addr: String,
}

#[derive(Debug, Clone, Copy)]
pub struct LogId {
    pub term: u64,
    pub index: u64,
}

pub struct Entry<C: RaftTypeConfig> {
    pub log_id: LogId,
    pub payload: EntryPayload<C>,
}

/// Everything that outlives a node.
#[derive(Default)]
struct Disk {
    log: BTreeMap<u64, RaftEntry>,
    vote: Option<Vote<u64>>,
    committed: Option<RaftLogId>,
    purged: Option<RaftLogId>,
    snapshot: Option<(SnapshotMeta, Vec<u8>)>,
    snapshots_built: u64,
}

#[derive(Clone, Default)]
pub struct MemStorage {
    disk: Arc<RwLock<Disk>>,
}

impl MemStorage {
    pub fn new() -> Self {
        Self::default()
    }

    pub async fn append_to_log(
        &mut self,
        entries: Vec<Entry<TypeConfig>>,
    ) -> Result<(), StorageError> {
        let mut disk = self.disk.write().await;
        for Entry { log_id, payload } in entries {
            let log_id = RaftLogId::new(CommittedLeaderId::new(log_id.term, 0), log_id.index);
            disk.log.insert(log_id.index, RaftEntry { log_id, payload });
        }
        Ok(())
    }
}

impl RaftLogReader<TypeConfig> for MemStorage {
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + Send>(
        &mut self,
        range: RB,
    ) -> Result<Vec<RaftEntry>, StorageError> {
        let disk = self.disk.read().await;
        Ok(disk.log.range(range).map(|(_, e)| e.clone()).collect())
    }
}

impl RaftLogStorage<TypeConfig> for MemStorage {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Result<LogState<TypeConfig>, StorageError> {
        let disk = self.disk.read().await;
        let last = disk.log.last_key_value().map(|(_, e)| e.log_id);
        Ok(LogState {
            last_purged_log_id: disk.purged,
            last_log_id: last.or(disk.purged),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> Result<(), StorageError> {
        self.disk.write().await.vote = Some(*vote);
        Ok(())
    }

    async fn read_vote(&mut self) -> Result<Option<Vote<u64>>, StorageError> {
        Ok(self.disk.read().await.vote)
    }

    async fn save_committed(&mut self, committed: Option<RaftLogId>) -> Result<(), StorageError> {
        self.disk.write().await.committed = committed;
        Ok(())
    }

    async fn read_committed(&mut self) -> Result<Option<RaftLogId>, StorageError> {
        Ok(self.disk.read().await.committed)
    }

    async fn append<I>(
        &mut self,
        entries: I,
        callback: LogFlushed<TypeConfig>,
    ) -> Result<(), StorageError>
    where
        I: IntoIterator<Item = RaftEntry> + Send,
        I::IntoIter: Send,
    {
        let mut disk = self.disk.write().await;
        disk.log
            .extend(entries.into_iter().map(|e| (e.log_id.index, e)));
        callback.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, since: RaftLogId) -> Result<(), StorageError> {
        self.disk.write().await.log.retain(|&i, _| i < since.index);
        Ok(())
    }

    async fn purge(&mut self, upto: RaftLogId) -> Result<(), StorageError> {
        let mut disk = self.disk.write().await;
        disk.purged = disk.purged.max(Some(upto));
        disk.log.retain(|&i, _| i > upto.index);
        Ok(())
    }
}

#[derive(Default)]
struct Applied {
    data: HashMap<String, Vec<u8>>,
    last: Option<RaftLogId>,
    membership: Membership,
}

impl Applied {
    fn restore(meta: &SnapshotMeta, bytes: &[u8]) -> Result<Self, StorageError> {
        let data = serde_json::from_slice(bytes)
            .map_err(|e| StorageIOError::read_snapshot(Some(meta.signature()), &e))?;
        Ok(Self {
            data,
            last: meta.last_log_id,
            membership: meta.last_membership.clone(),
        })
    }
}

/// Volatile: a restart recovers it from the stored snapshot and the log.
#[derive(Clone)]
pub struct KvStateMachine {
    state: Arc<RwLock<Applied>>,
    storage: MemStorage,
}

impl KvStateMachine {
    pub async fn open(storage: &MemStorage) -> Result<Self, StorageError> {
        let state = match &storage.disk.read().await.snapshot {
            Some((meta, bytes)) => Applied::restore(meta, bytes)?,
            None => Applied::default(),
        };
        Ok(Self {
            state: Arc::new(RwLock::new(state)),
            storage: storage.clone(),
        })
    }

    pub async fn get(&self, key: &str) -> Option<Vec<u8>> {
        self.state.read().await.data.get(key).cloned()
    }
}

impl RaftSnapshotBuilder<TypeConfig> for KvStateMachine {
    async fn build_snapshot(&mut self) -> Result<Snapshot<TypeConfig>, StorageError> {
        // Held to the end, so that a newer installed snapshot is never overwritten.
        let state = self.state.read().await;
        let bytes =
            serde_json::to_vec(&state.data).map_err(|e| StorageIOError::read_state_machine(&e))?;
        let mut disk = self.storage.disk.write().await;
        disk.snapshots_built += 1;
        let meta = SnapshotMeta {
            last_log_id: state.last,
            last_membership: state.membership.clone(),
            snapshot_id: format!("{:?}-{}", state.last, disk.snapshots_built),
        };
        disk.snapshot = Some((meta.clone(), bytes.clone()));
        Ok(Snapshot {
            meta,
            snapshot: Box::new(Cursor::new(bytes)),
        })
    }
}

impl RaftStateMachine<TypeConfig> for KvStateMachine {
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> Result<(Option<RaftLogId>, Membership), StorageError> {
        let state = self.state.read().await;
        Ok((state.last, state.membership.clone()))
    }

    async fn apply<I>(&mut self, entries: I) -> Result<Vec<Response>, StorageError>
    where
        I: IntoIterator<Item = RaftEntry> + Send,
        I::IntoIter: Send,
    {
        let mut state = self.state.write().await;
        let mut responses = Vec::new();
        for entry in entries {
            state.last = Some(entry.log_id);
            match entry.payload {
                EntryPayload::Blank => {}
                EntryPayload::Normal(Request::Set { key, value }) => {
                    state.data.insert(key, value);
                }
                EntryPayload::Normal(Request::Delete { key }) => {
                    state.data.remove(&key);
                }
                EntryPayload::Membership(m) => state.membership = Membership::new(state.last, m),
            }
            responses.push(Response::Ok);
        }
        Ok(responses)
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> Result<Box<Cursor<Vec<u8>>>, StorageError> {
        Ok(Box::default())
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta,
        snapshot: Box<Cursor<Vec<u8>>>,
    ) -> Result<(), StorageError> {
        let bytes = snapshot.into_inner();
        let mut state = self.state.write().await;
        *state = Applied::restore(meta, &bytes)?;
        self.storage.disk.write().await.snapshot = Some((meta.clone(), bytes));
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot<TypeConfig>>, StorageError> {
        let stored = self.storage.disk.read().await.snapshot.clone();
        Ok(stored.map(|(meta, bytes)| Snapshot {
            meta,
            snapshot: Box::new(Cursor::new(bytes)),
        }))
    }
}

/// The handles are weak, so that dropping a node stops it.
#[derive(Default)]
struct Routes {
    nodes: HashMap<u64, std::sync::Weak<Raft<TypeConfig>>>,
    isolated: HashSet<u64>,
}

#[derive(Clone, Default)]
pub struct Router {
    routes: Arc<Mutex<Routes>>,
}

impl Router {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn isolate(&self, id: u64) {
        self.routes.lock().unwrap().isolated.insert(id);
    }

    pub fn reconnect(&self, id: u64) {
        self.routes.lock().unwrap().isolated.remove(&id);
    }
}

struct Dialer {
    router: Router,
    source: u64,
}

impl RaftNetworkFactory<TypeConfig> for Dialer {
    type Network = NetworkImpl;

    async fn new_client(&mut self, target: u64, _: &NodeInfo) -> NetworkImpl {
        NetworkImpl {
            router: self.router.clone(),
            source: self.source,
            target,
        }
    }
}

pub struct NetworkImpl {
    router: Router,
    source: u64,
    target: u64,
}

impl NetworkImpl {
    fn peer(&self) -> Result<Arc<Raft<TypeConfig>>, Unreachable> {
        let routes = self.router.routes.lock().unwrap();
        let cut = routes.isolated.contains(&self.source) || routes.isolated.contains(&self.target);
        routes
            .nodes
            .get(&self.target)
            .filter(|_| !cut)
            .and_then(|n| n.upgrade())
            .ok_or_else(|| Unreachable::new(&io::Error::other("no route to node")))
    }
}

impl RaftNetwork<TypeConfig> for NetworkImpl {
    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<TypeConfig>,
        _: RPCOption,
    ) -> RpcResult<AppendEntriesResponse<u64>> {
        let peer = self.peer()?;
        let reply = peer.append_entries(rpc).await;
        reply.map_err(|e| RemoteError::new(self.target, e).into())
    }

    async fn vote(&mut self, rpc: VoteRequest<u64>, _: RPCOption) -> RpcResult<VoteResponse<u64>> {
        let peer = self.peer()?;
        let reply = peer.vote(rpc).await;
        reply.map_err(|e| RemoteError::new(self.target, e).into())
    }

    async fn install_snapshot(
        &mut self,
        rpc: InstallSnapshotRequest<TypeConfig>,
        _: RPCOption,
    ) -> RpcResult<InstallSnapshotResponse<u64>, errors::InstallSnapshotError> {
        let peer = self.peer()?;
        let reply = peer.install_snapshot(rpc).await;
        reply.map_err(|e| RemoteError::new(self.target, e).into())
    }
}

fn node_info(id: u64) -> NodeInfo {
    NodeInfo {
        id,
        addr: format!("memory:{id}"),
    }
}

fn local_error(e: impl ToString) -> RaftError {
    RaftError::Storage(e.to_string())
}

fn write_error(e: errors::RaftError<u64, errors::ClientWriteError<u64, NodeInfo>>) -> RaftError {
    match e.forward_to_leader() {
        Some(to) => RaftError::NotLeader(to.leader_id),
        None => local_error(e),
    }
}

fn read_error(e: errors::RaftError<u64, errors::CheckIsLeaderError<u64, NodeInfo>>) -> RaftError {
    match e.forward_to_leader() {
        Some(to) => RaftError::NotLeader(to.leader_id),
        None => RaftError::Network(e.to_string()),
    }
}

pub struct RaftNode {
    raft: Arc<Raft<TypeConfig>>,
    state_machine: KvStateMachine,
}

impl RaftNode {
    pub async fn new(id: u64, config: Config) -> Result<Self, RaftError> {
        let node = Self::start(id, config, &Router::new(), MemStorage::new()).await?;
        node.initialize(vec![id]).await?;
        Ok(node)
    }

    pub async fn start(
        id: u64,
        config: Config,
        router: &Router,
        storage: MemStorage,
    ) -> Result<Self, RaftError> {
        let config = Arc::new(config.validate().map_err(local_error)?);
        let state_machine = KvStateMachine::open(&storage).await.map_err(local_error)?;
        let dialer = Dialer {
            router: router.clone(),
            source: id,
        };
        let raft = Raft::new(id, config, dialer, storage, state_machine.clone())
            .await
            .map(Arc::new)
            .map_err(local_error)?;
        router
            .routes
            .lock()
            .unwrap()
            .nodes
            .insert(id, Arc::downgrade(&raft));
        Ok(Self {
            raft,
            state_machine,
        })
    }

    pub async fn initialize(&self, members: Vec<u64>) -> Result<(), RaftError> {
        let nodes: BTreeMap<_, _> = members.into_iter().map(|id| (id, node_info(id))).collect();
        self.raft.initialize(nodes).await.map_err(local_error)
    }

    pub async fn client_write(&self, req: Request) -> Result<Response, RaftError> {
        Ok(self.raft.client_write(req).await.map_err(write_error)?.data)
    }

    pub async fn client_read(&self, key: &str) -> Result<Option<Vec<u8>>, RaftError> {
        self.raft.ensure_linearizable().await.map_err(read_error)?;
        Ok(self.state_machine.get(key).await)
    }

    pub async fn change_membership(&self, members: Vec<u64>) -> Result<(), RaftError> {
        let voters: BTreeSet<u64> = members.into_iter().collect();
        let current = self.metrics().membership;
        for &id in &voters {
            if !current.contains(&id) {
                self.raft
                    .add_learner(id, node_info(id), true)
                    .await
                    .map_err(write_error)?;
            }
        }
        self.raft
            .change_membership(voters, false)
            .await
            .map_err(write_error)?;
        Ok(())
    }

    pub fn metrics(&self) -> RaftMetrics {
        let m = self.raft.metrics().borrow().clone();
        RaftMetrics {
            id: m.id,
            state: match m.state {
                ServerState::Leader => RaftState::Leader,
                ServerState::Candidate => RaftState::Candidate,
                _ => RaftState::Follower,
            },
            current_term: m.current_term,
            current_leader: m.current_leader,
            last_log_index: m.last_log_index.unwrap_or(0),
            last_applied: m.last_applied.map_or(0, |l| l.index),
            membership: m.membership_config.voter_ids().collect(),
        }
    }

    pub fn is_leader(&self) -> bool {
        self.metrics().state == RaftState::Leader
    }

    pub fn current_leader(&self) -> Option<u64> {
        self.metrics().current_leader
    }
}

#[derive(Debug, Clone)]
pub struct RaftMetrics {
    pub id: u64,
    pub state: RaftState,
    pub current_term: u64,
    pub current_leader: Option<u64>,
    pub last_log_index: u64,
    pub last_applied: u64,
    pub membership: Vec<u64>,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum RaftState {
    Follower,
    Candidate,
    Leader,
}

#[derive(Debug, thiserror::Error)]
pub enum RaftError {
    #[error("Not leader, leader is {0:?}")]
    NotLeader(Option<u64>),
    #[error("Storage error: {0}")]
    Storage(String),
    #[error("Network error: {0}")]
    Network(String),
}
