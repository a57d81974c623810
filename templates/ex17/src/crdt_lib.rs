//! EX17: a CRDT library.
//!
//! Replace each `todo!()` and choose the internal structure of the types. The names and types of
//! this interface must not change; the requirements are in the statement. You may split the code
//! into several modules, provided that you re-export everything here.

/// Documents that hold named values (R15, R16).
pub mod automerge;

use std::hash::Hash;
use std::iter;
use std::marker::PhantomData;

/// The ID of an actor, the author of writes. An actor has only one writer.
pub type ActorId = u64;

/// A vector clock: the number of observed events of each actor (R1).
#[derive(Clone, Debug, Default, PartialEq)]
pub struct VectorClock {
    // Your choice.
}

impl VectorClock {
    /// Creates a clock that has observed nothing (R1).
    pub fn new() -> Self {
        todo!()
    }

    /// Counts one event of `actor` (R1).
    pub fn inc(&mut self, actor: ActorId) {
        todo!("inc {actor}")
    }

    /// Returns the count of `actor`, or 0 if it is unknown (R1).
    pub fn get(&self, actor: &ActorId) -> u64 {
        todo!("get {actor}")
    }

    /// Keeps the greater count of each actor (R1).
    pub fn merge(&mut self, other: &Self) {
        todo!("merge {other:?}")
    }

    /// Returns whether this clock is strictly before `other` (R2).
    pub fn happens_before(&self, other: &Self) -> bool {
        todo!("happens_before {other:?}")
    }
}

/// A state that can be merged with that of another replica.
pub trait StateCrdt: Clone {
    /// Merges everything that `other` has observed: commutative, associative, idempotent (R17).
    fn merge(&mut self, other: &Self);
}

/// A state that is updated by operations.
pub trait OpCrdt {
    /// An operation that took place at a replica.
    type Op;

    /// Applies an operation (R13).
    fn apply(&mut self, op: Self::Op);
}

/// A grow-only counter (R3).
#[derive(Clone, Debug, Default)]
pub struct GCounter {
    // Your choice.
}

impl GCounter {
    /// Creates a counter at zero (R3).
    pub fn new() -> Self {
        todo!()
    }

    /// Adds 1 to the count of `actor` (R3).
    pub fn inc(&mut self, actor: ActorId) {
        todo!("inc {actor}")
    }

    /// Returns the sum of all counts (R3).
    pub fn read(&self) -> u64 {
        todo!()
    }
}

impl StateCrdt for GCounter {
    /// Keeps the greater count of each actor (R3).
    fn merge(&mut self, other: &Self) {
        todo!("merge {other:?}")
    }
}

/// A counter that goes up and down (R4).
#[derive(Clone, Debug, Default)]
pub struct PNCounter {
    // Your choice.
}

impl PNCounter {
    /// Creates a counter at zero (R4).
    pub fn new() -> Self {
        todo!()
    }

    /// Adds 1 on behalf of `actor` (R4).
    pub fn inc(&mut self, actor: ActorId) {
        todo!("inc {actor}")
    }

    /// Subtracts 1 on behalf of `actor` (R4).
    pub fn dec(&mut self, actor: ActorId) {
        todo!("dec {actor}")
    }

    /// Returns the increments minus the decrements (R4).
    pub fn read(&self) -> i64 {
        todo!()
    }
}

impl StateCrdt for PNCounter {
    /// Counts each operation once, in both directions (R4).
    fn merge(&mut self, other: &Self) {
        todo!("merge {other:?}")
    }
}

/// A grow-only set (R5).
#[derive(Clone, Debug, Default)]
pub struct GSet<T: Clone + Eq + Hash> {
    // Your choice.
    elements: PhantomData<T>,
}

impl<T: Clone + Eq + Hash> GSet<T> {
    /// Creates an empty set (R5).
    pub fn new() -> Self {
        todo!()
    }

    /// Adds an element (R5).
    pub fn add(&mut self, elem: T) {
        let _ = elem;
        todo!()
    }

    /// Returns whether an element is present (R5).
    pub fn contains(&self, elem: &T) -> bool {
        let _ = elem;
        todo!()
    }

    /// Returns the elements, each once (R5).
    #[allow(unreachable_code)]
    pub fn iter(&self) -> impl Iterator<Item = &T> {
        todo!();
        iter::empty()
    }

    /// Returns the number of elements (R5).
    pub fn len(&self) -> usize {
        todo!()
    }
}

impl<T: Clone + Eq + Hash> StateCrdt for GSet<T> {
    /// Takes the union (R5).
    fn merge(&mut self, other: &Self) {
        let _ = other;
        todo!()
    }
}

/// An observed-remove set without tombstones (R6 to R8).
#[derive(Clone, Debug)]
pub struct Orswot<T: Clone + Eq + Hash> {
    // Your choice.
    elements: PhantomData<T>,
}

impl<T: Clone + Eq + Hash> Orswot<T> {
    /// Creates an empty set (R6).
    pub fn new() -> Self {
        todo!()
    }

    /// Adds an element on behalf of `actor` (R6, R7).
    pub fn add(&mut self, elem: T, actor: ActorId) {
        let _ = elem;
        todo!("add {actor}")
    }

    /// Removes an element by cancelling all its additions that this state has observed (R6, R7).
    pub fn remove(&mut self, elem: &T) {
        let _ = elem;
        todo!()
    }

    /// Returns whether an element is present (R6).
    pub fn contains(&self, elem: &T) -> bool {
        let _ = elem;
        todo!()
    }

    /// Returns the elements, each once (R6).
    #[allow(unreachable_code)]
    pub fn iter(&self) -> impl Iterator<Item = &T> {
        todo!();
        iter::empty()
    }
}

impl<T: Clone + Eq + Hash> Default for Orswot<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T: Clone + Eq + Hash> StateCrdt for Orswot<T> {
    /// Merges the other state's additions and removals (R7).
    fn merge(&mut self, other: &Self) {
        let _ = other;
        todo!()
    }
}

/// A register that loses no concurrent write (R9, R10).
#[derive(Clone, Debug)]
pub struct MVReg<T: Clone> {
    // Your choice.
    values: PhantomData<T>,
}

impl<T: Clone> MVReg<T> {
    /// Creates a register that has never been written (R9).
    pub fn new() -> Self {
        todo!()
    }

    /// Records a write and its clock (R9).
    pub fn set(&mut self, value: T, clock: VectorClock) {
        let _ = value;
        todo!("set {clock:?}")
    }

    /// Returns the values of the latest writes, each once (R9).
    pub fn read(&self) -> Vec<&T> {
        todo!()
    }
}

impl<T: Clone> Default for MVReg<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T: Clone> StateCrdt for MVReg<T> {
    /// Merges the other register's writes (R10).
    fn merge(&mut self, other: &Self) {
        let _ = other;
        todo!()
    }
}

/// A map whose values are themselves CRDTs (R11).
#[derive(Clone, Debug)]
pub struct CrdtMap<K: Clone + Eq + Hash, V: StateCrdt> {
    // Your choice.
    entries: PhantomData<(K, V)>,
}

impl<K: Clone + Eq + Hash, V: StateCrdt> CrdtMap<K, V> {
    /// Creates an empty map (R11).
    pub fn new() -> Self {
        todo!()
    }

    /// Returns the value of a key (R11).
    pub fn get(&self, key: &K) -> Option<&V> {
        let _ = key;
        todo!()
    }

    /// Returns the value of a key for modification in place (R11).
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        let _ = key;
        todo!()
    }

    /// Sets the value of a new key, or merges it with the existing value (R11).
    pub fn insert(&mut self, key: K, value: V) {
        let _ = (key, value);
        todo!()
    }

    /// Returns the keys, each once (R11).
    #[allow(unreachable_code)]
    pub fn keys(&self) -> impl Iterator<Item = &K> {
        todo!();
        iter::empty()
    }
}

impl<K: Clone + Eq + Hash, V: StateCrdt> Default for CrdtMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: Clone + Eq + Hash, V: StateCrdt> StateCrdt for CrdtMap<K, V> {
    /// Merges the values key by key (R11).
    fn merge(&mut self, other: &Self) {
        let _ = other;
        todo!()
    }
}

/// A list that each replica edits by position (R12).
#[derive(Clone, Debug)]
pub struct CrdtList<T: Clone> {
    // Your choice.
    elements: PhantomData<T>,
}

impl<T: Clone> CrdtList<T> {
    /// Creates an empty list (R12).
    pub fn new() -> Self {
        todo!()
    }

    /// Inserts a value at the given index (R12).
    pub fn insert(&mut self, index: usize, value: T, actor: ActorId) {
        let _ = value;
        todo!("insert {index} {actor}")
    }

    /// Deletes the element at this index, if there is one (R12).
    pub fn delete(&mut self, index: usize) {
        todo!("delete {index}")
    }

    /// Returns the visible elements, in order (R12).
    #[allow(unreachable_code)]
    pub fn iter(&self) -> impl Iterator<Item = &T> {
        todo!();
        iter::empty()
    }

    /// Returns the number of visible elements (R12).
    pub fn len(&self) -> usize {
        todo!()
    }
}

impl<T: Clone> Default for CrdtList<T> {
    fn default() -> Self {
        Self::new()
    }
}

/// Defines how an arbitrary state is replicated (R14).
pub trait CustomCrdt {
    /// The state of a replica.
    type State;
    /// An operation on the state.
    type Op;

    /// Returns the state that has observed nothing.
    fn initial() -> Self::State;

    /// Applies an operation.
    fn apply_op(state: &mut Self::State, op: Self::Op);

    /// Returns the state that has observed everything that either state has.
    fn merge_states(a: &Self::State, b: &Self::State) -> Self::State;
}

/// An example: the greatest number ever written (R14).
pub struct MaxRegister;

impl CustomCrdt for MaxRegister {
    /// The greatest number so far.
    type State = i64;
    /// A written number.
    type Op = i64;

    /// Returns `i64::MIN` (R14).
    fn initial() -> i64 {
        todo!()
    }

    /// Keeps the greater of `state` and `op` (R14).
    fn apply_op(state: &mut i64, op: i64) {
        todo!("apply_op {state} {op}")
    }

    /// Returns the greater state (R14).
    fn merge_states(a: &i64, b: &i64) -> i64 {
        todo!("merge_states {a} {b}")
    }
}

// Extensions. The statement says whether they count.

impl<T: Clone> StateCrdt for CrdtList<T> {
    /// Merges the other list's insertions and deletions (R19).
    fn merge(&mut self, other: &Self) {
        let _ = other;
        todo!()
    }
}

impl OpCrdt for GCounter {
    /// An actor and its total count.
    type Op = (ActorId, u64);

    /// Records an actor's total count (R20).
    fn apply(&mut self, op: (ActorId, u64)) {
        todo!("apply {op:?}")
    }
}

impl<T: Clone + Eq + Hash> OpCrdt for GSet<T> {
    /// The added element.
    type Op = T;

    /// Applies an addition (R20).
    fn apply(&mut self, op: T) {
        let _ = op;
        todo!()
    }
}
