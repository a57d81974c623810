//! Single-decree Paxos, and a Multi-Paxos log with a stable leader.

use std::collections::{HashMap, HashSet};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ProposalNumber {
    pub round: u64,
    pub proposer_id: u64,
}

#[derive(Debug, Clone, PartialEq)]
pub struct Value(pub Vec<u8>);

#[derive(Debug, Clone)]
pub enum Phase1Message {
    Prepare {
        proposal: ProposalNumber,
    },
    Promise {
        proposal: ProposalNumber,
        accepted: Option<(ProposalNumber, Value)>,
    },
    Nack {
        proposal: ProposalNumber,
        highest_seen: ProposalNumber,
    },
}

#[derive(Debug, Clone)]
pub enum Phase2Message {
    Accept {
        proposal: ProposalNumber,
        value: Value,
    },
    Accepted {
        proposal: ProposalNumber,
    },
    Rejected {
        proposal: ProposalNumber,
    },
}

#[derive(Debug)]
pub enum ConsensusResult {
    Chosen(Value),
    NoQuorum,
    Conflict(ProposalNumber),
}

fn is_majority(count: usize, total: usize) -> bool {
    count > total / 2
}

pub struct Acceptor {
    id: u64,
    promised: Option<ProposalNumber>,
    accepted: Option<(ProposalNumber, Value)>,
}

impl Acceptor {
    pub fn new(id: u64) -> Self {
        Self {
            id,
            promised: None,
            accepted: None,
        }
    }

    pub fn receive_prepare(&mut self, proposal: ProposalNumber) -> Phase1Message {
        if let Some(highest_seen) = self.promised.filter(|&p| p > proposal) {
            return Phase1Message::Nack {
                proposal,
                highest_seen,
            };
        }
        self.promised = Some(proposal);
        Phase1Message::Promise {
            proposal,
            accepted: self.accepted.clone(),
        }
    }

    pub fn receive_accept(&mut self, proposal: ProposalNumber, value: Value) -> Phase2Message {
        if self.promised > Some(proposal) {
            return Phase2Message::Rejected { proposal };
        }
        self.promised = Some(proposal);
        self.accepted = Some((proposal, value));
        Phase2Message::Accepted { proposal }
    }
}

pub struct Proposer {
    id: u64,
    current_proposal: ProposalNumber,
    promises: HashMap<u64, Option<(ProposalNumber, Value)>>,
    highest_seen: ProposalNumber,
}

impl Proposer {
    pub fn new(id: u64) -> Self {
        let start = ProposalNumber {
            round: 0,
            proposer_id: id,
        };
        Self {
            id,
            current_proposal: start,
            promises: HashMap::new(),
            highest_seen: start,
        }
    }

    /// Opens a round above every round seen so far.
    pub fn prepare(&mut self) -> Phase1Message {
        let proposal = ProposalNumber {
            round: self.highest_seen.round + 1,
            proposer_id: self.id,
        };
        self.current_proposal = proposal;
        self.highest_seen = proposal;
        self.promises.clear();
        Phase1Message::Prepare { proposal }
    }

    pub fn receive_promise(&mut self, from: u64, msg: Phase1Message) {
        match msg {
            Phase1Message::Promise { proposal, accepted } if proposal == self.current_proposal => {
                self.promises.insert(from, accepted);
            }
            Phase1Message::Nack { highest_seen, .. } => {
                self.highest_seen = self.highest_seen.max(highest_seen)
            }
            _ => {}
        }
    }

    pub fn has_promise_quorum(&self, total: usize) -> bool {
        is_majority(self.promises.len(), total)
    }

    /// The latest value that the promises report, or else our own.
    pub fn safe_value(&self, own: Value) -> Value {
        self.promises
            .values()
            .flatten()
            .max_by_key(|(number, _)| *number)
            .map_or(own, |(_, value)| value.clone())
    }
}

pub struct Learner {
    counts: HashMap<ProposalNumber, HashMap<u64, Value>>,
}

impl Learner {
    pub fn new(_id: u64) -> Self {
        Self {
            counts: HashMap::new(),
        }
    }

    pub fn learn(&mut self, proposal: ProposalNumber, value: Value, from: u64) {
        self.counts.entry(proposal).or_default().insert(from, value);
    }

    pub fn learned_value(&self, total: usize) -> Option<Value> {
        self.counts.values().find_map(|votes| {
            votes
                .values()
                .find(|&value| is_majority(votes.values().filter(|&v| v == value).count(), total))
                .cloned()
        })
    }
}

/// Decides one value: later proposals get that same value back.
pub struct PaxosInstance {
    proposer: Proposer,
    acceptors: Vec<Acceptor>,
    learners: Vec<Learner>,
    failed: HashSet<u64>,
}

impl PaxosInstance {
    pub fn new(proposer_id: u64, num_acceptors: usize, num_learners: usize) -> Self {
        Self {
            proposer: Proposer::new(proposer_id),
            acceptors: (0..num_acceptors as u64).map(Acceptor::new).collect(),
            learners: (0..num_learners as u64).map(Learner::new).collect(),
            failed: HashSet::new(),
        }
    }

    pub async fn propose(&mut self, value: Value) -> ConsensusResult {
        self.proposer.prepare();
        let proposal = self.proposer.current_proposal;
        for acceptor in self
            .acceptors
            .iter_mut()
            .filter(|a| !self.failed.contains(&a.id))
        {
            self.proposer
                .receive_promise(acceptor.id, acceptor.receive_prepare(proposal));
        }
        if self.proposer.has_promise_quorum(self.acceptors.len()) {
            self.accept_phase(self.proposer.safe_value(value))
        } else if self.proposer.highest_seen > proposal {
            ConsensusResult::Conflict(self.proposer.highest_seen)
        } else {
            ConsensusResult::NoQuorum
        }
    }

    pub fn fail_acceptor(&mut self, id: u64) {
        self.failed.insert(id);
    }

    fn accept_phase(&mut self, value: Value) -> ConsensusResult {
        let proposal = self.proposer.current_proposal;
        let mut accepts = 0;
        for acceptor in self
            .acceptors
            .iter_mut()
            .filter(|a| !self.failed.contains(&a.id))
        {
            if let Phase2Message::Accepted { .. } = acceptor.receive_accept(proposal, value.clone())
            {
                accepts += 1;
                for learner in &mut self.learners {
                    learner.learn(proposal, value.clone(), acceptor.id);
                }
            }
        }
        if is_majority(accepts, self.acceptors.len()) {
            ConsensusResult::Chosen(value)
        } else {
            ConsensusResult::NoQuorum
        }
    }
}

/// Decides a sequence of values. Promises carry over from slot to slot, which saves phase 1.
pub struct MultiPaxos {
    slot: PaxosInstance,
    leading: bool,
    log: Vec<Value>,
}

impl MultiPaxos {
    pub fn new(proposer_id: u64, num_acceptors: usize) -> Self {
        Self {
            slot: PaxosInstance::new(proposer_id, num_acceptors, 0),
            leading: false,
            log: Vec::new(),
        }
    }

    pub async fn append(&mut self, value: Value) -> ConsensusResult {
        let result = if self.leading {
            self.slot.accept_phase(value)
        } else {
            self.slot.propose(value).await
        };
        self.leading = false;
        if let ConsensusResult::Chosen(value) = &result {
            self.leading = true;
            self.log.push(value.clone());
            for acceptor in &mut self.slot.acceptors {
                acceptor.accepted = None;
            }
        }
        result
    }

    pub fn fail_acceptor(&mut self, id: u64) {
        self.slot.fail_acceptor(id);
    }

    pub fn log(&self) -> &[Value] {
        &self.log
    }
}
