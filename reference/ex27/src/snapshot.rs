//! Log compaction: a state snapshot replaces the entries that produced it (Raft paper, section 7).

use crate::{RaftLog, Snapshot};

/// Keeps the newest snapshot of a node.
#[derive(Debug, Clone)]
pub struct SnapshotManager {
    pub(crate) snapshot: Option<Snapshot>,
    snapshot_threshold: usize,
}

impl SnapshotManager {
    /// Creates a manager that only snapshots logs with at least `threshold` entries.
    #[must_use]
    pub fn new(threshold: usize) -> Self {
        Self {
            snapshot: None,
            snapshot_threshold: threshold,
        }
    }

    /// The newest snapshot.
    #[must_use]
    pub fn snapshot(&self) -> Option<&Snapshot> {
        self.snapshot.as_ref()
    }

    /// Replaces all log entries with a snapshot if their count has reached the threshold.
    ///
    /// The caller must ensure that all entries are committed and that `state_data` is the state
    /// after the last one.
    pub fn create_snapshot(&mut self, log: &mut RaftLog, state_data: Vec<u8>) {
        if log.entries().len() < self.snapshot_threshold.max(1) {
            return;
        }
        let (last_included_index, last_included_term) = log.compact();
        self.snapshot = Some(Snapshot {
            last_included_index,
            last_included_term,
            data: state_data,
        });
    }

    /// Stores a leader's snapshot if it is newer than the current one. Call [`RaftLog::restore`] to
    /// update the log as well.
    pub fn install_snapshot(&mut self, snapshot: Snapshot) {
        let newest = self.snapshot.as_ref().map_or(0, |newest| newest.last_included_index);
        if snapshot.last_included_index > newest {
            self.snapshot = Some(snapshot);
        }
    }
}
