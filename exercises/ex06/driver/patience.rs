//! The rule by which a late message differs from a lost one.
//!
//! Every step with which a critical check demands a delivery polls through [`insist`]. It waits
//! after a poll has found nothing, so it does not matter which call has begun a pause.

use super::{Driver, clock};
use ex06_protocol::{LINGER_MS, PATIENCE_MS};
use std::time::Duration;

/// The number of waits that make up [`PATIENCE_MS`]. The end of one pause may begin another.
const BRIEF_WAITS: u64 = 3;
/// The number of waits for a late timeout, which make up a minute.
const LONG_WAITS: u64 = 6;

/// How long the consumers wait for a message.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Patience {
    /// A message must come at once.
    None,
    /// A pause may pass, but not the default acknowledgement timeout.
    Brief,
    /// The broker may also be late to notice a timeout.
    Long,
}

/// Calls `receive`, and again after each wait until it returns something.
pub(super) fn insist<T>(driver: &mut Driver, mut receive: impl FnMut(&mut Driver) -> Vec<T>) -> Vec<T> {
    let (waits, wait_ms) = match driver.patience {
        Patience::None => (0, 0),
        Patience::Brief => (BRIEF_WAITS, PATIENCE_MS / BRIEF_WAITS),
        Patience::Long => (LONG_WAITS, LINGER_MS),
    };
    let wait = Duration::from_millis(wait_ms);

    let mut received = receive(driver);
    for _ in 0..waits {
        if !received.is_empty() {
            break;
        }

        clock::advance(wait);
        driver.waited += wait;
        received = receive(driver);
    }
    received
}
