//! Queries to failure detectors. Heartbeats are readings of the real clock.

use super::Driver;
use ex20::FailureDetector;
use ex20_protocol::{DEFAULT_TIMEOUT_MS, Node, name};
use std::time::{Duration, Instant};

/// How often a query is made before the host counts as too slow.
const MAX_TRIES: usize = 8;

pub(super) fn hours(count: u8) -> Duration {
    Duration::from_secs(3600 * u64::from(count))
}

/// Asks whether `node` is alive after a silence of this many hours.
pub(super) fn ask(detector: &FailureDetector, node: Node, silence: u8) -> bool {
    let now = Instant::now();
    let heartbeat = now.checked_sub(hours(silence)).unwrap_or(now);
    runner::block_on(detector.is_node_alive(&name(node), heartbeat))
}

/// Returns the script's detector, and creates it if necessary.
pub(super) fn current(driver: &mut Driver) -> &mut FailureDetector {
    driver
        .detector
        .get_or_insert_with(|| FailureDetector::new(DEFAULT_TIMEOUT_MS))
}

/// Asks whether `node` is alive after a silence of `silence_us`, which is negative for a heartbeat
/// in the future.
///
/// The clock is real, so the silence may reach `limit` during the call. Either answer is then
/// right, and the query is repeated. Returns `None` if that happens every time.
pub(super) fn ask_near_limit(detector: &FailureDetector, limit: Duration, node: &str, silence_us: i64) -> Option<bool> {
    let distance = Duration::from_micros(silence_us.unsigned_abs());
    let is_in_the_future = silence_us < 0;
    let starts_alive = is_in_the_future || distance < limit;

    for _ in 0..MAX_TRIES {
        let now = Instant::now();
        let heartbeat = if is_in_the_future {
            now + distance
        } else {
            now.checked_sub(distance)?
        };
        let is_alive = runner::block_on(detector.is_node_alive(node, heartbeat));

        let has_crossed_limit = starts_alive && heartbeat.elapsed() >= limit;
        if is_alive || !has_crossed_limit {
            return Some(is_alive);
        }
    }
    None
}
