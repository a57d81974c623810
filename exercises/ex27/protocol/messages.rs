//! Entries, requests and responses, as plain data.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::lines;

/// The index and the term of a log entry.
#[derive(Default, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    /// The index.
    pub index: u64,
    /// The term.
    pub term: u64,
}

impl Position {
    /// The position before the first entry.
    pub const START: Self = Self { index: 0, term: 0 };

    /// Returns the position with this index and term.
    pub const fn new(index: u64, term: u64) -> Self {
        Self { index, term }
    }
}

/// A log entry, or the last index, last term and data of a snapshot.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Entry {
    /// The index.
    pub index: u64,
    /// The term.
    pub term: u64,
    /// The byte that the command repeats; 0 if the command is empty or its bytes differ.
    pub value: u8,
    /// The length of the command in bytes.
    pub len: u32,
}

impl Entry {
    /// Returns the entry at `position` whose command is `len` times the byte `value`.
    pub fn new(position: Position, value: u8, len: u32) -> Self {
        Self {
            index: position.index,
            term: position.term,
            value: if len == 0 { 0 } else { value },
            len,
        }
    }

    /// Returns an entry with a command of one byte: in a short log, the term is the command's tens
    /// digit and the index its units digit.
    pub fn numbered(index: u64, term: u64) -> Self {
        let value = index.wrapping_add(term.wrapping_mul(10)) as u8;
        Self::new(Position { index, term }, value, 1)
    }

    /// Returns the entry's index and term.
    pub fn position(&self) -> Position {
        Position::new(self.index, self.term)
    }
}

/// The entries of a log.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entries(pub Vec<Entry>);

/// The `Snapshot` of a manager.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptSnapshot(pub Entry);

/// A `RequestVote`.
#[derive(Default, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct VoteRequest {
    /// The term.
    pub term: u64,
    /// The ID of the candidate.
    pub candidate: u64,
    /// The last entry of the candidate's log.
    pub last: Position,
}

/// A `RequestVoteResponse`.
#[derive(Default, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct VoteResponse {
    /// The voter's term.
    pub term: u64,
    /// Whether the vote was given.
    pub granted: bool,
}

/// An `AppendEntries` request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AppendRequest {
    /// The leader's term.
    pub term: u64,
    /// The entry before the new entries.
    pub prev: Position,
    /// The entries.
    pub entries: Vec<Entry>,
    /// The leader's commit index.
    pub commit: u64,
}

/// An `AppendEntriesResponse`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AppendResponse {
    /// The term.
    pub term: u64,
    /// Whether the log matched.
    pub success: bool,
    /// The last index that matched, or the index to retry.
    pub match_index: Option<u64>,
}

/// A `ConfigChange`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    /// Adds a server.
    Add(u64),
    /// Removes a server.
    Remove(u64),
}

/// A `RaftState`.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Role {
    /// Follows.
    #[default]
    Follower,
    /// Asks for votes.
    Candidate,
    /// Leads.
    Leader,
}

impl fmt::Debug for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{{ index: {}, term: {} }}", self.index, self.term)
    }
}

impl fmt::Debug for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let command = lines::bytes(self.value, self.len);
        write!(
            f,
            "{{ index: {}, term: {}, command: {command} }}",
            self.index, self.term
        )
    }
}

impl fmt::Debug for Entries {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&lines::entries(&self.0))
    }
}

impl fmt::Debug for KeptSnapshot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&lines::snapshot(&self.0))
    }
}

impl fmt::Debug for VoteRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RequestVote")
            .field("term", &self.term)
            .field("candidate_id", &self.candidate)
            .field("last_log_index", &self.last.index)
            .field("last_log_term", &self.last.term)
            .finish()
    }
}

impl fmt::Debug for VoteResponse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RequestVoteResponse")
            .field("term", &self.term)
            .field("vote_granted", &self.granted)
            .finish()
    }
}

impl fmt::Debug for AppendResponse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("AppendEntriesResponse")
            .field("term", &self.term)
            .field("success", &self.success)
            .field("match_index", &self.match_index)
            .finish()
    }
}
