//! A replicated grow-only counter.

use crate::properties::Mergeable;
use std::collections::HashMap;

/// A counter of which every node has a copy (a G-Counter). A node counts its own increments;
/// merging keeps the larger count of each.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct CRDTCounter {
    /// Counts by node ID. Zeros are never stored, so the derived equality is correct.
    increments: HashMap<u64, u64>,
}

impl CRDTCounter {
    /// Creates a counter with value 0.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds one to the count of `node_id`.
    pub fn increment(&mut self, node_id: u64) {
        *self.increments.entry(node_id).or_default() += 1;
    }

    /// Returns the total over all nodes.
    #[must_use]
    pub fn value(&self) -> u64 {
        self.increments.values().sum()
    }

    /// Merges in another replica, keeping the larger count for each node.
    pub fn merge(&mut self, other: &CRDTCounter) {
        for (node, count) in &other.increments {
            let known = self.increments.entry(*node).or_default();
            *known = (*known).max(*count);
        }
    }
}

impl Mergeable for CRDTCounter {
    fn merge(&mut self, other: &Self) {
        Self::merge(self, other);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::properties::broken_laws;
    use proptest::{collection::vec, prelude::*};

    #[test]
    fn merging_obeys_the_laws() {
        let counters = vec(0..4_u64, 0..8).prop_map(|nodes| {
            let mut counter = CRDTCounter::new();
            nodes.into_iter().for_each(|node| counter.increment(node));
            counter
        });
        assert_eq!(broken_laws(counters, 256), []);
    }
}
