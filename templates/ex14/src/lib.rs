//! EX14: the Kademlia distributed hash table.
//!
//! Replace each `todo!()` and choose the internal structure of [`KBucket`], [`RoutingTable`],
//! [`KademliaNode`] and [`Dht`]. The names and types of this interface must not change; the
//! requirements are in the statement.

use sha2::{Digest, Sha256};
use std::collections::HashMap;
use std::pin::Pin;
use std::sync::Arc;

/// A 256-bit node ID, with the most significant byte first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct NodeId(pub [u8; 32]);
impl NodeId {
    /// Returns a random ID.
    pub fn random() -> Self {
        todo!()
    }
    /// Returns the ID of a public key.
    pub fn from_public_key(key: &[u8]) -> Self {
        todo!()
    }
    /// Returns the XOR distance.
    pub fn xor_distance(&self, other: &NodeId) -> NodeId {
        todo!()
    }
    /// Returns the bit at this position, counted from the most significant.
    pub fn bit_at(&self, pos: usize) -> bool {
        todo!()
    }
    /// Returns the number of common leading bits.
    pub fn common_prefix_length(&self, other: &NodeId) -> usize {
        todo!()
    }
}

/// The key of a value: a SHA-256 digest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Key(pub [u8; 32]);
impl Key {
    /// Returns the key of these bytes.
    pub fn from_bytes(data: &[u8]) -> Self {
        Key(Sha256::digest(data).into())
    }
    /// Returns the point with the same bytes.
    pub fn to_node_id(&self) -> NodeId {
        NodeId(self.0)
    }
}

/// A node and its addresses.
#[derive(Debug, Clone)]
pub struct NodeAddr {
    /// The node's ID.
    pub id: NodeId,
    /// The addresses, such as `/ip4/127.0.0.1/tcp/4001`.
    pub addresses: Vec<String>,
}

/// At most `k` contacts with the same prefix length.
#[derive(Debug)]
pub struct KBucket {}
impl KBucket {
    /// Creates an empty bucket for at most `k` contacts.
    pub fn new(k: usize) -> Self {
        todo!()
    }
    /// Records that a node has been seen.
    pub fn add(&mut self, node: NodeAddr) {
        todo!()
    }
    /// Returns the contacts.
    pub fn nodes(&self) -> &[NodeAddr] {
        todo!()
    }
    /// Returns whether the bucket holds `k` contacts.
    pub fn is_full(&self) -> bool {
        todo!()
    }
}

/// A node's contacts, by prefix length.
pub struct RoutingTable {}
impl RoutingTable {
    /// Creates the empty table of the node `local_id`, with buckets of size `k`.
    pub fn new(local_id: NodeId, k: usize) -> Self {
        todo!()
    }
    /// Returns the bucket of an ID.
    pub fn bucket_index(&self, id: &NodeId) -> usize {
        todo!()
    }
    /// Records that a node has been seen.
    pub fn add(&mut self, node: NodeAddr) {
        todo!()
    }
    /// Returns the `count` closest contacts.
    pub fn closest(&self, target: &NodeId, count: usize) -> Vec<NodeAddr> {
        todo!()
    }
    /// Returns all contacts.
    pub fn all_nodes(&self) -> Vec<NodeAddr> {
        todo!()
    }
}

/// Requests and responses.
#[derive(Debug, Clone)]
pub enum KademliaMessage {
    /// Asks whether the recipient is alive.
    Ping,
    /// The response to `Ping`.
    Pong,
    /// Asks for the contacts closest to a target.
    FindNode {
        /// The ID from which distances are measured.
        target: NodeId,
    },
    /// The closest contacts that the sender knows.
    NodesFound {
        /// At most 20 contacts, in any order.
        nodes: Vec<NodeAddr>,
    },
    /// Asks the recipient to store a value.
    Store {
        /// The key.
        key: Key,
        /// The bytes of the value, which may be empty.
        value: Vec<u8>,
    },
    /// The value has been stored.
    StoreAck,
    /// Asks for the value of a key.
    FindValue {
        /// The key.
        key: Key,
    },
    /// The sender has the value.
    ValueFound {
        /// The bytes of the value, which may be empty.
        value: Vec<u8>,
    },
    /// The sender does not have the value.
    ValueNotFound {
        /// The sender's contacts that are closest to the key.
        closer_nodes: Vec<NodeAddr>,
    },
}

/// The future response to a request.
pub type Reply = Pin<Box<dyn Future<Output = Result<KademliaMessage, DhtError>> + Send>>;
/// Carries requests to other nodes; every call finishes.
pub trait Transport: Send + Sync {
    /// Sends a request and returns the recipient's response.
    fn call(&self, from: NodeAddr, to: NodeAddr, message: KademliaMessage) -> Reply;
}

/// A node of the network.
pub struct KademliaNode {
    /// The values stored on this node.
    pub storage: HashMap<Key, Vec<u8>>,
}
impl KademliaNode {
    /// Creates a node without contacts or values.
    pub fn new(id: NodeId) -> Self {
        todo!()
    }
    /// Creates a node that sends its requests through `transport`.
    pub fn with_transport(local: NodeAddr, transport: Arc<dyn Transport>) -> Self {
        todo!()
    }
    /// Joins the network of a known node.
    pub async fn bootstrap(&mut self, bootstrap: NodeAddr) -> Result<(), DhtError> {
        todo!()
    }
    /// Returns the 20 closest live nodes.
    pub async fn find_node(&self, target: NodeId) -> Vec<NodeAddr> {
        todo!()
    }
    /// Stores a value on the 20 closest nodes.
    pub async fn put(&mut self, key: Key, value: Vec<u8>) -> Result<(), DhtError> {
        todo!()
    }
    /// Returns the value of a key, wherever it is stored.
    pub async fn get(&self, key: &Key) -> Result<Option<Vec<u8>>, DhtError> {
        todo!()
    }
    /// Returns the response to a request, or `None` if `msg` is itself a response.
    pub fn handle_message(&mut self, from: NodeAddr, msg: KademliaMessage) -> Option<KademliaMessage> {
        todo!()
    }
}

/// Data stored under its digest.
pub struct Dht {}
impl Dht {
    /// Creates an empty DHT.
    pub async fn new(listen_addr: &str) -> Result<Self, DhtError> {
        todo!()
    }
    /// Stores data under its SHA-256, and returns that key.
    pub async fn store(&mut self, data: &[u8]) -> Result<Key, DhtError> {
        todo!()
    }
    /// Returns stored data, or `NotFound`.
    pub async fn fetch(&self, key: &Key) -> Result<Vec<u8>, DhtError> {
        todo!()
    }
    /// Returns the number of contacts.
    pub fn known_peers(&self) -> usize {
        todo!()
    }
}

/// An error of the DHT.
#[derive(Debug, thiserror::Error)]
pub enum DhtError {
    /// The key was not found.
    #[error("Key not found")]
    NotFound,
    /// A node is unreachable.
    #[error("Network error: {0}")]
    Network(String),
    /// The bootstrap node does not answer.
    #[error("Bootstrap failed")]
    BootstrapFailed,
}
