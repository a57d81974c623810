//! The last-writer-wins map: a register for each key.

use std::collections::HashMap;
use std::hash::Hash;

use crate::{CRDT, LWWRegister, ReplicaId};

/// A map in which the last insertion or removal of each key wins.
///
/// # Tombstones
///
/// Removing a key clears its register but keeps the timestamp, so a stale state cannot restore the
/// value. Memory therefore grows with the number of keys ever written. A tombstone could be dropped
/// once every replica has merged it, but the map does not know the set of replicas.
#[derive(Debug, Clone)]
pub struct LWWMap<K: Clone + Eq + Hash, V: Clone> {
    /// One register per key ever written or merged. All use `replica_id` for local writes.
    entries: HashMap<K, LWWRegister<V>>,
    /// The local replica's ID.
    replica_id: ReplicaId,
}

impl<K: Clone + Eq + Hash, V: Clone> LWWMap<K, V> {
    /// Creates an empty map for `replica_id`.
    ///
    /// ```
    /// assert!(ex03::LWWMap::<String, u32>::new("A".to_string()).keys().is_empty());
    /// ```
    pub fn new(replica_id: ReplicaId) -> Self {
        Self {
            entries: HashMap::new(),
            replica_id,
        }
    }

    /// Writes a value under a key.
    ///
    /// ```
    /// let mut map = ex03::LWWMap::new("A".to_string());
    /// map.insert("colour", "red");
    /// map.insert("colour", "blue");
    /// assert_eq!(map.get(&"colour"), Some(&"blue"));
    /// ```
    pub fn insert(&mut self, key: K, value: V) {
        self.register(key).set(value);
    }

    /// Removes `key` by writing a tombstone. The key can be inserted again.
    ///
    /// ```
    /// let mut map = ex03::LWWMap::new("A".to_string());
    /// map.insert("colour", "red");
    /// map.remove(&"colour");
    /// assert_eq!(map.get(&"colour"), None);
    /// ```
    pub fn remove(&mut self, key: &K) {
        self.register(key.clone()).clear();
    }

    /// Returns the current value of `key`.
    ///
    /// ```
    /// let mut map = ex03::LWWMap::new("A".to_string());
    /// map.insert("colour", "red");
    /// assert_eq!(map.get(&"colour"), Some(&"red"));
    /// ```
    pub fn get(&self, key: &K) -> Option<&V> {
        self.entries.get(key).and_then(LWWRegister::get)
    }

    /// Whether there is a value under a key.
    ///
    /// ```
    /// let map = ex03::LWWMap::<&str, u32>::new("A".to_string());
    /// assert!(!map.contains_key(&"colour"));
    /// ```
    pub fn contains_key(&self, key: &K) -> bool {
        self.get(key).is_some()
    }

    /// The keys that have a value, each once, in no particular order.
    ///
    /// ```
    /// let mut map = ex03::LWWMap::new("A".to_string());
    /// map.insert("colour", "red");
    /// map.insert("shape", "round");
    /// map.remove(&"shape");
    /// assert_eq!(map.keys(), [&"colour"]);
    /// ```
    pub fn keys(&self) -> Vec<&K> {
        let present = self.entries.iter().filter(|(_, register)| register.get().is_some());
        present.map(|(key, _)| key).collect()
    }

    /// Returns the register for `key`, creating it with the local replica ID if needed.
    fn register(&mut self, key: K) -> &mut LWWRegister<V> {
        self.entries
            .entry(key)
            .or_insert_with(|| LWWRegister::new(self.replica_id.clone()))
    }
}

impl<K: Clone + Eq + Hash, V: Clone> CRDT for LWWMap<K, V> {
    /// Merges the registers key by key. A new key gets a fresh register, because a clone would keep
    /// the other replica's ID.
    fn merge(&mut self, other: &Self) {
        for (key, register) in &other.entries {
            self.register(key.clone()).merge(register);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn map(replica: &str) -> LWWMap<&'static str, u32> {
        LWWMap::new(replica.to_owned())
    }

    #[test]
    fn an_old_state_does_not_bring_a_removed_key_back() {
        let (mut a, mut b) = (map("A"), map("B"));
        a.insert("x", 1);
        let old = a.clone();
        b.merge(&a);
        b.remove(&"x");
        b.merge(&old);
        a.merge(&b);
        assert_eq!((a.keys().len(), b.keys().len()), (0, 0));
    }

    #[test]
    fn writing_after_a_merge_is_signed_by_the_writer() {
        let (mut a, mut b) = (map("A"), map("B"));
        b.insert("x", 1);
        a.merge(&b);
        a.insert("x", 2);
        assert_eq!(a.entries["x"].timestamp().replica, "A");
        b.merge(&a);
        assert_eq!(b.get(&"x"), Some(&2));
    }

    #[test]
    fn the_map_grows_with_its_keys_and_not_with_its_writes() {
        let mut a = map("A");
        for round in 0..100 {
            a.insert("x", round);
            a.remove(&"x");
        }
        assert_eq!(a.entries.len(), 1);
    }
}
