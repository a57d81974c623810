//! The application types that openraft is generic over.

use std::io::Cursor;

use serde::{Deserialize, Serialize};

openraft::declare_raft_types!(
    /// The openraft type configuration of this store.
    pub TypeConfig:
        D = Request,
        R = Response,
        NodeId = u64,
        Node = NodeInfo,
        Entry = openraft::Entry<TypeConfig>,
        SnapshotData = Cursor<Vec<u8>>,
        AsyncRuntime = openraft::TokioRuntime,
);

/// A client's write request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    /// Sets the value of a key.
    Set {
        /// The key.
        key: String,
        /// Its new value.
        value: Vec<u8>,
    },
    /// Removes a key.
    Delete {
        /// The key.
        key: String,
    },
}

/// The result of applying a log entry to the state machine.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Response {
    /// The result of `Set`, and of blank and membership entries.
    Ok,
    /// The value that `Delete` removed.
    Value(Option<Vec<u8>>),
    /// The request failed.
    Error(String),
}

/// A node's ID and address, as stored in the cluster membership.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeInfo {
    /// The node's id.
    pub id: u64,
    /// The node's address.
    pub addr: String,
}

impl NodeInfo {
    /// Describes an in-process node with the address `local:{id}`.
    pub(crate) fn of(id: u64) -> Self {
        Self {
            id,
            addr: format!("local:{id}"),
        }
    }
}
