//! A node that receives scripted messages.

use ex02::{
    AppendEntriesRequest, AppendEntriesResponse, RaftCore, RaftOutput, RequestVoteRequest, RequestVoteResponse,
};
use ex02_protocol::{AppendRequest, Config, Entry, Peer, Position, Role, VoteResponse};
use runner::collections::VecMap;

use super::convert;

/// A node, and the results of its last calls.
pub(super) struct SingleNode {
    pub(super) core: RaftCore<u32>,
    config: Config,
    /// The number of commands that were proposed to the node.
    pub(super) proposals: usize,
    /// The index that the last proposal got.
    pub(super) last_proposed: Option<u64>,
    /// Whether the node has received a response to a vote request, without which no node leads.
    may_lead: bool,
    /// The terms in which a step `inspect` has made the node a candidate.
    pub(super) campaigns: Vec<u64>,
    /// The latest unanswered heartbeat or retry to each follower.
    requests: VecMap<Peer, AppendRequest>,
    /// The log after the last step `inspect`.
    pub(super) observed_log: Vec<Entry>,
    /// The outputs of the last call.
    pub(super) outputs: Vec<RaftOutput<u32>>,
}

impl SingleNode {
    pub(super) fn new(config: Config) -> Self {
        Self {
            config: config.clone(),
            proposals: 0,
            last_proposed: None,
            may_lead: false,
            campaigns: Vec::new(),
            requests: VecMap::new(),
            core: RaftCore::new(convert::raft_config(config)),
            observed_log: Vec::new(),
            outputs: Vec::new(),
        }
    }

    /// Returns whether the node leads. Calls `state` only if the node may lead, so that the checks of
    /// followers and candidates do not need that method.
    fn is_leader(&self) -> bool {
        self.may_lead && self.role() == Role::Leader
    }

    fn role(&self) -> Role {
        convert::role(self.core.state())
    }

    /// Fires the election timer, unless the node leads: a leader has no such timer.
    pub(super) fn fire_election_timer(&mut self) {
        if !self.is_leader() {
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
        if self.config.cluster.contains(&from) {
            self.may_lead = true;

            let response = RequestVoteResponse { term, vote_granted };
            self.outputs = self.core.handle_request_vote_response(from, response);
        }
    }

    /// Delivers an `AppendEntries`.
    pub(super) fn receive_append(&mut self, request: AppendRequest) -> AppendEntriesResponse {
        let (response, outputs) = self.core.handle_append_entries(AppendEntriesRequest {
            term: request.term,
            leader_id: request.leader,
            prev_log_index: request.prev.index,
            prev_log_term: request.prev.term,
            entries: convert::log_entries(&request.entries),
            leader_commit: request.commit,
        });

        self.outputs = outputs;
        response
    }

    pub(super) fn fire_heartbeat_timer(&mut self) {
        self.outputs = self.core.on_heartbeat_timeout();
        self.record_requests();
    }

    fn record_requests(&mut self) {
        for sent in convert::appends_sent(&self.outputs) {
            self.requests.insert(sent.target, sent.request);
        }
    }

    /// Delivers the response to an `AppendEntries`, if its sender belongs to the cluster. The leader
    /// of `term` may read the hints, so a follower of the submission writes that leader's response.
    pub(super) fn receive_append_response(&mut self, from: Peer, term: u64, success: bool) {
        let response = if self.is_leader() && self.core.current_term() == term {
            self.ask_follower(from, term, success)
        } else {
            Some(response_without_hints(term, success))
        };

        self.outputs.clear();
        if let Some(response) = response
            && self.config.cluster.contains(&from)
        {
            self.outputs = self.core.handle_append_entries_response(from, response);
            self.record_requests();
        }
    }

    /// Returns the response of a new node `id` to its latest request of `term`. For a `success`, the
    /// node first gets a log that matches. Returns `None` if there is no such response.
    fn ask_follower(&mut self, id: Peer, term: u64, success: bool) -> Option<AppendEntriesResponse> {
        let request = self.requests.remove(&id).filter(|request| request.term == term)?;
        let config = self.config.clone();
        let mut follower = Self::new(Config { id, ..config });

        if success {
            let Position { index: last, term } = request.prev;
            let entries = (1..=last).map(|index| Entry { index, term, value: 0 }).collect();
            follower.receive_append(AppendRequest {
                prev: Position::START,
                entries,
                commit: 0,
                ..request
            });
        }

        let response = follower.receive_append(request);
        (response.success == success).then_some(response)
    }

    /// Fires the heartbeat timer and delivers the success of `follower`. Keeps all outputs, and repeats
    /// both calls until a request has carried the last proposal, at most once for each proposal.
    pub(super) fn replicate_to(&mut self, follower: Peer) {
        let mut outputs = Vec::new();
        for _ in 0..=self.proposals {
            self.fire_heartbeat_timer();
            outputs.append(&mut self.outputs);

            let last_sent = self.requests.get(&follower).map(AppendRequest::last_index);
            self.receive_append_response(follower, self.core.current_term(), true);
            outputs.append(&mut self.outputs);

            if last_sent.is_some() && last_sent == self.last_proposed {
                break;
            }
        }
        self.outputs = outputs;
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
