//! EX27: the mechanisms of Raft, one by one.
//!
//! Replace each `todo!()` and choose the internal structure of the types. Do not change the names
//! and types of this interface. The requirements are in the statement. You may split the code into
//! several modules, provided that you re-export everything here.

use std::collections::HashSet;

/// The role of a node in a term.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RaftState {
    /// Responds to leaders and candidates.
    Follower,
    /// Requests votes.
    Candidate,
    /// Has been elected.
    Leader,
}

/// A candidate's request for a vote.
#[derive(Debug, Clone)]
pub struct RequestVote {
    /// The candidate's term.
    pub term: u64,
    /// The candidate.
    pub candidate_id: u64,
    /// The index of its last entry.
    pub last_log_index: u64,
    /// The term of its last entry.
    pub last_log_term: u64,
}

/// The response to a candidate.
#[derive(Debug, Clone)]
pub struct RequestVoteResponse {
    /// The responder's term.
    pub term: u64,
    /// Whether the vote is granted.
    pub vote_granted: bool,
}

/// The election state of a node.
#[derive(Debug)]
pub struct RaftElection {}

impl RaftElection {
    /// Creates a follower in term 0 with an empty log.
    #[must_use]
    pub fn new(node_id: u64, cluster_size: usize) -> Self {
        let _ = (node_id, cluster_size);
        todo!()
    }

    /// Returns the role.
    #[must_use]
    pub fn state(&self) -> RaftState {
        todo!()
    }

    /// Returns the term.
    #[must_use]
    pub fn current_term(&self) -> u64 {
        todo!()
    }

    /// Starts an election once the timeout has expired. Returns the request to send to all other
    /// nodes.
    pub fn start_election(&mut self) -> RequestVote {
        todo!()
    }

    /// Handles a candidate's request for this node's vote.
    pub fn handle_request_vote(&mut self, request: &RequestVote) -> RequestVoteResponse {
        let _ = request;
        todo!()
    }

    /// Handles a response to this candidate. Returns `true` if it wins the election.
    pub fn handle_vote_response(&mut self, from: u64, response: &RequestVoteResponse) -> bool {
        let _ = (from, response);
        todo!()
    }
}

/// A command and its position in the log.
#[derive(Debug, Clone)]
pub struct LogEntry {
    /// The term of the leader that appended it.
    pub term: u64,
    /// Its index, starting at 1.
    pub index: u64,
    /// The command for the state machine.
    pub command: Vec<u8>,
}

/// Entries sent by a leader. A request without entries is a heartbeat.
#[derive(Debug, Clone)]
pub struct AppendEntries {
    /// The leader's term.
    pub term: u64,
    /// The leader.
    pub leader_id: u64,
    /// The index of the entry that precedes the new ones.
    pub prev_log_index: u64,
    /// The term of that entry.
    pub prev_log_term: u64,
    /// The new entries, in order and without gaps.
    pub entries: Vec<LogEntry>,
    /// The leader's commit index.
    pub leader_commit: u64,
}

/// The response to a leader.
#[derive(Debug, Clone)]
pub struct AppendEntriesResponse {
    /// The highest known term.
    pub term: u64,
    /// Whether the logs match up to the last new entry.
    pub success: bool,
    /// The index of that entry or, after a failure, the index from which to retry.
    pub match_index: Option<u64>,
}

/// The log of a node.
#[derive(Debug, Default)]
pub struct RaftLog {}

impl RaftLog {
    /// Creates an empty log.
    #[must_use]
    pub fn new() -> Self {
        todo!()
    }

    /// Returns the entries that no snapshot covers.
    #[must_use]
    pub fn entries(&self) -> &[LogEntry] {
        todo!()
    }

    /// Returns the index of the last committed entry, or 0 if there is none.
    #[must_use]
    pub fn commit_index(&self) -> u64 {
        todo!()
    }

    /// Appends a command from the leader of `term` and returns its index.
    pub fn append(&mut self, term: u64, command: Vec<u8>) -> u64 {
        let _ = (term, command);
        todo!()
    }

    /// Handles entries from a leader. `current_term` is the term of this node.
    pub fn handle_append_entries(&mut self, request: &AppendEntries, current_term: u64) -> AppendEntriesResponse {
        let _ = (request, current_term);
        todo!()
    }
}

/// The state of the state machine after an entry.
#[derive(Debug, Clone)]
pub struct Snapshot {
    /// The index of that entry.
    pub last_included_index: u64,
    /// The term of that entry.
    pub last_included_term: u64,
    /// The state.
    pub data: Vec<u8>,
}

/// Keeps the latest snapshot of a node.
#[derive(Debug)]
pub struct SnapshotManager {}

impl SnapshotManager {
    /// Creates a manager with no snapshot. One is due once the log has `threshold` entries.
    #[must_use]
    pub fn new(threshold: usize) -> Self {
        let _ = threshold;
        todo!()
    }

    /// Returns the latest snapshot.
    #[must_use]
    pub fn snapshot(&self) -> Option<&Snapshot> {
        todo!()
    }

    /// Replaces the entries of a log with the resulting state, if there are enough of them.
    pub fn create_snapshot(&mut self, log: &mut RaftLog, state_data: Vec<u8>) {
        let _ = (log, state_data);
        todo!()
    }

    /// Accepts a snapshot from the leader.
    pub fn install_snapshot(&mut self, snapshot: Snapshot) {
        let _ = snapshot;
        todo!()
    }
}

/// A membership change.
#[derive(Debug, Clone)]
pub enum ConfigChange {
    /// This server joins.
    AddServer(u64),
    /// This server leaves.
    RemoveServer(u64),
}

/// The voting servers, now and after a change.
#[derive(Debug)]
pub struct MembershipManager {}

impl MembershipManager {
    /// Creates a cluster of these servers.
    #[must_use]
    pub fn new(initial: HashSet<u64>) -> Self {
        let _ = initial;
        todo!()
    }

    /// Returns the servers; during a change, those of the old configuration.
    #[must_use]
    pub fn current_config(&self) -> &HashSet<u64> {
        todo!()
    }

    /// Returns whether a change is in progress.
    #[must_use]
    pub fn joint_consensus(&self) -> bool {
        todo!()
    }

    /// Starts a change. Returns `false` if it is rejected.
    pub fn start_change(&mut self, change: ConfigChange) -> bool {
        let _ = change;
        todo!()
    }

    /// Completes the change.
    pub fn commit_change(&mut self) {
        todo!()
    }
}

/// A comparison of Raft and Paxos.
#[derive(Debug)]
pub struct RaftVsPaxos;

impl RaftVsPaxos {
    /// Returns the differences as (topic, Raft, Paxos).
    #[must_use]
    pub fn differences() -> Vec<(&'static str, &'static str, &'static str)> {
        todo!()
    }

    /// Returns advice on when to choose which.
    #[must_use]
    pub fn recommendations() -> Vec<&'static str> {
        todo!()
    }
}

// Extensions. The statement says whether they count.

impl RaftElection {
    /// Records that the log now ends with this entry.
    pub fn update_log(&mut self, last_log_index: u64, last_log_term: u64) {
        let _ = (last_log_index, last_log_term);
        todo!()
    }
}

impl RaftLog {
    /// Replaces the entries covered by a snapshot from the leader.
    pub fn restore(&mut self, snapshot: &Snapshot) {
        let _ = snapshot;
        todo!()
    }
}

impl MembershipManager {
    /// Returns whether these servers form a quorum.
    #[must_use]
    pub fn has_quorum(&self, servers: &HashSet<u64>) -> bool {
        let _ = servers;
        todo!()
    }
}
