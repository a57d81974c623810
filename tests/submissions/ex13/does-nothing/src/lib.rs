//! EX13 : un nœud Raft sur openraft.
//!
//! Tout compile et rien ne se passe.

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

openraft::declare_raft_types!(
    /// Les types sur lesquels openraft est générique.
    pub TypeConfig:
        D = Request,
        R = Response,
        NodeId = u64,
        Node = NodeInfo,
        Entry = openraft::Entry<TypeConfig>,
        SnapshotData = Cursor<Vec<u8>>,
        AsyncRuntime = openraft::TokioRuntime,
);

/// Requête d'un client.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum Request {
    /// Donne une valeur à une clé.
    Set {
        /// La clé.
        key: String,
        /// La valeur.
        value: Vec<u8>,
    },
    /// Supprime une clé.
    Delete {
        /// La clé.
        key: String,
    },
}

/// Réponse de la machine à états.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum Response {
    /// C'est fait.
    Ok,
    /// La valeur que `Delete` a supprimée.
    Value(Option<Vec<u8>>),
    /// Ce n'est pas possible.
    Error(String),
}

/// Ce que le cluster sait d'un nœud.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeInfo {
    /// Son identité.
    pub id: u64,
    /// Son adresse.
    pub addr: String,
}

/// Place d'une entrée dans le journal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LogId {
    /// Le terme.
    pub term: u64,
    /// L'indice.
    pub index: u64,
}

/// Entrée du journal, telle que le cours l'écrit.
pub struct Entry<C: RaftTypeConfig> {
    /// Sa place.
    pub log_id: LogId,
    /// Son contenu.
    pub payload: EntryPayload<C>,
}

/// Contenu d'une entrée.
pub enum EntryPayload<C: RaftTypeConfig> {
    /// Rien.
    Blank,
    /// Une requête.
    Normal(C::D),
    /// Les votants.
    Membership(Vec<u64>),
}

/// Les deux bouts du journal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogState {
    /// La dernière entrée purgée.
    pub last_purged_log_id: Option<LogId>,
    /// La dernière entrée (R4).
    pub last_log_id: Option<LogId>,
}

/// Erreur de stockage.
pub type StorageError = openraft::StorageError<u64>;

/// Stockage stable d'un nœud : vote, journal, dernier instantané. Un clone est une autre poignée sur le même stockage.
#[derive(Clone, Default)]
pub struct MemStorage {}

impl MemStorage {
    /// Un stockage vide.
    pub fn new() -> Self {
        Self {}
    }

    /// Ajoute des entrées qui prolongent le journal.
    pub async fn append_to_log(&mut self, _entries: Vec<Entry<TypeConfig>>) -> Result<(), StorageError> {
        Ok(())
    }

    /// Supprime l'entrée de cet indice et les suivantes.
    pub async fn delete_conflict_logs(&mut self, _since: LogId) -> Result<(), StorageError> {
        Ok(())
    }

    /// Les deux bouts du journal.
    pub async fn get_log_state(&mut self) -> Result<LogState, StorageError> {
        Ok(LogState {
            last_purged_log_id: None,
            last_log_id: None,
        })
    }

    /// Les entrées d'une plage d'indices.
    pub async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Send + Sync>(
        &mut self,
        _range: RB,
    ) -> Result<Vec<Entry<TypeConfig>>, StorageError> {
        Ok(Vec::new())
    }
}

impl RaftLogReader<TypeConfig> for MemStorage {
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        _range: RB,
    ) -> Result<Vec<openraft::Entry<TypeConfig>>, StorageError> {
        Ok(Vec::new())
    }
}

impl RaftLogStorage<TypeConfig> for MemStorage {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Result<openraft::LogState<TypeConfig>, StorageError> {
        Ok(openraft::LogState {
            last_purged_log_id: None,
            last_log_id: None,
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        Self {}
    }

    async fn save_vote(&mut self, _vote: &Vote<u64>) -> Result<(), StorageError> {
        Ok(())
    }

    async fn read_vote(&mut self) -> Result<Option<Vote<u64>>, StorageError> {
        Ok(None)
    }

    async fn append<I>(&mut self, _entries: I, callback: LogFlushed<TypeConfig>) -> Result<(), StorageError>
    where
        I: IntoIterator<Item = openraft::Entry<TypeConfig>> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        callback.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, _log_id: openraft::LogId<u64>) -> Result<(), StorageError> {
        Ok(())
    }

    async fn purge(&mut self, _log_id: openraft::LogId<u64>) -> Result<(), StorageError> {
        Ok(())
    }
}

/// Machine à états clé-valeur.
#[derive(Clone)]
pub struct KvStateMachine {}

impl KvStateMachine {
    /// La machine, à partir du dernier instantané du stockage (R8).
    pub async fn open(_storage: &MemStorage) -> Result<Self, StorageError> {
        Ok(Self {})
    }

    /// La valeur d'une clé, d'après ce qui est appliqué ici.
    pub async fn get(&self, _key: &str) -> Option<Vec<u8>> {
        None
    }
}

impl RaftSnapshotBuilder<TypeConfig> for KvStateMachine {
    async fn build_snapshot(&mut self) -> Result<Snapshot<TypeConfig>, StorageError> {
        Ok(Snapshot {
            meta: SnapshotMeta::default(),
            snapshot: Box::default(),
        })
    }
}

impl RaftStateMachine<TypeConfig> for KvStateMachine {
    type SnapshotBuilder = Self;

    async fn applied_state(
        &mut self,
    ) -> Result<(Option<openraft::LogId<u64>>, StoredMembership<u64, NodeInfo>), StorageError> {
        Ok((None, StoredMembership::default()))
    }

    async fn apply<I>(&mut self, _entries: I) -> Result<Vec<Response>, StorageError>
    where
        I: IntoIterator<Item = openraft::Entry<TypeConfig>> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        Ok(Vec::new())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        Self {}
    }

    async fn begin_receiving_snapshot(&mut self) -> Result<Box<Cursor<Vec<u8>>>, StorageError> {
        Ok(Box::default())
    }

    async fn install_snapshot(
        &mut self,
        _meta: &SnapshotMeta<u64, NodeInfo>,
        _snapshot: Box<Cursor<Vec<u8>>>,
    ) -> Result<(), StorageError> {
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot<TypeConfig>>, StorageError> {
        Ok(None)
    }
}

/// Réseau d'un processus. Un clone est une autre poignée sur le même réseau.
#[derive(Clone, Default)]
pub struct Router {}

impl Router {
    /// Un réseau sans nœuds.
    pub fn new() -> Self {
        Self {}
    }

    /// Coupe un nœud des autres.
    pub fn isolate(&self, _id: u64) {}

    /// Met fin à l'isolement.
    pub fn reconnect(&self, _id: u64) {}

    /// Le réseau vu d'un nœud.
    pub fn connect(&self, _id: u64) -> NetworkImpl {
        NetworkImpl {}
    }
}

/// Le réseau vu d'un nœud : crée les connexions vers ses pairs.
pub struct NetworkImpl {}

/// Connexion vers un pair.
pub struct Connection {}

/// Ce qu'un appel peut rendre comme erreur.
type CallError<E = openraft::error::Infallible> = RPCError<u64, NodeInfo, openraft::error::RaftError<u64, E>>;

impl RaftNetworkFactory<TypeConfig> for NetworkImpl {
    type Network = Connection;

    async fn new_client(&mut self, _target: u64, _node: &NodeInfo) -> Connection {
        Connection {}
    }
}

impl RaftNetwork<TypeConfig> for Connection {
    async fn append_entries(
        &mut self,
        _rpc: AppendEntriesRequest<TypeConfig>,
        _option: RPCOption,
    ) -> Result<AppendEntriesResponse<u64>, CallError> {
        Ok(AppendEntriesResponse::Success)
    }

    async fn install_snapshot(
        &mut self,
        _rpc: InstallSnapshotRequest<TypeConfig>,
        _option: RPCOption,
    ) -> Result<InstallSnapshotResponse<u64>, CallError<InstallSnapshotError>> {
        Ok(InstallSnapshotResponse { vote: Vote::default() })
    }

    async fn vote(&mut self, _rpc: VoteRequest<u64>, _option: RPCOption) -> Result<VoteResponse<u64>, CallError> {
        Ok(VoteResponse {
            vote: Vote::default(),
            vote_granted: false,
            last_log_id: None,
        })
    }
}

/// Nœud Raft complet.
pub struct RaftNode {}

impl RaftNode {
    /// Un cluster d'un seul nœud, sur un réseau à lui (R1).
    pub async fn new(_id: u64, _config: Config) -> Result<Self, RaftError> {
        Ok(Self {})
    }

    /// Un nœud relié à un réseau, avec ce que contient son stockage (R1, R8).
    pub async fn start(_id: u64, _config: Config, _router: &Router, _storage: MemStorage) -> Result<Self, RaftError> {
        Ok(Self {})
    }

    /// Forme un cluster de ces nœuds (R1).
    pub async fn initialize(&self, _members: Vec<u64>) -> Result<(), RaftError> {
        Ok(())
    }

    /// Fait exécuter une requête par le cluster (R2).
    pub async fn client_write(&self, _req: Request) -> Result<Response, RaftError> {
        Ok(Response::Ok)
    }

    /// Lecture linéarisable (R3).
    pub async fn client_read(&self, _key: &str) -> Result<Option<Vec<u8>>, RaftError> {
        Ok(None)
    }

    /// Fait de ces nœuds les votants (R10).
    pub async fn change_membership(&self, _members: Vec<u64>) -> Result<(), RaftError> {
        Ok(())
    }

    /// L'état présent du nœud (R12).
    pub fn metrics(&self) -> RaftMetrics {
        RaftMetrics {
            id: 0,
            state: RaftState::Follower,
            current_term: 0,
            current_leader: None,
            last_log_index: 0,
            last_applied: 0,
            membership: Vec::new(),
        }
    }

    /// Le nœud est-il leader, pour autant qu'il sache ?
    pub fn is_leader(&self) -> bool {
        false
    }

    /// Le leader, pour autant que le nœud sache.
    pub fn current_leader(&self) -> Option<u64> {
        None
    }

    /// Arrête le nœud (R13).
    pub async fn shutdown(&self) -> Result<(), RaftError> {
        Ok(())
    }
}

/// Métriques d'un nœud.
#[derive(Debug, Clone)]
pub struct RaftMetrics {
    /// Son identité.
    pub id: u64,
    /// Son rôle.
    pub state: RaftState,
    /// Son terme.
    pub current_term: u64,
    /// Le leader qu'il connaît.
    pub current_leader: Option<u64>,
    /// L'indice de sa dernière entrée, ou 0.
    pub last_log_index: u64,
    /// L'indice de la dernière entrée appliquée, ou 0.
    pub last_applied: u64,
    /// Les votants.
    pub membership: Vec<u64>,
}

/// Rôles de Raft.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum RaftState {
    /// Il suit.
    Follower,
    /// Il demande des votes.
    Candidate,
    /// Il mène.
    Leader,
}

/// Erreurs d'un nœud.
#[derive(Debug, thiserror::Error)]
pub enum RaftError {
    /// Un autre nœud mène, ou aucun que celui-ci connaisse.
    #[error("Not leader, leader is {0:?}")]
    NotLeader(Option<u64>),
    /// Le stockage, ou le nœud lui-même.
    #[error("Storage error: {0}")]
    Storage(String),
    /// Les autres nœuds.
    #[error("Network error: {0}")]
    Network(String),
}
