//! Calls to a single node that are observed together with its state.

use serde::{Deserialize, Serialize};

use crate::{AppendRequest, AppendSent, Entry, History, Part, Peer, Position, Role, Slot, VoteSent};

/// A call that may change a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the fields are those of the messages")]
pub enum Call {
    /// `on_election_timeout`, unless the node leads.
    ElectionTimeout,
    /// `on_heartbeat_timeout`.
    HeartbeatTimeout,
    /// `handle_request_vote`.
    RequestVote { from: Peer, term: u64, last: Position },
    /// `handle_request_vote_response`, unless it grants a vote in a term in which the node has not stood.
    VoteResponse { from: Peer, term: u64, granted: bool },
    /// `handle_append_entries` with part of a leader's log in the node's [`History`].
    Append(Part),
    /// `handle_append_entries` with an explicit request.
    Deliver(AppendRequest),
    /// `handle_append_entries_response`, as in the step `append_response`.
    AppendResponse { from: Peer, term: u64, success: bool },
    /// `handle_append_entries_response` with a success of the node's current term.
    Acknowledge { from: Peer },
    /// `propose`, `count` times.
    Propose { value: u32, count: u32 },
}

impl Call {
    /// Returns the `AppendEntries` that this call delivers to the node in `slot`, if any.
    pub fn request(&self, slot: Slot) -> Option<AppendRequest> {
        match self {
            Self::Append(part) => Some(History::of(slot).request(*part)),
            Self::Deliver(request) => Some(request.clone()),
            _ => None,
        }
    }
}

/// A method that the steps `inspect` and the steps of a cluster call only to report a node's state.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Getter {
    /// `state`, which a cluster always calls.
    State,
    /// `commit_index`.
    CommitIndex,
    /// `log`, which a cluster calls only after the step `watch_logs`.
    Log,
}

impl Getter {
    /// Returns the name of the method.
    pub fn method(self) -> &'static str {
        match self {
            Self::State => "state",
            Self::CommitIndex => "commit_index",
            Self::Log => "log",
        }
    }
}

/// The return value of a call, apart from its outputs.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// The call returns only outputs.
    #[default]
    Nothing,
    /// `vote_granted`.
    Vote(bool),
    /// `success`.
    Append(bool),
    /// The number of proposals that returned an index.
    Proposals(u32),
}

/// The results of a call and the state after it. The default describes a new node.
#[derive(Default, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Observation {
    /// The return value.
    pub reply: Reply,
    /// The role.
    pub role: Role,
    /// The current term.
    pub term: u64,
    /// The commit index.
    pub commit: u64,
    /// The whole log.
    pub log: Vec<Entry>,
    /// Whether the log differs from the log of the previous observation. Reports show only new logs.
    pub is_log_new: bool,
    /// The entries of `ApplyCommands`.
    pub applied: Vec<Entry>,
    /// The vote requests that were sent.
    pub vote_requests: Vec<VoteSent>,
    /// The appends that were sent, in order for each target.
    pub appends: Vec<AppendSent>,
    /// Whether the call returned a `ScheduleElectionTimeout`.
    pub sets_election_timer: bool,
    /// Whether the call returned a `ScheduleHeartbeat`.
    pub sets_heartbeat_timer: bool,
}
