//! Conflict-free replicated data types (CRDTs), whose replicas converge without coordination.
//!
//! # Overview
//!
//! Each replica accepts writes locally, even during a network partition, and merges other replicas'
//! states later. Merging is commutative, associative and idempotent: it is the least upper bound in
//! a join semilattice. Replicas that have seen the same writes are therefore equal, regardless of
//! delivery order (Shapiro, Preguiça, Baquero and Zawirski 2011, "Conflict-free Replicated Data
//! Types", section 2: strong eventual consistency).
//!
//! Counters store one count per replica and merge by maximum. The register orders writes by
//! timestamp and keeps the last. The set tags each insertion and removes only observed tags. The
//! map has one register per key and treats removal as a write.
//!
//! # API
//!
//! - [`CRDT::merge`] merges another replica's state. Clone a state to send it as a message.
//! - [`GCounter`] supports increments; [`PNCounter`] also supports decrements.
//! - [`LWWRegister`] keeps the write with the largest [`Timestamp`]; [`LWWMap`] does so per key.
//! - [`ORSet`] contains a value while at least one of its [`Tagged`] insertions has not been
//!   removed.
//! - A [`ReplicaId`] must never be shared or reused, or merging gives wrong results.
//!
//! # Invariants
//!
//! - Merging never decreases a count or timestamp, and never shrinks the set of observed tags.
//! - A write is ordered after all writes that its replica has observed.
//! - Write timestamps and insertion tags are unique.
//! - The result of a merge depends only on the two states.
//!
//! # Complexity
//!
//! With `r` replicas, counters merge in `O(r)` and registers in `O(1)`. Sets and maps of `n`
//! entries merge in `O(n + r)`; lookup, insertion and removal take `O(1)`. [`ORSet`] stores its
//! elements and one counter per replica, with no tombstones. The map keeps a timestamp for every
//! key ever written, to detect stale writes.
//!
//! # Common mistakes
//!
//! - Adding counts in `merge`: shared increments are counted twice.
//! - Using only the wall clock for timestamps: quick writes tie, and with a slow clock a new write
//!   loses to the value it replaced.
//! - Storing the local replica ID only in the timestamp: after a merge, writes use another
//!   replica's ID.
//! - Tracking removed *values* instead of removed insertions: a value can never be inserted again.
//! - Keeping no record of removals: merging a stale state restores the entry.
//! - Applying removals without propagating them: a third replica restores the element.
//!
//! # Example
//!
//! ```
//! use ex03::{CRDT, ORSet};
//!
//! let mut paris = ORSet::new("paris".to_string());
//! let mut tokyo = ORSet::new("tokyo".to_string());
//! paris.insert("milk");
//! tokyo.merge(&paris);
//!
//! // During a partition, Tokyo removes the value while Paris inserts it again.
//! tokyo.remove(&"milk");
//! paris.insert("milk");
//!
//! // The removal did not observe the second insertion, so the value survives the merge.
//! let message = paris.clone();
//! paris.merge(&tokyo);
//! tokyo.merge(&message);
//! assert!(paris.contains(&"milk") && tokyo.contains(&"milk"));
//! ```

mod counter;
mod crdt;
mod map;
mod register;
mod set;
mod timestamp;

pub use counter::{GCounter, PNCounter};
pub use crdt::CRDT;
pub use map::LWWMap;
pub use register::LWWRegister;
pub use set::{ORSet, Tagged};
pub use timestamp::{ReplicaId, Timestamp};
