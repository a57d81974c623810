//! CAP and PACELC classifications, consistency levels and errors.

/// A property of the CAP theorem.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CapProperty {
    /// All nodes show the same data.
    Consistency,
    /// Every request is answered.
    Availability,
    /// The system keeps operating during a network partition.
    PartitionTolerance,
}

/// The two CAP properties that a system guarantees.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CapClassification {
    /// Consistent, and unavailable where a partition leaves no quorum.
    CP,
    /// Available, and inconsistent during a partition.
    AP,
    /// Consistent and available as long as there is no partition.
    CA,
}

/// The PACELC trade-off: during a partition (P), availability (A) or consistency (C); else (E), low
/// latency (L) or consistency (C).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[expect(non_camel_case_types, reason = "the names of the literature")]
pub enum PacelcBehavior {
    /// Always favors consistency.
    PC_EC,
    /// Favors availability during a partition, and low latency otherwise.
    PA_EL,
    /// Favors consistency during a partition, and low latency otherwise.
    PC_EL,
    /// Favors availability during a partition, and consistency otherwise.
    PA_EC,
}

/// The consistency level of a read, ordered from weakest to strongest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ConsistencyLevel {
    /// Reads may return stale data.
    Eventual,
    /// Guarantees apply within one client's session.
    Session,
    /// A write is visible only after the writes it depends on.
    Causal,
    /// All clients observe operations in the same order.
    Sequential,
    /// Reads return the latest completed write.
    Linearizable,
}

/// Why an operation is refused.
#[derive(Debug, thiserror::Error)]
pub enum CapError {
    /// The client cannot reach enough nodes for a quorum.
    #[error("Quorum not met: needed {needed}, got {got}")]
    QuorumNotMet {
        /// The number of nodes required.
        needed: u32,
        /// The number of reachable nodes.
        got: u32,
    },
    /// The partition forbids the operation.
    #[error("Partition detected")]
    PartitionUnavailable,
}
