//! RPC messages and the actions returned to the caller.

use std::time::Duration;

use crate::{LogEntry, LogIndex, Term};

/// The name of a node, unique in the cluster.
pub type NodeId = u64;

/// A candidate asks for a vote.
#[derive(Debug, Clone)]
pub struct RequestVoteRequest {
    /// The candidate's term.
    pub term: Term,
    /// The candidate's ID.
    pub candidate_id: NodeId,
    /// The index of its last entry, 0 if it has none.
    pub last_log_index: LogIndex,
    /// The term of its last entry, 0 if it has none.
    pub last_log_term: Term,
}

/// The response to a vote request.
#[derive(Debug, Clone)]
pub struct RequestVoteResponse {
    /// The voter's term, which lets a stale candidate step down.
    pub term: Term,
    /// Whether the vote was granted.
    pub vote_granted: bool,
}

/// A request to replicate entries. Without entries, it is a heartbeat.
#[derive(Debug, Clone)]
pub struct AppendEntriesRequest<C: Clone> {
    /// The leader's term.
    pub term: Term,
    /// The leader's ID.
    pub leader_id: NodeId,
    /// The index of the entry before the new ones.
    pub prev_log_index: LogIndex,
    /// The term of the entry at `prev_log_index`.
    pub prev_log_term: Term,
    /// All of the leader's entries after `prev_log_index`.
    pub entries: Vec<LogEntry<C>>,
    /// The leader's commit index.
    pub leader_commit: LogIndex,
}

/// The response to an append request.
#[derive(Debug, Clone)]
pub struct AppendEntriesResponse {
    /// The follower's term, which lets a stale leader step down.
    pub term: Term,
    /// Whether the follower's log matched and now holds the entries.
    pub success: bool,
    /// On a mismatch, the index to resend from: the first index of the conflicting term, or the
    /// first missing index (end of section 5.3).
    pub conflict_index: Option<LogIndex>,
    /// After a mismatch: the term that the follower has at `prev_log_index`, if it has an entry
    /// there.
    pub conflict_term: Option<Term>,
}

/// An action that the caller must perform.
#[derive(Debug, Clone)]
pub enum RaftOutput<C: Clone> {
    /// Send a request for a vote.
    SendRequestVote {
        /// The recipient.
        target: NodeId,
        /// The request to send.
        request: RequestVoteRequest,
    },
    /// Send entries or a heartbeat.
    SendAppendEntries {
        /// The recipient.
        target: NodeId,
        /// The request to send.
        request: AppendEntriesRequest<C>,
    },
    /// Apply these committed entries to the state machine, in this order.
    ApplyCommands(Vec<LogEntry<C>>),
    /// Reset the election timer: call [`crate::RaftCore::on_election_timeout`] after this delay.
    ScheduleElectionTimeout(Duration),
    /// Reset the heartbeat timer: call [`crate::RaftCore::on_heartbeat_timeout`] after this delay.
    ScheduleHeartbeat(Duration),
}
