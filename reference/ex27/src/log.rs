//! Log replication, commitment and compaction (Raft paper, sections 5.3 and 7).

use crate::{AppendEntries, AppendEntriesResponse, LogEntry};

/// The state of the state machine after an entry.
#[derive(Debug, Clone)]
pub struct Snapshot {
    /// The index of the last entry that the snapshot covers.
    pub last_included_index: u64,
    /// The term of the last covered entry, needed for the next consistency check.
    pub last_included_term: u64,
    /// The serialized state.
    pub data: Vec<u8>,
}

/// A node's log, holding the entries after the last snapshot.
#[derive(Debug, Clone, Default)]
pub struct RaftLog {
    pub(crate) entries: Vec<LogEntry>,
    /// The last entry that a snapshot covers, 0 if there is none.
    snapshot_index: u64,
    snapshot_term: u64,
    commit_index: u64,
}

impl RaftLog {
    /// An empty log.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// All entries that no snapshot covers.
    #[must_use]
    pub fn entries(&self) -> &[LogEntry] {
        &self.entries
    }

    /// The index of the last committed entry, 0 if there is none.
    #[must_use]
    pub fn commit_index(&self) -> u64 {
        self.commit_index
    }

    /// Appends a command as the leader of `term` and returns its index.
    pub fn append(&mut self, term: u64, command: Vec<u8>) -> u64 {
        let index = self.last_index() + 1;
        self.entries.push(LogEntry { term, index, command });
        index
    }

    /// Accepts a leader's entries if the log matches at `prev_log_index`. The log is truncated only
    /// at a conflict (same index, different term), so a delayed request cannot remove newer entries
    /// (section 5.3).
    pub fn handle_append_entries(&mut self, request: &AppendEntries, current_term: u64) -> AppendEntriesResponse {
        let answer = |success, match_index| AppendEntriesResponse {
            term: current_term.max(request.term),
            success,
            match_index,
        };
        if request.term < current_term {
            return answer(false, None);
        }
        if !self.agrees_at(request.prev_log_index, request.prev_log_term) {
            return answer(false, Some(self.retreat(request.prev_log_index)));
        }
        let is_new = |entry: &LogEntry| !self.agrees_at(entry.index, entry.term);
        if let Some(first) = request.entries.iter().position(is_new) {
            let index = request.entries[first].index;
            self.entries.truncate((index - self.snapshot_index) as usize - 1);
            self.entries.extend_from_slice(&request.entries[first..]);
        }
        // Entries after those in the request may differ from the leader's, so do not commit them.
        let verified = request.prev_log_index + request.entries.len() as u64;
        self.commit_index = self.commit_index.max(request.leader_commit.min(verified));
        answer(true, Some(verified))
    }

    /// Discards the entries covered by a leader's snapshot. Later entries are kept if the log
    /// matches the snapshot's last entry, because this node may have acknowledged them (section 7).
    /// Does nothing if that index is already committed.
    pub fn restore(&mut self, snapshot: &Snapshot) {
        let (index, term) = (snapshot.last_included_index, snapshot.last_included_term);
        if index <= self.commit_index {
            return;
        }
        if self.term_at(index) == Some(term) {
            self.entries.drain(..(index - self.snapshot_index) as usize);
        } else {
            self.entries.clear();
        }
        self.begin_behind(index, term);
    }

    /// Discards all entries for a snapshot. Returns the index and term of the last one.
    pub(crate) fn compact(&mut self) -> (u64, u64) {
        let last = (self.last_index(), self.last_term());
        self.entries.clear();
        self.begin_behind(last.0, last.1);
        last
    }

    fn begin_behind(&mut self, index: u64, term: u64) {
        (self.snapshot_index, self.snapshot_term) = (index, term);
        self.commit_index = index;
    }

    fn last_index(&self) -> u64 {
        self.snapshot_index + self.entries.len() as u64
    }

    fn last_term(&self) -> u64 {
        self.entries.last().map_or(self.snapshot_term, |entry| entry.term)
    }

    /// Returns the term at `index`, or `None` before the snapshot's last entry or past the end of
    /// the log. Index 0 has term 0.
    fn term_at(&self, index: u64) -> Option<u64> {
        match index.checked_sub(self.snapshot_index)? {
            0 => Some(self.snapshot_term),
            place => self.entries.get(place as usize - 1).map(|entry| entry.term),
        }
    }

    /// Returns whether the entry at `index` has `term`. Index 0 always matches. So do indices
    /// before the snapshot's last entry, which are committed and thus the same on every leader.
    fn agrees_at(&self, index: u64, term: u64) -> bool {
        index < self.snapshot_index.max(1) || self.term_at(index) == Some(term)
    }

    /// Returns the `prev_log_index` to retry after a mismatch: the last index if the log is too
    /// short, or else the index before the conflicting term's uncommitted entries (end of section
    /// 5.3).
    fn retreat(&self, index: u64) -> u64 {
        let Some(conflict) = self.term_at(index) else {
            return self.last_index();
        };
        let mut next = index - 1;
        while next > self.commit_index && self.term_at(next) == Some(conflict) {
            next -= 1;
        }
        next
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A request whose entries have these terms; each command is its term.
    fn append((prev_log_index, prev_log_term): (u64, u64), terms: &[u64], leader_commit: u64) -> AppendEntries {
        let entry = |(index, term): (u64, &u64)| LogEntry {
            term: *term,
            index,
            command: vec![*term as u8],
        };
        AppendEntries {
            term: 9,
            leader_id: 2,
            prev_log_index,
            prev_log_term,
            entries: (prev_log_index + 1..).zip(terms).map(entry).collect(),
            leader_commit,
        }
    }

    fn log(terms: &[u64], commit: u64) -> RaftLog {
        let mut log = RaftLog::new();
        log.handle_append_entries(&append((0, 0), terms, commit), 9);
        log
    }

    fn terms(log: &RaftLog) -> Vec<u64> {
        log.entries().iter().map(|entry| entry.term).collect()
    }

    #[test]
    fn a_late_request_takes_nothing_back() {
        let mut log = log(&[1, 1, 2], 0);
        assert_eq!(
            log.handle_append_entries(&append((0, 0), &[1], 3), 9).match_index,
            Some(1)
        );
        assert_eq!((terms(&log), log.commit_index()), (vec![1, 1, 2], 1));
        log.handle_append_entries(&append((1, 1), &[3], 0), 9);
        assert_eq!(terms(&log), [1, 3]);
    }

    #[test]
    fn a_mismatch_skips_a_term_at_a_time() {
        let mut log = log(&[1, 1, 4, 4, 4], 0);
        let mut hint = |prev| log.handle_append_entries(&append(prev, &[], 0), 9).match_index;
        assert_eq!(hint((9, 5)), Some(5));
        assert_eq!(hint((5, 5)), Some(2));
        assert_eq!(hint((1, 2)), Some(0));
    }

    #[test]
    fn indices_go_on_behind_a_snapshot() {
        let mut log = log(&[1, 1, 2], 3);
        assert_eq!(log.compact(), (3, 2));
        assert_eq!(log.append(3, Vec::new()), 4);
        assert!(log.handle_append_entries(&append((1, 1), &[1, 2, 3, 3], 4), 9).success);
        assert!(log.handle_append_entries(&append((3, 2), &[3, 3], 5), 9).success);
        assert!(!log.handle_append_entries(&append((3, 1), &[3], 5), 9).success);
        assert_eq!(log.commit_index(), 5);
    }

    #[test]
    fn a_snapshot_keeps_what_follows_in_the_same_log_only() {
        let snapshot = |last_included_index, last_included_term| Snapshot {
            last_included_index,
            last_included_term,
            data: Vec::new(),
        };
        let mut log = log(&[1, 1, 2, 2], 1);
        log.restore(&snapshot(1, 1));
        assert_eq!(terms(&log), [1, 1, 2, 2]);
        log.restore(&snapshot(3, 2));
        assert_eq!((terms(&log), log.commit_index()), (vec![2], 3));
        log.restore(&snapshot(4, 3));
        assert_eq!((terms(&log), log.append(4, Vec::new())), (vec![], 5));
    }
}
