//! Node state and the term handling shared by all roles (section 5.1).

use std::collections::{BTreeMap, BTreeSet};

use crate::log::Log;
use crate::{LogEntry, LogIndex, NodeId, RaftConfig, RaftOutput, Term};

/// The role of a node (section 5.1).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RaftState {
    /// Answers requests, and waits for a leader or a timeout.
    Follower,
    /// Asks for votes.
    Candidate,
    /// Decides the order of commands.
    Leader,
}

/// A follower's replication progress, as tracked by the leader.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Progress {
    /// The first entry to send.
    pub next: LogIndex,
    /// The highest index known to be replicated on the follower.
    pub matched: LogIndex,
}

/// A node of a Raft cluster.
#[derive(Debug, Clone)]
pub struct RaftCore<C: Clone> {
    pub(crate) config: RaftConfig,
    pub(crate) state: RaftState,
    pub(crate) term: Term,
    /// The candidate that this node voted for in `term`.
    pub(crate) voted_for: Option<NodeId>,
    pub(crate) leader: Option<NodeId>,
    pub(crate) log: Log<C>,
    pub(crate) commit_index: LogIndex,
    pub(crate) last_applied: LogIndex,
    /// Candidate only: the nodes that granted a vote in `term`. The set ignores duplicate
    /// responses.
    pub(crate) votes: BTreeSet<NodeId>,
    /// Leader only: each follower's progress. Reset after every election win.
    pub(crate) progress: BTreeMap<NodeId, Progress>,
}

impl<C: Clone + PartialEq> RaftCore<C> {
    /// Creates a follower in term 0 with an empty log. The caller starts the first election timer.
    ///
    /// ```
    /// use ex02::{RaftConfig, RaftCore, RaftState};
    ///
    /// let config = RaftConfig {
    ///     node_id: 1,
    ///     cluster: vec![1, 2, 3],
    ///     election_timeout_min: 150,
    ///     election_timeout_max: 300,
    ///     heartbeat_interval: 50,
    /// };
    /// let node = RaftCore::<String>::new(config);
    /// assert_eq!((node.state(), node.current_term(), node.leader_id()), (RaftState::Follower, 0, None));
    /// ```
    pub fn new(config: RaftConfig) -> Self {
        Self {
            config,
            state: RaftState::Follower,
            term: 0,
            voted_for: None,
            leader: None,
            log: Log::new(),
            commit_index: 0,
            last_applied: 0,
            votes: BTreeSet::new(),
            progress: BTreeMap::new(),
        }
    }

    /// The role of this node.
    pub fn state(&self) -> RaftState {
        self.state
    }

    /// The highest term that this node has seen.
    pub fn current_term(&self) -> Term {
        self.term
    }

    /// Returns the leader of the current term, if known. A leader returns its own ID.
    pub fn leader_id(&self) -> Option<NodeId> {
        self.leader
    }

    /// The index of the last entry that this node knows to be committed.
    pub fn commit_index(&self) -> LogIndex {
        self.commit_index
    }

    /// Appends a command and returns its index, or `None` if this node is not the leader.
    ///
    /// The entry is sent with the next heartbeat.
    pub fn propose(&mut self, command: C) -> Option<LogIndex> {
        match self.state {
            RaftState::Leader => Some(self.log.push(self.term, command)),
            RaftState::Follower | RaftState::Candidate => None,
        }
    }

    /// Whether the entry of an index is known to be committed. Index 0 is before every entry, and
    /// counts as committed.
    pub fn is_committed(&self, index: LogIndex) -> bool {
        index <= self.commit_index
    }

    /// The whole log.
    pub fn log(&self) -> &[LogEntry<C>] {
        self.log.entries()
    }

    /// Adopts `term` and becomes a follower if `term` is higher than the current term (figure 2).
    ///
    /// A leader that steps down also starts an election timer, because it had none running.
    pub(crate) fn observe_term(&mut self, term: Term) -> Vec<RaftOutput<C>> {
        if term <= self.term {
            return Vec::new();
        }
        let timer = (self.state == RaftState::Leader).then(|| self.schedule_election(term));
        self.term = term;
        self.voted_for = None;
        self.leader = None;
        self.become_follower();
        timer.into_iter().collect()
    }

    /// Becomes a follower of the current term.
    pub(crate) fn become_follower(&mut self) {
        self.state = RaftState::Follower;
        self.votes.clear();
    }

    /// Returns the action that resets the election timer.
    pub(crate) fn schedule_election(&self, term: Term) -> RaftOutput<C> {
        RaftOutput::ScheduleElectionTimeout(self.config.election_timeout(term))
    }

    /// Advances the commit index to `index` and returns any newly committed entries, in order.
    pub(crate) fn commit(&mut self, index: LogIndex) -> Option<RaftOutput<C>> {
        self.commit_index = self.commit_index.max(index);
        debug_assert!(
            self.commit_index <= self.log.last_index(),
            "the commit index is within the log"
        );
        if self.last_applied == self.commit_index {
            return None;
        }
        let entries = self.log.between(self.last_applied, self.commit_index).to_vec();
        self.last_applied = self.commit_index;
        Some(RaftOutput::ApplyCommands(entries))
    }
}
