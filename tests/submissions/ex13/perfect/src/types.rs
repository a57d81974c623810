//! Les types du consensus et du journal.

use std::io::Cursor;

pub use openraft::EntryPayload;
use openraft::{CommittedLeaderId, RaftTypeConfig};
use serde::{Deserialize, Serialize};

/// Les types sur lesquels openraft est générique.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct TypeConfig;

impl RaftTypeConfig for TypeConfig {
    type D = Request;
    type R = Response;
    type NodeId = u64;
    type Node = NodeInfo;
    type Entry = openraft::Entry<TypeConfig>;
    type SnapshotData = Cursor<Vec<u8>>;
    type AsyncRuntime = openraft::TokioRuntime;
    type Responder = openraft::impls::OneshotResponder<TypeConfig>;
}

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
    /// Ce n'est pas une requête.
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

impl LogId {
    pub(crate) fn full(self) -> openraft::LogId<u64> {
        openraft::LogId::new(CommittedLeaderId::new(self.term, 0), self.index)
    }

    pub(crate) fn of(id: openraft::LogId<u64>) -> Self {
        Self {
            term: id.leader_id.term,
            index: id.index,
        }
    }
}

/// Entrée du journal.
pub struct Entry<C: RaftTypeConfig> {
    /// Sa place.
    pub log_id: LogId,
    /// Son contenu.
    pub payload: EntryPayload<C>,
}

/// Vers l'entrée d'openraft.
pub(crate) fn full(entry: Entry<TypeConfig>) -> openraft::Entry<TypeConfig> {
    openraft::Entry {
        log_id: entry.log_id.full(),
        payload: entry.payload,
    }
}

pub(crate) fn info(id: u64) -> NodeInfo {
    NodeInfo {
        id,
        addr: format!("inbox/{id}"),
    }
}

/// Les deux bouts du journal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogState {
    /// La dernière entrée purgée.
    pub last_purged_log_id: Option<LogId>,
    /// La dernière entrée.
    pub last_log_id: Option<LogId>,
}
