//! Calls to `Message`, and comparisons with the system clock.

use ex18::Message;
use std::collections::HashSet;
use std::thread;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// The distance from the system clock at which a timestamp is still current.
const TOLERANCE_MS: u64 = 5;

/// Returns the time in milliseconds since 1970.
pub(super) fn now() -> u64 {
    let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    since_epoch.as_millis() as u64
}

/// Returns whether `timestamp` gives the current time. The clock is read before and after the call,
/// so load does not matter.
fn is_current(timestamp: &mut dyn FnMut() -> u64) -> bool {
    let earliest = now() - TOLERANCE_MS;
    let actual = timestamp();
    let latest = now() + TOLERANCE_MS;
    (earliest..=latest).contains(&actual)
}

/// Returns whether `timestamp` gives the current time twice, a few milliseconds apart.
pub(super) fn follows_clock(timestamp: &mut dyn FnMut() -> u64) -> bool {
    /// Further attempts allow for an adjustment of the system clock.
    const ATTEMPTS: usize = 3;

    for _ in 0..ATTEMPTS {
        if !is_current(timestamp) {
            continue;
        }
        thread::sleep(Duration::from_millis(3 * TOLERANCE_MS));
        if is_current(timestamp) {
            return true;
        }
    }
    false
}

/// Returns the IDs of `count` new messages.
fn new_ids(count: u32) -> Vec<String> {
    (0..count).map(|_| Message::new("t0", Vec::new()).id).collect()
}

/// Creates `count` messages on this thread and a few on other threads, and returns whether all
/// their IDs differ.
pub(super) fn have_distinct_ids(count: u32) -> bool {
    const OTHER_THREADS: usize = 4;
    const MESSAGES_PER_THREAD: u32 = 2;

    let mut ids = new_ids(count);
    for _ in 0..OTHER_THREADS {
        let other_thread = thread::spawn(|| new_ids(MESSAGES_PER_THREAD));
        ids.extend(other_thread.join().expect("`Message::new` panics"));
    }
    ids.iter().collect::<HashSet<_>>().len() == ids.len()
}

/// Returns whether new messages carry the current time.
pub(super) fn is_dated() -> bool {
    follows_clock(&mut || Message::new("t0", Vec::new()).timestamp)
}

/// Returns the topic, the key and the payload of a new message with a key.
pub(super) fn parts(topic: &str, key: &str, payload: Vec<u8>) -> (String, Option<String>, Vec<u8>) {
    let message = Message::new(topic, payload).with_key(key);
    (message.topic, message.key, message.payload)
}
