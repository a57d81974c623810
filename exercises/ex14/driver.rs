//! Executes protocol steps on the submission's API.

mod conversions;
mod dht;
mod nodes;
mod transport;

use conversions::{SHARED_ADDRESSES, WRONG_ADDRESSES, contact, from_api, ids, member, sorted_ids, to_api};
use ex14::{Dht, KBucket, KademliaNode, NodeId, RoutingTable};
use ex14_protocol::{Distance, ErrorKind, Found, Id, K, Kademlia, Message, Stored, node_id};
use runner::aio::{Flavor, Runtime};
use runner::trace;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use transport::{Network, lock};

/// The longest sleep that takes no real time.
const IDLE_SLEEP: Duration = Duration::from_secs(10);

/// The number of such sleeps in ten minutes.
const IDLE_SLEEPS: u32 = 60;

/// The state of a script.
pub struct Driver {
    bucket: Option<KBucket>,
    table: Option<RoutingTable>,
    lone_node: Option<KademliaNode>,
    dht: Option<Dht>,
    /// The runtime of the `Dht`. Its clock is real, because a `Dht` may use sockets.
    dht_runtime: Option<Runtime>,
    network: Arc<Mutex<Network>>,
    runtime: Runtime,
}

impl Default for Driver {
    fn default() -> Self {
        SHARED_ADDRESSES.set(None);
        WRONG_ADDRESSES.set(None);

        Self {
            bucket: None,
            table: None,
            lone_node: None,
            dht: None,
            dht_runtime: None,
            network: Arc::default(),
            runtime: Runtime::new(Flavor::Paused),
        }
    }
}

/// These objects are created on first use, so that steps on IDs do not need their constructors.
impl Driver {
    fn current_bucket(&mut self) -> &mut KBucket {
        self.bucket.get_or_insert_with(|| KBucket::new(K))
    }

    fn current_table(&mut self) -> &mut RoutingTable {
        self.table.get_or_insert_with(|| RoutingTable::new(NodeId([0; 32]), K))
    }
}

impl Drop for Driver {
    fn drop(&mut self) {
        // Break the reference cycle between the nodes and their transport.
        let nodes = std::mem::take(&mut lock(&self.network).nodes);
        drop(nodes);
    }
}

impl Kademlia for Driver {
    fn xor(&mut self, id: Id, other: Id) -> Distance {
        Distance(NodeId(id.0).xor_distance(&NodeId(other.0)).0)
    }

    fn common_prefix(&mut self, id: Id, other: Id) -> usize {
        NodeId(id.0).common_prefix_length(&NodeId(other.0))
    }

    fn bit(&mut self, id: Id, pos: u8) -> bool {
        NodeId(id.0).bit_at(usize::from(pos))
    }

    fn random(&mut self, count: u16) -> Vec<Id> {
        (0..count).map(|_| Id(NodeId::random().0)).collect()
    }

    fn public_key_id(&mut self, key: Vec<u8>) -> Id {
        Id(NodeId::from_public_key(&key).0)
    }

    fn set_addresses(&mut self, addresses: Vec<String>) {
        SHARED_ADDRESSES.set(Some(addresses));
    }

    fn wrong_addresses(&mut self) -> Option<Vec<String>> {
        WRONG_ADDRESSES.take()
    }

    fn bucket(&mut self, k: u16) {
        self.bucket = Some(KBucket::new(usize::from(k)));
    }

    fn bucket_add(&mut self, id: Id) {
        self.current_bucket().add(contact(id));
    }

    fn bucket_nodes(&mut self) -> Vec<Id> {
        sorted_ids(self.current_bucket().nodes())
    }

    fn bucket_full(&mut self) -> bool {
        self.current_bucket().is_full()
    }

    fn table(&mut self, local: Id, k: u16) {
        self.table = Some(RoutingTable::new(NodeId(local.0), usize::from(k)));
    }

    fn table_add(&mut self, id: Id) {
        self.current_table().add(contact(id));
    }

    fn table_closest(&mut self, target: Id, count: u16) -> Vec<Id> {
        ids(&self.current_table().closest(&NodeId(target.0), usize::from(count)))
    }

    fn table_all(&mut self) -> Vec<Id> {
        sorted_ids(&self.current_table().all_nodes())
    }

    fn table_bucket(&mut self, id: Id) -> usize {
        self.current_table().bucket_index(&NodeId(id.0))
    }

    fn network(&mut self, size: u16) {
        nodes::build_network(self, size);
    }

    fn join(&mut self, node: u16, through: u16) -> Result<(), ErrorKind> {
        nodes::join(self, node, through)
    }

    fn kill(&mut self, node: u16) {
        trace::crash(format_args!("n{node}"));
        lock(&self.network).dead.insert(node_id(node));
    }

    fn revive(&mut self, node: u16) {
        trace::restart(format_args!("n{node}"));
        lock(&self.network).dead.remove(&node_id(node));
    }

    fn kill_at_store(&mut self, node: u16) {
        lock(&self.network).dying_at_store.insert(node_id(node));
    }

    fn idle(&mut self) {
        // Only inside the paused runtime can time pass at once on the standard library's clocks.
        self.runtime.block_on(async {
            for _ in 0..IDLE_SLEEPS {
                runner::std_hooks::skip_sleep(IDLE_SLEEP);
            }
        });
        self.runtime.advance(IDLE_SLEEP * IDLE_SLEEPS);
    }

    fn receive(&mut self, from: u16, message: Message) -> Option<Message> {
        let reply = self.runtime.block_on(async {
            let node = self.lone_node.get_or_insert_with(|| KademliaNode::new(member(0).id));
            node.handle_message(member(from), to_api(message))
        });
        reply.and_then(from_api)
    }

    fn handle(&mut self, node: u16, from: Id, message: Message) -> Option<Message> {
        let reply = nodes::receive(self, node, contact(from), to_api(message));
        reply.and_then(from_api)
    }

    fn find(&mut self, node: u16, target: Id) -> Found {
        nodes::find(self, node, target)
    }

    fn find_both(&mut self, node: u16, first: Id, second: Id) -> (Vec<Id>, Vec<Id>) {
        nodes::find_both(self, node, first, second)
    }

    fn put(&mut self, node: u16, key: Id, value: Vec<u8>) -> Result<Vec<Id>, ErrorKind> {
        nodes::put(self, node, key, value)
    }

    fn get(&mut self, node: u16, key: Id) -> Result<Option<Vec<u8>>, ErrorKind> {
        nodes::get(self, node, key)
    }

    fn dht(&mut self, data: Vec<u8>) -> Option<Stored> {
        dht::store_and_fetch(self, &data)
    }

    fn dht_fetch(&mut self, key: Id) -> Result<Vec<u8>, ErrorKind> {
        dht::fetch(self, key)
    }

    fn dht_peers(&mut self) -> usize {
        dht::known_peers(self)
    }
}
