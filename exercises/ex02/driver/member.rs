//! A node of the simulated cluster, and the messages that such nodes exchange.

use ex02::{
    AppendEntriesRequest, AppendEntriesResponse, RaftCore, RaftOutput, RequestVoteRequest, RequestVoteResponse,
};
use ex02_protocol::{Config, Entry, NodeIndex, NodeState, NodeUpdate, Reported, Role};
use runner::collections::VecMap;

use super::convert;

/// A message between two members.
pub(super) enum Message {
    VoteRequest(RequestVoteRequest),
    VoteResponse(RequestVoteResponse),
    AppendRequest(AppendEntriesRequest<u32>, Stamp),
    /// Carries the stamp of the request that it answers.
    AppendResponse(AppendEntriesResponse, Stamp),
}

/// The counters of a leader when it sent an `AppendEntries`. The response is outdated once either
/// counter has grown.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Stamp {
    /// The number of `AppendEntries` to the same follower.
    appends: u64,
    proposals: u64,
}

/// Returns the label of a message in a diagram.
pub(super) fn label(message: &Message) -> String {
    match message {
        Message::VoteRequest(request) => format!("RequestVote t{}", request.term),
        Message::VoteResponse(response) if response.vote_granted => format!("vote granted t{}", response.term),
        Message::VoteResponse(response) => format!("vote refused t{}", response.term),
        Message::AppendRequest(request, _) => {
            let entries = label_entries(&convert::entries(&request.entries));
            format!("Append t{} after {} {entries}", request.term, request.prev_log_index)
        }
        Message::AppendResponse(response, _) if response.success => format!("success t{}", response.term),
        Message::AppendResponse(response, _) => format!("failure t{}", response.term),
    }
}

/// Lists entries in the short notation of diagrams, as in `[1:t2=7]`.
fn label_entries(entries: &[Entry]) -> String {
    let mut labels = Vec::new();
    for Entry { index, term, value } in entries {
        labels.push(format!("{index}:t{term}={value}"));
    }
    format!("[{}]", labels.join(", "))
}

/// A node of the cluster, with its counters.
pub(super) struct Member {
    pub(super) core: RaftCore<u32>,
    /// Returns no entries before the step `watch_logs`, so that a cluster runs without `log`.
    pub(super) read_log: fn(&RaftCore<u32>) -> Vec<Entry>,
    pub(super) reports_commit_index: bool,
    /// The entries that the node has applied since the last report.
    pub(super) newly_applied: Vec<Entry>,
    reported: Reported,
    /// The number of commands that were proposed to the node.
    proposals: u64,
    /// The number of `AppendEntries` that the node has sent to each other node.
    appends: VecMap<NodeIndex, u64>,
}

impl Member {
    pub(super) fn new(config: Config) -> Self {
        Self {
            core: RaftCore::new(convert::raft_config(config)),
            read_log: |_| Vec::new(),
            reports_commit_index: true,
            newly_applied: Vec::new(),
            reported: Reported::default(),
            proposals: 0,
            appends: VecMap::new(),
        }
    }

    pub(super) fn role(&self) -> Role {
        convert::role(self.core.state())
    }

    /// Returns the state of the node in a diagram.
    pub(super) fn describe(&self) -> String {
        let NodeState { role, term, commit } = self.state();
        let log = (self.read_log)(&self.core);

        if log.is_empty() && commit == 0 {
            format!("{role:?} t{term}")
        } else if log.is_empty() {
            // The log is not read before the step `watch_logs`, so `[]` could be untrue.
            format!("{role:?} t{term} commit={commit}")
        } else {
            format!("{role:?} t{term} {} commit={commit}", label_entries(&log))
        }
    }

    fn state(&self) -> NodeState {
        NodeState {
            role: self.role(),
            term: self.core.current_term(),
            commit: if self.reports_commit_index {
                self.commit_index()
            } else {
                0
            },
        }
    }

    /// A separate function, so that `state` still compiles if the submission lacks this method.
    fn commit_index(&self) -> u64 {
        self.core.commit_index()
    }

    /// Proposes a command, and returns its index if the node accepts the command.
    pub(super) fn propose(&mut self, value: u32) -> Option<u64> {
        self.proposals += 1;
        self.core.propose(value)
    }

    /// Counts a new `AppendEntries` to `follower`, and returns the stamp of that request.
    pub(super) fn stamp_append(&mut self, follower: NodeIndex) -> Stamp {
        *self.appends.entry(follower).or_default() += 1;
        self.current_stamp(follower)
    }

    /// Returns the stamp that a response of `follower` has unless the response is outdated.
    pub(super) fn current_stamp(&self, follower: NodeIndex) -> Stamp {
        Stamp {
            appends: self.appends.get(&follower).copied().unwrap_or(0),
            proposals: self.proposals,
        }
    }

    /// Records the entries to apply among `outputs`.
    pub(super) fn record(&mut self, outputs: &[RaftOutput<u32>]) {
        self.newly_applied.extend(convert::applied_entries(outputs));
    }

    /// Returns the changes since the last report, if any. `node` is the index of this member.
    pub(super) fn report(&mut self, node: NodeIndex) -> Option<NodeUpdate> {
        let state = self.state();
        let log = (self.read_log)(&self.core);
        let applied = std::mem::take(&mut self.newly_applied);
        self.reported.update(node, state, log, applied)
    }
}
