//! Elections.

use std::collections::{BTreeMap, BTreeSet};

use crate::{RequestVote, RequestVoteResponse};

/// What a node is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RaftState {
    /// It listens.
    Follower,
    /// It wants to lead.
    Candidate,
    /// It leads.
    Leader,
}

/// A role and what belongs to it.
#[derive(Debug)]
enum Role {
    Follower,
    Candidate { against: BTreeSet<u64>, missing: usize },
    Leader,
}

/// Elections as one node sees them.
#[derive(Debug)]
pub struct RaftElection {
    id: u64,
    others: Vec<u64>,
    term: u64,
    role: Role,
    /// Every vote that was ever given, by term.
    ballots: BTreeMap<u64, u64>,
    log_term: u64,
    log_index: u64,
}

impl RaftElection {
    /// A new node.
    pub fn new(node_id: u64, cluster_size: usize) -> Self {
        RaftElection {
            id: node_id,
            others: (1..=cluster_size as u64).filter(|other| *other != node_id).collect(),
            term: 0,
            role: Role::Follower,
            ballots: BTreeMap::new(),
            log_term: 0,
            log_index: 0,
        }
    }

    /// Its role.
    pub fn state(&self) -> RaftState {
        match self.role {
            Role::Follower => RaftState::Follower,
            Role::Candidate { .. } => RaftState::Candidate,
            Role::Leader => RaftState::Leader,
        }
    }

    /// Its term.
    pub fn current_term(&self) -> u64 {
        self.term
    }

    /// Remembers where the log ends.
    pub fn update_log(&mut self, last_log_index: u64, last_log_term: u64) {
        self.log_index = last_log_index;
        self.log_term = last_log_term;
    }

    /// Stands for election.
    pub fn start_election(&mut self) -> RequestVote {
        self.term += 1;
        self.ballots.insert(self.term, self.id);
        // Half of the nodes, rounded down, have to join the candidate.
        let missing = self.others.len().div_ceil(2);
        self.role = match missing {
            0 => Role::Leader,
            _ => Role::Candidate {
                against: self.others.iter().copied().collect(),
                missing,
            },
        };
        RequestVote {
            term: self.term,
            candidate_id: self.id,
            last_log_index: self.log_index,
            last_log_term: self.log_term,
        }
    }

    /// Answers a candidate.
    pub fn handle_request_vote(&mut self, request: &RequestVote) -> RequestVoteResponse {
        self.observe_term(request.term);
        let newer = request.last_log_term > self.log_term;
        let as_long = request.last_log_term == self.log_term && request.last_log_index >= self.log_index;
        // Who has the vote is told so again, without another look at its log.
        let vote_granted = match self.ballots.get(&request.term) {
            _ if request.term < self.term => false,
            Some(vote) => *vote == request.candidate_id,
            None => newer || as_long,
        };
        if vote_granted {
            self.ballots.insert(request.term, request.candidate_id);
        }
        RequestVoteResponse {
            term: self.term,
            vote_granted,
        }
    }

    /// Counts a vote. True if it was the one that was missing.
    pub fn handle_vote_response(&mut self, from: u64, response: &RequestVoteResponse) -> bool {
        self.observe_term(response.term);
        let Role::Candidate { against, missing } = &mut self.role else {
            return false;
        };
        if response.vote_granted && response.term == self.term && against.remove(&from) {
            *missing -= 1;
            if *missing == 0 {
                self.role = Role::Leader;
                return true;
            }
        }
        false
    }

    /// Moves on to a later term.
    fn observe_term(&mut self, term: u64) {
        if term > self.term {
            self.term = term;
            self.role = Role::Follower;
        }
    }
}
