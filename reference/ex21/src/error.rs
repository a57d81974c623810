//! Replication errors.

/// The reason why a write failed.
#[derive(Debug)]
pub enum ReplicationError {
    /// There is no leader to write to, or none of this name.
    NoLeader,
    /// Too few nodes are available to acknowledge the write.
    QuorumNotReached,
    /// Two values of a key conflict. Never returned by this crate, whose resolvers handle every
    /// conflict.
    ConflictDetected,
}
