//! EX03: conflict-free replicated data types.
//!
//! Replace each `todo!()` and choose the internal structure of the types. Keep the names and types
//! of this interface; the requirements are in the statement. You may split the code into modules,
//! provided that you re-export everything here.

use std::collections::HashSet;
use std::hash::Hash;
use std::marker::PhantomData;

/// A state into which another replica's state can be merged.
pub trait CRDT: Clone {
    /// Merges everything that `other` has observed. Commutative, associative and idempotent (R11).
    fn merge(&mut self, other: &Self);
}

/// A replica's ID. Each ID has a single writer.
pub type ReplicaId = String;

/// The time and place of a write, ordered by time, then by replica (R1).
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Timestamp {
    /// The time, in any unit.
    pub time: u64,
    /// The replica that wrote.
    pub replica: ReplicaId,
}

impl Timestamp {
    /// Creates the `Timestamp` of a replica that has not written yet (R1).
    pub fn new(replica: ReplicaId) -> Self {
        todo!("timestamp of {replica}")
    }

    /// Advances the time (R1).
    pub fn increment(&mut self) {
        todo!()
    }
}

/// A grow-only counter, in which each replica has its own count (R2).
#[derive(Debug, Clone, Default)]
pub struct GCounter {
    // Your choice.
}

impl GCounter {
    /// Creates a counter at zero (R2).
    pub fn new() -> Self {
        todo!()
    }

    /// Adds 1 to the count of `replica` (R2).
    pub fn increment(&mut self, replica: &ReplicaId) {
        todo!("increment {replica}")
    }

    /// Adds `n` to the count of `replica` (R2).
    pub fn increment_by(&mut self, replica: &ReplicaId, n: u64) {
        todo!("increment_by {replica} {n}")
    }

    /// Returns the sum of all counts (R2).
    pub fn value(&self) -> u64 {
        todo!()
    }

    /// Returns the count of `replica`, or 0 if it is unknown (R2).
    pub fn replica_value(&self, replica: &ReplicaId) -> u64 {
        todo!("replica_value {replica}")
    }
}

impl CRDT for GCounter {
    /// Keeps the greater count for each replica (R3).
    fn merge(&mut self, other: &Self) {
        todo!("merge {other:?}")
    }
}

/// A counter that can increase and decrease (R4).
#[derive(Debug, Clone, Default)]
pub struct PNCounter {
    // Your choice.
}

impl PNCounter {
    /// Creates a counter at zero (R4).
    pub fn new() -> Self {
        todo!()
    }

    /// Adds 1 on behalf of `replica` (R4).
    pub fn increment(&mut self, replica: &ReplicaId) {
        todo!("increment {replica}")
    }

    /// Subtracts 1 on behalf of `replica` (R4).
    pub fn decrement(&mut self, replica: &ReplicaId) {
        todo!("decrement {replica}")
    }

    /// Adds `n` on behalf of `replica` (R4).
    pub fn increment_by(&mut self, replica: &ReplicaId, n: u64) {
        todo!("increment_by {replica} {n}")
    }

    /// Subtracts `n` on behalf of `replica` (R4).
    pub fn decrement_by(&mut self, replica: &ReplicaId, n: u64) {
        todo!("decrement_by {replica} {n}")
    }

    /// Returns the total added minus the total subtracted, which may be negative (R4).
    pub fn value(&self) -> i64 {
        todo!()
    }
}

impl CRDT for PNCounter {
    /// Merges without losing an operation or counting one twice (R4).
    fn merge(&mut self, other: &Self) {
        todo!("merge {other:?}")
    }
}

/// A last-writer-wins register (R5).
#[derive(Debug, Clone)]
pub struct LWWRegister<T: Clone> {
    // Your choice.
    todo: PhantomData<T>,
}

impl<T: Clone> LWWRegister<T> {
    /// Creates an empty register that writes on behalf of `replica` (R5).
    pub fn new(replica: ReplicaId) -> Self {
        todo!("register of {replica}")
    }

    /// Writes `value` with a `Timestamp` greater than any that this register has seen (R5).
    pub fn set(&mut self, value: T) {
        let _ = value;
        todo!()
    }

    /// Returns the value of the winning write (R5).
    pub fn get(&self) -> Option<&T> {
        todo!()
    }

    /// Returns the `Timestamp` of the winning write (R5).
    pub fn timestamp(&self) -> &Timestamp {
        todo!()
    }
}

impl<T: Clone> CRDT for LWWRegister<T> {
    /// Keeps the write with the greater `Timestamp` (R6).
    fn merge(&mut self, other: &Self) {
        todo!("merge {:?}", other.todo)
    }
}

/// A value, with the tag that distinguishes this insertion from all others.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Tagged<T> {
    /// The inserted value.
    pub value: T,
    /// The unique tag.
    pub tag: Timestamp,
}

/// A set in which a removal deletes only the insertions that it has observed (R7, R8).
#[derive(Debug, Clone)]
pub struct ORSet<T: Clone + Eq + Hash> {
    // Your choice.
    todo: PhantomData<T>,
}

impl<T: Clone + Eq + Hash> ORSet<T> {
    /// Creates an empty set that inserts on behalf of `replica_id` (R7).
    pub fn new(replica_id: ReplicaId) -> Self {
        todo!("set of {replica_id}")
    }

    /// Inserts a value. This is a new insertion even if the value is already present (R7, R8).
    pub fn insert(&mut self, value: T) {
        let _ = value;
        todo!()
    }

    /// Removes all observed insertions of a value, and returns whether there were any (R7, R8).
    pub fn remove(&mut self, value: &T) -> bool {
        let _ = value;
        todo!()
    }

    /// Returns whether the value is present (R7).
    pub fn contains(&self, value: &T) -> bool {
        let _ = value;
        todo!()
    }

    /// Returns the values present, once each (R7).
    pub fn values(&self) -> HashSet<T> {
        todo!()
    }

    /// Returns the number of distinct values present (R7).
    pub fn len(&self) -> usize {
        todo!()
    }

    /// Returns whether the set has no values (R7).
    pub fn is_empty(&self) -> bool {
        todo!()
    }
}

impl<T: Clone + Eq + Hash> CRDT for ORSet<T> {
    /// Takes the union of the insertions, less those observed by a removal on either side (R8).
    fn merge(&mut self, other: &Self) {
        todo!("merge {:?}", other.todo)
    }
}

/// A map in which the last write to each key wins, whether insertion or removal (R9, R10).
#[derive(Debug, Clone)]
pub struct LWWMap<K: Clone + Eq + Hash, V: Clone> {
    // Your choice.
    todo: PhantomData<(K, V)>,
}

impl<K: Clone + Eq + Hash, V: Clone> LWWMap<K, V> {
    /// Creates an empty map that writes on behalf of `replica_id` (R9).
    pub fn new(replica_id: ReplicaId) -> Self {
        todo!("map of {replica_id}")
    }

    /// Writes a value under a key (R9).
    pub fn insert(&mut self, key: K, value: V) {
        let _ = (key, value);
        todo!()
    }

    /// Removes a key. This counts as a write (R9, R10).
    pub fn remove(&mut self, key: &K) {
        let _ = key;
        todo!()
    }

    /// Returns the last value written under a key, if any (R9).
    pub fn get(&self, key: &K) -> Option<&V> {
        let _ = key;
        todo!()
    }

    /// Returns whether the key has a value (R9).
    pub fn contains_key(&self, key: &K) -> bool {
        let _ = key;
        todo!()
    }

    /// Returns the keys that have a value, once each, in any order (R9).
    pub fn keys(&self) -> Vec<&K> {
        todo!()
    }
}

impl<K: Clone + Eq + Hash, V: Clone> CRDT for LWWMap<K, V> {
    /// Keeps the write with the greater `Timestamp` for each key (R10).
    fn merge(&mut self, other: &Self) {
        todo!("merge {:?}", other.todo)
    }
}
