//! Virtual time, with which real time keeps up if the submission needs that.

use std::time::Duration;

/// The time of a script, in milliseconds.
#[derive(Default)]
pub(super) struct Clock {
    pub(super) now: u64,
    sleeps: bool,
}

impl Clock {
    pub(super) fn new(sleeps: bool) -> Self {
        Self { now: 0, sleeps }
    }

    /// Returns the time at which a timer expires. Rounding up keeps the timer from being early.
    pub(super) fn deadline(&self, delay: Duration) -> u64 {
        self.now + delay.as_nanos().div_ceil(1_000_000) as u64
    }

    pub(super) fn advance_to(&mut self, time: u64) {
        if self.sleeps {
            std::thread::sleep(Duration::from_millis(time - self.now));
        }
        self.now = time;
    }
}
