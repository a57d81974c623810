//! Kademlia: a distributed hash table in which each node knows only part of the network.
//!
//! # The idea
//!
//! Node IDs and keys are 256-bit numbers, and the distance between two of them is their XOR
//! (Maymounkov and Mazières 2002, "Kademlia: A Peer-to-peer Information System Based on the XOR
//! Metric"). A value is stored on the `k` nodes closest to its key. A node keeps up to `k` contacts
//! per shared prefix length, so it knows few distant nodes and nearly all nearby ones. Each hop
//! gets at least one bit closer to the target, so a lookup takes a logarithmic number of rounds.
//!
//! # The contract
//!
//! - [`NodeId`] and [`Key`] share one identifier space, with [`NodeId::xor_distance`] as its
//!   metric.
//! - [`KBucket`] and [`RoutingTable`] store contacts. [`RoutingTable::closest`] finds those nearest
//!   to a target.
//! - [`KademliaNode`] serves requests in [`KademliaNode::handle_message`]. It sends requests over a
//!   [`Transport`] in [`KademliaNode::bootstrap`], [`KademliaNode::find_node`],
//!   [`KademliaNode::put`] and [`KademliaNode::get`].
//! - [`Dht`] stores data keyed by its hash.
//!
//! # Invariants
//!
//! - A routing table never contains the local node, duplicates, or more than `k` nodes per bucket.
//! - A lookup queries each node at most once, has at most `alpha` requests in flight, and ends when
//!   the `k` closest live nodes have replied.
//!
//! # Common mistakes
//!
//! - Sorting by numeric difference or by prefix length alone, instead of by XOR.
//! - Searching only one bucket for the closest contacts.
//! - Stopping at the first reply with no closer node, while nearby nodes have not been queried.
//! - Waiting for dead nodes, or counting them among the `k` closest.
//!
//! # Example
//! ```
//! use ex14::{Key, KademliaNode, NodeId};
//!
//! # #[tokio::main(flavor = "current_thread")]
//! # async fn main() -> Result<(), ex14::DhtError> {
//! let mut node = KademliaNode::new(NodeId::random());
//! let key = Key::from_bytes(b"name");
//! node.put(key, b"value".to_vec()).await?;
//! assert_eq!(node.get(&key).await?, Some(b"value".to_vec()));
//! # Ok(())
//! # }
//! ```

mod bucket;
mod dht;
mod id;
mod lookup;
mod message;
mod node;
mod table;

pub use bucket::KBucket;
pub use dht::Dht;
pub use id::{Key, NodeId};
pub use message::{DhtError, KademliaMessage, NodeAddr, Reply, Transport};
pub use node::KademliaNode;
pub use table::RoutingTable;
