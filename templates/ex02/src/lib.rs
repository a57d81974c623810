//! EX02: the core of the Raft algorithm.
//!
//! Replace each `todo!()` and choose the internal structure of [`RaftCore`]. Keep the names and
//! types of this interface; the requirements are in the statement. You may split the code into
//! modules, provided that you re-export everything here.

use std::marker::PhantomData;
use std::time::Duration;

/// A node's ID, unique in the cluster.
pub type NodeId = u64;

/// A term: a period with at most one leader. The first is 1.
pub type Term = u64;

/// A position in the log. The first entry has index 1; 0 is the position before it.
pub type LogIndex = u64;

/// A node's role.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RaftState {
    /// Answers requests, and waits for a leader or a timeout.
    Follower,
    /// Requests votes.
    Candidate,
    /// Decides the order of commands.
    Leader,
}

/// A command in the log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogEntry<C: Clone> {
    /// The term of the leader that appended the entry.
    pub term: Term,
    /// The position in the log.
    pub index: LogIndex,
    /// The command to apply.
    pub command: C,
}

/// A node's configuration.
#[derive(Debug, Clone)]
pub struct RaftConfig {
    /// This node's ID.
    pub node_id: NodeId,
    /// All nodes of the cluster, including this one.
    pub cluster: Vec<NodeId>,
    /// The shortest election timeout, in milliseconds.
    pub election_timeout_min: u64,
    /// The longest election timeout, in milliseconds.
    pub election_timeout_max: u64,
    /// The time between heartbeats, in milliseconds.
    pub heartbeat_interval: u64,
}

/// A candidate's request for a vote.
#[derive(Debug, Clone)]
pub struct RequestVoteRequest {
    /// The candidate's term.
    pub term: Term,
    /// The sender of the request.
    pub candidate_id: NodeId,
    /// The index of the candidate's last entry, or 0 if it has none.
    pub last_log_index: LogIndex,
    /// The term of the candidate's last entry, or 0 if it has none.
    pub last_log_term: Term,
}

/// The response to a vote request.
#[derive(Debug, Clone)]
pub struct RequestVoteResponse {
    /// The responder's current term.
    pub term: Term,
    /// Whether the vote is granted.
    pub vote_granted: bool,
}

/// A leader's request to append entries. Without entries, it is a heartbeat.
#[derive(Debug, Clone)]
pub struct AppendEntriesRequest<C: Clone> {
    /// The leader's term.
    pub term: Term,
    /// The leader's ID.
    pub leader_id: NodeId,
    /// The index of the entry before the new ones.
    pub prev_log_index: LogIndex,
    /// The term of that entry.
    pub prev_log_term: Term,
    /// The new entries, in order and without gaps.
    pub entries: Vec<LogEntry<C>>,
    /// The leader's commit index.
    pub leader_commit: LogIndex,
}

/// The response to a request to append entries.
#[derive(Debug, Clone)]
pub struct AppendEntriesResponse {
    /// The responder's current term.
    pub term: Term,
    /// Whether the log matched.
    pub success: bool,
    /// Optional, after a failure: the index from which the leader should retry.
    pub conflict_index: Option<LogIndex>,
    /// Optional, after a failure: the term of the conflicting entry.
    pub conflict_term: Option<Term>,
}

/// An action that the caller must perform.
#[derive(Debug, Clone)]
pub enum RaftOutput<C: Clone> {
    /// Send a vote request.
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
    /// Apply these committed entries, in this order.
    ApplyCommands(Vec<LogEntry<C>>),
    /// Reset the election timer.
    ScheduleElectionTimeout(Duration),
    /// Schedule the next heartbeat.
    ScheduleHeartbeat(Duration),
}

/// A node of a Raft cluster: only the logic, without network, disk or clock.
pub struct RaftCore<C: Clone> {
    // Your choice: role, term, vote, log, ... This field exists only to use `C`.
    unused: PhantomData<C>,
}

impl<C: Clone + PartialEq> RaftCore<C> {
    /// Creates a follower in term 0 with an empty log (R1).
    pub fn new(config: RaftConfig) -> Self {
        todo!("new {config:?}")
    }

    /// Returns the current role (R1).
    pub fn state(&self) -> RaftState {
        todo!("state {:?}", self.unused)
    }

    /// Returns the current term (R1).
    pub fn current_term(&self) -> Term {
        todo!()
    }

    /// Returns the leader of the current term, if known (R5).
    pub fn leader_id(&self) -> Option<NodeId> {
        todo!()
    }

    /// Returns the index of the last committed entry (R6, R8).
    pub fn commit_index(&self) -> LogIndex {
        todo!()
    }

    /// Handles an election timeout: becomes a candidate in the next term (R2).
    pub fn on_election_timeout(&mut self) -> Vec<RaftOutput<C>> {
        todo!()
    }

    /// Handles a heartbeat timeout: a leader sends each node the entries that it lacks (R7).
    pub fn on_heartbeat_timeout(&mut self) -> Vec<RaftOutput<C>> {
        todo!()
    }

    /// Handles a vote request (R3).
    pub fn handle_request_vote(&mut self, request: RequestVoteRequest) -> (RequestVoteResponse, Vec<RaftOutput<C>>) {
        todo!("handle_request_vote {request:?}")
    }

    /// Handles a node's response to a vote request (R4).
    pub fn handle_request_vote_response(&mut self, from: NodeId, response: RequestVoteResponse) -> Vec<RaftOutput<C>> {
        todo!("handle_request_vote_response {from} {response:?}")
    }

    /// Handles a leader's entries or heartbeat (R5, R6).
    pub fn handle_append_entries(
        &mut self,
        request: AppendEntriesRequest<C>,
    ) -> (AppendEntriesResponse, Vec<RaftOutput<C>>) {
        todo!("handle_append_entries of term {}", request.term)
    }

    /// Handles a node's response to a request to append entries (R7, R8).
    pub fn handle_append_entries_response(
        &mut self,
        from: NodeId,
        response: AppendEntriesResponse,
    ) -> Vec<RaftOutput<C>> {
        todo!("handle_append_entries_response {from} {response:?}")
    }

    /// Appends a command to a leader's log and returns its index, or `None` if this node is not the
    /// leader (R7).
    pub fn propose(&mut self, command: C) -> Option<LogIndex> {
        let _ = command;
        todo!()
    }

    /// Returns whether the entry at this index is committed (R6).
    pub fn is_committed(&self, index: LogIndex) -> bool {
        todo!("is_committed {index}")
    }

    /// Returns the whole log.
    pub fn log(&self) -> &[LogEntry<C>] {
        todo!()
    }
}
