//! Steps on the nodes of the simulated network.

use super::Driver;
use super::conversions::{error_kind, ids, label, member};
use super::transport::{Requests, TestTransport, lock, no_answer};
use ex14::{KademliaMessage, KademliaNode, Key, NodeAddr, NodeId};
use ex14_protocol::{ErrorKind, Found, Id, K, node_id};
use runner::trace;
use std::sync::Arc;
use std::time::Duration;

/// The virtual time in which the requests that a call has left running finish.
const SETTLING_TIME: Duration = Duration::from_millis(10);

/// Adds the node with this number to the network, unless it exists.
fn create(driver: &Driver, number: u16) {
    // Report a missing `DhtError::Network` here; a submission's task could swallow the panic.
    let _ = no_answer();

    let id = node_id(number);
    if lock(&driver.network).nodes.contains_key(&id) {
        return;
    }

    let node = new_node(driver, number);
    lock(&driver.network).nodes.insert(id, node);
}

/// Returns a node with this number that is not yet in the network.
fn new_node(driver: &Driver, number: u16) -> KademliaNode {
    let transport = Arc::new(TestTransport {
        network: Arc::clone(&driver.network),
    });
    driver
        .runtime
        .block_on(async { KademliaNode::with_transport(member(number), transport) })
}

/// Returns whether a node lists the sender of `request` among its contacts.
fn learns_from(driver: &Driver, request: KademliaMessage) -> bool {
    let mut node = new_node(driver, 0);
    let sender = member(1);
    let target = NodeId(node_id(1).0);

    let response = driver.runtime.block_on(async move {
        node.handle_message(sender, request);
        node.handle_message(member(2), KademliaMessage::FindNode { target })
    });
    matches!(response, Some(KademliaMessage::NodesFound { nodes }) if ids(&nodes).contains(&node_id(1)))
}

/// Returns a request that makes its sender a contact. A `Ping` is the cheapest, but a network also
/// works if its nodes learn only from lookups.
fn introduction(driver: &Driver) -> fn() -> KademliaMessage {
    let ping = || KademliaMessage::Ping;
    let find_node = || KademliaMessage::FindNode {
        target: NodeId(node_id(0).0),
    };

    let needs_lookups = !learns_from(driver, ping()) && learns_from(driver, find_node());
    if needs_lookups { find_node } else { ping }
}

/// Takes a node out of the network for a call, and starts to record its requests. Creates the node
/// on first use.
fn take(driver: &Driver, number: u16) -> KademliaNode {
    create(driver, number);

    let id = node_id(number);
    let mut network = lock(&driver.network);
    network.caller = Some(id);
    network.requests = Requests::default();
    network.nodes.remove(&id).expect("the node was just created")
}

/// Puts a node back into the network after a call.
fn give_back(driver: &Driver, number: u16, node: KademliaNode) {
    lock(&driver.network).put_back(node_id(number), node);
}

/// Like [`give_back`], and lets the remaining requests finish. Otherwise the next lookup would count
/// them as in flight.
fn settle(driver: &Driver, number: u16, node: KademliaNode) {
    give_back(driver, number, node);
    driver.runtime.advance(SETTLING_TIME);
}

/// Creates `size` nodes, and fills their buckets by requests.
pub(super) fn build_network(driver: &Driver, size: u16) {
    for number in 0..size {
        create(driver, number);
    }

    let request = introduction(driver);
    let members: Vec<NodeAddr> = (0..size).map(member).collect();
    driver.runtime.block_on(async {
        let mut network = lock(&driver.network);
        for number in 0..size {
            let node = network
                .nodes
                .get_mut(&node_id(number))
                .expect("the node was just created");
            fill_buckets(node, number.into(), &members, request);
        }
    });
}

/// Sends `request` to `node`, which has this `number`, from up to [`K`] of the `members` in each of
/// its buckets.
///
/// An ID starts with the reversed bits of its node's number. Two IDs therefore share exactly
/// `prefix_length` bits if their numbers differ by an odd multiple of `2^prefix_length`.
fn fill_buckets(node: &mut KademliaNode, number: usize, members: &[NodeAddr], request: fn() -> KademliaMessage) {
    for prefix_length in 0..u8::BITS {
        let difference = 1 << prefix_length;
        let stride = 2 * difference;
        let first_sender = (number + difference) % stride;

        for sender in members.iter().skip(first_sender).step_by(stride).take(K) {
            node.handle_message(sender.clone(), request());
        }
    }
}

/// Bootstraps a node through the node with the number `through`.
pub(super) fn join(driver: &Driver, number: u16, through: u16) -> Result<(), ErrorKind> {
    create(driver, through);
    let mut node = take(driver, number);

    trace::local(format_args!("n{number}"), "bootstrap");
    let result = driver.runtime.block_on(node.bootstrap(member(through)));
    settle(driver, number, node);
    result.map_err(error_kind)
}

/// Calls `handle_message` inside the runtime, because the method may spawn a task.
pub(super) fn receive(
    driver: &Driver,
    number: u16,
    from: NodeAddr,
    message: KademliaMessage,
) -> Option<KademliaMessage> {
    let mut node = take(driver, number);
    let sender = Id(from.id.0);
    trace::message(format_args!("{sender:?}"), format_args!("n{number}"), label(&message));

    let response = driver.runtime.block_on(async { node.handle_message(from, message) });
    give_back(driver, number, node);
    response
}

/// Calls `find_node`, and returns its result with the requests that it made.
pub(super) fn find(driver: &Driver, number: u16, target: Id) -> Found {
    let node = take(driver, number);
    trace::local(format_args!("n{number}"), "find_node");

    let found = driver.runtime.block_on(node.find_node(NodeId(target.0)));
    settle(driver, number, node);

    let network = lock(&driver.network);
    Found {
        nodes: ids(&found),
        requests: network.requests.count,
        max_in_flight: network.requests.max_in_flight,
    }
}

/// Runs two lookups of one node at once, and returns their results.
pub(super) fn find_both(driver: &Driver, number: u16, first: Id, second: Id) -> (Vec<Id>, Vec<Id>) {
    let node = take(driver, number);
    trace::local(format_args!("n{number}"), "find_node");

    let both = async { tokio::join!(node.find_node(NodeId(first.0)), node.find_node(NodeId(second.0))) };
    let (first_found, second_found) = driver.runtime.block_on(both);
    settle(driver, number, node);
    (ids(&first_found), ids(&second_found))
}

/// Calls `put`, and returns the nodes that a `Store` has reached, sorted.
pub(super) fn put(driver: &Driver, number: u16, key: Id, value: Vec<u8>) -> Result<Vec<Id>, ErrorKind> {
    let mut node = take(driver, number);
    trace::local(format_args!("n{number}"), "put");

    let result = driver.runtime.block_on(node.put(Key(key.0), value));
    settle(driver, number, node);
    result.map_err(error_kind)?;

    let network = lock(&driver.network);
    Ok(network.requests.stores_arrived.iter().copied().collect())
}

pub(super) fn get(driver: &Driver, number: u16, key: Id) -> Result<Option<Vec<u8>>, ErrorKind> {
    let node = take(driver, number);
    trace::local(format_args!("n{number}"), "get");

    let result = driver.runtime.block_on(node.get(&Key(key.0)));
    settle(driver, number, node);
    result.map_err(error_kind)
}
