//! Indexes, both flat.

use std::collections::HashMap;
use std::hash::Hash;

/// Kinds.
#[derive(Debug, Clone)]
pub enum SecondaryIndexType {
    /// Many.
    Local,
    /// One.
    Global,
}

/// Entries by partition and key.
pub struct LocalSecondaryIndex<K, V> {
    entries: HashMap<(u32, K), Vec<V>>,
}

impl<K: Eq + Hash + Clone, V: Clone> LocalSecondaryIndex<K, V> {
    /// Empty.
    pub fn new() -> Self {
        Self {
            entries: HashMap::new(),
        }
    }

    /// One more.
    pub fn index(&mut self, partition: u32, key: K, value: V) {
        self.entries.entry((partition, key)).or_default().push(value);
    }

    /// Of all.
    pub fn query(&self, key: &K) -> Vec<&V> {
        let of_key = self.entries.iter().filter(|(place, _)| place.1 == *key);
        of_key.flat_map(|(_, values)| values).collect()
    }

}

/// Entries by key.
pub struct GlobalSecondaryIndex<K, V> {
    entries: HashMap<K, Vec<(u32, V)>>,
}

impl<K: Eq + Hash + Clone, V: Clone> GlobalSecondaryIndex<K, V> {
    /// Empty.
    pub fn new() -> Self {
        Self {
            entries: HashMap::new(),
        }
    }

    /// One more.
    pub fn index(&mut self, partition: u32, key: K, value: V) {
        self.entries.entry(key).or_default().push((partition, value));
    }

    /// With their partitions.
    pub fn query(&self, key: &K) -> Option<&Vec<(u32, V)>> {
        self.entries.get(key)
    }

}
