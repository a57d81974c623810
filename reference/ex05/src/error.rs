//! Lock service errors.

use crate::{ClientId, LockId};

/// An error from a lock operation. The failed operation has no effect.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LockError {
    /// The lock does not exist. `release` returns this only for a token that was never issued.
    #[error("Lock not found: {0}")]
    NotFound(LockId),
    /// Another client holds the lock.
    #[error("Lock not held by client: {0}")]
    NotHolder(ClientId),
    /// The lease has expired.
    #[error("Lock expired")]
    Expired,
    /// The client holds the lock, but supplied the wrong token.
    #[error("Invalid fencing token: expected >= {expected}, got {actual}")]
    InvalidFencingToken {
        /// The lock's current token.
        expected: u64,
        /// The supplied token.
        actual: u64,
    },
    /// The requested lease exceeds the configured maximum.
    #[error("Lease duration exceeds maximum: {requested}ms > {max}ms")]
    LeaseTooLong {
        /// The requested duration, in milliseconds.
        requested: u64,
        /// The maximum duration, in milliseconds.
        max: u64,
    },
    /// The lock could not be acquired in time. `acquire_with_auto_renew` returns this without
    /// waiting.
    #[error("Operation timeout")]
    Timeout,
}
