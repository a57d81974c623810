//! Protocol messages, errors and the transport trait.

use std::pin::Pin;

use crate::{Key, NodeId};

/// A node and where it can be reached, in the notation of libp2p: `/ip4/127.0.0.1/tcp/4001`.
#[derive(Debug, Clone)]
pub struct NodeAddr {
    /// The node's ID.
    pub id: NodeId,
    /// The node's network addresses.
    pub addresses: Vec<String>,
}

/// Requests and their answers.
#[derive(Debug, Clone)]
pub enum KademliaMessage {
    /// Checks whether a node is alive.
    Ping,
    /// The reply to `Ping`.
    Pong,
    /// Requests the contacts closest to a target.
    FindNode {
        /// The ID to look up.
        target: NodeId,
    },
    /// The reply to `FindNode`.
    NodesFound {
        /// Up to `k` contacts closest to the target.
        nodes: Vec<NodeAddr>,
    },
    /// Asks a node to store a value.
    Store {
        /// The key.
        key: Key,
        /// The value.
        value: Vec<u8>,
    },
    /// Confirms a `Store`.
    StoreAck,
    /// Requests the value of a key.
    FindValue {
        /// The key.
        key: Key,
    },
    /// The reply to `FindValue` from a node that has the key.
    ValueFound {
        /// The value.
        value: Vec<u8>,
    },
    /// The reply to `FindValue` from a node that does not have the key.
    ValueNotFound {
        /// Up to `k` contacts closest to the key.
        closer_nodes: Vec<NodeAddr>,
    },
}

/// An error from a DHT operation.
#[derive(Debug, thiserror::Error)]
pub enum DhtError {
    /// No node has the key.
    #[error("Key not found")]
    NotFound,
    /// A node could not be reached.
    #[error("Network error: {0}")]
    Network(String),
    /// The bootstrap node did not reply.
    #[error("Bootstrap failed")]
    BootstrapFailed,
}

/// A future that resolves to the reply to a request.
pub type Reply = Pin<Box<dyn Future<Output = Result<KademliaMessage, DhtError>> + Send>>;

/// Delivers requests to other nodes. Every call must eventually return a reply or an error.
pub trait Transport: Send + Sync {
    /// Sends a request to `to` and resolves to the reply from its `handle_message`.
    fn call(&self, from: NodeAddr, to: NodeAddr, message: KademliaMessage) -> Reply;
}
