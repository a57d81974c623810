//! EX00: vector clocks.
//!
//! Replace each `todo!()` and choose the internal structure of [`VectorClock`]. Keep the names and
//! types of this interface; the requirements are in the statement. You may split the code into
//! modules, provided that you re-export everything here.

use serde::{Deserialize, Serialize};

/// A node's ID, unique in the distributed system. Any string is valid.
pub type NodeId = String;

/// A vector clock: the number of known events of each node.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct VectorClock {
    // Your choice: a map, a sorted vector, ...
}

/// The relation between two clocks, and so between the events that they timestamp.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CausalOrder {
    /// The first happened before the second.
    Before,
    /// The second happened before the first.
    After,
    /// Neither happened before the other: each knows an event that the other does not.
    Concurrent,
    /// Both know the same events.
    Equal,
}

impl VectorClock {
    /// Creates a clock that knows no events (R1).
    pub fn new() -> Self {
        todo!()
    }

    /// Records a local event of `node_id`: its counter increases by 1 (R1).
    pub fn tick(&mut self, node_id: &NodeId) {
        todo!("tick {node_id}")
    }

    /// Records that `local_node` receives a message timestamped `other`: takes the maximum of each
    /// component, then adds 1 for the local node (R2).
    pub fn merge(&mut self, other: &VectorClock, local_node: &NodeId) {
        todo!("merge {other:?} on {local_node}")
    }

    /// Returns the number of known events of `node_id`, or 0 for an unknown node (R1).
    pub fn get(&self, node_id: &NodeId) -> u64 {
        todo!("get {node_id}")
    }

    /// Compares two clocks; an absent node counts as 0 (R3).
    pub fn compare(&self, other: &VectorClock) -> CausalOrder {
        todo!("compare {other:?}")
    }

    /// Returns whether this clock strictly precedes `other` (R3).
    pub fn happened_before(&self, other: &VectorClock) -> bool {
        todo!("happened_before {other:?}")
    }

    /// Returns whether each clock knows an event that the other does not (R3).
    pub fn is_concurrent_with(&self, other: &VectorClock) -> bool {
        todo!("is_concurrent_with {other:?}")
    }

    /// Returns the nodes with at least one known event, once each, in any order (R4).
    pub fn known_nodes(&self) -> Vec<NodeId> {
        todo!()
    }

    /// Encodes the clock as bytes for the network (R5).
    pub fn to_bytes(&self) -> Vec<u8> {
        todo!()
    }

    /// Decodes a clock written by [`VectorClock::to_bytes`]; rejects anything else without
    /// panicking (R5).
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, ClockError> {
        todo!("from_bytes {bytes:?}")
    }
}

/// An event, with the node where it occurs and the clock at that moment.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct TimestampedEvent<T> {
    /// The clock of `origin` just after the event.
    pub clock: VectorClock,
    /// The node where the event occurs.
    pub origin: NodeId,
    /// The event's content.
    pub payload: T,
}

impl<T: Clone> TimestampedEvent<T> {
    /// Records an event of `origin` in `clock`, then timestamps it with a copy of that clock (R6).
    pub fn new(clock: &mut VectorClock, origin: NodeId, payload: T) -> Self {
        let _ = (clock, payload);
        todo!("event of {origin}")
    }

    /// Returns whether this event happened before `other` (R6).
    pub fn caused(&self, other: &TimestampedEvent<T>) -> bool {
        todo!("caused {:?}", other.clock)
    }
}

/// An error in encoding or decoding a clock.
#[derive(Debug, thiserror::Error)]
pub enum ClockError {
    /// The clock could not be encoded.
    #[error("Failed to serialize clock: {0}")]
    SerializationError(String),
    /// The bytes do not encode a clock.
    #[error("Failed to deserialize clock: {0}")]
    DeserializationError(String),
}
