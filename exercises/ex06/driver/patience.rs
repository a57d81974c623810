//! The rule by which a late message differs from a lost one.
//!
//! Every step with which a critical check demands a delivery polls through [`insist`]. It waits
//! after a poll has found nothing, so it does not matter which call has begun a pause.

use super::{Driver, clock};
use ex06_protocol::LINGER_MS;
use runner::real_time;
use std::time::Duration;

/// The number of waits. The end of one pause may begin another.
const WAITS: u32 = 6;
/// The length of a wait. All of them make up a minute, which is twice the default timeout.
const WAIT: Duration = Duration::from_millis(LINGER_MS);
/// The length of a wait while the stopwatch runs, which leaves time to beat its deadline.
const TIMED_WAIT: Duration = Duration::from_secs(1);

/// Asks `receive` for `max` messages. If the script allows pauses, asks again after each wait until
/// it returns something. These calls ask for one message, because a broker may refuse a larger poll.
pub(super) fn insist<T>(
    driver: &mut Driver,
    max: usize,
    mut receive: impl FnMut(&mut Driver, usize) -> Vec<T>,
) -> Vec<T> {
    let waits = if driver.is_patient { WAITS } else { 0 };
    let wait = if driver.stopwatch.is_some() { TIMED_WAIT } else { WAIT };

    let mut received = receive(driver, max);
    for _ in 0..waits {
        if !received.is_empty() {
            break;
        }

        clock::advance(wait);
        driver.waited += wait;
        received = receive(driver, 1);

        // The test that a report offers cannot advance the clocks. A script that has slept gets none.
        if !received.is_empty() {
            real_time::sleep(Duration::ZERO);
        }
    }
    received
}
