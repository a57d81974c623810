//! Waits for background work by polling a fixed number of times. Unlike a deadline, a count is not
//! affected by a stalled host.
//!
//! ```
//! use runner::polling;
//!
//! fn came_true(mut poll: impl FnMut() -> bool) -> bool {
//!     for _ in polling::polls() {
//!         if poll() {
//!             return true;
//!         }
//!         std::thread::sleep(polling::INTERVAL);
//!     }
//!     polling::give_up();
//!     false
//! }
//! assert!(came_true(|| true));
//! ```
//!
//! Only an incorrect submission exhausts the polls. The judge is notified, and limits shrinking
//! because every failing run is slow.
//!
//! Each poll starts the script's timeouts again, so a driver that polls is not taken for a hang.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

/// The interval between polls.
pub const INTERVAL: Duration = Duration::from_millis(20);

/// Whether polling has given up in this process.
static GAVE_UP_IN_PROCESS: AtomicBool = AtomicBool::new(false);
/// Whether polling has given up in the current script.
static GAVE_UP_IN_SCRIPT: AtomicBool = AtomicBool::new(false);

/// The function that sends a keep-alive to the judge. Unset unless a judge has sent the script.
pub(crate) static SEND_KEEP_ALIVE: OnceLock<fn()> = OnceLock::new();

/// Returns the numbers of the polls for one event, and calls [`keep_alive`] before each poll.
pub fn polls() -> impl Iterator<Item = u32> {
    (0..max_polls()).inspect(|_| keep_alive())
}

/// Tells the judge that the submission's calls have returned so far, which starts the script's
/// timeouts again. Call this in each round of a bounded loop that lets real time pass.
pub fn keep_alive() {
    if let Some(send) = SEND_KEEP_ALIVE.get() {
        send();
    }
}

/// Returns the number of times to poll for background work. The number lasts about 4 s at first,
/// and 1 s after an earlier script gave up polling. It is 1 after the current script gave up.
pub fn max_polls() -> u32 {
    if GAVE_UP_IN_SCRIPT.load(Ordering::Relaxed) {
        1
    } else if GAVE_UP_IN_PROCESS.load(Ordering::Relaxed) {
        50
    } else {
        200
    }
}

/// Records that the awaited event did not happen.
pub fn give_up() {
    GAVE_UP_IN_PROCESS.store(true, Ordering::Relaxed);
    GAVE_UP_IN_SCRIPT.store(true, Ordering::Relaxed);
}

/// Forgets that polling for background work has given up in the previous script. Called at the
/// start of each script.
pub(crate) fn begin() {
    GAVE_UP_IN_SCRIPT.store(false, Ordering::Relaxed);
}

/// Returns whether the current script gave up polling for background work.
pub(crate) fn ran_out() -> bool {
    GAVE_UP_IN_SCRIPT.load(Ordering::Relaxed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn polls_are_reduced_after_giving_up() {
        begin();
        assert_eq!((max_polls(), ran_out()), (200, false));
        give_up();
        assert_eq!((max_polls(), ran_out()), (1, true));
        begin();
        assert_eq!((max_polls(), ran_out()), (50, false));
    }
}
