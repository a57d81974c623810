//! PBFT messages and request digests. This module is provided.

use sha2::{Digest, Sha256};

/// Returns the digest of a request.
#[must_use]
pub fn digest(request: &[u8]) -> [u8; 32] {
    Sha256::digest(request).into()
}

/// A request that a replica has prepared, as claimed in a view change.
#[derive(Debug, Clone)]
pub struct Checkpoint {
    /// The sequence number of the request.
    pub seq: u64,
    /// The digest of the request.
    pub digest: [u8; 32],
}

/// A message from a replica or a client.
#[derive(Debug, Clone)]
pub enum PbftMessage {
    /// A client's request.
    Request {
        /// The ID of the client that made the request.
        client_id: u64,
        /// The requested operation.
        operation: Vec<u8>,
        /// Identifies the request among those of the client.
        timestamp: u64,
    },
    /// First phase: the primary assigns a sequence number to a request.
    PrePrepare {
        /// The number of the view, which determines the leading replica.
        view: u64,
        /// The sequence number: the request's place in the order of execution.
        seq: u64,
        /// The digest of the request.
        digest: [u8; 32],
        /// The request. An empty request has no effect.
        request: Vec<u8>,
    },
    /// Second phase: a replica has received the assignment.
    Prepare {
        /// The number of the view, which determines the leading replica.
        view: u64,
        /// The sequence number: the request's place in the order of execution.
        seq: u64,
        /// The digest of the request.
        digest: [u8; 32],
        /// The ID of the replica that signs this message.
        replica_id: u64,
    },
    /// Third phase: a replica knows that a quorum has received the assignment.
    Commit {
        /// The number of the view, which determines the leading replica.
        view: u64,
        /// The sequence number: the request's place in the order of execution.
        seq: u64,
        /// The digest of the request.
        digest: [u8; 32],
        /// The ID of the replica that signs this message.
        replica_id: u64,
    },
    /// The result, for the client.
    Reply {
        /// The number of the view, which determines the leading replica.
        view: u64,
        /// The timestamp of the request.
        timestamp: u64,
        /// The ID of the client that made the request.
        client_id: u64,
        /// The ID of the replica that signs this message.
        replica_id: u64,
        /// The result of the executed operation.
        result: Vec<u8>,
    },
    /// A replica requests a new view.
    ViewChange {
        /// The requested view.
        new_view: u64,
        /// The ID of the replica that signs this message.
        replica_id: u64,
        /// The requests that the replica has prepared.
        checkpoints: Vec<Checkpoint>,
    },
    /// The primary of a new view starts that view.
    NewView {
        /// The number of the view, which determines the leading replica.
        view: u64,
        /// The dossiers of a quorum, concatenated.
        view_changes: Vec<PbftMessage>,
        /// The pre-prepares that follow from the dossiers.
        pre_prepares: Vec<PbftMessage>,
    },
}
