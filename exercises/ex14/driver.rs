//! Executes protocol steps on the submission's API.
//!
//! The network is a map of nodes. A request yields a number of times that depends on its recipient,
//! so responses arrive out of order without a clock. The node that the script is calling is taken
//! out of the map and receives no requests.

use ex14::{
    Dht, DhtError, KBucket, KademliaMessage, KademliaNode, Key, NodeAddr, NodeId, Reply, RoutingTable, Transport,
};
use ex14_protocol::{Contact, ErrorKind, Found, Id, Kademlia, Message, addresses, node_id};
use runner::aio::{Flavor, Runtime};
use runner::collections::{VecMap, VecSet};
use runner::sorting::sort;
use runner::trace;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The bucket size of a node.
const K: usize = 20;
/// The most times that a request yields.
const LONGEST_WAIT: u8 = 4;

/// The state of a script.
pub struct Driver {
    bucket: KBucket,
    table: RoutingTable,
    dht: Option<Dht>,
    network: Arc<Mutex<Network>>,
    runtime: Runtime,
}

/// All nodes, and the requests that the called node has sent during the current step.
#[derive(Default)]
struct Network {
    nodes: VecMap<Id, KademliaNode>,
    dead: VecSet<Id>,
    dying_at_store: VecSet<Id>,
    busy: Option<Id>,
    asked: Vec<(Id, bool)>,
    in_flight: usize,
    max_in_flight: usize,
    /// Whether nodes were created without a transport, by [`WithoutTransport`].
    offline: bool,
}

/// The transport of every node.
struct TestTransport(Arc<Mutex<Network>>);

/// Counts a request of the called node as in flight until dropped.
struct InFlight(Arc<Mutex<Network>>);

fn lock(network: &Mutex<Network>) -> MutexGuard<'_, Network> {
    network.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Drop for InFlight {
    fn drop(&mut self) {
        lock(&self.0).in_flight -= 1;
    }
}

impl Transport for TestTransport {
    fn call(&self, from: NodeAddr, to: NodeAddr, message: KademliaMessage) -> Reply {
        let network = Arc::clone(&self.0);
        Box::pin(deliver(network, from, Id(to.id.0), message))
    }
}

/// Lets a single node be checked in a submission that has only the course text's constructor.
/// An inherent `KademliaNode::with_transport` takes precedence over this one.
#[allow(dead_code, reason = "the reference has the inherent function")]
trait WithoutTransport {
    fn with_transport(local: NodeAddr, wire: Arc<TestTransport>) -> KademliaNode {
        lock(&wire.0).offline = true;
        KademliaNode::new(local.id)
    }
}

impl WithoutTransport for KademliaNode {}

async fn deliver(
    network: Arc<Mutex<Network>>,
    from: NodeAddr,
    to: Id,
    message: KademliaMessage,
) -> Result<KademliaMessage, DhtError> {
    // Pings are not counted, because a node may probe old contacts at any time.
    let is_ping = matches!(message, KademliaMessage::Ping);
    let stores = matches!(message, KademliaMessage::Store { .. });
    let is_counted = !is_ping && lock(&network).busy == Some(Id(from.id.0));
    let in_flight = is_counted.then(|| InFlight(Arc::clone(&network)));
    if is_counted {
        let mut network = lock(&network);
        network.in_flight += 1;
        network.max_in_flight = network.max_in_flight.max(network.in_flight);

        network.asked.push((to, stores));
    }
    let sender = Id(from.id.0);
    let request = trace::send(format_args!("{sender:?}"), format_args!("{to:?}"), kind(&message));
    for _ in 0..1 + to.0[31] % LONGEST_WAIT {
        tokio::task::yield_now().await;
    }
    let mut network = lock(&network);
    if stores && network.dying_at_store.remove(&to) {
        trace::crash(format_args!("{to:?}"));
        network.dead.insert(to);
    }
    let is_alive = !network.dead.contains(&to);
    let answer = network
        .nodes
        .get_mut(&to)
        .filter(|_| is_alive)
        .and_then(|node| node.handle_message(from, message));
    match &answer {
        Some(answer) => {
            trace::deliver(request);
            trace::message(format_args!("{to:?}"), format_args!("{sender:?}"), kind(answer));
        }
        None => trace::lose(request),
    }
    drop(network);
    drop(in_flight);
    answer.ok_or_else(no_answer)
}

/// Returns the label of a message in diagrams.
fn kind(message: &KademliaMessage) -> &'static str {
    match message {
        KademliaMessage::Ping => "Ping",
        KademliaMessage::Pong => "Pong",
        KademliaMessage::FindNode { .. } => "FindNode",
        KademliaMessage::NodesFound { .. } => "NodesFound",
        KademliaMessage::Store { .. } => "Store",
        KademliaMessage::StoreAck => "StoreAck",
        KademliaMessage::FindValue { .. } => "FindValue",
        KademliaMessage::ValueFound { .. } => "ValueFound",
        _ => "ValueNotFound",
    }
}

fn no_answer() -> DhtError {
    DhtError::Network("no answer".to_owned())
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            bucket: KBucket::new(K),
            table: RoutingTable::new(NodeId([0; 32]), K),
            dht: None,
            network: Arc::default(),
            runtime: Runtime::new(Flavor::CurrentThread),
        }
    }
}

impl Drop for Driver {
    fn drop(&mut self) {
        // Break the reference cycle between the nodes and their transport.
        let nodes = std::mem::take(&mut lock(&self.network).nodes);
        drop(nodes);
    }
}

impl Driver {
    /// Ends the check as not compiled if an existing node has no transport.
    fn require_transport(&self) {
        if lock(&self.network).offline {
            runner::unavailable("a network of several nodes needs `KademliaNode::with_transport`");
        }
    }

    fn create(&mut self, n: u16) {
        // Report a missing `DhtError::Network` here; a submission's task could swallow the panic.
        let _ = no_answer();
        let id = node_id(n);
        let network = lock(&self.network);
        if network.nodes.contains_key(&id) {
            return;
        }
        drop(network);
        self.require_transport();
        let wire = Arc::new(TestTransport(Arc::clone(&self.network)));
        let node = KademliaNode::with_transport(member(n), wire);
        lock(&self.network).nodes.insert(id, node);
    }

    /// Takes a node out of the network for a call.
    fn take(&mut self, n: u16) -> KademliaNode {
        self.create(n);
        let mut network = lock(&self.network);
        network.asked.clear();
        network.max_in_flight = 0;
        network.busy = Some(node_id(n));
        let taken = network.nodes.remove(&node_id(n));
        drop(network);
        taken.expect("the node was just created")
    }

    fn give_back(&mut self, n: u16, node: KademliaNode) {
        lock(&self.network).nodes.insert(node_id(n), node);
    }

    /// Calls `handle_message` inside the runtime, because it may spawn a task.
    fn receive(&mut self, n: u16, from: NodeAddr, message: KademliaMessage) -> Option<KademliaMessage> {
        let mut node = self.take(n);
        trace::message(
            format_args!("{:?}", Id(from.id.0)),
            format_args!("n{n}"),
            kind(&message),
        );
        let answer = self.runtime.block_on(async { node.handle_message(from, message) });
        self.give_back(n, node);
        answer
    }

    /// Takes the `Dht`, creating it on first use.
    fn dht(&mut self) -> Dht {
        let made = self.dht.take();
        made.unwrap_or_else(|| {
            let dht = self.runtime.block_on(Dht::new("/ip4/127.0.0.1/tcp/4001"));
            dht.unwrap_or_else(|error| panic!("Dht::new: {error}"))
        })
    }
}

fn contact(id: Id, version: u8) -> NodeAddr {
    NodeAddr {
        id: NodeId(id.0),
        addresses: addresses(version),
    }
}

/// Returns the ID and address of node `n`.
fn member(n: u16) -> NodeAddr {
    contact(node_id(n), (n % 254) as u8 + 1)
}

fn numbered_key(number: u32) -> Key {
    let mut bytes = [0; 32];
    bytes[..4].copy_from_slice(&number.to_le_bytes());
    Key(bytes)
}

fn ids(nodes: &[NodeAddr]) -> Vec<Id> {
    nodes.iter().map(|node| Id(node.id.0)).collect()
}

fn sorted(nodes: &[NodeAddr]) -> Vec<Contact> {
    let mut contacts: Vec<Contact> = nodes
        .iter()
        .map(|node| (Id(node.id.0), node.addresses.clone()))
        .collect();
    sort(&mut contacts);
    contacts
}

fn error_kind(error: DhtError) -> ErrorKind {
    match error {
        DhtError::NotFound => ErrorKind::NotFound,
        DhtError::Network(_) => ErrorKind::Network,
        DhtError::BootstrapFailed => ErrorKind::BootstrapFailed,
    }
}

fn to_api(message: Message) -> KademliaMessage {
    let addrs = |ids: Vec<Id>| ids.into_iter().map(|id| contact(id, 1)).collect();
    match message {
        Message::Ping => KademliaMessage::Ping,
        Message::Pong => KademliaMessage::Pong,
        Message::FindNode(target) => KademliaMessage::FindNode {
            target: NodeId(target.0),
        },
        Message::NodesFound(nodes) => KademliaMessage::NodesFound { nodes: addrs(nodes) },
        Message::Store(key, value) => KademliaMessage::Store { key: Key(key.0), value },
        Message::StoreAck => KademliaMessage::StoreAck,
        Message::FindValue(key) => KademliaMessage::FindValue { key: Key(key.0) },
        Message::ValueFound(value) => KademliaMessage::ValueFound { value },
        Message::ValueNotFound(nodes) => KademliaMessage::ValueNotFound {
            closer_nodes: addrs(nodes),
        },
    }
}

fn from_api(message: KademliaMessage) -> Message {
    match message {
        KademliaMessage::Ping => Message::Ping,
        KademliaMessage::Pong => Message::Pong,
        KademliaMessage::FindNode { target } => Message::FindNode(Id(target.0)),
        KademliaMessage::NodesFound { nodes } => Message::NodesFound(ids(&nodes)),
        KademliaMessage::Store { key, value } => Message::Store(Id(key.0), value),
        KademliaMessage::StoreAck => Message::StoreAck,
        KademliaMessage::FindValue { key } => Message::FindValue(Id(key.0)),
        KademliaMessage::ValueFound { value } => Message::ValueFound(value),
        KademliaMessage::ValueNotFound { closer_nodes } => Message::ValueNotFound(ids(&closer_nodes)),
    }
}

impl Kademlia for Driver {
    fn xor(&mut self, a: Id, b: Id) -> Id {
        Id(NodeId(a.0).xor_distance(&NodeId(b.0)).0)
    }

    fn common(&mut self, a: Id, b: Id) -> usize {
        NodeId(a.0).common_prefix_length(&NodeId(b.0))
    }

    fn bit(&mut self, a: Id, pos: u8) -> bool {
        NodeId(a.0).bit_at(usize::from(pos))
    }

    fn random(&mut self, count: u16) -> Vec<Id> {
        (0..count).map(|_| Id(NodeId::random().0)).collect()
    }

    fn public(&mut self, key: Vec<u8>) -> Id {
        Id(NodeId::from_public_key(&key).0)
    }

    fn key(&mut self, data: Vec<u8>) -> Id {
        Id(Key::from_bytes(&data).0)
    }

    fn key_point(&mut self, key: Id) -> Id {
        Id(Key(key.0).to_node_id().0)
    }

    fn bucket(&mut self, k: u16) {
        self.bucket = KBucket::new(usize::from(k));
    }

    fn bucket_add(&mut self, id: Id, version: u8) {
        self.bucket.add(contact(id, version));
    }

    fn bucket_nodes(&mut self) -> Vec<Contact> {
        sorted(self.bucket.nodes())
    }

    fn bucket_full(&mut self) -> bool {
        self.bucket.is_full()
    }

    fn table(&mut self, local: Id, k: u16) {
        self.table = RoutingTable::new(NodeId(local.0), usize::from(k));
    }

    fn table_add(&mut self, id: Id, version: u8) {
        self.table.add(contact(id, version));
    }

    fn table_closest(&mut self, target: Id, count: u16) -> Vec<Id> {
        ids(&self.table.closest(&NodeId(target.0), usize::from(count)))
    }

    fn table_all(&mut self) -> Vec<Contact> {
        sorted(&self.table.all_nodes())
    }

    fn table_bucket(&mut self, id: Id) -> usize {
        self.table.bucket_index(&NodeId(id.0))
    }

    fn network(&mut self, size: u16) {
        for n in 0..size {
            self.create(n);
        }
        let members: Vec<NodeAddr> = (0..size).map(member).collect();
        self.runtime.block_on(async {
            let mut network = lock(&self.network);
            for n in 0..size {
                let node = network.nodes.get_mut(&node_id(n)).expect("the node was just created");
                // By the choice of `node_id`, each of these progressions fills one bucket of `n`.
                for stride in [2, 4, 8, 16, 32, 64, 128, 256] {
                    let first = (usize::from(n) + stride / 2) % stride;
                    for sender in members.iter().skip(first).step_by(stride).take(K) {
                        node.handle_message(sender.clone(), KademliaMessage::Ping);
                    }
                }
            }
        });
    }

    fn join(&mut self, n: u16, through: u16) -> Result<(), ErrorKind> {
        self.create(through);
        let mut node = self.take(n);
        self.require_transport();
        trace::local(format_args!("n{n}"), "bootstrap");
        let done = self.runtime.block_on(node.bootstrap(member(through)));
        self.give_back(n, node);
        done.map_err(error_kind)
    }

    fn kill(&mut self, n: u16) {
        trace::crash(format_args!("n{n}"));
        lock(&self.network).dead.insert(node_id(n));
    }

    fn revive(&mut self, n: u16) {
        trace::restart(format_args!("n{n}"));
        lock(&self.network).dead.remove(&node_id(n));
    }

    fn kill_at_store(&mut self, n: u16) {
        lock(&self.network).dying_at_store.insert(node_id(n));
    }

    fn standalone(&mut self, n: u16) {
        self.give_back(n, KademliaNode::new(NodeId(node_id(n).0)));
    }

    fn ping_from(&mut self, n: u16, from: Id, version: u8) {
        self.receive(n, contact(from, version), KademliaMessage::Ping);
    }

    fn addresses_of(&mut self, n: u16, id: Id) -> Option<Vec<String>> {
        match self.receive(n, member(200), to_api(Message::FindNode(id)))? {
            KademliaMessage::NodesFound { nodes } => Some(nodes.into_iter().find(|node| node.id.0 == id.0)?.addresses),
            _ => None,
        }
    }

    fn handle(&mut self, n: u16, from: Id, message: Message) -> Option<Message> {
        self.receive(n, contact(from, 1), to_api(message)).map(from_api)
    }

    fn count_lost_values(&mut self, n: u16, keys: u32) -> usize {
        let sender = member(1);
        let mut node = self.take(n);

        let lost = self.runtime.block_on(async {
            for key in (0..keys).map(numbered_key) {
                node.handle_message(sender.clone(), KademliaMessage::Store { key, value: vec![1] });
            }
            let answers = (0..keys)
                .map(numbered_key)
                .map(|key| node.handle_message(sender.clone(), KademliaMessage::FindValue { key }));
            answers
                .filter(|answer| !matches!(answer, Some(KademliaMessage::ValueFound { .. })))
                .count()
        });
        self.give_back(n, node);
        lost
    }

    fn count_lost_puts(&mut self, n: u16, keys: u32) -> usize {
        let mut node = self.take(n);
        let lost = self.runtime.block_on(async {
            let mut stored = Vec::new();
            for number in 0..keys {
                if node.put(numbered_key(number), vec![1]).await.is_ok() {
                    stored.push(number);
                }
            }

            let mut lost = 0;
            for number in stored {
                lost += usize::from(!matches!(node.get(&numbered_key(number)).await, Ok(Some(_))));
            }
            lost
        });
        self.give_back(n, node);
        lost
    }

    fn find(&mut self, n: u16, target: Id) -> Found {
        let node = self.take(n);
        trace::local(format_args!("n{n}"), "find_node");
        let nodes = self.runtime.block_on(async {
            let nodes = node.find_node(NodeId(target.0)).await;
            // Let abandoned requests finish, so that the next lookup does not count them.
            for _ in 0..2 * LONGEST_WAIT {
                tokio::task::yield_now().await;
            }
            nodes
        });
        self.give_back(n, node);
        let network = lock(&self.network);
        Found {
            nodes: ids(&nodes),
            asked: network.asked.iter().map(|(id, _)| *id).collect(),
            max_in_flight: network.max_in_flight,
        }
    }

    fn put(&mut self, n: u16, key: Id, value: Vec<u8>) -> Result<Vec<Id>, ErrorKind> {
        let mut node = self.take(n);
        trace::local(format_args!("n{n}"), "put");
        let done = self.runtime.block_on(node.put(Key(key.0), value));
        self.give_back(n, node);
        done.map_err(error_kind)?;
        let network = lock(&self.network);
        let stored: VecSet<Id> = network
            .asked
            .iter()
            .filter(|(_, stores)| *stores)
            .map(|(id, _)| *id)
            .collect();
        Ok(stored.into_iter().collect())
    }

    fn get(&mut self, n: u16, key: Id) -> Result<Option<Vec<u8>>, ErrorKind> {
        let node = self.take(n);
        trace::local(format_args!("n{n}"), "get");
        let got = self.runtime.block_on(node.get(&Key(key.0)));
        self.give_back(n, node);
        got.map_err(error_kind)
    }

    fn dht(&mut self, data: Vec<u8>) -> (Id, Result<Vec<u8>, ErrorKind>) {
        let mut dht = self.dht();
        let answer = self.runtime.block_on(async {
            let key = dht.store(&data).await.unwrap_or_else(|error| panic!("store: {error}"));
            (Id(key.0), dht.fetch(&key).await.map_err(error_kind))
        });
        self.dht = Some(dht);
        answer
    }

    fn dht_fetch(&mut self, key: Id) -> Result<Vec<u8>, ErrorKind> {
        let dht = self.dht();
        let answer = self.runtime.block_on(dht.fetch(&Key(key.0))).map_err(error_kind);
        self.dht = Some(dht);
        answer
    }

    fn count_lost_items(&mut self, items: u32) -> usize {
        let mut dht = self.dht();
        let lost = self.runtime.block_on(async {
            let mut stored = Vec::new();
            for data in (0..items).map(u32::to_le_bytes) {
                if let Ok(key) = dht.store(&data).await {
                    stored.push((key, data));
                }
            }

            let mut lost = 0;
            for (key, data) in stored {
                lost += usize::from(!dht.fetch(&key).await.is_ok_and(|found| found == data));
            }
            lost
        });
        self.dht = Some(dht);
        lost
    }

    fn dht_peers(&mut self) -> usize {
        let dht = self.dht();
        let peers = dht.known_peers();
        self.dht = Some(dht);
        peers
    }
}
