//! Compares readings of a `ClockSimulator`. The clock may or may not follow real time, so each
//! comparison allows for the real time that it takes.

use std::time::{Duration, Instant};

use ex10_protocol::{Node, Reading};
use tokio::time::timeout;

use super::Driver;

/// The rounding error that a reading may have, in seconds.
const SLACK: f64 = 0.005;

fn seconds_now(driver: &Driver) -> f64 {
    driver.runtime.block_on(driver.clock().now()).as_secs_f64()
}

/// Compares the `actual` seconds with the `expected` seconds, as they were at `start`.
fn compare(actual: f64, expected: f64, start: Instant) -> Reading {
    if actual < expected - SLACK {
        Reading::Behind
    } else if actual > expected + start.elapsed().as_secs_f64() + SLACK {
        Reading::Ahead
    } else {
        Reading::OnTime
    }
}

/// Compares the time by which `call` moves the clock with `time`.
pub(super) fn measure(driver: &Driver, time: Duration, call: impl FnOnce()) -> Reading {
    let start = Instant::now();
    let expected = seconds_now(driver) + time.as_secs_f64();
    call();
    compare(seconds_now(driver), expected, start)
}

/// Returns whether `sleep` advances the clock by `time`, or else waits that long. It may wait for
/// another task to advance the clock, hence the timeout.
pub(super) fn sleep(driver: &Driver, time: Duration) -> bool {
    let before = seconds_now(driver);
    let waited = driver.time_taken(|| {
        let _ = driver
            .runtime
            .block_on(async { timeout(time, driver.clock().sleep(time)).await });
    });

    let advanced = seconds_now(driver) - before;
    advanced.max(waited.as_secs_f64()) + SLACK >= time.as_secs_f64()
}

/// Compares a node's clock with the common clock plus `skew_ms`.
pub(super) fn compare_skew(driver: &Driver, node: Node, skew_ms: i64) -> Reading {
    let start = Instant::now();
    let expected = seconds_now(driver) + skew_ms as f64 / 1000.0;
    let actual = driver.runtime.block_on(driver.clock().now_for_node(&driver.name(node)));
    compare(actual.as_secs_f64(), expected, start)
}
