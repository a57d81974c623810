//! A client whose locks are renewed automatically until their guards are dropped.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use crate::service::Shared;
use crate::table::{Renewal, Request};
use crate::{AcquireResult, ClientId, FencingToken, LockError, LockId, LockService};

/// A client of a service.
#[derive(Debug, Clone)]
pub struct LockClient {
    client_id: ClientId,
}

/// Holds a lock until dropped. Renewal requires regular calls to [`LockService::tick`].
#[derive(Debug)]
pub struct LockGuard {
    shared: Shared,
    client_id: ClientId,
    lock_id: LockId,
    fencing_token: FencingToken,
}

impl LockClient {
    /// Creates a client with the given ID.
    pub fn new(client_id: ClientId) -> Self {
        Self { client_id }
    }

    /// Acquires a lock without waiting. [`LockService::tick`] renews it until the guard is dropped.
    ///
    /// # Errors
    ///
    /// - [`LockError::Timeout`] if the lock is already held.
    /// - [`LockError::LeaseTooLong`] if the duration exceeds the configured maximum.
    pub fn acquire_with_auto_renew(
        &self,
        service: &mut LockService,
        lock_id: LockId,
        lease_duration: Duration,
    ) -> Result<LockGuard, LockError> {
        let shared = service.shared().clone();
        let request = Request {
            lock_id: lock_id.clone(),
            client_id: self.client_id.clone(),
            lease: Some(lease_duration),
            metadata: HashMap::new(),
            renewal: Renewal::Automatic,
        };
        let granted = shared.table().acquire(request, Instant::now())?;
        match granted {
            AcquireResult::Acquired { fencing_token, .. } => Ok(LockGuard {
                shared,
                client_id: self.client_id.clone(),
                lock_id,
                fencing_token,
            }),
            AcquireResult::AlreadyHeld { .. } | AcquireResult::Waiting { .. } => Err(LockError::Timeout),
        }
    }
}

impl LockGuard {
    /// Returns the fencing token to send with every operation that the lock protects.
    pub fn fencing_token(&self) -> FencingToken {
        self.fencing_token
    }

    /// Returns the lock's ID.
    pub fn lock_id(&self) -> &LockId {
        &self.lock_id
    }

    /// Returns the remaining lease time, or zero if the lock was lost.
    pub fn time_remaining(&self) -> Duration {
        let now = Instant::now();
        let table = self.shared.table();
        table
            .get(&self.lock_id, now)
            .filter(|info| info.fencing_token == self.fencing_token)
            .map_or(Duration::ZERO, |info| info.expires_at - now)
    }
}

impl Drop for LockGuard {
    /// Releases the lock. Has no effect if the lease expired and the lock was acquired again.
    fn drop(&mut self) {
        let mut table = self.shared.table();
        let _ = table.release(&self.lock_id, &self.client_id, self.fencing_token, Instant::now());
    }
}
