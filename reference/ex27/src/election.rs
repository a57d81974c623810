//! Leader election (Raft paper, sections 5.2 and 5.4.1).

use std::collections::HashSet;

use crate::{RequestVote, RequestVoteResponse};

/// The role of a node in a term.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RaftState {
    /// Answers leaders and candidates.
    Follower,
    /// Asks for votes.
    Candidate,
    /// Won this term's election.
    Leader,
}

/// One node's election state.
#[derive(Debug, Clone)]
pub struct RaftElection {
    node_id: u64,
    pub(crate) current_term: u64,
    voted_for: Option<u64>,
    pub(crate) state: RaftState,
    cluster_size: usize,
    votes_received: HashSet<u64>,
    /// The `(term, index)` of the last log entry. A greater tuple means a more up-to-date log.
    last_entry: (u64, u64),
}

impl RaftElection {
    /// A follower of term 0 with an empty log.
    #[must_use]
    pub fn new(node_id: u64, cluster_size: usize) -> Self {
        Self {
            node_id,
            current_term: 0,
            voted_for: None,
            state: RaftState::Follower,
            cluster_size,
            votes_received: HashSet::new(),
            last_entry: (0, 0),
        }
    }

    /// The role.
    #[must_use]
    pub fn state(&self) -> RaftState {
        self.state
    }

    /// The term.
    #[must_use]
    pub fn current_term(&self) -> u64 {
        self.current_term
    }

    /// Records this node's last log entry, against which candidates' logs are compared.
    pub fn update_log(&mut self, last_log_index: u64, last_log_term: u64) {
        self.last_entry = (last_log_term, last_log_index);
    }

    /// Becomes a candidate in the next term and returns the vote request (section 5.2).
    pub fn start_election(&mut self) -> RequestVote {
        self.observe_term(self.current_term + 1);
        self.state = RaftState::Candidate;
        self.voted_for = Some(self.node_id);
        self.votes_received = HashSet::from([self.node_id]);
        self.lead_if_elected();
        RequestVote {
            term: self.current_term,
            candidate_id: self.node_id,
            last_log_index: self.last_entry.1,
            last_log_term: self.last_entry.0,
        }
    }

    /// Handles a vote request.
    ///
    /// A node votes for one candidate per term, and only if that candidate's log is at least as up
    /// to date as its own, comparing last term and then length (section 5.4.1). The same candidate
    /// may ask again in case the response was lost.
    pub fn handle_request_vote(&mut self, request: &RequestVote) -> RequestVoteResponse {
        self.observe_term(request.term);
        let is_free = self.voted_for.is_none_or(|candidate| candidate == request.candidate_id);
        let is_up_to_date = (request.last_log_term, request.last_log_index) >= self.last_entry;
        let vote_granted = request.term == self.current_term && is_free && is_up_to_date;
        if vote_granted {
            self.voted_for = Some(request.candidate_id);
        }
        RequestVoteResponse {
            term: self.current_term,
            vote_granted,
        }
    }

    /// Records a vote response. Returns `true` if it makes this node the leader.
    ///
    /// Duplicate votes and responses from earlier terms are ignored.
    pub fn handle_vote_response(&mut self, from: u64, response: &RequestVoteResponse) -> bool {
        self.observe_term(response.term);
        if self.state != RaftState::Candidate || response.term != self.current_term || !response.vote_granted {
            return false;
        }
        self.votes_received.insert(from);
        self.lead_if_elected()
    }

    /// If `term` is newer, adopts it, clears the vote and becomes a follower (section 5.1).
    fn observe_term(&mut self, term: u64) {
        if term > self.current_term {
            self.current_term = term;
            self.voted_for = None;
            self.state = RaftState::Follower;
        }
    }

    fn lead_if_elected(&mut self) -> bool {
        let is_elected = self.votes_received.len() > self.cluster_size / 2;
        if is_elected {
            self.state = RaftState::Leader;
        }
        is_elected
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn asks(term: u64, candidate_id: u64) -> RequestVote {
        RequestVote {
            term,
            candidate_id,
            last_log_index: 0,
            last_log_term: 0,
        }
    }

    fn grants(term: u64) -> RequestVoteResponse {
        RequestVoteResponse {
            term,
            vote_granted: true,
        }
    }

    #[test]
    fn a_deposed_candidate_may_vote_in_the_new_term() {
        let mut node = RaftElection::new(1, 3);
        node.start_election();
        assert!(!node.handle_vote_response(2, &grants(4)));
        assert_eq!((node.state(), node.current_term()), (RaftState::Follower, 4));
        assert!(node.handle_request_vote(&asks(4, 3)).vote_granted);
        assert!(!node.handle_request_vote(&asks(4, 2)).vote_granted);
    }

    #[test]
    fn only_votes_of_this_term_count() {
        let mut node = RaftElection::new(1, 3);
        node.start_election();
        node.start_election();
        assert!(!node.handle_vote_response(2, &grants(1)));
        assert!(node.handle_vote_response(3, &grants(2)));
        assert!(!node.handle_vote_response(2, &grants(2)), "it leads already");
    }
}
