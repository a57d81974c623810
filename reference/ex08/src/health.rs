//! Service health tracking and change notifications.

use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use tokio::sync::broadcast;

/// The health of a service.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HealthStatus {
    /// No status has been set.
    Unknown,
    /// The service can handle requests.
    Serving,
    /// The service cannot handle requests.
    NotServing,
}

/// The number of status updates buffered for a slow watcher.
const BEHIND: usize = 256;

/// A service's status and the channel to its watchers.
struct Entry {
    status: HealthStatus,
    changes: broadcast::Sender<HealthStatus>,
}

impl Entry {
    fn new() -> Self {
        Self {
            status: HealthStatus::Unknown,
            changes: broadcast::Sender::new(BEHIND),
        }
    }
}

/// Tracks the health of services. Uses a blocking mutex because `watch` is not async.
#[derive(Default)]
pub struct HealthCheckService {
    services: Mutex<HashMap<String, Entry>>,
}

impl HealthCheckService {
    /// Creates a tracker with no services.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    fn entries(&self) -> MutexGuard<'_, HashMap<String, Entry>> {
        self.services.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Sets the status of a service, and tells its watchers.
    pub async fn set_status(&self, service: &str, status: HealthStatus) {
        let mut entries = self.entries();
        let entry = entries.entry(service.to_owned()).or_insert_with(Entry::new);
        entry.status = status;
        // Sending fails only if there are no watchers, which is fine.
        let _ = entry.changes.send(status);
    }

    /// The status of a service.
    pub async fn get_status(&self, service: &str) -> HealthStatus {
        self.entries()
            .get(service)
            .map_or(HealthStatus::Unknown, |entry| entry.status)
    }

    /// Subscribes to future status updates of `service`.
    #[must_use]
    pub fn watch(&self, service: &str) -> broadcast::Receiver<HealthStatus> {
        let mut entries = self.entries();
        let entry = entries.entry(service.to_owned()).or_insert_with(Entry::new);
        entry.changes.subscribe()
    }
}
