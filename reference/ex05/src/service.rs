//! The public service, which wraps the lock table in a mutex and supplies the current time.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use crate::table::{Renewal, Request, Table};
use crate::{AcquireResult, ClientId, FencingToken, LockError, LockId, LockInfo, LockServiceConfig, LockServiceEvent};

/// A service that grants locks. Its state is shared with the guards that it gave out.
#[derive(Debug)]
pub struct LockService {
    shared: Shared,
}

/// The lock table, shared between the service and its guards.
#[derive(Debug, Clone)]
pub(crate) struct Shared(Arc<Mutex<Table>>);

impl LockService {
    /// Creates a service with no locks.
    pub fn new(config: LockServiceConfig) -> Self {
        let table = Table::new(config, Instant::now());
        Self {
            shared: Shared(Arc::new(Mutex::new(table))),
        }
    }

    /// Acquires the lock if it is free, without waiting. Uses the default lease if `lease_duration`
    /// is `None`.
    ///
    /// # Errors
    ///
    /// [`LockError::LeaseTooLong`] if the duration exceeds the configured maximum.
    pub fn try_acquire(
        &mut self,
        lock_id: LockId,
        client_id: ClientId,
        lease_duration: Option<Duration>,
        metadata: HashMap<String, String>,
    ) -> Result<AcquireResult, LockError> {
        let request = Request {
            lock_id,
            client_id,
            lease: lease_duration,
            metadata,
            renewal: Renewal::ByHolder,
        };
        self.shared.table().acquire(request, Instant::now())
    }

    /// Releases a lock. Repeating the call succeeds while the lock stays free.
    ///
    /// # Errors
    ///
    /// - [`LockError::NotHolder`] if another client holds the lock.
    /// - [`LockError::InvalidFencingToken`] if the client holds it with a different token.
    /// - [`LockError::NotFound`] if the lock is free and the token was never issued.
    pub fn release(
        &mut self,
        lock_id: &LockId,
        client_id: &ClientId,
        fencing_token: FencingToken,
    ) -> Result<(), LockError> {
        self.shared
            .table()
            .release(lock_id, client_id, fencing_token, Instant::now())
    }

    /// Extends a lease to `extension` (or the default duration) from now, and returns the new
    /// expiry time. Never shortens the lease.
    ///
    /// # Errors
    ///
    /// - [`LockError::NotHolder`] or [`LockError::InvalidFencingToken`], as for [`Self::release`].
    /// - [`LockError::Expired`] or [`LockError::NotFound`] if the lock is no longer held.
    /// - [`LockError::LeaseTooLong`] if `extension` exceeds the configured maximum.
    pub fn renew(
        &mut self,
        lock_id: &LockId,
        client_id: &ClientId,
        fencing_token: FencingToken,
        extension: Option<Duration>,
    ) -> Result<Instant, LockError> {
        self.shared
            .table()
            .renew(lock_id, client_id, fencing_token, extension, Instant::now())
    }

    /// Returns whether the lock is currently held with `fencing_token`.
    ///
    /// # Errors
    ///
    /// Never fails. A free or unknown lock gives `Ok(false)`.
    pub fn is_valid(&self, lock_id: &LockId, fencing_token: FencingToken) -> Result<bool, LockError> {
        let table = self.shared.table();
        let info = table.get(lock_id, Instant::now());
        Ok(info.is_some_and(|info| info.fencing_token == fencing_token))
    }

    /// Returns information about a lock, or `None` if it is not held.
    pub fn get_lock_info(&self, lock_id: &LockId) -> Option<LockInfo> {
        self.shared.table().get(lock_id, Instant::now()).cloned()
    }

    /// Returns all held locks, in arbitrary order.
    pub fn list_locks(&self) -> Vec<LockInfo> {
        self.shared.table().unexpired(Instant::now()).cloned().collect()
    }

    /// Returns the locks held by `client_id`, in arbitrary order.
    pub fn list_client_locks(&self, client_id: &ClientId) -> Vec<LockInfo> {
        let table = self.shared.table();
        let locks = table.unexpired(Instant::now());
        locks.filter(|info| info.holder == *client_id).cloned().collect()
    }

    /// Removes expired locks and returns the IDs of those not yet reported.
    pub fn cleanup_expired(&mut self) -> Vec<LockId> {
        let expired = self.shared.table().clean_up(Instant::now());
        expired.into_iter().map(|(lock_id, _)| lock_id).collect()
    }

    /// Renews guarded locks, reports expired locks (at most once per `cleanup_interval`) and warns
    /// about leases that expire soon. Call this several times per lease duration.
    pub fn tick(&mut self) -> Vec<LockServiceEvent> {
        self.shared.table().tick(Instant::now())
    }

    pub(crate) fn shared(&self) -> &Shared {
        &self.shared
    }
}

impl Shared {
    /// Locks the table. Ignores mutex poisoning, so one panic does not stop the whole service.
    pub(crate) fn table(&self) -> MutexGuard<'_, Table> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
