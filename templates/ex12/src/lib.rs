//! EX12: the Paxos algorithm and Multi-Paxos.
//!
//! Replace each `todo!()` and choose the internal structure of the types. The names and types of
//! this interface must not change; the requirements are in the statement. You may split the code
//! into several modules, provided that you re-export everything here.

/// A proposal number, compared by round and then by proposer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ProposalNumber {
    /// The round, which grows with each proposal of a proposer.
    pub round: u64,
    /// The proposer's ID, which orders the numbers of one round.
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
        todo!("new {id}")
    }

    /// Phase 1b: promises or refuses.
    pub fn receive_prepare(&mut self, proposal: ProposalNumber) -> Phase1Message {
        todo!("receive_prepare {proposal:?}")
    }

    /// Phase 2b: accepts or rejects.
    pub fn receive_accept(&mut self, proposal: ProposalNumber, value: Value) -> Phase2Message {
        todo!("receive_accept {proposal:?} {value:?}")
    }
}

/// A proposer, which tries to get a value chosen.
pub struct Proposer {}

impl Proposer {
    /// Creates a proposer that has proposed nothing.
    pub fn new(id: u64) -> Self {
        todo!("new {id}")
    }

    /// Phase 1a: starts a new proposal.
    pub fn prepare(&mut self) -> Phase1Message {
        todo!()
    }

    /// Handles the `Promise` or the `Nack` of the acceptor `from`.
    pub fn receive_promise(&mut self, from: u64, msg: Phase1Message) {
        todo!("receive_promise {from} {msg:?}")
    }

    /// Returns whether more than half of the acceptors have promised the current proposal.
    pub fn has_promise_quorum(&self, total: usize) -> bool {
        todo!("has_promise_quorum {total}")
    }
}

/// A learner, which finds out the chosen value.
pub struct Learner {}

impl Learner {
    /// Creates a learner that has learned nothing.
    pub fn new(id: u64) -> Self {
        todo!("new {id}")
    }

    /// Records that an acceptor has accepted a value.
    pub fn learn(&mut self, proposal: ProposalNumber, value: Value, from: u64) {
        todo!("learn {proposal:?} {value:?} {from}")
    }

    /// Returns the chosen value, if the learner knows enough.
    pub fn learned_value(&self, total: usize) -> Option<Value> {
        todo!("learned_value {total}")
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
        todo!("new {proposer_id} {num_acceptors} {num_learners}")
    }

    /// Runs both phases with the acceptors that are up.
    pub async fn propose(&mut self, value: Value) -> ConsensusResult {
        todo!("propose {value:?}")
    }

    /// Stops an acceptor.
    pub fn fail_acceptor(&mut self, id: u64) {
        todo!("fail_acceptor {id}")
    }
}

// Extensions. The statement says whether they count.

impl Proposer {
    /// Phase 2a: returns the message for the acceptors, once a majority has promised.
    pub fn accept(&mut self, own: Value, total: usize) -> Option<Phase2Message> {
        todo!("accept {own:?} {total}")
    }
}

/// Multi-Paxos: a replicated log.
pub struct MultiPaxos {}

impl MultiPaxos {
    /// Creates an empty log.
    pub fn new(num_acceptors: usize) -> Self {
        todo!("new {num_acceptors}")
    }

    /// Gets a value chosen at the end of the log, through the proposer `leader`.
    pub async fn append(&mut self, leader: u64, value: Value) -> ConsensusResult {
        todo!("append {leader} {value:?}")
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
        todo!("fail_acceptor {id}")
    }

    /// Restarts a stopped acceptor, which keeps what it promised and accepted.
    pub fn recover_acceptor(&mut self, id: u64) {
        todo!("recover_acceptor {id}")
    }
}
