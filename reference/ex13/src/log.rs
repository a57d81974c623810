//! The course's log entry types, made of a term, an index and a payload.
//!
//! openraft's log IDs also include the leader's node ID, because it allows several leaders per term
//! (votes are ordered by term, then by node). These types omit the node ID, and
//! [`crate::MemStorage`] adds the node ID 0.

use openraft::{CommittedLeaderId, EntryPayload, RaftTypeConfig};

use crate::config::TypeConfig;

/// Where an entry is in the log, and in which term it was proposed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LogId {
    /// The term.
    pub term: u64,
    /// The position.
    pub index: u64,
}

impl From<LogId> for openraft::LogId<u64> {
    fn from(id: LogId) -> Self {
        Self::new(CommittedLeaderId::new(id.term, 0), id.index)
    }
}

/// An entry of the log.
pub struct Entry<C: RaftTypeConfig> {
    /// The entry's term and index.
    pub log_id: LogId,
    /// The entry's content.
    pub payload: EntryPayload<C>,
}

impl From<Entry<TypeConfig>> for openraft::Entry<TypeConfig> {
    fn from(entry: Entry<TypeConfig>) -> Self {
        Self {
            log_id: entry.log_id.into(),
            payload: entry.payload,
        }
    }
}
