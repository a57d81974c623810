//! Paxos protocol messages.

use crate::ProposalNumber;

/// A value to agree on. The algorithm treats the bytes as opaque.
#[derive(Debug, Clone, PartialEq)]
pub struct Value(pub Vec<u8>);

/// The messages of phase 1, in which a proposer collects promises.
#[derive(Debug, Clone)]
pub enum Phase1Message {
    /// Phase 1a: a proposer asks acceptors to reject all lower-numbered proposals.
    Prepare {
        /// The proposal number.
        proposal: ProposalNumber,
    },
    /// Phase 1b: an acceptor promises to reject all lower-numbered proposals.
    Promise {
        /// The number from the `Prepare` request.
        proposal: ProposalNumber,
        /// The number and value of the acceptor's last accepted proposal.
        accepted: Option<(ProposalNumber, Value)>,
    },
    /// Phase 1b: an acceptor refuses.
    Nack {
        /// The number from the `Prepare` request.
        proposal: ProposalNumber,
        /// The number it has promised, which the next attempt must exceed.
        highest_seen: ProposalNumber,
    },
}

/// The messages of phase 2, in which a value is chosen.
#[derive(Debug, Clone)]
pub enum Phase2Message {
    /// Phase 2a: a proposer offers a value.
    Accept {
        /// The proposal number.
        proposal: ProposalNumber,
        /// The proposed value.
        value: Value,
    },
    /// Phase 2b: an acceptor accepted the proposal.
    Accepted {
        /// The number of the accepted proposal.
        proposal: ProposalNumber,
    },
    /// Phase 2b: an acceptor rejected the proposal because it promised a higher number.
    Rejected {
        /// The number of the rejected proposal.
        proposal: ProposalNumber,
    },
}
