//! The course's log entry types, made of a term, an index and a payload.
//!
//! openraft's log IDs also include the leader's node ID, because it allows several leaders per term
//! (votes are ordered by term, then by node). These types omit the node ID, and
//! [`crate::MemStorage`] converts between the two forms.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use openraft::{CommittedLeaderId, Membership, RaftTypeConfig};

use crate::config::{NodeInfo, TypeConfig};

/// Where an entry is in the log, and in which term it was proposed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LogId {
    /// The term.
    pub term: u64,
    /// The position.
    pub index: u64,
}

impl From<openraft::LogId<u64>> for LogId {
    fn from(id: openraft::LogId<u64>) -> Self {
        Self {
            term: id.leader_id.term,
            index: id.index,
        }
    }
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

/// The content of a log entry.
#[derive(Clone, Debug)]
pub enum EntryPayload<C: RaftTypeConfig> {
    /// A no-op, which a new leader appends to commit entries from earlier terms.
    Blank,
    /// A request of a client.
    Normal(C::D),
    /// A membership change, with the IDs of the new voters.
    Membership(Vec<u64>),
}

// Implemented by hand because `derive` would omit the `C::D: Clone` bound that the payload needs.
impl<C: RaftTypeConfig<D: Clone>> Clone for Entry<C> {
    fn clone(&self) -> Self {
        Self {
            log_id: self.log_id,
            payload: self.payload.clone(),
        }
    }
}

impl<C: RaftTypeConfig<D: fmt::Debug>> fmt::Debug for Entry<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Entry")
            .field("log_id", &self.log_id)
            .field("payload", &self.payload)
            .finish()
    }
}

impl From<Entry<TypeConfig>> for openraft::Entry<TypeConfig> {
    fn from(entry: Entry<TypeConfig>) -> Self {
        let payload = match entry.payload {
            EntryPayload::Blank => openraft::EntryPayload::Blank,
            EntryPayload::Normal(request) => openraft::EntryPayload::Normal(request),
            EntryPayload::Membership(voters) => {
                let nodes = voters.iter().map(|id| (*id, NodeInfo::of(*id)));
                let nodes: BTreeMap<u64, NodeInfo> = nodes.collect();
                let voters: BTreeSet<u64> = voters.into_iter().collect();
                openraft::EntryPayload::Membership(Membership::new(vec![voters], nodes))
            }
        };
        Self {
            log_id: entry.log_id.into(),
            payload,
        }
    }
}

impl From<openraft::Entry<TypeConfig>> for Entry<TypeConfig> {
    fn from(entry: openraft::Entry<TypeConfig>) -> Self {
        let payload = match entry.payload {
            openraft::EntryPayload::Blank => EntryPayload::Blank,
            openraft::EntryPayload::Normal(request) => EntryPayload::Normal(request),
            openraft::EntryPayload::Membership(membership) => {
                EntryPayload::Membership(membership.voter_ids().collect())
            }
        };
        Self {
            log_id: entry.log_id.into(),
            payload,
        }
    }
}

/// The bounds of the stored log.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LogState {
    /// The last entry that was purged because a snapshot holds its effect.
    pub last_purged_log_id: Option<LogId>,
    /// The last entry, or the last purged entry if the log is empty.
    pub last_log_id: Option<LogId>,
}
