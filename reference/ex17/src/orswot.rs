//! An observed-remove set without tombstones (ORSWOT).

use std::collections::{BTreeMap, HashMap};
use std::hash::Hash;

use crate::{ActorId, StateCrdt, VectorClock};

/// An observed-remove set without tombstones (Bieniusa et al. 2012, "An optimized conflict-free
/// replicated set").
///
/// Each addition is identified by a *dot*, the pair `(actor, number)`. A removal deletes only the
/// dots that this replica has observed. A concurrent addition has a different dot, so it wins over
/// the removal.
///
/// # Why no tombstones
///
/// The clock summarizes all observed dots, including removed ones. Replicas exchange whole states,
/// so an actor's observed numbers have no gaps. A dot that the clock covers but the set no longer
/// stores must have been removed, so no tombstone is needed.
///
/// An addition also replaces the element's existing dots, because any replica that observes the new
/// dot has observed the old ones too.
#[derive(Clone, Debug)]
pub struct Orswot<T: Clone + Eq + Hash> {
    /// The live dots of each element: at least one, and at most one per actor.
    entries: HashMap<T, BTreeMap<ActorId, u64>>,
    /// Covers every observed dot, including all dots in `entries`.
    clock: VectorClock,
}

impl<T: Clone + Eq + Hash> Orswot<T> {
    /// An empty set.
    ///
    /// ```
    /// assert_eq!(ex17::Orswot::<u32>::new().iter().count(), 0);
    /// ```
    pub fn new() -> Self {
        Self {
            entries: HashMap::new(),
            clock: VectorClock::new(),
        }
    }

    /// Adds an element. Creates a new dot even if the element is present, so that it survives a
    /// concurrent removal.
    ///
    /// ```
    /// let mut set = ex17::Orswot::new();
    /// set.add("x", 1);
    /// assert!(set.contains(&"x"));
    /// ```
    pub fn add(&mut self, elem: T, actor: ActorId) {
        self.clock.inc(actor);
        let dots = BTreeMap::from([(actor, self.clock.get(&actor))]);
        self.entries.insert(elem, dots);
    }

    /// Removes all observed additions of `elem`. Does nothing if it is absent.
    ///
    /// ```
    /// let mut set = ex17::Orswot::new();
    /// set.add("x", 1);
    /// set.remove(&"x");
    /// assert!(!set.contains(&"x"));
    /// ```
    pub fn remove(&mut self, elem: &T) {
        self.entries.remove(elem);
    }

    /// Returns whether the set contains `elem`.
    ///
    /// ```
    /// assert!(!ex17::Orswot::new().contains(&"x"));
    /// ```
    pub fn contains(&self, elem: &T) -> bool {
        self.entries.contains_key(elem)
    }

    /// Iterates over the elements in arbitrary order.
    ///
    /// ```
    /// let mut set = ex17::Orswot::new();
    /// set.add("x", 1);
    /// set.add("x", 2);
    /// assert_eq!(set.iter().collect::<Vec<_>>(), [&"x"]);
    /// ```
    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.entries.keys()
    }

    /// Returns whether this replica has observed the dot, even if it was later removed.
    fn has_observed(&self, actor: &ActorId, number: u64) -> bool {
        number <= self.clock.get(actor)
    }

    /// Returns whether `elem` currently has this dot.
    fn has_dot(&self, elem: &T, actor: &ActorId, number: u64) -> bool {
        self.entries.get(elem).and_then(|dots| dots.get(actor)) == Some(&number)
    }
}

impl<T: Clone + Eq + Hash> Default for Orswot<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T: Clone + Eq + Hash> StateCrdt for Orswot<T> {
    /// Drops the dots that `other` removed, adds the dots not yet observed here, and merges the
    /// clocks.
    fn merge(&mut self, other: &Self) {
        self.entries.retain(|elem, dots| {
            dots.retain(|actor, number| !other.has_observed(actor, *number) || other.has_dot(elem, actor, *number));
            !dots.is_empty()
        });
        for (elem, dots) in &other.entries {
            for (actor, number) in dots {
                if !self.has_observed(actor, *number) {
                    self.entries.entry(elem.clone()).or_default().insert(*actor, *number);
                }
            }
        }
        self.clock.merge(&other.clock);
        debug_assert!(
            self.entries
                .values()
                .flatten()
                .all(|(actor, number)| self.has_observed(actor, *number)),
            "the clock covers every live dot"
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_removal_reaches_a_third_replica_by_way_of_a_second() {
        let mut a = Orswot::new();
        a.add("x", 1);
        let (mut b, mut c) = (a.clone(), a.clone());
        a.remove(&"x");
        b.merge(&a);
        b.merge(&c);
        assert!(!b.contains(&"x"), "an old state brings nothing back");
        c.merge(&b);
        assert!(!c.contains(&"x"));
    }

    #[test]
    fn an_addition_wins_over_a_concurrent_removal() {
        let mut a = Orswot::new();
        a.add("x", 1);
        let mut b = a.clone();
        a.remove(&"x");
        b.add("x", 2);
        let old = a.clone();
        a.merge(&b);
        b.merge(&old);
        assert!(a.contains(&"x") && b.contains(&"x"));
    }

    #[test]
    fn additions_of_two_actors_are_removed_together() {
        let (mut a, mut b) = (Orswot::new(), Orswot::new());
        a.add("x", 1);
        b.add("x", 2);
        a.merge(&b);
        assert_eq!(a.entries["x"].len(), 2);
        a.remove(&"x");
        b.merge(&a);
        assert!(!b.contains(&"x"));
    }

    #[test]
    fn the_state_does_not_grow_with_removals() {
        let (mut a, mut b) = (Orswot::new(), Orswot::new());
        for number in 0..100 {
            a.add(number, 1);
            b.merge(&a);
            b.remove(&number);
            a.merge(&b);
        }
        assert!(a.entries.is_empty() && b.entries.is_empty());
        assert_eq!(a.clock.counts().collect::<Vec<_>>(), [100], "one number an actor");
    }
}
