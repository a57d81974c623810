//! Single-decree Paxos, with a proposer, acceptors and learners in one process.

use std::collections::BTreeSet;

use crate::{Acceptor, Learner, Phase2Message, ProposalNumber, Proposer, Value};

/// The outcome of a proposal.
#[derive(Debug)]
pub enum ConsensusResult {
    /// This value is permanently chosen. It may differ from the proposed value.
    Chosen(Value),
    /// Too few acceptors answer.
    NoQuorum,
    /// A higher number was promised to another proposer.
    Conflict(ProposalNumber),
}

/// An instance of Paxos: it decides one value.
#[derive(Debug)]
pub struct PaxosInstance {
    proposer: Proposer,
    acceptors: Vec<Acceptor>,
    learners: Vec<Learner>,
    /// The IDs of failed acceptors.
    failed: BTreeSet<u64>,
}

impl PaxosInstance {
    /// Creates an instance with one proposer. Acceptor IDs start at 0.
    #[must_use]
    pub fn new(proposer_id: u64, num_acceptors: usize, num_learners: usize) -> Self {
        Self {
            proposer: Proposer::new(proposer_id),
            acceptors: (0..num_acceptors as u64).map(Acceptor::new).collect(),
            learners: vec![Learner::default(); num_learners],
            failed: BTreeSet::new(),
        }
    }

    /// Runs both phases with the acceptors that have not failed.
    ///
    /// Once a value is chosen, later proposals adopt it in phase 1. Never returns `Conflict`,
    /// because there is only one proposer.
    pub async fn propose(&mut self, value: Value) -> ConsensusResult {
        let proposal = self.proposer.begin();
        for acceptor in self.acceptors.iter_mut().filter(|it| !self.failed.contains(&it.id)) {
            self.proposer
                .receive_promise(acceptor.id, acceptor.receive_prepare(proposal));
        }
        let total = self.acceptors.len();
        let Some(Phase2Message::Accept { proposal, value }) = self.proposer.offer(value, total) else {
            return ConsensusResult::NoQuorum;
        };
        // Use an extra learner to compute the result, because `self.learners` may be empty.
        let mut outcome = Learner::default();
        for acceptor in self.acceptors.iter_mut().filter(|it| !self.failed.contains(&it.id)) {
            if let Phase2Message::Accepted { proposal } = acceptor.receive_accept(proposal, value.clone()) {
                for learner in self.learners.iter_mut().chain([&mut outcome]) {
                    learner.record(proposal, value.clone(), acceptor.id);
                }
            }
        }
        outcome
            .chosen_value(total)
            .map_or(ConsensusResult::NoQuorum, ConsensusResult::Chosen)
    }

    /// Marks an acceptor as failed. Has no effect if it is unknown or has already failed.
    pub fn fail_acceptor(&mut self, id: u64) {
        self.failed.insert(id);
    }
}
