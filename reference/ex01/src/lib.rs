//! Consistent hashing: assigns keys to nodes so that few keys move when nodes join or leave.
//!
//! # Overview
//!
//! With `hash(key) % n`, adding a node moves almost every key. Consistent hashing (Karger et al.
//! 1997, "Consistent Hashing and Random Trees", section 4) hashes nodes and keys onto one ring. A
//! key belongs to the next node clockwise. Adding or removing a node affects only the range before
//! it, so about `K / n` of `K` keys move.
//!
//! One point per node gives uneven ranges, so each *physical node* gets many points, called
//! *virtual nodes* (DeCandia et al. 2007, "Dynamo", section 4.2). With `v` points per node, loads
//! vary by about `1 / √v`. Doubling a node's weight doubles its points. A key's replicas are the
//! next distinct physical nodes on the ring (Dynamo's preference list, section 4.3).
//!
//! # API
//!
//! - [`hash_key`] and [`hash_vnode`] compute `u64` ring positions with SHA-256.
//! - [`ConsistentHashRing::add_node`] and [`ConsistentHashRing::remove_node`] change the
//!   membership; [`ConsistentHashRing::nodes`] and [`ConsistentHashRing::node_count`] query it.
//! - [`ConsistentHashRing::lookup`] returns a key's primary and replicas as a [`LookupResult`].
//! - [`ConsistentHashRing::distribution_stats`] returns [`DistributionStats`] for a set of keys.
//! - [`ConsistentHashRing::simulate_add`] and [`ConsistentHashRing::simulate_remove`] return the
//!   fraction of keys that a change would move.
//! - [`SharedRing`] wraps the ring in `Arc<RwLock<_>>` for use across threads.
//!
//! # Invariants
//!
//! - Unless hashes collide, the ring depends only on its configuration and current nodes, not on
//!   the order of changes.
//! - Each node has `virtual_nodes × weight` points, and every point belongs to a current node.
//! - Adding a node moves keys only to that node. Removing a node moves only its keys.
//! - The primary and replicas are distinct physical nodes.
//!
//! # Complexity
//!
//! With `p` points, `lookup` does one `O(log p)` search, scans a few points per replica and clones
//! the returned nodes. `add_node` and `remove_node` take `O(log p)` per virtual node.
//! `distribution_stats` does one search per key. Each simulation clones the ring once.
//!
//! # Common mistakes
//!
//! - Not wrapping around after the last point.
//! - Using the next *points* as replicas: several may belong to the same physical node.
//! - Ambiguous virtual node labels: `"n1" + "11"` collides with `"n11" + "1"`.
//! - Using `DefaultHasher`: its algorithm may change between Rust releases, moving all keys.
//! - Leaving points of a removed node on the ring: lookups then return that node.
//! - Dividing by zero in statistics when there are no keys or no nodes.
//!
//! # Example
//!
//! ```
//! use ex01::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode};
//!
//! let mut ring = ConsistentHashRing::new(ConsistentHashConfig::default());
//! for number in 1..=4 {
//!     ring.add_node(PhysicalNode {
//!         id: format!("node{number}"),
//!         address: format!("10.0.0.{number}:8080"),
//!         weight: 1,
//!     });
//! }
//!
//! let before = ring.lookup("user:42").expect("the ring has nodes");
//! assert_eq!(before.replicas.len(), 2);
//!
//! ring.remove_node(&before.primary.id);
//! let after = ring.lookup("user:42").expect("three nodes are left");
//! assert_eq!(after.primary.id, before.replicas[0].id, "the first replica takes over");
//! ```

mod distribution;
mod hash;
mod ring;
mod shared;

pub use distribution::DistributionStats;
pub use hash::{hash_key, hash_vnode};
pub use ring::{ConsistentHashConfig, ConsistentHashRing, LookupResult, PhysicalNode};
pub use shared::SharedRing;
