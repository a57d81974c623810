//! Registry errors.

use crate::{LeaseId, Revision};

/// An error from a registry operation. The failed operation has no effect.
#[derive(Debug, thiserror::Error)]
pub enum RegistryError {
    /// The key does not exist at the requested revision. Not returned for prefix reads.
    #[error("Key not found: {0}")]
    KeyNotFound(String),
    /// No such lease, or it has ended.
    #[error("Lease not found: {0}")]
    LeaseNotFound(LeaseId),
    /// The lease has expired.
    #[error("Lease expired: {0}")]
    LeaseExpired(LeaseId),
    /// The requested revision has been compacted.
    #[error("Revision compacted: requested {requested}, current compact {compact}")]
    RevisionCompacted {
        /// The revision asked for.
        requested: Revision,
        /// The oldest revision that can still be read.
        compact: Revision,
    },
    /// The key or prefix has as many watchers as the configuration allows.
    #[error("Too many watchers for key: {0}")]
    TooManyWatchers(String),
    /// A transaction could not be carried out.
    #[error("Transaction failed")]
    TxnFailed,
    /// No service of that id in that namespace.
    #[error("Service not found: {0}")]
    ServiceNotFound(String),
    /// The request is invalid, for example because it refers to a future revision.
    #[error("Internal error: {0}")]
    Internal(String),
}
