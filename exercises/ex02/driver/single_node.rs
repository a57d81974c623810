//! A node that receives scripted messages.

use ex02::{
    AppendEntriesRequest, AppendEntriesResponse, RaftCore, RaftOutput, RequestVoteRequest, RequestVoteResponse,
};
use ex02_protocol::{AppendRequest, AppendResponse, Config, Peer, Position, Role, VoteResponse};

use super::convert;

/// A node, and the results of its last calls.
pub(super) struct SingleNode {
    pub(super) core: RaftCore<u32>,
    /// The IDs of all nodes. The statement leaves open what a response of another node does.
    cluster: Vec<u64>,
    /// The outputs of the last call.
    pub(super) outputs: Vec<RaftOutput<u32>>,
}

impl SingleNode {
    pub(super) fn new(config: Config) -> Self {
        Self {
            cluster: config.cluster.clone(),
            core: RaftCore::new(convert::raft_config(config)),
            outputs: Vec::new(),
        }
    }

    /// Fires the election timer, unless the node leads: a leader has no such timer.
    pub(super) fn fire_election_timer(&mut self) {
        if convert::role(self.core.state()) != Role::Leader {
            self.outputs = self.core.on_election_timeout();
        }
    }

    /// Delivers the vote request of a candidate whose log ends at `last`.
    pub(super) fn receive_vote_request(&mut self, from: Peer, term: u64, last: Position) -> VoteResponse {
        let (response, outputs) = self.core.handle_request_vote(RequestVoteRequest {
            term,
            candidate_id: from,
            last_log_index: last.index,
            last_log_term: last.term,
        });

        self.outputs = outputs;
        VoteResponse {
            term: response.term,
            granted: response.vote_granted,
        }
    }

    /// Delivers the response to a vote request, if its sender belongs to the cluster.
    pub(super) fn receive_vote_response(&mut self, from: Peer, term: u64, vote_granted: bool) {
        if self.cluster.contains(&from) {
            let response = RequestVoteResponse { term, vote_granted };
            self.outputs = self.core.handle_request_vote_response(from, response);
        }
    }

    /// Delivers an `AppendEntries`.
    pub(super) fn receive_append(&mut self, request: AppendRequest) -> AppendResponse {
        let (response, outputs) = self.core.handle_append_entries(AppendEntriesRequest {
            term: request.term,
            leader_id: request.leader,
            prev_log_index: request.prev.index,
            prev_log_term: request.prev.term,
            entries: convert::log_entries(&request.entries),
            leader_commit: request.commit,
        });

        self.outputs = outputs;
        AppendResponse {
            term: response.term,
            success: response.success,
        }
    }

    /// Delivers the response to an `AppendEntries`, if its sender belongs to the cluster.
    pub(super) fn receive_append_response(&mut self, from: Peer, term: u64, success: bool) {
        if self.cluster.contains(&from) {
            let response = response_without_hints(term, success);
            self.outputs = self.core.handle_append_entries_response(from, response);
        }
    }

    /// Fires the heartbeat timer and delivers the success of `follower`, if the follower belongs to
    /// the cluster. Repeats both calls for each entry, and keeps all outputs.
    pub(super) fn replicate_to(&mut self, follower: Peer) {
        if !self.cluster.contains(&follower) {
            return;
        }

        self.outputs.clear();
        for _ in 0..=self.core.log().len() {
            self.outputs.extend(self.core.on_heartbeat_timeout());

            let success = response_without_hints(self.core.current_term(), true);
            self.outputs
                .extend(self.core.handle_append_entries_response(follower, success));
        }
    }
}

fn response_without_hints(term: u64, success: bool) -> AppendEntriesResponse {
    AppendEntriesResponse {
        term,
        success,
        conflict_index: None,
        conflict_term: None,
    }
}
