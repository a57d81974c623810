//! Vector clocks: one event happened before another if and only if its vector is smaller.

use std::collections::HashMap;

/// Counts the events observed from each node. Missing entries count as 0.
#[derive(Debug, Clone)]
pub struct VectorClock {
    pub(crate) clock: HashMap<u32, u64>,
    node_id: u32,
}

/// How two events are related.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VectorComparison {
    /// The first event causally precedes the second.
    HappenedBefore,
    /// The second event causally precedes the first.
    HappenedAfter,
    /// Neither event causally precedes the other.
    Concurrent,
    /// The vectors are equal.
    Equal,
}

impl VectorClock {
    /// Creates a clock with all counts at 0.
    #[must_use]
    pub fn new(node_id: u32) -> Self {
        Self {
            clock: HashMap::from([(node_id, 0)]),
            node_id,
        }
    }

    /// Returns the number of events observed from `node`.
    #[must_use]
    pub fn clock_entry(&self, node: u32) -> u64 {
        self.count(node)
    }

    fn count(&self, node: u32) -> u64 {
        self.clock.get(&node).copied().unwrap_or(0)
    }

    /// Records a local event.
    pub fn tick(&mut self) {
        *self.clock.entry(self.node_id).or_default() += 1;
    }

    /// Records a send event and returns the vector to attach to the message.
    pub fn send(&mut self) -> HashMap<u32, u64> {
        self.tick();
        self.clock.clone()
    }

    /// Takes the element-wise maximum with `received`, then records the receive event.
    pub fn receive(&mut self, received: &HashMap<u32, u64>) {
        for (node, time) in received {
            let known = self.clock.entry(*node).or_default();
            *known = (*known).max(*time);
        }
        self.tick();
    }

    /// Returns the causal order of `self` relative to `other`.
    #[must_use]
    pub fn compare(&self, other: &Self) -> VectorComparison {
        let nodes = || self.clock.keys().chain(other.clock.keys());
        let less = nodes().any(|node| self.count(*node) < other.count(*node));
        let greater = nodes().any(|node| self.count(*node) > other.count(*node));
        match (less, greater) {
            (false, false) => VectorComparison::Equal,
            (true, false) => VectorComparison::HappenedBefore,
            (false, true) => VectorComparison::HappenedAfter,
            (true, true) => VectorComparison::Concurrent,
        }
    }
}
