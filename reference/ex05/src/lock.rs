//! Public types that describe locks.

use std::collections::HashMap;
use std::time::{Duration, Instant};

/// The name of a lock.
pub type LockId = String;

/// The name of a client, unique in the distributed system.
pub type ClientId = String;

/// A number that increases with every lock acquisition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FencingToken(pub u64);

/// Information about a held lock.
#[derive(Debug, Clone)]
pub struct LockInfo {
    /// The lock's ID.
    pub lock_id: LockId,
    /// The client that holds the lock.
    pub holder: ClientId,
    /// The token issued for this acquisition.
    pub fencing_token: FencingToken,
    /// The acquisition time.
    pub acquired_at: Instant,
    /// The time at which the lease expires unless renewed.
    pub expires_at: Instant,
    /// Key-value data supplied by the holder.
    pub metadata: HashMap<String, String>,
}

impl LockInfo {
    /// Returns whether the lease is valid at `now`. It is already expired at exactly `expires_at`.
    pub(crate) fn is_valid_at(&self, now: Instant) -> bool {
        now < self.expires_at
    }
}

/// The result of trying to acquire a lock.
#[derive(Debug, Clone)]
pub enum AcquireResult {
    /// The client acquired the lock.
    Acquired {
        /// The token to send with every operation that the lock protects.
        fencing_token: FencingToken,
        /// The end of the lease, if it is not renewed.
        expires_at: Instant,
    },
    /// The lock is already held.
    AlreadyHeld {
        /// The current holder.
        holder: ClientId,
        /// The time at which the lease expires unless renewed.
        expires_at: Instant,
    },
    /// The client is queued for the lock. This non-blocking service never returns this variant.
    Waiting {
        /// The number of clients ahead in the queue.
        position_in_queue: usize,
    },
}

/// A client's record of an acquired lock.
#[derive(Debug, Clone)]
pub struct LockHandle {
    /// The lock's ID.
    pub lock_id: LockId,
    /// The token issued for this acquisition.
    pub fencing_token: FencingToken,
    /// The last expiry time known to the client.
    pub expires_at: Instant,
}

/// An event returned by [`LockService::tick`](crate::LockService::tick).
#[derive(Debug, Clone)]
pub enum LockServiceEvent {
    /// A lease expired. Reported once.
    LockExpired {
        /// The expired lock.
        lock_id: LockId,
        /// The former holder.
        holder: ClientId,
    },
    /// A lease is due for renewal. Reported once per acquisition or renewal.
    LockExpiringSoon {
        /// The expiring lock.
        lock_id: LockId,
        /// The client that should renew the lease.
        holder: ClientId,
        /// The time until expiry.
        remaining: Duration,
    },
}
