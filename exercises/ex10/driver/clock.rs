//! Compares a `ClockSimulator` with the real clock.

use std::sync::Arc;
use std::time::{Duration, Instant};

use ex10::ClockSimulator;
use ex10_protocol::Reading;

use super::{Driver, network};

/// The real time that passes before the clock is read.
const REAL_PAUSE: Duration = Duration::from_millis(8);
/// The time that `advance` adds, and that `sleep` adds too.
const JUMP: Duration = Duration::from_secs(10);
/// The rounding error that a reading may have, in seconds.
const SLACK: f64 = 0.001;

/// Creates a clock that runs at `percent` of real time, pauses, and makes two jumps. Then compares
/// `now` and `now_for_node` with the least and the most time that can have passed.
pub(super) fn read_scaled(driver: &mut Driver, percent: u32) -> Reading {
    let scale = f64::from(percent) / 100.0;
    let simulated_since = |start: Instant| 2.0 * JUMP.as_secs_f64() + start.elapsed().as_secs_f64() * scale;

    let before_creation = Instant::now();
    driver.clock = Arc::new(ClockSimulator::new(scale));
    let after_creation = Instant::now();

    std::thread::sleep(REAL_PAUSE);
    let least = simulated_since(after_creation);

    driver.runtime.block_on(driver.clock.advance(JUMP));
    driver.runtime.block_on(driver.clock.sleep(JUMP));
    let node_time = driver.runtime.block_on(driver.clock.now_for_node(&network::name(0)));
    let time = driver.runtime.block_on(driver.clock.now());
    let most = simulated_since(before_creation);

    if time.min(node_time).as_secs_f64() + SLACK < least {
        Reading::Behind
    } else if time.max(node_time).as_secs_f64() - SLACK > most {
        Reading::Ahead
    } else {
        Reading::OnTime
    }
}
