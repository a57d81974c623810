//! EX12: the Paxos algorithm and Multi-Paxos.
//!
//! Replace each `todo!()` and choose the internal structure of the types. The names and types of
//! this interface must not change; the requirements are in the statement. You may split the code
//! into several modules, provided that you re-export everything here.

/// A proposal number, compared by round and then by proposer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ProposalNumber {
    /// The round.
    pub round: u64,
    /// The proposer.
    pub proposer_id: u64,
}

/// A value to agree on: bytes that have no meaning to the algorithm.
#[derive(Debug, Clone, PartialEq)]
pub struct Value(pub Vec<u8>);

/// The messages of phase 1.
#[derive(Debug, Clone)]
pub enum Phase1Message {
    /// Phase 1a: a proposer announces a proposal.
    Prepare {
        /// The proposal's number.
        proposal: ProposalNumber,
    },
    /// Phase 1b: an acceptor promises to take no further part in lower proposals.
    Promise {
        /// The promised number.
        proposal: ProposalNumber,
        /// The last accepted value, with its number.
        accepted: Option<(ProposalNumber, Value)>,
    },
    /// Phase 1b: an acceptor refuses.
    Nack {
        /// The refused number.
        proposal: ProposalNumber,
        /// The number that binds the acceptor.
        highest_seen: ProposalNumber,
    },
}

/// The messages of phase 2.
#[derive(Debug, Clone)]
pub enum Phase2Message {
    /// Phase 2a: a proposer proposes a value.
    Accept {
        /// The proposal's number.
        proposal: ProposalNumber,
        /// The value that this number carries.
        value: Value,
    },
    /// Phase 2b: an acceptor has accepted the value.
    Accepted {
        /// The accepted number.
        proposal: ProposalNumber,
    },
    /// Phase 2b: an acceptor is bound by a higher number.
    Rejected {
        /// The rejected number.
        proposal: ProposalNumber,
    },
}

/// An acceptor: the system's memory.
pub struct Acceptor {}

impl Acceptor {
    /// Creates an acceptor that is bound by nothing.
    pub fn new(id: u64) -> Self {
        let _ = id;
        todo!()
    }

    /// Phase 1b: promises or refuses.
    pub fn receive_prepare(&mut self, proposal: ProposalNumber) -> Phase1Message {
        let _ = proposal;
        todo!()
    }

    /// Phase 2b: accepts or rejects.
    pub fn receive_accept(&mut self, proposal: ProposalNumber, value: Value) -> Phase2Message {
        let _ = (proposal, value);
        todo!()
    }
}

/// A proposer, which tries to get a value chosen.
pub struct Proposer {}

impl Proposer {
    /// Creates a proposer that has proposed nothing.
    pub fn new(id: u64) -> Self {
        let _ = id;
        todo!()
    }

    /// Phase 1a: starts a new proposal.
    pub fn prepare(&mut self) -> Phase1Message {
        todo!()
    }

    /// Handles an acceptor's response.
    pub fn receive_promise(&mut self, from: u64, msg: Phase1Message) {
        let _ = (from, msg);
        todo!()
    }

    /// Returns whether more than half of the acceptors have promised the current proposal.
    pub fn has_promise_quorum(&self, total: usize) -> bool {
        let _ = total;
        todo!()
    }
}

/// A learner, which finds out the chosen value.
pub struct Learner {}

impl Learner {
    /// Creates a learner that has learned nothing.
    pub fn new(id: u64) -> Self {
        let _ = id;
        todo!()
    }

    /// Records that an acceptor has accepted a value.
    pub fn learn(&mut self, proposal: ProposalNumber, value: Value, from: u64) {
        let _ = (proposal, value, from);
        todo!()
    }

    /// Returns the chosen value, if the learner knows enough.
    pub fn learned_value(&self, total: usize) -> Option<Value> {
        let _ = total;
        todo!()
    }
}

/// The result of a proposal.
#[derive(Debug)]
pub enum ConsensusResult {
    /// This value is chosen, forever.
    Chosen(Value),
    /// Too few acceptors answer.
    NoQuorum,
    /// Another proposer has taken over, with this number.
    Conflict(ProposalNumber),
}

/// A Paxos instance: one decision.
pub struct PaxosInstance {
    acceptors: Vec<Acceptor>,
}

impl PaxosInstance {
    /// Creates an undecided instance.
    pub fn new(proposer_id: u64, num_acceptors: usize, num_learners: usize) -> Self {
        let _ = (proposer_id, num_acceptors, num_learners);
        todo!()
    }

    /// Runs both phases with the acceptors that are up.
    pub async fn propose(&mut self, value: Value) -> ConsensusResult {
        let _ = value;
        todo!()
    }

    /// Stops an acceptor.
    pub fn fail_acceptor(&mut self, id: u64) {
        let _ = id;
        todo!()
    }
}

// Optional extensions. Unless your instructor asks for them, you may leave or delete what follows.
impl Proposer {
    /// Phase 2a: returns the message for the acceptors, once a majority has promised.
    pub fn accept(&mut self, own: Value, total: usize) -> Option<Phase2Message> {
        let _ = (own, total);
        todo!()
    }
}

/// Multi-Paxos: a replicated log.
pub struct MultiPaxos {}

impl MultiPaxos {
    /// Creates an empty log.
    pub fn new(num_acceptors: usize) -> Self {
        let _ = num_acceptors;
        todo!()
    }

    /// Gets a value chosen at the end of the log, through the proposer `leader`.
    pub async fn append(&mut self, leader: u64, value: Value) -> ConsensusResult {
        let _ = (leader, value);
        todo!()
    }

    /// Returns the chosen values, in order.
    pub fn log(&self) -> Vec<Value> {
        todo!()
    }

    /// Returns how many times phase 1 has run.
    pub fn prepares(&self) -> u64 {
        todo!()
    }

    /// Stops an acceptor.
    pub fn fail_acceptor(&mut self, id: u64) {
        let _ = id;
        todo!()
    }

    /// Restarts a stopped acceptor, which keeps what it promised and accepted.
    pub fn recover_acceptor(&mut self, id: u64) {
        let _ = id;
        todo!()
    }
}
