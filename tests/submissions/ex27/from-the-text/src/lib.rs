//! Raft's building blocks: election, replication, membership and compaction.
use std::collections::HashSet;
use std::time::Duration;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RaftState {
    Follower,
    Candidate,
    Leader,
}

#[derive(Debug, Clone)]
pub struct RequestVote {
    pub term: u64,
    pub candidate_id: u64,
    pub last_log_index: u64,
    pub last_log_term: u64,
}

#[derive(Debug, Clone)]
pub struct RequestVoteResponse {
    pub term: u64,
    pub vote_granted: bool,
}

pub struct RaftElection {
    node_id: u64,
    current_term: u64,
    voted_for: Option<u64>,
    state: RaftState,
    cluster_size: usize,
    votes_received: HashSet<u64>,
    election_timeout: Duration,
    /// Term and index of the end of the local log.
    last_log: (u64, u64),
}

fn random_timeout() -> Duration {
    Duration::from_millis(rand::random_range(150..300))
}

impl RaftElection {
    pub fn new(node_id: u64, cluster_size: usize) -> Self {
        Self {
            node_id,
            current_term: 0,
            voted_for: None,
            state: RaftState::Follower,
            cluster_size,
            votes_received: HashSet::new(),
            election_timeout: random_timeout(),
            last_log: (0, 0),
        }
    }

    pub fn state(&self) -> RaftState {
        self.state
    }

    pub fn election_timeout(&self) -> Duration {
        self.election_timeout
    }

    /// Call this whenever the log changes.
    pub fn observe_log(&mut self, log: &RaftLog) {
        let index = log.last_index();
        self.last_log = (log.term_at(index).unwrap_or(0), index);
    }

    pub fn observe_term(&mut self, term: u64) {
        if term > self.current_term {
            self.current_term = term;
            self.voted_for = None;
            self.state = RaftState::Follower;
        }
    }

    fn count_vote(&mut self, from: u64) -> bool {
        self.votes_received.insert(from);
        let won = self.votes_received.len() > self.cluster_size / 2;
        if won {
            self.state = RaftState::Leader;
        }
        won
    }

    pub fn start_election(&mut self) -> RequestVote {
        self.current_term += 1;
        self.state = RaftState::Candidate;
        self.voted_for = Some(self.node_id);
        self.election_timeout = random_timeout();
        self.votes_received.clear();
        self.count_vote(self.node_id);
        RequestVote {
            term: self.current_term,
            candidate_id: self.node_id,
            last_log_index: self.last_log.1,
            last_log_term: self.last_log.0,
        }
    }

    pub fn handle_request_vote(&mut self, request: &RequestVote) -> RequestVoteResponse {
        self.observe_term(request.term);
        let vote_granted = request.term == self.current_term
            && self.voted_for.is_none_or(|id| id == request.candidate_id)
            && (request.last_log_term, request.last_log_index) >= self.last_log;
        if vote_granted {
            self.voted_for = Some(request.candidate_id);
        }
        RequestVoteResponse {
            term: self.current_term,
            vote_granted,
        }
    }

    /// True only for the response that wins the election.
    pub fn handle_vote_response(&mut self, from: u64, response: &RequestVoteResponse) -> bool {
        self.observe_term(response.term);
        self.state == RaftState::Candidate
            && response.term == self.current_term
            && response.vote_granted
            && self.count_vote(from)
    }
}

#[derive(Debug, Clone)]
pub struct LogEntry {
    pub term: u64,
    pub index: u64,
    pub command: Vec<u8>,
}

#[derive(Debug, Clone)]
pub struct AppendEntries {
    pub term: u64,
    pub leader_id: u64,
    pub prev_log_index: u64,
    pub prev_log_term: u64,
    pub entries: Vec<LogEntry>,
    pub leader_commit: u64,
}

#[derive(Debug, Clone)]
pub struct AppendEntriesResponse {
    pub term: u64,
    pub success: bool,
    pub match_index: Option<u64>,
}

/// Holds the entries after `base_index`; earlier ones live in a snapshot.
#[derive(Default)]
pub struct RaftLog {
    entries: Vec<LogEntry>,
    commit_index: u64,
    last_applied: u64,
    base_index: u64,
    base_term: u64,
}

impl RaftLog {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn last_index(&self) -> u64 {
        self.base_index + self.entries.len() as u64
    }

    pub fn commit_index(&self) -> u64 {
        self.commit_index
    }

    fn term_at(&self, index: u64) -> Option<u64> {
        match index.checked_sub(self.base_index)? {
            0 => Some(self.base_term),
            offset => self.entries.get(offset as usize - 1).map(|e| e.term),
        }
    }

    /// Compacted entries are committed, so they agree with every valid leader.
    fn holds(&self, index: u64, term: u64) -> bool {
        index == 0 || index < self.base_index || self.term_at(index) == Some(term)
    }

    pub fn append(&mut self, term: u64, command: Vec<u8>) -> u64 {
        let index = self.last_index() + 1;
        self.entries.push(LogEntry {
            term,
            index,
            command,
        });
        index
    }

    pub fn handle_append_entries(
        &mut self,
        request: &AppendEntries,
        current_term: u64,
    ) -> AppendEntriesResponse {
        let reply = |success, match_index| AppendEntriesResponse {
            term: current_term.max(request.term),
            success,
            match_index,
        };
        if request.term < current_term {
            return reply(false, None);
        }
        let prev = request.prev_log_index;
        if !self.holds(prev, request.prev_log_term) {
            return reply(false, Some(self.last_index().min(prev - 1)));
        }
        for (index, entry) in (prev + 1..).zip(&request.entries) {
            if index > self.base_index && !self.holds(index, entry.term) {
                self.entries
                    .truncate((index - self.base_index - 1) as usize);
                self.append(entry.term, entry.command.clone());
            }
        }
        let matched = prev + request.entries.len() as u64;
        self.commit_index = self.commit_index.max(request.leader_commit.min(matched));
        reply(true, Some(matched))
    }

    /// Drops what the snapshot covers, keeping a suffix that agrees with it.
    pub fn compact(&mut self, snapshot: &Snapshot) {
        let (index, term) = (snapshot.last_included_index, snapshot.last_included_term);
        if index <= self.base_index {
            return;
        }
        let agrees = self.holds(index, term);
        self.entries.retain(|e| agrees && e.index > index);
        self.base_index = index;
        self.base_term = term;
        self.commit_index = self.commit_index.max(index);
        self.last_applied = self.last_applied.max(index);
    }
}

#[derive(Debug, Clone)]
pub enum ConfigChange {
    AddServer(u64),
    RemoveServer(u64),
}

pub struct MembershipManager {
    current_config: HashSet<u64>,
    pending_config: Option<HashSet<u64>>,
    joint_consensus: bool,
}

impl MembershipManager {
    pub fn new(initial: HashSet<u64>) -> Self {
        Self {
            current_config: initial,
            pending_config: None,
            joint_consensus: false,
        }
    }

    pub fn start_change(&mut self, change: ConfigChange) -> bool {
        let mut next = self.current_config.clone();
        match change {
            ConfigChange::AddServer(id) => next.insert(id),
            ConfigChange::RemoveServer(id) => next.remove(&id),
        };
        if self.joint_consensus || next.is_empty() {
            return false;
        }
        self.pending_config = Some(next);
        self.joint_consensus = true;
        true
    }

    pub fn commit_change(&mut self) {
        if let Some(next) = self.pending_config.take() {
            self.current_config = next;
        }
        self.joint_consensus = false;
    }

    /// During a change, both configurations need a majority.
    pub fn has_quorum(&self, votes: &HashSet<u64>) -> bool {
        self.pending_config
            .iter()
            .chain([&self.current_config])
            .all(|c| c.intersection(votes).count() > c.len() / 2)
    }
}

#[derive(Debug, Clone)]
pub struct Snapshot {
    pub last_included_index: u64,
    pub last_included_term: u64,
    pub data: Vec<u8>,
}

pub struct SnapshotManager {
    snapshot: Option<Snapshot>,
    snapshot_threshold: usize,
}

impl SnapshotManager {
    pub fn new(threshold: usize) -> Self {
        Self {
            snapshot: None,
            snapshot_threshold: threshold,
        }
    }

    pub fn snapshot(&self) -> Option<&Snapshot> {
        self.snapshot.as_ref()
    }

    /// The caller vouches that the whole log is committed and applied to `state_data`.
    pub fn create_snapshot(&mut self, log: &mut RaftLog, state_data: Vec<u8>) {
        if log.entries.len() >= self.snapshot_threshold
            && let Some(last) = log.entries.last()
        {
            let snapshot = Snapshot {
                last_included_index: last.index,
                last_included_term: last.term,
                data: state_data,
            };
            log.compact(&snapshot);
            self.install_snapshot(snapshot);
        }
    }

    pub fn install_snapshot(&mut self, snapshot: Snapshot) {
        if self
            .snapshot()
            .is_none_or(|s| s.last_included_index < snapshot.last_included_index)
        {
            self.snapshot = Some(snapshot);
        }
    }
}

pub struct RaftVsPaxos;

impl RaftVsPaxos {
    pub fn differences() -> Vec<(&'static str, &'static str, &'static str)> {
        vec![
            ("Understandability", "Raft: a design goal", "Paxos: subtle"),
            ("Leader", "Raft: required", "Paxos: an optimisation"),
            ("Membership", "Raft: joint consensus", "Paxos: an extension"),
            ("Log gaps", "Raft: never", "Paxos: allowed"),
            ("Compaction", "Raft: snapshots", "Paxos: unspecified"),
        ]
    }

    pub fn recommendations() -> Vec<&'static str> {
        vec![
            "Raft suits new systems",
            "Paxos suits systems already built on it",
            "Multi-Paxos suits out-of-order commits",
        ]
    }
}
