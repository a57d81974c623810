//! Possible executions of Raft, from which scripts take the requests to a single node.

use runner::raft::Execution;
use serde::{Deserialize, Serialize};

use crate::{AppendRequest, Entry, Position};

/// Identifies a single node, and selects its [`History`].
pub type Slot = u8;

/// The number of histories. Slots that differ by this number have the same history.
pub const HISTORIES: u8 = 8;
/// The last term of a history.
pub const TERMS: u64 = 4;

/// Selects a part of a leader's log in a [`History`]. Each field is clamped to what the history
/// has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Part {
    /// The term of the leader.
    pub term: u64,
    /// The index before the part.
    pub prev: u64,
    /// The number of entries.
    pub count: u64,
    /// The leader's commit index.
    pub commit: u64,
}

impl Part {
    /// Selects the whole log of the leader of `term`, with nothing committed.
    pub fn whole_log(term: u64) -> Self {
        Self {
            term,
            prev: 0,
            count: u64::MAX,
            commit: 0,
        }
    }

    /// Returns the term that the request really has.
    pub fn clamped_term(self) -> u64 {
        self.term.clamp(1, TERMS)
    }
}

/// The logs of the leaders of a possible execution. Each leader has all entries committed before
/// its term, and may lack other entries.
#[derive(Debug, Clone, Copy)]
pub struct History(Execution);

impl History {
    /// Returns the history of a slot.
    pub fn of(slot: Slot) -> Self {
        Self(Execution(slot % HISTORIES))
    }

    /// Returns the `AppendEntries` that carries `part`.
    pub fn request(self, part: Part) -> AppendRequest {
        let term = part.clamped_term();
        let (log, committed) = self.0.leader_log(term, distinct_entry);

        let prev_index = part.prev.min(log.len() as u64);
        let (before, after) = log.split_at(prev_index as usize);
        let count = part.count.min(after.len() as u64);

        AppendRequest {
            term,
            leader: self.0.leader(term),
            prev: Position::end_of(before),
            entries: after[..count as usize].to_vec(),
            commit: part.commit.min(committed),
        }
    }
}

/// Returns an entry whose command shows its position: 203 is the command of term 2 at index 3.
fn distinct_entry(index: u64, term: u64) -> Entry {
    let value = (100 * term + index) as u32;
    Entry { index, term, value }
}
