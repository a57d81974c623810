//! The public tests of EX14.

use ex14::{DhtError, KBucket, KademliaMessage, KademliaNode, Key, NodeAddr, NodeId, Reply, RoutingTable, Transport};
use std::collections::HashMap;
use std::sync::{Arc, Mutex};

/// A node whose identifier ends with this byte.
fn addr(last: u8) -> NodeAddr {
    let mut id = [0; 32];
    id[31] = last;
    NodeAddr {
        id: NodeId(id),
        addresses: vec![format!("/ip4/127.0.0.{last}/tcp/4001")],
    }
}

/// R1: `xor_distance` is the XOR of all 256 bits.
#[test]
fn test_xor_distance() {
    let id1 = NodeId([0; 32]);
    let id2 = addr(0b1111).id;
    assert_eq!(id1.xor_distance(&id2).0[31], 0b1111);
}

/// R1: `common_prefix_length` counts the common leading bits.
#[test]
fn test_common_prefix() {
    let id1 = NodeId([0xFF; 32]);
    let mut id2 = [0xFF; 32];
    id2[0] = 0xFE;
    let id2 = NodeId(id2);
    assert_eq!(id1.common_prefix_length(&id2), 7);
}

/// R3: `KBucket::add` fills a bucket up to `k` contacts.
#[test]
fn test_kbucket_add() {
    let mut bucket = KBucket::new(3);
    for i in 0..5 {
        bucket.add(NodeAddr {
            id: NodeId([i; 32]),
            addresses: vec![format!("/ip4/127.0.0.{i}/tcp/4001")],
        });
    }
    assert_eq!(bucket.nodes().len(), 3);
}

/// R4: `closest` returns `count` contacts.
#[test]
fn test_routing_table_closest() {
    let mut table = RoutingTable::new(NodeId([0; 32]), 20);
    for i in 1..10 {
        table.add(NodeAddr {
            id: addr(i).id,
            addresses: vec![],
        });
    }
    let closest = table.closest(&addr(5).id, 3);
    assert_eq!(closest.len(), 3);
}

/// R2: `Key::from_bytes` gives equal keys for equal data.
#[test]
fn test_key_from_bytes() {
    let key = Key::from_bytes(b"hello world");
    assert_eq!(key, Key::from_bytes(b"hello world"));
}

/// R11: `get` finds a value that the node itself stores.
#[tokio::test]
async fn test_local_store_get() {
    let mut node = KademliaNode::new(NodeId::random());
    let key = Key::from_bytes(b"test key");
    let value = b"test value".to_vec();
    node.storage.insert(key, value.clone());
    assert_eq!(node.get(&key).await.unwrap(), Some(value));
}

/// R5: the messages are declared.
#[test]
fn test_kademlia_messages() {
    let msgs = [
        KademliaMessage::Ping,
        KademliaMessage::Pong,
        KademliaMessage::FindNode {
            target: NodeId([0; 32]),
        },
        KademliaMessage::Store {
            key: Key([0; 32]),
            value: vec![],
        },
    ];
    assert_eq!(msgs.len(), 4);
}

/// R7: `Reply`, `Transport` and `KademliaNode::with_transport` are declared.
#[test]
fn test_completion_is_declared() {
    let _: fn(NodeAddr, Arc<dyn Transport>) -> KademliaNode = KademliaNode::with_transport;
    let _: fn(&(dyn Transport + 'static), NodeAddr, NodeAddr, KademliaMessage) -> Reply = Transport::call;
}

/// The nodes of a small network, except the one that a test is calling.
type Nodes = Arc<Mutex<HashMap<NodeId, KademliaNode>>>;

struct TestTransport(Nodes);

impl Transport for TestTransport {
    fn call(&self, from: NodeAddr, to: NodeAddr, message: KademliaMessage) -> Reply {
        let nodes = Arc::clone(&self.0);
        Box::pin(async move {
            let mut nodes = nodes.lock().expect("a node panicked");
            let node = nodes.get_mut(&to.id);
            let answer = node.and_then(|node| node.handle_message(from, message));
            answer.ok_or_else(|| DhtError::Network("no answer".to_owned()))
        })
    }
}

/// Ten nodes of which the first knows all others, and the others know only the first.
fn network() -> Nodes {
    let nodes = Nodes::default();
    for i in 1..=10 {
        let mut node = KademliaNode::with_transport(addr(i), Arc::new(TestTransport(Arc::clone(&nodes))));
        let contacts = if i == 1 { 2..=10 } else { 1..=1 };
        for contact in contacts {
            node.handle_message(addr(contact), KademliaMessage::Ping);
        }
        nodes.lock().expect("a node panicked").insert(addr(i).id, node);
    }
    nodes
}

fn take(nodes: &Nodes, i: u8) -> KademliaNode {
    nodes
        .lock()
        .expect("a node panicked")
        .remove(&addr(i).id)
        .expect("the node should exist")
}

/// R7: `find_node` finds all other nodes through a single contact.
#[tokio::test(start_paused = true)]
async fn test_find_node_over_network() {
    let nodes = network();
    let node = take(&nodes, 7);
    let found = node.find_node(addr(4).id).await;
    for other in [1, 2, 3, 4, 5, 6, 8, 9, 10] {
        assert!(
            found.iter().any(|node| node.id == addr(other).id),
            "node {other} is missing"
        );
    }
}

/// R11: `get` finds a value that another node has put.
#[tokio::test(start_paused = true)]
async fn test_put_get_over_network() {
    let nodes = network();
    let key = Key::from_bytes(b"name");
    let mut writer = take(&nodes, 3);
    writer.put(key, vec![42]).await.expect("the call should succeed");
    nodes.lock().expect("a node panicked").insert(addr(3).id, writer);

    let reader = take(&nodes, 10);
    assert_eq!(reader.get(&key).await.expect("the call should succeed"), Some(vec![42]));
}

/// R11, R9: `get` finds a value that another node has put, even if some nodes are gone.
#[tokio::test(start_paused = true)]
async fn test_get_after_failures() {
    let nodes = network();
    let key = Key::from_bytes(b"name");
    let mut writer = take(&nodes, 3);
    writer.put(key, vec![42]).await.expect("the call should succeed");
    for gone in 4..9 {
        drop(take(&nodes, gone));
    }
    let reader = take(&nodes, 10);
    assert_eq!(reader.get(&key).await.expect("the call should succeed"), Some(vec![42]));
}

/// R2: `to_node_id` keeps the bytes of the key, and a `DhtError` has a message.
#[test]
fn test_printed_items() {
    assert_eq!(Key([7; 32]).to_node_id(), NodeId([7; 32]));
    assert!(!DhtError::BootstrapFailed.to_string().is_empty());
}
