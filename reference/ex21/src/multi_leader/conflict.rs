//! Resolution of concurrent writes to the same key.

use std::cmp::Ordering;

use chrono::{DateTime, Utc};

/// A value with the metadata needed to resolve conflicts.
#[derive(Clone, Debug)]
pub struct ConflictableValue {
    /// The written value.
    pub value: String,
    /// The version, greater than that of the value it replaced.
    pub version: u64,
    /// The time of the write, on the originating leader's clock.
    pub timestamp: DateTime<Utc>,
    /// The ID of the leader that accepted the write.
    pub origin: String,
}

impl ConflictableValue {
    /// Compares by timestamp, origin, version and value, so that distinct writes never tie.
    fn order(&self, other: &Self) -> Ordering {
        let rest = (&self.origin, self.version, &self.value).cmp(&(&other.origin, other.version, &other.value));
        self.timestamp.cmp(&other.timestamp).then(rest)
    }
}

/// A function that merges two conflicting values.
pub type MergeFn = Box<dyn Fn(&str, &str) -> String + Send + Sync>;

/// A strategy for resolving conflicts.
pub enum ConflictResolver {
    /// Keeps the later write and silently discards the other.
    LastWriteWins,
    /// Combines both values. The function must be commutative and associative.
    Merge(MergeFn),
}

impl ConflictResolver {
    /// Returns the winning or merged value. The result is deterministic and independent of argument
    /// order, so all leaders resolve a conflict the same way.
    pub(super) fn resolve(&self, v1: &ConflictableValue, v2: &ConflictableValue) -> ConflictableValue {
        let (earlier, later) = match v1.order(v2) {
            Ordering::Greater => (v2, v1),
            Ordering::Less | Ordering::Equal => (v1, v2),
        };
        match self {
            Self::LastWriteWins => later.clone(),
            Self::Merge(merge) => ConflictableValue {
                value: merge(&earlier.value, &later.value),
                version: earlier.version.max(later.version) + 1,
                timestamp: later.timestamp,
                origin: later.origin.clone(),
            },
        }
    }
}
