//! Queries to failure detectors. Heartbeats are readings of the real clock.

use ex20::FailureDetector;
use ex20_protocol::{Detector, Node, name};
use std::time::{Duration, Instant};

/// How often a query is made before the host counts as too slow.
const MAX_TRIES: usize = 8;

pub(super) fn hours(count: u8) -> Duration {
    Duration::from_secs(3600 * u64::from(count))
}

/// Returns the public fields of `detector`.
pub(super) fn fields(detector: &FailureDetector) -> Detector {
    Detector {
        timeout_us: detector.timeout.as_micros() as u64,
        interval_us: detector.heartbeat_interval.as_micros() as u64,
        threshold: detector.suspicion_threshold,
    }
}

/// Returns a detector with these public fields. A struct literal would rule out private fields.
pub(super) fn with_fields(fields: Detector) -> FailureDetector {
    let mut detector = FailureDetector::new(1);
    detector.timeout = Duration::from_micros(fields.timeout_us);
    detector.heartbeat_interval = Duration::from_micros(fields.interval_us);
    detector.suspicion_threshold = fields.threshold;
    detector
}

/// Asks whether `node` is alive after a silence of this many hours.
pub(super) fn ask(detector: &FailureDetector, node: Node, silence: u8) -> bool {
    let now = Instant::now();
    let heartbeat = now.checked_sub(hours(silence)).unwrap_or(now);
    runner::block_on(detector.is_node_alive(&name(node), heartbeat))
}

/// Asks whether a node is alive whose heartbeat is an hour ahead of the clock.
pub(super) fn ask_ahead(detector: &FailureDetector) -> bool {
    let heartbeat = Instant::now() + hours(1);
    runner::block_on(detector.is_node_alive("n0", heartbeat))
}

/// Asks whether a node is alive after a silence of `silence_ms`.
///
/// The clock is real, so the silence may reach `limit_ms` during the call. Either answer is then
/// right, and the query is repeated. Returns `None` if that happens every time.
pub(super) fn ask_near_limit(detector: &FailureDetector, limit_ms: u64, silence_ms: u64) -> Option<bool> {
    for _ in 0..MAX_TRIES {
        let heartbeat = Instant::now().checked_sub(Duration::from_millis(silence_ms))?;
        let is_alive = runner::block_on(detector.is_node_alive("n0", heartbeat));

        let has_crossed_limit = silence_ms < limit_ms && heartbeat.elapsed() >= Duration::from_millis(limit_ms);
        if !has_crossed_limit {
            return Some(is_alive);
        }
    }
    None
}
