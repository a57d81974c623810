//! Kademlia over a pluggable transport.
use futures::future::join_all;
use futures::stream::{FuturesUnordered, StreamExt};
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::{Arc, Mutex, MutexGuard};

const ID_BITS: usize = 256;
const K: usize = 20;
const ALPHA: usize = 3;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct NodeId([u8; 32]);

impl NodeId {
    pub fn random() -> Self {
        Self(rand::random())
    }

    pub fn from_public_key(key: &[u8]) -> Self {
        Key::from_bytes(key).to_node_id()
    }

    pub fn xor_distance(&self, other: &NodeId) -> NodeId {
        Self(std::array::from_fn(|i| self.0[i] ^ other.0[i]))
    }

    /// Position 0 is the most significant bit.
    pub fn bit_at(&self, pos: usize) -> bool {
        self.0[pos / 8] & (0x80 >> (pos % 8)) != 0
    }

    pub fn common_prefix_length(&self, other: &NodeId) -> usize {
        (0..ID_BITS)
            .take_while(|&i| self.bit_at(i) == other.bit_at(i))
            .count()
    }

    fn flip(mut self, pos: usize) -> Self {
        self.0[pos / 8] ^= 0x80 >> (pos % 8);
        self
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Key([u8; 32]);

impl Key {
    pub fn from_bytes(data: &[u8]) -> Self {
        Self(Sha256::digest(data).into())
    }

    pub fn to_node_id(&self) -> NodeId {
        NodeId(self.0)
    }
}

#[derive(Debug, Clone)]
pub struct NodeAddr {
    pub id: NodeId,
    pub addresses: Vec<String>,
}

#[derive(Debug)]
pub struct KBucket {
    nodes: Vec<NodeAddr>,
    k: usize,
}

impl KBucket {
    pub fn new(k: usize) -> Self {
        Self {
            nodes: Vec::new(),
            k,
        }
    }

    /// Marks `node` as just seen; an overflow evicts the stalest contact.
    pub fn add(&mut self, node: NodeAddr) {
        self.nodes.retain(|n| n.id != node.id);
        self.nodes.push(node);
        if self.nodes.len() > self.k {
            self.nodes.remove(0);
        }
    }

    pub fn nodes(&self) -> &[NodeAddr] {
        &self.nodes
    }

    pub fn is_full(&self) -> bool {
        self.nodes.len() >= self.k
    }
}

pub struct RoutingTable {
    local_id: NodeId,
    buckets: Vec<KBucket>,
}

impl RoutingTable {
    pub fn new(local_id: NodeId, k: usize) -> Self {
        Self {
            local_id,
            buckets: (0..ID_BITS).map(|_| KBucket::new(k)).collect(),
        }
    }

    pub fn bucket_index(&self, id: &NodeId) -> usize {
        self.local_id.common_prefix_length(id).min(ID_BITS - 1)
    }

    pub fn add(&mut self, node: NodeAddr) {
        if node.id != self.local_id {
            let index = self.bucket_index(&node.id);
            self.buckets[index].add(node);
        }
    }

    pub fn closest(&self, target: &NodeId, count: usize) -> Vec<NodeAddr> {
        let mut nodes = self.all_nodes();
        nodes.sort_by_cached_key(|n| n.id.xor_distance(target).0);
        nodes.truncate(count);
        nodes
    }

    pub fn all_nodes(&self) -> Vec<NodeAddr> {
        self.buckets
            .iter()
            .flat_map(KBucket::nodes)
            .cloned()
            .collect()
    }
}

#[derive(Debug, Clone)]
pub enum KademliaMessage {
    Ping,
    Pong,

    FindNode { target: NodeId },
    NodesFound { nodes: Vec<NodeAddr> },

    Store { key: Key, value: Vec<u8> },
    StoreAck,

    FindValue { key: Key },
    ValueFound { value: Vec<u8> },
    ValueNotFound { closer_nodes: Vec<NodeAddr> },
}

pub type Reply =
    std::pin::Pin<Box<dyn std::future::Future<Output = Result<KademliaMessage, DhtError>> + Send>>;

pub trait Transport: Send + Sync {
    fn call(&self, from: NodeAddr, to: NodeAddr, message: KademliaMessage) -> Reply;
}

#[derive(Debug, thiserror::Error)]
pub enum DhtError {
    #[error("Key not found")]
    NotFound,
    #[error("Network error: {0}")]
    Network(String),
    #[error("Bootstrap failed")]
    BootstrapFailed,
}

/// The transport of a standalone node.
struct Offline;
impl Transport for Offline {
    fn call(&self, _: NodeAddr, _: NodeAddr, _: KademliaMessage) -> Reply {
        Box::pin(async { Err(DhtError::Network("no transport".into())) })
    }
}

enum Lookup {
    Value(Vec<u8>),
    Closest(Vec<NodeAddr>),
}

pub struct KademliaNode {
    local: NodeAddr,
    routing_table: Mutex<RoutingTable>,
    storage: HashMap<Key, Vec<u8>>,
    transport: Arc<dyn Transport>,
}

impl KademliaNode {
    pub fn new(id: NodeId) -> Self {
        Self::with_transport(
            NodeAddr {
                id,
                addresses: Vec::new(),
            },
            Arc::new(Offline),
        )
    }

    pub fn with_transport(local: NodeAddr, transport: Arc<dyn Transport>) -> Self {
        Self {
            routing_table: Mutex::new(RoutingTable::new(local.id, K)),
            local,
            storage: HashMap::new(),
            transport,
        }
    }

    fn table(&self) -> MutexGuard<'_, RoutingTable> {
        self.routing_table.lock().unwrap()
    }

    fn send(&self, to: &NodeAddr, message: KademliaMessage) -> Reply {
        self.transport.call(self.local.clone(), to.clone(), message)
    }

    pub async fn bootstrap(&mut self, bootstrap: NodeAddr) -> Result<(), DhtError> {
        if bootstrap.id == self.local.id
            || self.send(&bootstrap, KademliaMessage::Ping).await.is_err()
        {
            return Err(DhtError::BootstrapFailed);
        }
        self.table().add(bootstrap);
        let neighbours = self.find_node(self.local.id).await;
        let nearest = neighbours.first().ok_or(DhtError::BootstrapFailed)?;
        // Refresh each bucket beyond the nearest neighbour.
        for bucket in 0..self.local.id.common_prefix_length(&nearest.id) {
            self.find_node(self.local.id.flip(bucket)).await;
        }
        Ok(())
    }

    /// Runs until the K best live candidates have answered, or a value turns up.
    async fn lookup(&self, target: NodeId, request: KademliaMessage) -> Lookup {
        let distance = |n: &NodeAddr| n.id.xor_distance(&target).0;
        let wants_value = matches!(request, KademliaMessage::FindValue { .. });
        let mut candidates: BTreeMap<_, _> = self
            .table()
            .all_nodes()
            .into_iter()
            .map(|n| (distance(&n), n))
            .collect();
        let mut asked = HashSet::from([self.local.id]);
        let mut in_flight = FuturesUnordered::new();
        loop {
            for peer in candidates.values().take(K) {
                if in_flight.len() < ALPHA && asked.insert(peer.id) {
                    let reply = self.send(peer, request.clone());
                    let peer = peer.clone();
                    in_flight.push(async move { (peer, reply.await) });
                }
            }
            let Some((peer, reply)) = in_flight.next().await else {
                return Lookup::Closest(candidates.into_values().take(K).collect());
            };
            if reply.is_ok() {
                self.table().add(peer.clone());
            }
            match reply {
                Ok(KademliaMessage::ValueFound { value }) if wants_value => {
                    return Lookup::Value(value);
                }
                Ok(
                    KademliaMessage::NodesFound { nodes }
                    | KademliaMessage::ValueNotFound {
                        closer_nodes: nodes,
                    },
                ) => {
                    for node in nodes.into_iter().filter(|n| !asked.contains(&n.id)) {
                        candidates.entry(distance(&node)).or_insert(node);
                    }
                }
                _ => {
                    candidates.remove(&distance(&peer));
                }
            }
        }
    }

    pub async fn find_node(&self, target: NodeId) -> Vec<NodeAddr> {
        match self
            .lookup(target, KademliaMessage::FindNode { target })
            .await
        {
            Lookup::Closest(nodes) => nodes,
            Lookup::Value(_) => unreachable!("no value was requested"),
        }
    }

    pub async fn put(&mut self, key: Key, value: Vec<u8>) -> Result<(), DhtError> {
        let target = key.to_node_id();
        let peers = self.find_node(target).await;
        let is_replica = peers.get(K - 1).is_none_or(|last| {
            self.local.id.xor_distance(&target).0 < last.id.xor_distance(&target).0
        });
        if is_replica || self.storage.contains_key(&key) {
            self.storage.insert(key, value.clone());
        }
        let request = KademliaMessage::Store { key, value };
        let replies = join_all(peers.iter().map(|p| self.send(p, request.clone()))).await;
        let acknowledged = replies
            .iter()
            .any(|r| matches!(r, Ok(KademliaMessage::StoreAck)));
        if acknowledged || self.table().all_nodes().is_empty() {
            Ok(())
        } else {
            Err(DhtError::Network("no peer stored the value".into()))
        }
    }

    pub async fn get(&self, key: &Key) -> Result<Option<Vec<u8>>, DhtError> {
        if let Some(value) = self.storage.get(key) {
            return Ok(Some(value.clone()));
        }
        match self
            .lookup(key.to_node_id(), KademliaMessage::FindValue { key: *key })
            .await
        {
            Lookup::Value(value) => Ok(Some(value)),
            Lookup::Closest(_) => Ok(None),
        }
    }

    fn referrals(&self, target: NodeId, requester: NodeId) -> Vec<NodeAddr> {
        self.table()
            .closest(&target, K + 1)
            .into_iter()
            .filter(|n| n.id != requester)
            .take(K)
            .collect()
    }

    pub fn handle_message(
        &mut self,
        from: NodeAddr,
        msg: KademliaMessage,
    ) -> Option<KademliaMessage> {
        use KademliaMessage::*;
        let reply = match msg {
            Ping => Some(Pong),
            FindNode { target } => Some(NodesFound {
                nodes: self.referrals(target, from.id),
            }),
            Store { key, value } => {
                self.storage.insert(key, value);
                Some(StoreAck)
            }
            FindValue { key } => Some(match self.storage.get(&key).cloned() {
                Some(value) => ValueFound { value },
                None => ValueNotFound {
                    closer_nodes: self.referrals(key.to_node_id(), from.id),
                },
            }),
            _ => None,
        };
        self.table().add(from);
        reply
    }
}

/// Content-addressed storage on top of a node.
pub struct Dht {
    node: KademliaNode,
}

impl Dht {
    pub async fn new(listen_addr: &str) -> Result<Self, DhtError> {
        let mut node = KademliaNode::new(NodeId::random());
        node.local.addresses.push(listen_addr.into());
        Ok(Self { node })
    }

    pub async fn store(&mut self, data: &[u8]) -> Result<Key, DhtError> {
        let key = Key::from_bytes(data);
        self.node.put(key, data.to_vec()).await?;
        Ok(key)
    }

    pub async fn fetch(&self, key: &Key) -> Result<Vec<u8>, DhtError> {
        self.node.get(key).await?.ok_or(DhtError::NotFound)
    }

    pub fn known_peers(&self) -> usize {
        self.node.table().all_nodes().len()
    }
}
