//! Traits for state-based and operation-based CRDTs.

/// A CRDT that replicates by merging whole states.
///
/// `merge` computes a least upper bound, so it is commutative, associative and idempotent. States
/// may therefore be reordered, delayed or duplicated.
///
/// ```
/// use ex17::{GCounter, StateCrdt};
///
/// fn join<C: StateCrdt>(states: &[C]) -> Option<C> {
///     let (first, others) = states.split_first()?;
///     let mut joined = first.clone();
///     others.iter().for_each(|state| joined.merge(state));
///     Some(joined)
/// }
///
/// let (mut one, mut two) = (GCounter::new(), GCounter::new());
/// one.inc(1);
/// two.inc(2);
/// assert_eq!(join(&[one, two]).unwrap().read(), 2);
/// ```
pub trait StateCrdt: Clone {
    /// Merges the state of `other` into this replica.
    fn merge(&mut self, other: &Self);
}

/// A CRDT that replicates by sending individual operations.
///
/// `apply` is commutative and, in this crate, idempotent, so operations may be reordered or
/// duplicated. Every operation must be delivered at least once.
///
/// ```
/// use ex17::{GSet, OpCrdt};
///
/// let mut set = GSet::new();
/// set.apply("x");
/// assert!(set.contains(&"x"));
/// ```
pub trait OpCrdt {
    /// An update sent to other replicas.
    type Op;

    /// Applies an operation to this replica.
    fn apply(&mut self, op: Self::Op);
}
