//! A node assembled from the components, as the statement describes.
//!
//! The exercise has no component for the leader's side of replication, so this module tracks
//! followers and decides when to commit.

use ex27::{AppendEntries, RaftElection, RaftLog, RequestVoteResponse, Snapshot, SnapshotManager};
use ex27_protocol::{NodeIndex, NodeState, Position, Role};
use runner::sorting::sort;

use super::convert::{end_of, to_entry, to_role};
use super::messages::{Outcome, Request, Response};

/// The most calls of `apply_committed` in a row, for a log that hands out its entries in pages.
const MAX_PAGES: usize = 64;

/// A node of the cluster.
pub(super) struct Node {
    /// The ID minus one.
    index: usize,
    cluster_size: usize,
    election: RaftElection,
    log: RaftLog,
    snapshots: SnapshotManager,
    /// The state machine: the commands that were applied.
    applied: Vec<u8>,
    /// The replication progress of each node, while this node leads.
    progress: Vec<Progress>,
}

/// A leader's knowledge of a follower's log.
#[derive(Clone, Copy)]
struct Progress {
    /// The `prev_log_index` of the next request.
    next_prev: u64,
    /// The last index known to match.
    matched: u64,
    /// Whether `next_prev` is not yet known to match. Until then, requests carry no entries.
    is_probing: bool,
}

impl Progress {
    /// Records a follower's response. After a rejection, the next request starts at least one entry
    /// earlier, but never before an index that is known to match.
    fn record(&mut self, outcome: Outcome) {
        match outcome {
            Outcome::Matched(index) => {
                self.matched = self.matched.max(index);
                self.next_prev = self.matched;
                self.is_probing = false;
            }
            Outcome::Retry(hint) => {
                let earlier = hint.min(self.next_prev.saturating_sub(1));
                self.next_prev = earlier.max(self.matched);
                self.is_probing = true;
            }
        }
    }
}

impl Node {
    pub(super) fn new(index: usize, cluster_size: usize) -> Self {
        Self {
            index,
            cluster_size,
            election: RaftElection::new(index as u64 + 1, cluster_size),
            log: RaftLog::new(),
            snapshots: SnapshotManager::new(1),
            applied: Vec::new(),
            progress: Vec::new(),
        }
    }

    pub(super) fn leads(&self) -> bool {
        to_role(self.election.state()) == Role::Leader
    }

    /// Returns the state that the judge observes.
    pub(super) fn state(&self) -> NodeState {
        NodeState {
            node: self.index as NodeIndex,
            role: to_role(self.election.state()),
            term: self.election.current_term(),
            commit: self.log.commit_index(),
            entries: self.log.entries().iter().map(to_entry).collect(),
            applied: self.applied.clone(),
        }
    }

    /// Starts an election, and returns the request for the other nodes.
    pub(super) fn start_election(&mut self) -> Request {
        let request = self.election.start_election();
        if self.leads() {
            self.reset_progress();
        }
        Request::Vote(request)
    }

    /// Appends a command, if this node leads.
    pub(super) fn take_command(&mut self, command: u8) {
        if self.leads() {
            self.log.append(self.election.current_term(), vec![command]);
            self.commit_what_a_majority_holds();
        }
    }

    /// Makes a snapshot of the state machine, if the whole log is committed.
    pub(super) fn take_snapshot(&mut self) {
        if self.last_position().index <= self.log.commit_index() {
            self.snapshots.create_snapshot(&mut self.log, self.applied.clone());
        }
        self.after_log_change();
    }

    /// Returns the position of the last entry, which may be in the snapshot.
    pub(super) fn last_position(&self) -> Position {
        match self.log.entries().last() {
            Some(last) => Position::new(last.index, last.term),
            None => self.snapshot_end(),
        }
    }

    /// Returns the next request for a follower, if this node leads. Compacted entries can only be
    /// sent as a snapshot.
    pub(super) fn next_request(&self, follower: usize) -> Option<Request> {
        if !self.leads() {
            return None;
        }
        let progress = self.progress.get(follower)?;
        let term = self.election.current_term();

        let first_in_log = match self.log.entries().first() {
            Some(first) => first.index,
            None => self.snapshot_end().index + 1,
        };
        let has_next_entries = progress.next_prev + 1 >= first_in_log;

        if has_next_entries && let Some(prev_log_term) = self.term_at(progress.next_prev) {
            let mut request = self.heartbeat(Position::new(progress.next_prev, prev_log_term));
            if !progress.is_probing {
                let later_entries = self
                    .log
                    .entries()
                    .iter()
                    .filter(|entry| entry.index > progress.next_prev);
                request.entries = later_entries.cloned().collect();
            }
            return Some(Request::Append(request));
        }

        let snapshot = self.snapshots.snapshot()?.clone();
        Some(Request::Install { term, snapshot })
    }

    /// Returns whether a follower is known to have this node's whole log.
    pub(super) fn is_matched_by(&self, follower: usize) -> bool {
        let last_index = self.last_position().index;
        self.progress
            .get(follower)
            .is_none_or(|progress| progress.matched == last_index)
    }

    pub(super) fn handle_request(&mut self, request: Request) -> Response {
        match request {
            Request::Vote(request) => {
                let response = self.election.handle_request_vote(&request);
                Response::Vote {
                    term: response.term,
                    granted: response.vote_granted,
                }
            }
            Request::Append(request) => self.handle_append(&request),
            Request::Install { term, snapshot } => self.handle_snapshot(term, snapshot),
        }
    }

    /// Handles a response of the node with the index `from`.
    pub(super) fn handle_response(&mut self, from: usize, response: Response) {
        match response {
            Response::Vote { term, granted } => {
                let response = RequestVoteResponse {
                    term,
                    vote_granted: granted,
                };
                let was_leader = self.leads();
                self.election.handle_vote_response(from as u64 + 1, &response);
                if !was_leader && self.leads() {
                    self.reset_progress();
                }
            }
            Response::Log {
                request_term,
                term,
                outcome,
            } => {
                self.election.observe_term(term);
                let leads_that_term = self.leads() && request_term == self.election.current_term();
                if leads_that_term && let Some(progress) = self.progress.get_mut(from) {
                    progress.record(outcome);
                    self.commit_what_a_majority_holds();
                }
            }
        }
    }

    /// Passes a leader's request to the election and to the log. If the log gives no `match_index`,
    /// the response has the index that a leader would assume.
    fn handle_append(&mut self, request: &AppendEntries) -> Response {
        self.election.observe_leader(request.term);
        let response = self.log.handle_append_entries(request, self.election.current_term());
        self.after_log_change();

        let outcome = if response.success {
            let last_sent = request.prev_log_index.saturating_add(request.entries.len() as u64);
            Outcome::Matched(response.match_index.unwrap_or(last_sent))
        } else {
            let one_back = request.prev_log_index.saturating_sub(1);
            Outcome::Retry(response.match_index.unwrap_or(one_back))
        };
        Response::Log {
            request_term: request.term,
            term: response.term,
            outcome,
        }
    }

    /// Installs a leader's snapshot, unless the leader's term is stale.
    fn handle_snapshot(&mut self, request_term: u64, snapshot: Snapshot) -> Response {
        let last_index = snapshot.last_included_index;

        let is_current_leader = self.election.observe_leader(request_term);
        if is_current_leader {
            if self.log.commit_index() < last_index {
                self.applied.clone_from(&snapshot.data);
            }
            self.log.restore(&snapshot);
            self.snapshots.install_snapshot(snapshot);
        }
        self.after_log_change();

        Response::Log {
            request_term,
            term: self.election.current_term(),
            outcome: Outcome::Matched(last_index),
        }
    }

    /// Makes a new leader probe each follower, starting at the end of the leader's log.
    fn reset_progress(&mut self) {
        let unknown = Progress {
            next_prev: self.last_position().index,
            matched: 0,
            is_probing: true,
        };
        self.progress = vec![unknown; self.cluster_size];
    }

    /// Returns the position of the last entry that the snapshot covers, or the start of the log.
    fn snapshot_end(&self) -> Position {
        self.snapshots.snapshot().map_or(Position::START, end_of)
    }

    /// Returns the term of an entry that is in the log, or is the last of the snapshot. Index 0 has
    /// term 0.
    fn term_at(&self, index: u64) -> Option<u64> {
        if let Some(entry) = self.log.entries().iter().find(|entry| entry.index == index) {
            return Some(entry.term);
        }

        let snapshot_end = self.snapshot_end();
        if index == snapshot_end.index {
            return Some(snapshot_end.term);
        }
        (index == 0).then_some(0)
    }

    /// Returns this leader's request without entries, whose previous entry is at `prev`.
    fn heartbeat(&self, prev: Position) -> AppendEntries {
        AppendEntries {
            term: self.election.current_term(),
            leader_id: self.index as u64 + 1,
            prev_log_index: prev.index,
            prev_log_term: prev.term,
            entries: Vec::new(),
            leader_commit: self.log.commit_index(),
        }
    }

    /// Applies the newly committed entries, and reports the end of the log to the election.
    fn after_log_change(&mut self) {
        for _ in 0..MAX_PAGES {
            let page = self.log.apply_committed();
            for entry in &page {
                self.applied.push(to_entry(entry).value);
            }

            let has_applied_all = self.applied.len() as u64 >= self.log.commit_index();
            if page.is_empty() || has_applied_all {
                break;
            }
        }

        let last = self.last_position();
        self.election.update_log(last.index, last.term);
    }

    /// Returns the highest index that more than half of the nodes are known to hold.
    fn majority_index(&self) -> u64 {
        let mut held: Vec<u64> = self.progress.iter().map(|progress| progress.matched).collect();
        if let Some(own) = held.get_mut(self.index) {
            *own = self.last_position().index;
        }
        sort(&mut held);

        let lower_median = held.len().saturating_sub(1) / 2;
        held.get(lower_median).copied().unwrap_or(0)
    }

    /// Commits the entries that a majority holds, if the last of these entries is of the current
    /// term (figure 8 of the Raft paper).
    fn commit_what_a_majority_holds(&mut self) {
        let index = self.majority_index();
        let term = self.election.current_term();

        if index > self.log.commit_index() && self.term_at(index) == Some(term) {
            let mut request = self.heartbeat(Position::new(index, term));
            request.leader_commit = index;
            self.log.handle_append_entries(&request, term);
        }
        self.after_log_change();
    }
}
