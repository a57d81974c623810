//! The RPC messages (Raft paper, figure 2).

/// A command with its term and log index.
#[derive(Debug, Clone)]
pub struct LogEntry {
    /// The term of the leader that appended it.
    pub term: u64,
    /// Its position, from 1.
    pub index: u64,
    /// The command for the state machine.
    pub command: Vec<u8>,
}

/// A candidate asks for a vote.
#[derive(Debug, Clone)]
pub struct RequestVote {
    /// The candidate's term.
    pub term: u64,
    /// The candidate.
    pub candidate_id: u64,
    /// The index of its last entry, 0 if it has none.
    pub last_log_index: u64,
    /// The term of its last entry, 0 if it has none.
    pub last_log_term: u64,
}

/// The answer to a candidate.
#[derive(Debug, Clone)]
pub struct RequestVoteResponse {
    /// The voter's term.
    pub term: u64,
    /// Whether the vote is given.
    pub vote_granted: bool,
}

/// A leader's request to append entries. With no entries, it is a heartbeat.
#[derive(Debug, Clone)]
pub struct AppendEntries {
    /// The leader's term.
    pub term: u64,
    /// The leader.
    pub leader_id: u64,
    /// The index of the entry before the new ones, 0 if they are the first.
    pub prev_log_index: u64,
    /// The term of the entry at `prev_log_index`, or 0 if there is none.
    pub prev_log_term: u64,
    /// The entries to append, with consecutive indices.
    pub entries: Vec<LogEntry>,
    /// The leader's commit index.
    pub leader_commit: u64,
}

/// The answer to a leader.
#[derive(Debug, Clone)]
pub struct AppendEntriesResponse {
    /// The highest term that the follower knows.
    pub term: u64,
    /// Whether its log agrees with the leader's up to the last of the new entries.
    pub success: bool,
    /// On success, the last index known to match. On a log mismatch, the `prev_log_index` to try
    /// next. `None` for a stale request.
    pub match_index: Option<u64>,
}
