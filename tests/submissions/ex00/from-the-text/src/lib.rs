//! Vector clocks, which track causality between distributed events.

use serde::{Deserialize, Deserializer, Serialize};
use std::cmp::Ordering;
use std::collections::HashMap;

pub type NodeId = String;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CausalOrder {
    Before,
    After,
    Concurrent,
    Equal,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct TimestampedEvent<T> {
    pub clock: VectorClock,
    pub origin: NodeId,
    pub payload: T,
}

#[derive(Debug, thiserror::Error)]
pub enum ClockError {
    #[error("Failed to serialize clock: {0}")]
    SerializationError(String),
    #[error("Failed to deserialize clock: {0}")]
    DeserializationError(String),
}

/// One counter per node. Zeros are never stored, so `==` agrees with `compare`.
#[derive(Debug, Clone, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct VectorClock {
    #[serde(deserialize_with = "without_zeros")]
    counters: HashMap<NodeId, u64>,
}

fn without_zeros<'de, D: Deserializer<'de>>(input: D) -> Result<HashMap<NodeId, u64>, D::Error> {
    let mut counters = HashMap::<NodeId, u64>::deserialize(input)?;
    counters.retain(|_, count| *count > 0);
    Ok(counters)
}

impl VectorClock {
    /// A clock that has seen nothing.
    /// ```
    /// # use ex00::*;
    /// # let (mut clock, a) = (VectorClock::new(), "a".to_string());
    /// assert_eq!(VectorClock::new().get(&a), 0);
    /// ```
    pub fn new() -> Self {
        Self::default()
    }

    /// Counts a local event.
    /// ```
    /// # use ex00::*;
    /// # let (mut clock, a) = (VectorClock::new(), "a".to_string());
    /// clock.tick(&a);
    /// assert_eq!(clock.get(&a), 1);
    /// ```
    pub fn tick(&mut self, node_id: &NodeId) {
        *self.counters.entry(node_id.clone()).or_default() += 1;
    }

    /// Absorbs a message's clock, and counts the receipt as an event.
    /// ```
    /// # use ex00::*;
    /// # let (mut clock, a) = (VectorClock::new(), "a".to_string());
    /// clock.merge(&VectorClock::new(), &a);
    /// assert_eq!(clock.get(&a), 1);
    /// ```
    pub fn merge(&mut self, other: &VectorClock, local_node: &NodeId) {
        for (node, &theirs) in &other.counters {
            let ours = self.counters.entry(node.clone()).or_default();
            *ours = theirs.max(*ours);
        }
        self.tick(local_node);
    }

    /// A node's counter, zero if the node is unknown.
    /// ```
    /// # use ex00::*;
    /// # let (mut clock, a) = (VectorClock::new(), "a".to_string());
    /// assert_eq!(clock.get(&a), 0);
    /// ```
    pub fn get(&self, node_id: &NodeId) -> u64 {
        self.counters.get(node_id).copied().unwrap_or(0)
    }

    fn has_news_for(&self, other: &VectorClock) -> bool {
        self.counters.iter().any(|(node, &n)| n > other.get(node))
    }

    /// Where this clock stands relative to `other`.
    /// ```
    /// # use ex00::*;
    /// # let (mut clock, a) = (VectorClock::new(), "a".to_string());
    /// assert_eq!(clock.compare(&clock), CausalOrder::Equal);
    /// ```
    pub fn compare(&self, other: &VectorClock) -> CausalOrder {
        match (self.has_news_for(other), other.has_news_for(self)) {
            (false, false) => CausalOrder::Equal,
            (false, true) => CausalOrder::Before,
            (true, false) => CausalOrder::After,
            (true, true) => CausalOrder::Concurrent,
        }
    }

    /// Strict causal precedence.
    /// ```
    /// # use ex00::*;
    /// # let (mut clock, a) = (VectorClock::new(), "a".to_string());
    /// clock.tick(&a);
    /// assert!(VectorClock::new().happened_before(&clock));
    /// ```
    pub fn happened_before(&self, other: &VectorClock) -> bool {
        self.compare(other) == CausalOrder::Before
    }

    /// Whether each clock saw something that the other did not.
    /// ```
    /// # use ex00::*;
    /// # let (mut clock, a) = (VectorClock::new(), "a".to_string());
    /// assert!(!clock.is_concurrent_with(&clock));
    /// ```
    pub fn is_concurrent_with(&self, other: &VectorClock) -> bool {
        self.compare(other) == CausalOrder::Concurrent
    }

    /// The nodes with an event, in any order.
    /// ```
    /// # use ex00::*;
    /// # let (mut clock, a) = (VectorClock::new(), "a".to_string());
    /// clock.tick(&a);
    /// assert_eq!(clock.known_nodes(), [a]);
    /// ```
    pub fn known_nodes(&self) -> Vec<NodeId> {
        self.counters.keys().cloned().collect()
    }

    /// Encodes the clock as JSON.
    /// ```
    /// # use ex00::*;
    /// # let (mut clock, a) = (VectorClock::new(), "a".to_string());
    /// assert_eq!(VectorClock::from_bytes(&clock.to_bytes()).unwrap(), clock);
    /// ```
    pub fn to_bytes(&self) -> Vec<u8> {
        serde_json::to_vec(self).expect("a string-keyed map always serializes")
    }

    /// Decodes the output of `to_bytes`.
    /// ```
    /// # use ex00::*;
    /// # let (mut clock, a) = (VectorClock::new(), "a".to_string());
    /// assert!(VectorClock::from_bytes(b"junk").is_err());
    /// ```
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, ClockError> {
        serde_json::from_slice(bytes).map_err(|e| ClockError::DeserializationError(e.to_string()))
    }
}

impl PartialOrd for VectorClock {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        match self.compare(other) {
            CausalOrder::Before => Some(Ordering::Less),
            CausalOrder::After => Some(Ordering::Greater),
            CausalOrder::Equal => Some(Ordering::Equal),
            CausalOrder::Concurrent => None,
        }
    }
}

impl<T: Clone> TimestampedEvent<T> {
    /// Ticks the clock and stamps the payload with it.
    /// ```
    /// # use ex00::*;
    /// # let (mut clock, a) = (VectorClock::new(), "a".to_string());
    /// let event = TimestampedEvent::new(&mut clock, a, 1);
    /// assert_eq!(event.clock, clock);
    /// ```
    pub fn new(clock: &mut VectorClock, origin: NodeId, payload: T) -> Self {
        clock.tick(&origin);
        Self {
            clock: clock.clone(),
            origin,
            payload,
        }
    }

    /// Whether this event is in the past of `other`.
    /// ```
    /// # use ex00::*;
    /// # let (mut clock, a) = (VectorClock::new(), "a".to_string());
    /// let first = TimestampedEvent::new(&mut clock, a.clone(), 1);
    /// assert!(first.caused(&TimestampedEvent::new(&mut clock, a, 2)));
    /// ```
    pub fn caused(&self, other: &TimestampedEvent<T>) -> bool {
        self.clock.happened_before(&other.clock)
    }
}
