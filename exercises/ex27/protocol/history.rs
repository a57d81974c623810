//! Possible executions of Raft, from which the requests to a single log are taken.

use runner::raft::Execution;
use serde::{Deserialize, Serialize};

use crate::{AppendRequest, Entry, Position};

/// Identifies a single log, its snapshot manager and its [`History`].
pub type Slot = u8;

/// The number of distinct short histories.
pub const HISTORIES: u8 = 8;
/// The slot whose leaders have long logs. Its first leader commits nothing. The second leader
/// replaces all entries, and commits its own.
pub const LONG: Slot = HISTORIES;
/// The length of each leader's log in the slot [`LONG`].
pub const LONG_ENTRIES: u64 = 130;
/// The last term of a history.
pub const TERMS: u64 = 4;
/// The term after a history, which the owner of the log may lead.
pub const OWN_TERM: u64 = TERMS + 1;

/// The byte that is the state in a leader's snapshot.
const SNAPSHOT_STATE: u8 = 7;

/// Selects a request from a [`History`]. Each number is clamped to what the leader has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Part {
    /// The leader's term.
    pub term: u64,
    /// The index before the first entry of the request.
    pub prev: u64,
    /// The number of entries.
    pub count: u64,
    /// The leader's commit index.
    pub commit: u64,
}

impl Part {
    /// Selects an empty request at the start of the log of the leader of `term`.
    pub fn of_term(term: u64) -> Self {
        Self {
            term,
            prev: 0,
            count: 0,
            commit: 0,
        }
    }

    /// Starts the request after the index `prev`.
    pub fn after(self, prev: u64) -> Self {
        Self { prev, ..self }
    }

    /// Sends `count` entries.
    pub fn sending(self, count: u64) -> Self {
        Self { count, ..self }
    }

    /// Sets the leader's commit index.
    pub fn committing(self, commit: u64) -> Self {
        Self { commit, ..self }
    }
}

/// The logs of the leaders of a possible execution. Each leader has all entries committed before
/// its term, and may lack other entries.
#[derive(Debug, Clone, Copy)]
pub struct History(Slot);

/// A leader's log at the end of the leader's term.
struct LeaderLog {
    entries: Vec<Entry>,
    /// The number of committed entries.
    committed: u64,
}

impl LeaderLog {
    /// Returns the position of the entry at `index`, which must be 0 or in the log.
    fn position(&self, index: u64) -> Position {
        if index == 0 {
            return Position::START;
        }
        self.entries[index as usize - 1].position()
    }
}

impl History {
    /// Returns the history of a slot.
    pub fn of(slot: Slot) -> Self {
        Self(if slot == LONG { slot } else { slot % HISTORIES })
    }

    /// Returns the request that `part` selects.
    pub fn request(self, part: Part) -> AppendRequest {
        let term = part.term.clamp(1, TERMS);
        let log = self.leader_log(term);

        let prev = part.prev.min(log.entries.len() as u64);
        let later_entries = &log.entries[prev as usize..];
        let count = later_entries.len().min(part.count as usize);

        AppendRequest {
            term,
            prev: log.position(prev),
            entries: later_entries[..count].to_vec(),
            commit: part.commit.min(log.committed),
        }
    }

    /// Returns a snapshot of the leader of `term`, which ends at the committed entry nearest to
    /// `index`. Returns `None` if that leader has committed nothing.
    pub fn snapshot(self, term: u64, index: u64) -> Option<Entry> {
        let log = self.leader_log(term.clamp(1, TERMS));
        if log.committed == 0 {
            return None;
        }

        let last = log.position(index.clamp(1, log.committed));
        Some(Entry::new(last, SNAPSHOT_STATE, 1))
    }

    /// Returns the number of entries that are committed at the end of `term`.
    pub fn committed(self, term: u64) -> u64 {
        self.leader_log(term.clamp(1, TERMS)).committed
    }

    fn leader_log(self, term: u64) -> LeaderLog {
        if self.0 != LONG {
            let (entries, committed) = Execution(self.0).leader_log(term, Entry::numbered);
            return LeaderLog { entries, committed };
        }

        let entry_term = term.min(2);
        let entries = (1..=LONG_ENTRIES).map(|index| Entry::numbered(index, entry_term));
        LeaderLog {
            entries: entries.collect(),
            committed: if term == 1 { 0 } else { LONG_ENTRIES },
        }
    }
}
