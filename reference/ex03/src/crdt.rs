//! The trait shared by all replicated types.

/// A replicated state that can be merged with another replica's state.
///
/// `merge` is commutative, associative and idempotent, so states may be reordered, delayed or
/// duplicated in transit. A later state includes all updates of a lost one.
///
/// ```
/// use ex03::{CRDT, GCounter};
///
/// fn join_all<C: CRDT>(replicas: &mut [C]) {
///     for from in 0..replicas.len() {
///         let message = replicas[from].clone();
///         replicas.iter_mut().for_each(|replica| replica.merge(&message));
///     }
/// }
///
/// let mut replicas = [GCounter::new(), GCounter::new()];
/// replicas[1].increment(&"B".to_string());
/// join_all(&mut replicas);
/// assert_eq!(replicas[0].value(), 1);
/// ```
pub trait CRDT: Clone {
    /// Merges all updates in `other` into `self`.
    fn merge(&mut self, other: &Self);
}
