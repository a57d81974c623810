//! CrdtLib - Conflict-free Replicated Data Types
use std::collections::{HashMap, HashSet, BTreeMap};
use std::hash::Hash;

/// Actor identifier for CRDTs
pub type ActorId = u64;

/// Vector clock for causality tracking
#[derive(Clone, Debug, Default, PartialEq)]
pub struct VectorClock(BTreeMap<ActorId, u64>);

impl VectorClock {
    pub fn new() -> Self { Self::default() }
    pub fn inc(&mut self, actor: ActorId) { *self.0.entry(actor).or_insert(0) += 1; }
    pub fn get(&self, actor: &ActorId) -> u64 { *self.0.get(actor).unwrap_or(&0) }

    pub fn merge(&mut self, other: &Self) {
        for (k, v) in &other.0 {
            let e = self.0.entry(*k).or_insert(0);
            *e = (*e).max(*v);
        }
    }

    pub fn happens_before(&self, other: &Self) -> bool {
        self.0.iter().all(|(k, v)| other.get(k) >= *v) &&
        self.0.iter().any(|(k, v)| other.get(k) > *v)
    }
}

/// State-based CRDT trait (5.4.12.b)
pub trait StateCrdt: Clone {
    fn merge(&mut self, other: &Self);
}

/// Operation-based CRDT trait (5.4.12.c)
pub trait OpCrdt {
    type Op;
    fn apply(&mut self, op: Self::Op);
}

/// GCounter - Grow-only counter (5.4.12.d, 5.4.12.f)
#[derive(Clone, Debug, Default)]
pub struct GCounter {
    counts: HashMap<ActorId, u64>,
}

impl GCounter {
    pub fn new() -> Self { Self::default() }

    /// Increment counter for actor (5.4.12.h)
    pub fn inc(&mut self, actor: ActorId) {
        *self.counts.entry(actor).or_insert(0) += 1;
    }

    /// Read total value (5.4.12.i)
    pub fn read(&self) -> u64 {
        self.counts.values().sum()
    }
}

impl StateCrdt for GCounter {
    /// Merge with other counter (5.4.12.j)
    fn merge(&mut self, other: &Self) {
        for (k, v) in &other.counts {
            let e = self.counts.entry(*k).or_insert(0);
            *e = (*e).max(*v);
        }
    }
}

/// PNCounter - Positive-Negative counter
#[derive(Clone, Debug, Default)]
pub struct PNCounter {
    pos: GCounter,
    neg: GCounter,
}

impl PNCounter {
    pub fn new() -> Self { Self::default() }
    pub fn inc(&mut self, actor: ActorId) { self.pos.inc(actor); }
    pub fn dec(&mut self, actor: ActorId) { self.neg.inc(actor); }
    pub fn read(&self) -> i64 { self.pos.read() as i64 - self.neg.read() as i64 }
}

impl StateCrdt for PNCounter {
    fn merge(&mut self, other: &Self) {
        self.pos.merge(&other.pos);
        self.neg.merge(&other.neg);
    }
}

/// GSet - Grow-only set (5.4.12.l)
#[derive(Clone, Debug, Default)]
pub struct GSet<T: Clone + Eq + Hash> {
    elements: HashSet<T>,
}

impl<T: Clone + Eq + Hash> GSet<T> {
    pub fn new() -> Self { Self { elements: HashSet::new() } }

    /// Add element to set (5.4.12.n)
    pub fn add(&mut self, elem: T) {
        self.elements.insert(elem);
    }

    pub fn contains(&self, elem: &T) -> bool { self.elements.contains(elem) }
    pub fn iter(&self) -> impl Iterator<Item = &T> { self.elements.iter() }
    pub fn len(&self) -> usize { self.elements.len() }
}

impl<T: Clone + Eq + Hash> StateCrdt for GSet<T> {
    fn merge(&mut self, other: &Self) {
        self.elements.extend(other.elements.iter().cloned());
    }
}

/// Orswot - Observed-Remove Set Without Tombstones (5.4.12.m)
#[derive(Clone, Debug)]
pub struct Orswot<T: Clone + Eq + Hash> {
    entries: HashMap<T, HashSet<(ActorId, u64)>>,
    clock: VectorClock,
}

impl<T: Clone + Eq + Hash> Orswot<T> {
    pub fn new() -> Self {
        Self { entries: HashMap::new(), clock: VectorClock::new() }
    }

    /// Add element with causal context (5.4.12.n)
    pub fn add(&mut self, elem: T, actor: ActorId) {
        self.clock.inc(actor);
        let dot = (actor, self.clock.get(&actor));
        self.entries.entry(elem).or_default().insert(dot);
    }

    /// Remove element (5.4.12.o)
    pub fn remove(&mut self, elem: &T) {
        self.entries.remove(elem);
    }

    pub fn contains(&self, elem: &T) -> bool { self.entries.contains_key(elem) }
    pub fn iter(&self) -> impl Iterator<Item = &T> { self.entries.keys() }
}

impl<T: Clone + Eq + Hash> Default for Orswot<T> {
    fn default() -> Self { Self::new() }
}

impl<T: Clone + Eq + Hash> StateCrdt for Orswot<T> {
    fn merge(&mut self, other: &Self) {
        let mut new_entries = HashMap::new();

        for (elem, dots) in &other.entries {
            let local_dots = self.entries.get(elem).cloned().unwrap_or_default();
            let merged: HashSet<_> = dots.union(&local_dots).cloned().collect();
            if !merged.is_empty() {
                new_entries.insert(elem.clone(), merged);
            }
        }

        for (elem, dots) in &self.entries {
            if !new_entries.contains_key(elem) {
                new_entries.insert(elem.clone(), dots.clone());
            }
        }

        self.entries = new_entries;
        self.clock.merge(&other.clock);
    }
}

/// MVReg - Multi-Value Register (5.4.12.r)
#[derive(Clone, Debug)]
pub struct MVReg<T: Clone> {
    values: Vec<(T, VectorClock)>,
}

impl<T: Clone> MVReg<T> {
    pub fn new() -> Self { Self { values: vec![] } }

    pub fn set(&mut self, value: T, clock: VectorClock) {
        self.values.retain(|(_, c)| !c.happens_before(&clock));
        self.values.push((value, clock));
    }

    pub fn read(&self) -> Vec<&T> {
        self.values.iter().map(|(v, _)| v).collect()
    }
}

impl<T: Clone> Default for MVReg<T> {
    fn default() -> Self { Self::new() }
}

impl<T: Clone> StateCrdt for MVReg<T> {
    fn merge(&mut self, other: &Self) {
        for (v, c) in &other.values {
            if !self.values.iter().any(|(_, sc)| c.happens_before(sc)) {
                self.values.push((v.clone(), c.clone()));
            }
        }
        // Remove dominated values
        let clocks: Vec<_> = self.values.iter().map(|(_, c)| c.clone()).collect();
        self.values.retain(|(_, c)| !clocks.iter().any(|oc| c.happens_before(oc)));
    }
}

/// CrdtMap - CRDT-enabled map (5.4.12.s, 5.4.12.t)
#[derive(Clone, Debug)]
pub struct CrdtMap<K: Clone + Eq + Hash, V: StateCrdt> {
    entries: HashMap<K, V>,
}

impl<K: Clone + Eq + Hash, V: StateCrdt> CrdtMap<K, V> {
    pub fn new() -> Self { Self { entries: HashMap::new() } }

    pub fn get(&self, key: &K) -> Option<&V> { self.entries.get(key) }
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> { self.entries.get_mut(key) }
    pub fn insert(&mut self, key: K, value: V) { self.entries.insert(key, value); }
    pub fn keys(&self) -> impl Iterator<Item = &K> { self.entries.keys() }
}

impl<K: Clone + Eq + Hash, V: StateCrdt> Default for CrdtMap<K, V> {
    fn default() -> Self { Self::new() }
}

impl<K: Clone + Eq + Hash, V: StateCrdt> StateCrdt for CrdtMap<K, V> {
    fn merge(&mut self, other: &Self) {
        for (k, v) in &other.entries {
            match self.entries.get_mut(k) {
                Some(local) => local.merge(v),
                None => { self.entries.insert(k.clone(), v.clone()); }
            }
        }
    }
}

/// Sequence/List CRDT (5.4.12.u, 5.4.12.v)
#[derive(Clone, Debug)]
pub struct CrdtList<T: Clone> {
    elements: Vec<(String, T, bool)>, // (id, value, deleted)
}

impl<T: Clone> CrdtList<T> {
    pub fn new() -> Self { Self { elements: vec![] } }

    pub fn insert(&mut self, index: usize, value: T, actor: ActorId) {
        let id = format!("{}:{}", actor, self.elements.len());
        let idx = index.min(self.elements.len());
        self.elements.insert(idx, (id, value, false));
    }

    pub fn delete(&mut self, index: usize) {
        if let Some(elem) = self.elements.get_mut(index) {
            elem.2 = true; // Mark as deleted (tombstone)
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.elements.iter().filter(|(_, _, d)| !d).map(|(_, v, _)| v)
    }

    pub fn len(&self) -> usize { self.elements.iter().filter(|(_, _, d)| !d).count() }
}

impl<T: Clone> Default for CrdtList<T> {
    fn default() -> Self { Self::new() }
}

/// Custom CRDT trait implementation (5.4.12.w)
pub trait CustomCrdt {
    type State;
    type Op;

    fn initial() -> Self::State;
    fn apply_op(state: &mut Self::State, op: Self::Op);
    fn merge_states(a: &Self::State, b: &Self::State) -> Self::State;
}

/// Example: Max register custom CRDT
pub struct MaxRegister;

impl CustomCrdt for MaxRegister {
    type State = i64;
    type Op = i64;

    fn initial() -> i64 { i64::MIN }
    fn apply_op(state: &mut i64, op: i64) { *state = (*state).max(op); }
    fn merge_states(a: &i64, b: &i64) -> i64 { (*a).max(*b) }
}

/// Automerge-style document (5.4.12.z)
pub mod automerge {
    use std::collections::HashMap;

    /// AutoCommit document (5.4.12.aa)
    #[derive(Clone, Debug, Default)]
    pub struct AutoCommit {
        data: HashMap<String, Value>,
        actor: String,
        seq: u64,
    }

    #[derive(Clone, Debug)]
    pub enum Value {
        Null,
        Bool(bool),
        Int(i64),
        Float(f64),
        String(String),
        List(Vec<Value>),
        Map(HashMap<String, Value>),
    }

    impl AutoCommit {
        pub fn new() -> Self {
            Self {
                data: HashMap::new(),
                actor: format!("{:x}", rand_id()),
                seq: 0,
            }
        }

        pub fn with_actor(actor: &str) -> Self {
            Self { data: HashMap::new(), actor: actor.into(), seq: 0 }
        }

        /// Put value at key (5.4.12.ab)
        pub fn put(&mut self, key: &str, value: Value) -> Result<(), String> {
            self.seq += 1;
            self.data.insert(key.into(), value);
            Ok(())
        }

        /// Get value at key (5.4.12.ac)
        pub fn get(&self, key: &str) -> Option<&Value> {
            self.data.get(key)
        }

        pub fn keys(&self) -> impl Iterator<Item = &String> {
            self.data.keys()
        }
    }

    /// Automerge document for merging (5.4.12.ad)
    #[derive(Clone, Debug, Default)]
    pub struct Automerge {
        data: HashMap<String, (Value, u64)>, // value with timestamp
    }

    impl Automerge {
        pub fn new() -> Self { Self::default() }

        pub fn put(&mut self, key: &str, value: Value) {
            let ts = std::time::SystemTime::now()
                .duration_since(std::time::UNIX_EPOCH)
                .unwrap().as_nanos() as u64;
            self.data.insert(key.into(), (value, ts));
        }

        pub fn get(&self, key: &str) -> Option<&Value> {
            self.data.get(key).map(|(v, _)| v)
        }

        /// Merge two documents (5.4.12.ad)
        pub fn merge(&mut self, other: &Self) {
            for (k, (v, ts)) in &other.data {
                match self.data.get(k) {
                    Some((_, local_ts)) if *local_ts >= *ts => {}
                    _ => { self.data.insert(k.clone(), (v.clone(), *ts)); }
                }
            }
        }
    }

    fn rand_id() -> u64 {
        std::time::SystemTime::now()
            .duration_since(std::time::UNIX_EPOCH)
            .unwrap().as_nanos() as u64
    }
}
