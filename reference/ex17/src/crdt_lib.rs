//! A library of conflict-free replicated data types (CRDTs), with traits for defining new ones.
//!
//! # The idea
//!
//! Each replica accepts writes without coordination and receives other replicas' writes later.
//! There are two ways to make replicas converge (Shapiro, Preguiça, Baquero and Zawirski 2011,
//! "Conflict-free Replicated Data Types"):
//!
//! - *State-based*: replicas send their whole state. [`StateCrdt::merge`] computes a least upper
//!   bound, so it is commutative, associative and idempotent. States may be delayed or duplicated,
//!   or even lost if a later one arrives.
//! - *Operation-based*: replicas send operations, and [`OpCrdt::apply`] is commutative. The
//!   operations in this crate are also idempotent, so duplicates are harmless.
//!
//! A [`VectorClock`] distinguishes causally ordered events from concurrent ones by counting the
//! events observed from each actor. One event happens before another if and only if its clock is
//! smaller, with missing entries read as 0.
//!
//! # The contract
//!
//! - [`VectorClock`]: a count per [`ActorId`], merged by maximum and strictly ordered by
//!   [`VectorClock::happens_before`].
//! - [`GCounter`], [`PNCounter`]: counters. [`GSet`]: a grow-only set.
//! - [`Orswot`]: a set without tombstones, where a removal cancels only the additions it has
//!   observed.
//! - [`MVReg`]: a register that keeps all concurrent writes.
//! - [`CrdtMap`]: a map of CRDT values. [`CrdtList`]: a sequence.
//! - [`CustomCrdt`]: user-defined types, such as [`MaxRegister`].
//! - [`automerge`]: key-value documents.
//!
//! Replicas that write concurrently must use different [`ActorId`]s. A clone represents a state
//! sent to another replica and is not written to.
//!
//! # Invariants
//!
//! - Merging never decreases a count, clock or timestamp.
//! - Each actor's event numbers are strictly increasing.
//! - The result of a merge depends only on the two states, not on its direction, timing or
//!   repetition.
//!
//! # Cost
//!
//! With `a` actors and `n` elements, clocks and counters merge in `O(a)`, sets and maps in
//! `O(n + a)`, and lists in `O(n log n)`. [`Orswot`] stores nothing for removed elements. The list
//! keeps one tombstone per deleted element.
//!
//! # Common mistakes
//!
//! - Comparing only the entries of the left clock, which misses that `{}` is before `{1: 1}`.
//! - Merging observed-remove sets by union, so a stale state restores removed elements.
//! - Not deduplicating register writes, so merging a register with itself doubles its values.
//! - Overwriting map values instead of merging them, which loses other actors' updates.
//! - Counting tombstones in list indices, which refer to visible elements only.
//! - Keeping the local value when timestamps tie, so replicas never converge.
//!
//! # Example
//! ```
//! use ex17::{CrdtMap, Orswot, StateCrdt};
//!
//! let mut paris: CrdtMap<&str, Orswot<&str>> = CrdtMap::new();
//! paris.insert("groceries", Orswot::new());
//! let mut tokyo = CrdtMap::new();
//! tokyo.merge(&paris);
//!
//! paris.get_mut(&"groceries").unwrap().add("milk", 1);
//! tokyo.get_mut(&"groceries").unwrap().add("tea", 2);
//! paris.merge(&tokyo);
//!
//! let mut groceries: Vec<_> = paris.get(&"groceries").unwrap().iter().collect();
//! groceries.sort();
//! assert_eq!(groceries, [&"milk", &"tea"]);
//! ```

pub mod automerge;
mod clock;
mod counter;
mod crdt;
mod custom;
mod gset;
mod list;
mod map;
mod orswot;
mod register;

pub use clock::{ActorId, VectorClock};
pub use counter::{GCounter, PNCounter};
pub use crdt::{OpCrdt, StateCrdt};
pub use custom::{CustomCrdt, MaxRegister};
pub use gset::GSet;
pub use list::CrdtList;
pub use map::CrdtMap;
pub use orswot::Orswot;
pub use register::MVReg;
