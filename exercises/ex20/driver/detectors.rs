//! Queries to failure detectors. Heartbeats are readings of the real clock.

use ex20::FailureDetector;
use ex20_protocol::{MARGIN_MS, Node, name};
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

/// Asks whether a node is alive after a silence of `silence_ms`.
///
/// The clock is real, so the silence may reach `limit_ms` during the call. Either answer is then
/// right, and the query is repeated. Returns `None` if that happens every time.
pub(super) fn ask_near_limit(detector: &FailureDetector, limit_ms: u64, silence_ms: u64) -> Option<bool> {
    for _ in 0..MAX_TRIES {
        let heartbeat = Instant::now().checked_sub(Duration::from_millis(silence_ms))?;
        let is_alive = runner::block_on(detector.is_node_alive("n0", heartbeat));

        let has_crossed_limit =
            silence_ms < limit_ms && heartbeat.elapsed() >= Duration::from_millis(limit_ms.saturating_sub(MARGIN_MS));
        if !has_crossed_limit {
            return Some(is_alive);
        }
    }
    None
}
