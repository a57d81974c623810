//! Vector clocks, which track causality between events in a distributed system.
//!
//! # Overview
//!
//! Wall clocks cannot reliably order events on different nodes. Instead, event A *happened before*
//! event B if A came first on the same node, if A sent a message that B received, or if a chain of
//! such steps links them (Lamport 1978, "Time, Clocks, and the Ordering of Events in a Distributed
//! System", section "The Partial Ordering"). Events without such a chain are *concurrent*.
//!
//! Lamport's scalar clock respects this order, but a smaller timestamp does not imply
//! happened-before. A vector clock (Fidge 1988; Mattern 1989, "Virtual Time and Global States of
//! Distributed Systems") counts the events observed from each node. A happened before B exactly
//! when their clocks differ and no counter of A exceeds that of B.
//!
//! # API
//!
//! - [`VectorClock::tick`] records a local event; [`VectorClock::merge`] records a received
//!   message.
//! - [`VectorClock::compare`] returns a [`CausalOrder`]. [`VectorClock::happened_before`] and
//!   [`VectorClock::is_concurrent_with`] are shortcuts for it.
//! - [`VectorClock::to_bytes`] and [`VectorClock::from_bytes`] serialize and deserialize a clock.
//!   Invalid input gives a [`ClockError`].
//! - [`TimestampedEvent`] pairs a payload with a clock.
//!
//! # Invariants
//!
//! - Zero counters are never stored, so the derived `==` agrees with `compare`. `NonZeroU64`
//!   enforces this for deserialized clocks too.
//! - Counters never decrease.
//! - A node's clock is at least as large as every timestamp it has issued or received.
//!
//! # Complexity
//!
//! With `n` nodes in the larger clock, `tick` and `get` take `O(log n)`. `compare` takes `O(n)` and
//! does not allocate. `merge` takes `O(log n)` per received counter and clones only new IDs.
//! `to_bytes`, `from_bytes` and `known_nodes` take at most `O(n log n)`.
//!
//! # Common mistakes
//!
//! - Comparing only the nodes of `self`: a clock with an extra node then appears equal.
//! - Omitting the tick after a merge: the receive event can get the same timestamp as the message.
//! - Adding counters in `merge` instead of taking the maximum: shared history is counted twice.
//! - Returning `Before` for equal clocks: happened-before is strict.
//! - Unwrapping in `from_bytes`: network input is untrusted.
//!
//! # Example
//!
//! ```
//! use ex00::{CausalOrder, VectorClock};
//!
//! let (alice, bob) = ("alice".to_string(), "bob".to_string());
//! let (mut at_alice, mut at_bob) = (VectorClock::new(), VectorClock::new());
//!
//! at_alice.tick(&alice);
//! at_bob.tick(&bob);
//! assert_eq!(at_alice.compare(&at_bob), CausalOrder::Concurrent);
//!
//! let message = at_alice.to_bytes();
//! at_bob.merge(&VectorClock::from_bytes(&message)?, &bob);
//! assert_eq!(at_alice.compare(&at_bob), CausalOrder::Before);
//! # Ok::<(), ex00::ClockError>(())
//! ```

mod clock;
mod error;
mod event;

pub use clock::{CausalOrder, NodeId, VectorClock};
pub use error::ClockError;
pub use event::TimestampedEvent;
