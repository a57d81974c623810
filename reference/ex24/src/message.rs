//! PBFT messages.

use sha2::{Digest, Sha256};

/// Returns the SHA-256 digest of a request.
#[must_use]
pub fn digest(request: &[u8]) -> [u8; 32] {
    Sha256::digest(request).into()
}

/// A replica's claim, in a view change, that it has prepared a request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Checkpoint {
    /// The request's sequence number.
    pub seq: u64,
    /// Its digest.
    pub digest: [u8; 32],
}

/// The PBFT messages (section 4 of the paper). All are assumed to be signed, so an honest replica
/// cannot be impersonated.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PbftMessage {
    /// A client's request to execute an operation.
    Request {
        /// The requesting client.
        client_id: u64,
        /// The operation to execute.
        operation: Vec<u8>,
        /// Distinguishes the requests of one client.
        timestamp: u64,
    },
    /// First phase: the primary assigns a sequence number to a request.
    PrePrepare {
        /// The view whose primary sends this message.
        view: u64,
        /// The sequence number.
        seq: u64,
        /// The request's digest.
        digest: [u8; 32],
        /// The request. An empty request is a no-op.
        request: Vec<u8>,
    },
    /// Second phase: a replica has accepted the pre-prepare.
    Prepare {
        /// The view.
        view: u64,
        /// The sequence number.
        seq: u64,
        /// The request's digest.
        digest: [u8; 32],
        /// The sender.
        replica_id: u64,
    },
    /// Third phase: a replica has seen a quorum accept the pre-prepare.
    Commit {
        /// The view.
        view: u64,
        /// The sequence number.
        seq: u64,
        /// The request's digest.
        digest: [u8; 32],
        /// The sender.
        replica_id: u64,
    },
    /// The result, for the client.
    Reply {
        /// The view.
        view: u64,
        /// The timestamp of the request being answered.
        timestamp: u64,
        /// The requesting client.
        client_id: u64,
        /// The replica that executed the request.
        replica_id: u64,
        /// The result of the operation.
        result: Vec<u8>,
    },
    /// A replica wants a new view.
    ViewChange {
        /// The requested view.
        new_view: u64,
        /// The sender.
        replica_id: u64,
        /// The requests that the sender has prepared.
        checkpoints: Vec<Checkpoint>,
    },
    /// The new primary announces the start of its view.
    NewView {
        /// The view.
        view: u64,
        /// The view changes of a quorum, with their proofs.
        view_changes: Vec<PbftMessage>,
        /// The requests re-proposed in the new view, derived from `view_changes`.
        pre_prepares: Vec<PbftMessage>,
    },
}
