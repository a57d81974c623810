//! The lock around the registry state, and the task that expires leases.

use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard, Weak};

use tokio::time::{Instant, sleep_until};

use crate::LeaseId;
use crate::state::State;

/// State shared with the background tasks for lease expiry and health checks.
#[derive(Debug)]
pub(crate) struct Shared(RwLock<State>);

impl Shared {
    pub(crate) fn new(state: State) -> Self {
        Self(RwLock::new(state))
    }

    /// Revokes any expired leases, then takes the read lock.
    pub(crate) fn read(&self) -> RwLockReadGuard<'_, State> {
        if self.locked().leases.due(Instant::now()).is_some() {
            self.write(|_, _| ());
        }
        self.locked()
    }

    /// Takes the write lock, revokes any expired leases and runs `work`.
    pub(crate) fn write<T>(&self, work: impl FnOnce(&mut State, Instant) -> T) -> T {
        // Ignore poisoning: commits do not panic, so the state stays consistent.
        let mut state: RwLockWriteGuard<'_, State> = self.0.write().unwrap_or_else(PoisonError::into_inner);
        let now = Instant::now();
        state.expire(now);
        work(&mut state, now)
    }

    fn locked(&self) -> RwLockReadGuard<'_, State> {
        self.0.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// Spawns a task that expires the lease, so watchers are notified even when the registry is
    /// idle.
    pub(crate) fn watch_over(self: &Arc<Self>, id: LeaseId) {
        tokio::spawn(end_on_time(Arc::downgrade(self), id));
    }
}

/// Sleeps until the lease's deadline and triggers expiry. Repeats if the lease was renewed, and
/// returns once the lease or registry no longer exists.
async fn end_on_time(shared: Weak<Shared>, id: LeaseId) {
    while let Some(deadline) = shared.upgrade().and_then(|shared| shared.locked().leases.deadline(id)) {
        sleep_until(deadline).await;
        if let Some(shared) = shared.upgrade() {
            shared.write(|_, _| ());
        }
    }
}
