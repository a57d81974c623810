//! Limits the calls of each marker, so that one marker cannot keep the server from the others.
//!
//! Behind a reverse proxy, all requests come from one address. The limits are therefore per token.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use moulinette_cohort::decisions::marking::MarkerName;

/// The least average time between two requests of a marker.
const INTERVAL: Duration = Duration::from_millis(10);
/// The number of requests that a marker may send at once, after a pause.
const BURST: u32 = 500;
/// The most calls of a marker that are being received, waiting or running.
const MAX_OPEN_CALLS: usize = 16;
/// The most calls of a marker that run at the same time.
const MAX_RUNNING_CALLS: usize = 2;

/// The usage of each marker. All requests without a valid token share the key `None`.
#[derive(Default)]
pub(crate) struct RateLimiter(Mutex<BTreeMap<Option<MarkerName>, Usage>>);

struct Usage {
    /// The time at which the requests so far would end, if they were [`INTERVAL`] apart. This is
    /// the "theoretical arrival time" of the generic cell rate algorithm (ITU-T I.371, annex A).
    busy_until: Instant,
    open: Arc<Semaphore>,
    running: Arc<Semaphore>,
}

/// A call that counts as open until this value is dropped.
pub(crate) struct OpenCall {
    _permit: OwnedSemaphorePermit,
    running: Arc<Semaphore>,
}

impl RateLimiter {
    /// Counts a request that `sender` makes at the time `now`. Returns `None` if the sender has
    /// reached a limit.
    pub(crate) fn admit(&self, sender: Option<&MarkerName>, now: Instant) -> Option<OpenCall> {
        let mut usages = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let usage = usages.entry(sender.cloned()).or_insert_with(|| Usage {
            busy_until: now,
            open: Arc::new(Semaphore::new(MAX_OPEN_CALLS)),
            running: Arc::new(Semaphore::new(MAX_RUNNING_CALLS)),
        });

        let busy_until = usage.busy_until.max(now) + INTERVAL;
        if busy_until > now + INTERVAL * BURST {
            return None;
        }

        let permit = Arc::clone(&usage.open).try_acquire_owned().ok()?;
        usage.busy_until = busy_until;
        Some(OpenCall {
            _permit: permit,
            running: Arc::clone(&usage.running),
        })
    }
}

impl OpenCall {
    /// Waits until the call may run. The call counts as running until the permit is dropped.
    pub(crate) async fn wait_for_turn(&self) -> OwnedSemaphorePermit {
        let permit = Arc::clone(&self.running).acquire_owned().await;
        permit.expect("the semaphore is never closed")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flood_is_refused_until_time_passes_and_spares_other_markers() {
        let limiter = RateLimiter::default();
        let [kim, lee] = ["kim", "lee"].map(|name| name.parse::<MarkerName>().unwrap());
        let start = Instant::now();
        let count_admitted = |sender, now| {
            let admitted = (0..1000).filter(|_| limiter.admit(sender, now).is_some());
            admitted.count()
        };

        assert_eq!(count_admitted(None, start), 500);
        assert_eq!(count_admitted(Some(&kim), start), 500);
        assert_eq!(count_admitted(Some(&lee), start), 500);

        let later = start + Duration::from_secs(1);
        assert_eq!(count_admitted(Some(&kim), later), 100);
    }

    #[test]
    fn open_calls_are_limited_until_one_ends() {
        let limiter = RateLimiter::default();
        let now = Instant::now();

        let mut open = Vec::from_iter((0..100).filter_map(|_| limiter.admit(None, now)));
        assert_eq!(open.len(), MAX_OPEN_CALLS);

        open.pop();
        assert!(limiter.admit(None, now).is_some());
    }
}
