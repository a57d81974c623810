//! State-based CRDTs.

use std::collections::{HashMap, HashSet};
use std::hash::Hash;
use std::time::SystemTime;

pub trait CRDT: Clone {
    fn merge(&mut self, other: &Self);
}

pub type ReplicaId = String;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Timestamp {
    pub time: u64,
    pub replica: ReplicaId,
}

impl Timestamp {
    pub fn new(replica: ReplicaId) -> Self {
        Self { time: 0, replica }
    }
    pub fn increment(&mut self) {
        self.time += 1;
    }
}

#[derive(Debug, Clone, Default)]
pub struct GCounter {
    counts: HashMap<ReplicaId, u64>,
}

impl GCounter {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn increment(&mut self, replica: &ReplicaId) {
        self.increment_by(replica, 1);
    }

    pub fn increment_by(&mut self, replica: &ReplicaId, n: u64) {
        *self.counts.entry(replica.clone()).or_default() += n;
    }

    pub fn value(&self) -> u64 {
        self.counts.values().sum()
    }

    pub fn replica_value(&self, replica: &ReplicaId) -> u64 {
        self.counts.get(replica).copied().unwrap_or(0)
    }
}

impl CRDT for GCounter {
    fn merge(&mut self, other: &Self) {
        for (replica, &theirs) in &other.counts {
            let ours = self.counts.entry(replica.clone()).or_default();
            *ours = theirs.max(*ours);
        }
    }
}

#[derive(Debug, Clone, Default)]
pub struct PNCounter {
    positive: GCounter,
    negative: GCounter,
}

impl PNCounter {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn increment(&mut self, replica: &ReplicaId) {
        self.increment_by(replica, 1);
    }
    pub fn decrement(&mut self, replica: &ReplicaId) {
        self.decrement_by(replica, 1);
    }
    pub fn increment_by(&mut self, replica: &ReplicaId, n: u64) {
        self.positive.increment_by(replica, n);
    }
    pub fn decrement_by(&mut self, replica: &ReplicaId, n: u64) {
        self.negative.increment_by(replica, n);
    }

    pub fn value(&self) -> i64 {
        self.positive.value().wrapping_sub(self.negative.value()) as i64
    }
}

impl CRDT for PNCounter {
    fn merge(&mut self, other: &Self) {
        self.positive.merge(&other.positive);
        self.negative.merge(&other.negative);
    }
}

#[derive(Debug, Clone)]
pub struct LWWRegister<T: Clone> {
    value: Option<T>,
    timestamp: Timestamp,
    /// The local replica, which need not be the last writer.
    owner: ReplicaId,
}

impl<T: Clone> LWWRegister<T> {
    pub fn new(replica: ReplicaId) -> Self {
        Self {
            value: None,
            timestamp: Timestamp::new(replica.clone()),
            owner: replica,
        }
    }

    pub fn set(&mut self, value: T) {
        self.write(Some(value));
    }

    /// Hybrid clock: follows wall time, yet always exceeds every write seen.
    fn write(&mut self, value: Option<T>) {
        let wall = SystemTime::UNIX_EPOCH
            .elapsed()
            .map_or(0, |d| d.as_micros() as u64);
        self.timestamp = Timestamp {
            time: wall.max(self.timestamp.time + 1),
            replica: self.owner.clone(),
        };
        self.value = value;
    }

    pub fn get(&self) -> Option<&T> {
        self.value.as_ref()
    }

    pub fn timestamp(&self) -> &Timestamp {
        &self.timestamp
    }
}

impl<T: Clone> CRDT for LWWRegister<T> {
    fn merge(&mut self, other: &Self) {
        if other.timestamp > self.timestamp {
            self.value = other.value.clone();
            self.timestamp = other.timestamp.clone();
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Tagged<T> {
    pub value: T,
    pub tag: Timestamp,
}

#[derive(Debug, Clone)]
pub struct ORSet<T: Clone + Eq + Hash> {
    elements: HashSet<Tagged<T>>,
    tombstones: HashSet<Timestamp>,
    replica_id: ReplicaId,
    clock: u64,
}

impl<T: Clone + Eq + Hash> ORSet<T> {
    pub fn new(replica_id: ReplicaId) -> Self {
        Self {
            elements: HashSet::new(),
            tombstones: HashSet::new(),
            replica_id,
            clock: 0,
        }
    }

    pub fn insert(&mut self, value: T) {
        self.clock += 1;
        let tag = Timestamp {
            time: self.clock,
            replica: self.replica_id.clone(),
        };
        self.elements.insert(Tagged { value, tag });
    }

    pub fn remove(&mut self, value: &T) -> bool {
        let before = self.elements.len();
        for removed in self.elements.extract_if(|e| e.value == *value) {
            self.tombstones.insert(removed.tag);
        }
        self.elements.len() < before
    }

    pub fn contains(&self, value: &T) -> bool {
        self.elements.iter().any(|e| e.value == *value)
    }

    pub fn values(&self) -> HashSet<T> {
        self.elements.iter().map(|e| e.value.clone()).collect()
    }

    pub fn len(&self) -> usize {
        self.values().len()
    }

    pub fn is_empty(&self) -> bool {
        self.elements.is_empty()
    }
}

impl<T: Clone + Eq + Hash> CRDT for ORSet<T> {
    fn merge(&mut self, other: &Self) {
        self.tombstones.extend(other.tombstones.iter().cloned());
        self.elements.extend(other.elements.iter().cloned());
        self.elements.retain(|e| !self.tombstones.contains(&e.tag));
        self.clock = self.clock.max(other.clock);
    }
}

#[derive(Debug, Clone)]
pub struct LWWMap<K: Clone + Eq + Hash, V: Clone> {
    entries: HashMap<K, LWWRegister<V>>,
    replica_id: ReplicaId,
}

impl<K: Clone + Eq + Hash, V: Clone> LWWMap<K, V> {
    pub fn new(replica_id: ReplicaId) -> Self {
        Self {
            entries: HashMap::new(),
            replica_id,
        }
    }

    fn register(&mut self, key: K) -> &mut LWWRegister<V> {
        self.entries
            .entry(key)
            .or_insert_with(|| LWWRegister::new(self.replica_id.clone()))
    }

    pub fn insert(&mut self, key: K, value: V) {
        self.register(key).set(value);
    }
    pub fn remove(&mut self, key: &K) {
        self.register(key.clone()).write(None);
    }
    pub fn get(&self, key: &K) -> Option<&V> {
        self.entries.get(key)?.get()
    }
    pub fn contains_key(&self, key: &K) -> bool {
        self.get(key).is_some()
    }
    pub fn keys(&self) -> Vec<&K> {
        self.entries
            .keys()
            .filter(|k| self.contains_key(k))
            .collect()
    }
}

impl<K: Clone + Eq + Hash, V: Clone> CRDT for LWWMap<K, V> {
    fn merge(&mut self, other: &Self) {
        for (key, theirs) in &other.entries {
            self.register(key.clone()).merge(theirs);
        }
    }
}
