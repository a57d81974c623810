//! The observed-remove set, without tombstones.

use std::collections::{HashMap, HashSet};
use std::hash::Hash;

use crate::{CRDT, ReplicaId, Timestamp};

/// One insertion of a value.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Tagged<T> {
    /// The inserted value.
    pub value: T,
    /// The unique tag of this insertion. Its `time` is a per-replica sequence number starting at 1.
    pub tag: Timestamp,
}

/// A set in which an insertion wins over concurrent removals.
///
/// Each insertion has a unique tag. A removal deletes only the tags that the replica has
/// *observed*, so concurrent insertions survive (Shapiro et al. 2011, "A comprehensive study of
/// CRDTs", specification 15).
///
/// # Avoiding tombstones
///
/// The basic OR-Set stores removed tags forever. This one uses a version vector instead (Bieniusa
/// et al. 2012, "An optimized conflict-free replicated set"). Replicas number their insertions
/// consecutively and exchange whole states, so one counter per replica describes all observed
/// insertions. A tag that was observed but is no longer stored must have been removed.
///
/// An insertion can also replace the value's existing tags, because any replica that observes the
/// new tag has observed the old ones. Each value therefore has at most one tag per replica.
#[derive(Debug, Clone)]
pub struct ORSet<T: Clone + Eq + Hash> {
    /// The live tags of each value. No list is empty.
    elements: HashMap<T, Vec<Timestamp>>,
    /// The version vector: the number of observed insertions per replica, including removed ones.
    version_vector: HashMap<ReplicaId, u64>,
    /// The local replica's ID.
    replica_id: ReplicaId,
}

impl<T: Clone + Eq + Hash> ORSet<T> {
    /// Creates an empty set for `replica_id`.
    ///
    /// ```
    /// assert!(ex03::ORSet::<u32>::new("A".to_string()).is_empty());
    /// ```
    pub fn new(replica_id: ReplicaId) -> Self {
        Self {
            elements: HashMap::new(),
            version_vector: HashMap::new(),
            replica_id,
        }
    }

    /// Inserts a value. Creates a new tag even if the value is present, so it survives concurrent
    /// removals.
    ///
    /// ```
    /// let mut set = ex03::ORSet::new("A".to_string());
    /// set.insert("x");
    /// assert!(set.contains(&"x"));
    /// ```
    pub fn insert(&mut self, value: T) {
        let count = self.version_vector.entry(self.replica_id.clone()).or_insert(0);
        *count += 1;
        let tag = Timestamp {
            time: *count,
            replica: self.replica_id.clone(),
        };
        self.elements.insert(value, vec![tag]);
    }

    /// Removes all observed insertions of `value`. Returns whether it was present.
    ///
    /// ```
    /// let mut set = ex03::ORSet::new("A".to_string());
    /// set.insert("x");
    /// assert!(set.remove(&"x"));
    /// assert!(!set.remove(&"x"));
    /// ```
    pub fn remove(&mut self, value: &T) -> bool {
        self.elements.remove(value).is_some()
    }

    /// Returns whether the set contains `value`.
    ///
    /// ```
    /// assert!(!ex03::ORSet::new("A".to_string()).contains(&"x"));
    /// ```
    pub fn contains(&self, value: &T) -> bool {
        self.elements.contains_key(value)
    }

    /// Returns a copy of the values.
    ///
    /// ```
    /// let mut set = ex03::ORSet::new("A".to_string());
    /// set.insert("x");
    /// set.insert("x");
    /// assert_eq!(set.values(), ["x"].into());
    /// ```
    pub fn values(&self) -> HashSet<T> {
        self.elements.keys().cloned().collect()
    }

    /// Returns the number of distinct values.
    ///
    /// ```
    /// let mut set = ex03::ORSet::new("A".to_string());
    /// set.insert("x");
    /// set.insert("x");
    /// assert_eq!(set.len(), 1);
    /// ```
    pub fn len(&self) -> usize {
        self.elements.len()
    }

    /// Returns whether the set is empty.
    ///
    /// ```
    /// let mut set = ex03::ORSet::new("A".to_string());
    /// set.insert("x");
    /// assert!(!set.is_empty());
    /// ```
    pub fn is_empty(&self) -> bool {
        self.elements.is_empty()
    }

    /// Returns whether the insertion `tag` was observed, even if it was later removed.
    fn has_observed(&self, tag: &Timestamp) -> bool {
        self.version_vector
            .get(&tag.replica)
            .is_some_and(|count| tag.time <= *count)
    }

    /// Returns whether `tag` is a live tag of `value`.
    fn has_tag(&self, value: &T, tag: &Timestamp) -> bool {
        self.elements.get(value).is_some_and(|tags| tags.contains(tag))
    }

    /// Returns the live insertions that `other` has not observed.
    fn unobserved_by(&self, other: &Self) -> Vec<Tagged<T>> {
        let insertions = self
            .elements
            .iter()
            .flat_map(|(value, tags)| tags.iter().map(move |tag| (value, tag)));
        insertions
            .filter(|(_, tag)| !other.has_observed(tag))
            .map(|(value, tag)| Tagged {
                value: value.clone(),
                tag: tag.clone(),
            })
            .collect()
    }
}

impl<T: Clone + Eq + Hash> CRDT for ORSet<T> {
    /// Applies the removals and insertions of `other`, then merges the version vectors.
    fn merge(&mut self, other: &Self) {
        self.elements.retain(|value, tags| {
            tags.retain(|tag| !other.has_observed(tag) || other.has_tag(value, tag));
            !tags.is_empty()
        });
        for Tagged { value, tag } in other.unobserved_by(self) {
            self.elements.entry(value).or_default().push(tag);
        }
        for (replica, &theirs) in &other.version_vector {
            match self.version_vector.get_mut(replica) {
                Some(mine) => *mine = theirs.max(*mine),
                None => {
                    self.version_vector.insert(replica.clone(), theirs);
                }
            }
        }
        debug_assert!(
            self.elements.values().flatten().all(|tag| self.has_observed(tag)),
            "the version vector covers every live tag"
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(replica: &str) -> ORSet<&'static str> {
        ORSet::new(replica.to_owned())
    }

    #[test]
    fn a_removal_reaches_a_third_replica_by_way_of_a_second() {
        let (mut a, mut b, mut c) = (set("A"), set("B"), set("C"));
        a.insert("x");
        b.merge(&a);
        c.merge(&a);
        a.remove(&"x");
        b.merge(&a);
        b.merge(&c);
        assert!(!b.contains(&"x"), "an old state brings nothing back");
        c.merge(&b);
        assert!(!c.contains(&"x"));
    }

    #[test]
    fn a_removed_value_can_be_inserted_again() {
        let (mut a, mut b) = (set("A"), set("B"));
        a.insert("x");
        b.merge(&a);
        b.remove(&"x");
        b.insert("x");
        a.merge(&b);
        assert!(a.contains(&"x"));
    }

    #[test]
    fn removing_removes_the_insertions_of_all_replicas() {
        let (mut a, mut b) = (set("A"), set("B"));
        a.insert("x");
        b.insert("x");
        a.merge(&b);
        assert_eq!((a.len(), a.elements["x"].len()), (1, 2));
        a.remove(&"x");
        b.merge(&a);
        assert!(b.is_empty());
    }

    #[test]
    fn the_state_does_not_grow_with_removals() {
        let (mut a, mut b) = (set("A"), set("B"));
        for _ in 0..100 {
            a.insert("x");
            a.insert("x");
            b.merge(&a);
            b.remove(&"x");
            a.merge(&b);
        }
        assert!(a.elements.is_empty() && b.elements.is_empty());
        assert_eq!(
            (a.version_vector.len(), b.version_vector.len()),
            (1, 1),
            "one number a replica"
        );
        assert_eq!(a.version_vector["A"], 200);
    }
}
