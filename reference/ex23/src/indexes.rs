//! Secondary indexes, for lookups by a field other than the primary key.
//!
//! With a *local* index, each partition indexes its own entries: writes are cheap, but a query
//! visits every partition. A *global* index needs one lookup per query, but a write may have to
//! update another partition.

use std::collections::{BTreeMap, HashMap};
use std::hash::Hash;

/// The scope of a secondary index.
#[derive(Debug, Clone)]
pub enum SecondaryIndexType {
    /// An index for each partition.
    Local,
    /// One index for all partitions.
    Global,
}

/// A secondary index kept separately for each partition.
pub struct LocalSecondaryIndex<K, V> {
    partitions: BTreeMap<u32, HashMap<K, Vec<V>>>,
}

impl<K: Eq + Hash + Clone, V: Clone> LocalSecondaryIndex<K, V> {
    /// Creates an empty index.
    #[must_use]
    pub fn new() -> Self {
        Self {
            partitions: BTreeMap::new(),
        }
    }

    /// Adds an entry to the index of its partition.
    pub fn index(&mut self, partition: u32, key: K, value: V) {
        let own = self.partitions.entry(partition).or_default();
        own.entry(key).or_default().push(value);
    }

    /// Returns the entries for `key` by querying every partition.
    #[must_use]
    pub fn query(&self, key: &K) -> Vec<&V> {
        let partitions = self.partitions.keys();
        partitions.flat_map(|partition| self.entries(*partition, key)).collect()
    }

    fn entries(&self, partition: u32, key: &K) -> Vec<&V> {
        let entries = self.partitions.get(&partition).and_then(|own| own.get(key));
        entries.into_iter().flatten().collect()
    }
}

impl<K: Eq + Hash + Clone, V: Clone> Default for LocalSecondaryIndex<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

/// One index for all entries, with the partition of each.
pub struct GlobalSecondaryIndex<K, V> {
    entries: HashMap<K, Vec<(u32, V)>>,
}

impl<K: Eq + Hash + Clone, V: Clone> GlobalSecondaryIndex<K, V> {
    /// Creates an empty index.
    #[must_use]
    pub fn new() -> Self {
        Self {
            entries: HashMap::new(),
        }
    }

    /// Adds an entry.
    pub fn index(&mut self, partition: u32, key: K, value: V) {
        self.entries.entry(key).or_default().push((partition, value));
    }

    /// Returns the `(partition, value)` pairs for `key`, or `None` if it was never indexed.
    #[must_use]
    pub fn query(&self, key: &K) -> Option<&Vec<(u32, V)>> {
        self.entries.get(key)
    }
}

impl<K: Eq + Hash + Clone, V: Clone> Default for GlobalSecondaryIndex<K, V> {
    fn default() -> Self {
        Self::new()
    }
}
