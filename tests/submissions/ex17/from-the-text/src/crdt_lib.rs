//! Replicated data types that converge without coordination.
use std::collections::{BTreeMap, HashMap, HashSet};
use std::hash::Hash;

macro_rules! default_from_new {
    ($name:ident [$($params:tt)*] [$($args:tt)*]) => {
        impl<$($params)*> Default for $name<$($args)*> {
            fn default() -> Self {
                Self::new()
            }
        }
    };
}

default_from_new!(Orswot [T: Clone + Eq + Hash] [T]);
default_from_new!(MVReg [T: Clone] [T]);
default_from_new!(CrdtList [T: Clone] [T]);
default_from_new!(CrdtMap [K: Clone + Eq + Hash, V: StateCrdt] [K, V]);

pub type ActorId = u64;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct VectorClock(BTreeMap<ActorId, u64>);

impl VectorClock {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn inc(&mut self, actor: ActorId) {
        *self.0.entry(actor).or_default() += 1;
    }

    pub fn get(&self, actor: &ActorId) -> u64 {
        self.0.get(actor).copied().unwrap_or(0)
    }

    pub fn merge(&mut self, other: &Self) {
        for (&actor, &count) in &other.0 {
            self.0.insert(actor, count.max(self.get(&actor)));
        }
    }

    pub fn happens_before(&self, other: &Self) -> bool {
        self != other && self.0.iter().all(|(a, n)| *n <= other.get(a))
    }

    fn covers(&self, (actor, count): &(ActorId, u64)) -> bool {
        self.get(actor) >= *count
    }
}

pub trait StateCrdt: Clone {
    fn merge(&mut self, other: &Self);
}

pub trait OpCrdt {
    type Op;
    fn apply(&mut self, op: Self::Op);
}

#[derive(Clone, Debug, Default)]
pub struct GCounter {
    counts: VectorClock,
}

impl GCounter {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn inc(&mut self, actor: ActorId) {
        self.counts.inc(actor);
    }

    pub fn read(&self) -> u64 {
        self.counts.0.values().sum()
    }
}

impl StateCrdt for GCounter {
    fn merge(&mut self, other: &Self) {
        self.counts.merge(&other.counts);
    }
}

impl OpCrdt for GCounter {
    type Op = ActorId;
    fn apply(&mut self, actor: ActorId) {
        self.inc(actor);
    }
}

#[derive(Clone, Debug, Default)]
pub struct PNCounter {
    pos: GCounter,
    neg: GCounter,
}

impl PNCounter {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn inc(&mut self, actor: ActorId) {
        self.pos.inc(actor);
    }

    pub fn dec(&mut self, actor: ActorId) {
        self.neg.inc(actor);
    }

    pub fn read(&self) -> i64 {
        self.pos.read().wrapping_sub(self.neg.read()) as i64
    }
}

impl StateCrdt for PNCounter {
    fn merge(&mut self, other: &Self) {
        self.pos.merge(&other.pos);
        self.neg.merge(&other.neg);
    }
}

#[derive(Clone, Debug, Default)]
pub struct GSet<T: Clone + Eq + Hash> {
    elements: HashSet<T>,
}

impl<T: Clone + Eq + Hash> GSet<T> {
    pub fn new() -> Self {
        Self {
            elements: HashSet::new(),
        }
    }

    pub fn add(&mut self, elem: T) {
        self.elements.insert(elem);
    }

    pub fn contains(&self, elem: &T) -> bool {
        self.elements.contains(elem)
    }

    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.elements.iter()
    }

    pub fn len(&self) -> usize {
        self.elements.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

impl<T: Clone + Eq + Hash> StateCrdt for GSet<T> {
    fn merge(&mut self, other: &Self) {
        self.elements.extend(other.iter().cloned());
    }
}

#[derive(Clone, Debug)]
pub struct Orswot<T: Clone + Eq + Hash> {
    entries: HashMap<T, HashSet<(ActorId, u64)>>,
    clock: VectorClock,
}

impl<T: Clone + Eq + Hash> Orswot<T> {
    pub fn new() -> Self {
        Self {
            entries: HashMap::new(),
            clock: VectorClock::new(),
        }
    }

    pub fn add(&mut self, elem: T, actor: ActorId) {
        self.clock.inc(actor);
        self.entries
            .insert(elem, HashSet::from([(actor, self.clock.get(&actor))]));
    }

    pub fn remove(&mut self, elem: &T) {
        self.entries.remove(elem);
    }

    pub fn contains(&self, elem: &T) -> bool {
        self.entries.contains_key(elem)
    }

    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.entries.keys()
    }
}

impl<T: Clone + Eq + Hash> StateCrdt for Orswot<T> {
    fn merge(&mut self, other: &Self) {
        // A dot that a replica has seen but no longer holds was removed there.
        self.entries.retain(|elem, dots| {
            let theirs = other.entries.get(elem);
            dots.retain(|dot| !other.clock.covers(dot) || theirs.is_some_and(|t| t.contains(dot)));
            !dots.is_empty()
        });
        for (elem, dots) in &other.entries {
            for dot in dots.iter().filter(|dot| !self.clock.covers(dot)) {
                self.entries.entry(elem.clone()).or_default().insert(*dot);
            }
        }
        self.clock.merge(&other.clock);
    }
}

#[derive(Clone, Debug)]
pub struct MVReg<T: Clone> {
    values: Vec<(T, VectorClock)>,
}

impl<T: Clone> MVReg<T> {
    pub fn new() -> Self {
        Self { values: Vec::new() }
    }

    /// A clock identifies a write: stale and repeated writes are ignored.
    pub fn set(&mut self, value: T, clock: VectorClock) {
        if self
            .values
            .iter()
            .any(|(_, c)| clock == *c || clock.happens_before(c))
        {
            return;
        }
        self.values.retain(|(_, c)| !c.happens_before(&clock));
        let position = self.values.partition_point(|(_, c)| c.0 < clock.0);
        self.values.insert(position, (value, clock));
    }

    pub fn read(&self) -> Vec<&T> {
        self.values.iter().map(|(value, _)| value).collect()
    }
}

impl<T: Clone> StateCrdt for MVReg<T> {
    fn merge(&mut self, other: &Self) {
        for (value, clock) in &other.values {
            self.set(value.clone(), clock.clone());
        }
    }
}

#[derive(Clone, Debug)]
pub struct CrdtMap<K: Clone + Eq + Hash, V: StateCrdt> {
    entries: HashMap<K, V>,
}

impl<K: Clone + Eq + Hash, V: StateCrdt> CrdtMap<K, V> {
    pub fn new() -> Self {
        Self {
            entries: HashMap::new(),
        }
    }

    pub fn get(&self, key: &K) -> Option<&V> {
        self.entries.get(key)
    }

    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        self.entries.get_mut(key)
    }

    /// Joins with any existing value, so the state only grows.
    pub fn insert(&mut self, key: K, value: V) {
        self.entries
            .entry(key)
            .and_modify(|v| v.merge(&value))
            .or_insert(value);
    }

    pub fn keys(&self) -> impl Iterator<Item = &K> {
        self.entries.keys()
    }
}

impl<K: Clone + Eq + Hash, V: StateCrdt> StateCrdt for CrdtMap<K, V> {
    fn merge(&mut self, other: &Self) {
        for (key, value) in &other.entries {
            self.insert(key.clone(), value.clone());
        }
    }
}

type ItemId = (u64, ActorId);
#[derive(Clone, Debug)]
struct Item<T> {
    id: ItemId,
    after: Option<ItemId>,
    value: Option<T>,
}

/// An RGA sequence. Indices count visible elements only.
#[derive(Clone, Debug)]
pub struct CrdtList<T: Clone> {
    elements: Vec<Item<T>>,
}

impl<T: Clone> CrdtList<T> {
    pub fn new() -> Self {
        Self {
            elements: Vec::new(),
        }
    }

    pub fn insert(&mut self, index: usize, value: T, actor: ActorId) {
        let time = self.elements.iter().map(|e| e.id.0).max().unwrap_or(0) + 1;
        let after = self
            .elements
            .iter()
            .filter(|e| e.value.is_some())
            .take(index)
            .last()
            .map(|e| e.id);
        self.integrate(Item {
            id: (time, actor),
            after,
            value: Some(value),
        });
    }

    fn integrate(&mut self, item: Item<T>) {
        let start = self
            .elements
            .iter()
            .position(|e| Some(e.id) == item.after)
            .map_or(0, |p| p + 1);
        let newer = self.elements[start..]
            .iter()
            .take_while(|e| e.id > item.id)
            .count();
        self.elements.insert(start + newer, item);
    }

    pub fn delete(&mut self, index: usize) {
        if let Some(item) = self
            .elements
            .iter_mut()
            .filter(|e| e.value.is_some())
            .nth(index)
        {
            item.value = None;
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.elements.iter().filter_map(|e| e.value.as_ref())
    }

    pub fn len(&self) -> usize {
        self.iter().count()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

impl<T: Clone> StateCrdt for CrdtList<T> {
    fn merge(&mut self, other: &Self) {
        for item in &other.elements {
            match self.elements.iter_mut().find(|e| e.id == item.id) {
                Some(mine) if item.value.is_none() => mine.value = None,
                Some(_) => {}
                None => self.integrate(item.clone()),
            }
        }
    }
}

pub trait CustomCrdt {
    type State;
    type Op;

    fn initial() -> Self::State;
    fn apply_op(state: &mut Self::State, op: Self::Op);
    fn merge_states(a: &Self::State, b: &Self::State) -> Self::State;
}

pub struct MaxRegister;

impl CustomCrdt for MaxRegister {
    type State = i64;
    type Op = i64;
    fn initial() -> i64 {
        i64::MIN
    }

    fn apply_op(state: &mut i64, op: i64) {
        *state = op.max(*state);
    }

    fn merge_states(a: &i64, b: &i64) -> i64 {
        *a.max(b)
    }
}

pub mod automerge {
    use std::collections::HashMap;
    use std::time::UNIX_EPOCH;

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

    #[derive(Clone, Debug, Default)]
    pub struct AutoCommit {
        doc: Automerge,
        actor: String,
    }

    impl AutoCommit {
        pub fn new() -> Self {
            Self::with_actor(&format!("{:x}", rand::random::<u64>()))
        }

        pub fn with_actor(actor: &str) -> Self {
            Self {
                doc: Automerge::new(),
                actor: actor.into(),
            }
        }

        pub fn actor(&self) -> &str {
            &self.actor
        }

        pub fn put(&mut self, key: &str, value: Value) -> Result<(), String> {
            self.doc.put(key, value);
            Ok(())
        }

        pub fn get(&self, key: &str) -> Option<&Value> {
            self.doc.get(key)
        }

        pub fn keys(&self) -> impl Iterator<Item = &String> {
            self.doc.data.keys()
        }
    }

    /// Hybrid time, then a random tie-breaker.
    type Stamp = (u128, u64);

    #[derive(Clone, Debug, Default)]
    pub struct Automerge {
        data: HashMap<String, (Value, Stamp)>,
    }

    impl Automerge {
        pub fn new() -> Self {
            Self::default()
        }

        pub fn put(&mut self, key: &str, value: Value) {
            let now = UNIX_EPOCH.elapsed().unwrap_or_default().as_nanos();
            let time = self
                .data
                .get(key)
                .map_or(now, |(_, stamp)| now.max(stamp.0 + 1));
            self.data
                .insert(key.into(), (value, (time, rand::random())));
        }

        pub fn get(&self, key: &str) -> Option<&Value> {
            self.data.get(key).map(|(value, _)| value)
        }

        pub fn merge(&mut self, other: &Self) {
            for (key, theirs) in &other.data {
                if self.data.get(key).is_none_or(|mine| mine.1 < theirs.1) {
                    self.data.insert(key.clone(), theirs.clone());
                }
            }
        }
    }
}
