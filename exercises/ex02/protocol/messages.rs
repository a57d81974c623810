//! Log entries, and the messages that nodes exchange.

use std::ops::Deref;

use serde::{Deserialize, Serialize};

/// The ID of another node.
pub type Peer = u64;

/// The place of an entry in a log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Position {
    /// The index of the entry.
    pub index: u64,
    /// The term of the entry.
    pub term: u64,
}

impl Position {
    /// The position before the first entry, which is also the end of an empty log.
    pub const START: Self = Self { index: 0, term: 0 };

    /// Returns the position of the last entry of `log`.
    pub fn end_of(log: &[Entry]) -> Self {
        Self {
            index: log.len() as u64,
            term: log.last().map_or(0, |entry| entry.term),
        }
    }
}

/// An entry of a log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Entry {
    /// The index, as the entry itself states it.
    pub index: u64,
    /// The term of the leader that created the entry.
    pub term: u64,
    /// The command.
    pub value: u32,
}

/// Returns the number of entries at the start of two logs that are equal.
pub fn common_prefix_len(left: &[Entry], right: &[Entry]) -> usize {
    let pairs = left.iter().zip(right);
    pairs.take_while(|(left, right)| left == right).count()
}

/// Displays a list of entries, with a range for the consecutive entries of a term.
#[derive(Debug)]
pub struct Entries<'a>(pub &'a [Entry]);

/// Entries or requests, which a report shows without repeating their common fields.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct List<T>(pub Vec<T>);

impl<T> Deref for List<T> {
    type Target = [T];

    fn deref(&self) -> &[T] {
        &self.0
    }
}

/// A vote request that a node has sent.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct VoteSent {
    /// The recipient.
    pub target: u64,
    /// The term of the election.
    pub term: u64,
    /// The candidate.
    pub candidate: u64,
    /// The end of the candidate's log.
    pub last: Position,
}

/// The response to a vote request.
#[derive(Default, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct VoteResponse {
    /// The term of the voter.
    pub term: u64,
    /// Whether the vote was granted.
    pub granted: bool,
}

/// An `AppendEntries`, which carries a part of a leader's log.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AppendRequest {
    /// The term of the leader.
    pub term: u64,
    /// The ID of the leader.
    pub leader: u64,
    /// The position before `entries`.
    pub prev: Position,
    /// The entries.
    pub entries: Vec<Entry>,
    /// The leader's commit index.
    pub commit: u64,
}

impl AppendRequest {
    /// Returns the index up to which a success shows that the follower has the leader's log.
    pub fn last_index(&self) -> u64 {
        self.prev.index.saturating_add(self.entries.len() as u64)
    }
}

/// An `AppendEntries` that a node has sent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AppendSent {
    /// The recipient.
    pub target: u64,
    /// The request.
    pub request: AppendRequest,
}

/// The response to an `AppendEntries`, without its hints.
#[derive(Default, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AppendResponse {
    /// The term of the follower.
    pub term: u64,
    /// Whether the log matched.
    pub success: bool,
}
