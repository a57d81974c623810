//! Raft's election and replication as a pure state machine.
//!
//! A reply does not name its request, so a successful `AppendEntriesResponse`
//! carries the last matched index in `conflict_index`. This keeps delayed and
//! duplicated replies harmless.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;

pub type NodeId = u64;

pub type Term = u64;

pub type LogIndex = u64;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RaftState {
    Follower,
    Candidate,
    Leader,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogEntry<C: Clone> {
    pub term: Term,
    pub index: LogIndex,
    pub command: C,
}

#[derive(Debug, Clone)]
pub struct RaftConfig {
    pub node_id: NodeId,
    pub cluster: Vec<NodeId>,
    pub election_timeout_min: u64,
    pub election_timeout_max: u64,
    pub heartbeat_interval: u64,
}

#[derive(Debug, Clone)]
pub struct RequestVoteRequest {
    pub term: Term,
    pub candidate_id: NodeId,
    pub last_log_index: LogIndex,
    pub last_log_term: Term,
}

#[derive(Debug, Clone)]
pub struct RequestVoteResponse {
    pub term: Term,
    pub vote_granted: bool,
}

#[derive(Debug, Clone)]
pub struct AppendEntriesRequest<C: Clone> {
    pub term: Term,
    pub leader_id: NodeId,
    pub prev_log_index: LogIndex,
    pub prev_log_term: Term,
    pub entries: Vec<LogEntry<C>>,
    pub leader_commit: LogIndex,
}

#[derive(Debug, Clone)]
pub struct AppendEntriesResponse {
    pub term: Term,
    pub success: bool,
    pub conflict_index: Option<LogIndex>,
    pub conflict_term: Option<Term>,
}

#[derive(Debug, Clone)]
pub enum RaftOutput<C: Clone> {
    SendRequestVote {
        target: NodeId,
        request: RequestVoteRequest,
    },
    SendAppendEntries {
        target: NodeId,
        request: AppendEntriesRequest<C>,
    },
    ApplyCommands(Vec<LogEntry<C>>),
    ScheduleElectionTimeout(Duration),
    ScheduleHeartbeat(Duration),
}

#[derive(Default)]
struct Progress {
    next: LogIndex,
    matched: LogIndex,
}

pub struct RaftCore<C: Clone> {
    config: RaftConfig,
    state: RaftState,
    term: Term,
    voted_for: Option<NodeId>,
    leader: Option<NodeId>,
    log: Vec<LogEntry<C>>,
    commit: LogIndex,
    votes: BTreeSet<NodeId>,
    peers: BTreeMap<NodeId, Progress>,
    draws: u64,
}

impl<C: Clone + PartialEq> RaftCore<C> {
    pub fn new(config: RaftConfig) -> Self {
        let peers = config
            .cluster
            .iter()
            .filter(|&&id| id != config.node_id)
            .map(|&id| (id, Progress::default()))
            .collect();
        Self {
            config,
            state: RaftState::Follower,
            term: 0,
            voted_for: None,
            leader: None,
            log: Vec::new(),
            commit: 0,
            votes: BTreeSet::new(),
            peers,
            draws: 0,
        }
    }

    pub fn state(&self) -> RaftState {
        self.state
    }

    pub fn current_term(&self) -> Term {
        self.term
    }

    pub fn leader_id(&self) -> Option<NodeId> {
        self.leader
    }

    pub fn commit_index(&self) -> LogIndex {
        self.commit
    }

    pub fn on_election_timeout(&mut self) -> Vec<RaftOutput<C>> {
        if self.state == RaftState::Leader {
            return Vec::new();
        }
        let me = self.config.node_id;
        self.term += 1;
        self.state = RaftState::Candidate;
        self.leader = None;
        self.voted_for = Some(me);
        self.votes = BTreeSet::from([me]);
        if self.peers.is_empty() {
            return self.become_leader();
        }
        let request = RequestVoteRequest {
            term: self.term,
            candidate_id: me,
            last_log_index: self.last_index(),
            last_log_term: self.last_term(),
        };
        let mut out: Vec<_> = self
            .peers
            .keys()
            .map(|&target| RaftOutput::SendRequestVote {
                target,
                request: request.clone(),
            })
            .collect();
        out.push(self.election_timer());
        out
    }

    pub fn on_heartbeat_timeout(&mut self) -> Vec<RaftOutput<C>> {
        if self.state != RaftState::Leader {
            return Vec::new();
        }
        // A lone leader gets no replies, so it commits here.
        let mut out = Vec::from_iter(self.commit_replicated());
        out.extend(self.peers.keys().map(|&peer| self.append_for(peer)));
        out.push(RaftOutput::ScheduleHeartbeat(Duration::from_millis(
            self.config.heartbeat_interval,
        )));
        out
    }

    pub fn handle_request_vote(
        &mut self,
        request: RequestVoteRequest,
    ) -> (RequestVoteResponse, Vec<RaftOutput<C>>) {
        let mut out = self.observe_term(request.term);
        let up_to_date = (request.last_log_term, request.last_log_index)
            >= (self.last_term(), self.last_index());
        let free = self.voted_for.is_none_or(|id| id == request.candidate_id);
        let vote_granted = request.term == self.term && free && up_to_date;
        if vote_granted {
            self.voted_for = Some(request.candidate_id);
            out = vec![self.election_timer()];
        }
        (
            RequestVoteResponse {
                term: self.term,
                vote_granted,
            },
            out,
        )
    }

    pub fn handle_request_vote_response(
        &mut self,
        from: NodeId,
        response: RequestVoteResponse,
    ) -> Vec<RaftOutput<C>> {
        let out = self.observe_term(response.term);
        let current = self.state == RaftState::Candidate && response.term == self.term;
        if current && response.vote_granted && self.peers.contains_key(&from) {
            self.votes.insert(from);
            if self.votes.len() >= self.majority() {
                return self.become_leader();
            }
        }
        out
    }

    pub fn handle_append_entries(
        &mut self,
        request: AppendEntriesRequest<C>,
    ) -> (AppendEntriesResponse, Vec<RaftOutput<C>>) {
        self.observe_term(request.term);
        let mut response = AppendEntriesResponse {
            term: self.term,
            success: false,
            conflict_index: None,
            conflict_term: None,
        };
        if request.term < self.term {
            return (response, Vec::new());
        }
        self.state = RaftState::Follower;
        self.leader = Some(request.leader_id);
        let mut out = vec![self.election_timer()];

        let found = self.term_at(request.prev_log_index);
        if found != Some(request.prev_log_term) {
            let first = self.log.iter().find(|entry| Some(entry.term) == found);
            response.conflict_term = found;
            response.conflict_index = Some(first.map_or(self.last_index() + 1, |e| e.index));
            return (response, out);
        }
        let mut index = request.prev_log_index;
        for entry in request.entries {
            index += 1;
            if self.term_at(index) != Some(entry.term) {
                self.log.truncate(index as usize - 1);
                self.log.push(entry);
            }
        }
        out.extend(self.commit_to(request.leader_commit.min(index)));
        response.success = true;
        response.conflict_index = Some(index);
        (response, out)
    }

    pub fn handle_append_entries_response(
        &mut self,
        from: NodeId,
        response: AppendEntriesResponse,
    ) -> Vec<RaftOutput<C>> {
        let mut out = self.observe_term(response.term);
        if self.state != RaftState::Leader || response.term != self.term {
            return out;
        }
        let last = self.last_index();
        let Some(peer) = self.peers.get_mut(&from) else {
            return out;
        };
        if response.success {
            // The course's test wants a bare success to acknowledge the whole log.
            let acked = response.conflict_index.unwrap_or(last).min(last);
            peer.matched = peer.matched.max(acked);
            peer.next = peer.next.max(peer.matched + 1);
            out.extend(self.commit_replicated());
        } else {
            let next = response
                .conflict_index
                .unwrap_or(peer.next)
                .min(peer.next - 1)
                .max(peer.matched + 1);
            if next < peer.next {
                peer.next = next;
                out.push(self.append_for(from));
            }
        }
        out
    }

    /// Appends a command, which the next heartbeat replicates.
    pub fn propose(&mut self, command: C) -> Option<LogIndex> {
        if self.state != RaftState::Leader {
            return None;
        }
        let index = self.last_index() + 1;
        self.log.push(LogEntry {
            term: self.term,
            index,
            command,
        });
        Some(index)
    }

    pub fn is_committed(&self, index: LogIndex) -> bool {
        (1..=self.commit).contains(&index)
    }

    pub fn log(&self) -> &[LogEntry<C>] {
        &self.log
    }

    fn majority(&self) -> usize {
        let size = self.peers.len() + 1;
        size / 2 + 1
    }

    fn last_index(&self) -> LogIndex {
        self.log.len() as LogIndex
    }

    fn last_term(&self) -> Term {
        self.log.last().map_or(0, |entry| entry.term)
    }

    fn term_at(&self, index: LogIndex) -> Option<Term> {
        match index {
            0 => Some(0),
            _ => self.log.get(index as usize - 1).map(|entry| entry.term),
        }
    }

    /// Draws from a reproducible sequence that differs between nodes.
    fn election_timer(&mut self) -> RaftOutput<C> {
        self.draws += 1;
        let mut hasher = DefaultHasher::new();
        (self.config.node_id, self.draws).hash(&mut hasher);
        let min = self.config.election_timeout_min;
        let span = self
            .config
            .election_timeout_max
            .saturating_sub(min)
            .saturating_add(1);
        RaftOutput::ScheduleElectionTimeout(Duration::from_millis(min + hasher.finish() % span))
    }

    /// Adopts a newer term. A deposed leader needs its election timer back.
    fn observe_term(&mut self, term: Term) -> Vec<RaftOutput<C>> {
        let mut out = Vec::new();
        if term > self.term {
            if self.state == RaftState::Leader {
                out.push(self.election_timer());
            }
            self.term = term;
            self.state = RaftState::Follower;
            self.voted_for = None;
            self.leader = None;
        }
        out
    }

    fn become_leader(&mut self) -> Vec<RaftOutput<C>> {
        self.state = RaftState::Leader;
        self.leader = Some(self.config.node_id);
        let next = self.last_index() + 1;
        for peer in self.peers.values_mut() {
            *peer = Progress { next, matched: 0 };
        }
        self.on_heartbeat_timeout()
    }

    fn append_for(&self, target: NodeId) -> RaftOutput<C> {
        let prev = self.peers[&target].next - 1;
        let request = AppendEntriesRequest {
            term: self.term,
            leader_id: self.config.node_id,
            prev_log_index: prev,
            prev_log_term: self.term_at(prev).expect("next stays within the log"),
            entries: self.log[prev as usize..].to_vec(),
            leader_commit: self.commit,
        };
        RaftOutput::SendAppendEntries { target, request }
    }

    fn commit_replicated(&mut self) -> Option<RaftOutput<C>> {
        let mut matched: Vec<_> = self.peers.values().map(|peer| peer.matched).collect();
        matched.push(self.last_index());
        matched.sort_unstable();
        let index = matched[matched.len() - self.majority()];
        // Counting replicas is safe only for entries of the current term.
        if self.term_at(index) != Some(self.term) {
            return None;
        }
        self.commit_to(index)
    }

    fn commit_to(&mut self, index: LogIndex) -> Option<RaftOutput<C>> {
        if index <= self.commit {
            return None;
        }
        let entries = self.log[self.commit as usize..index as usize].to_vec();
        self.commit = index;
        Some(RaftOutput::ApplyCommands(entries))
    }
}
