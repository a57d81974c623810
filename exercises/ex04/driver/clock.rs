//! Virtual time, with which the standard library's clocks keep up if the submission needs that.

use runner::std_hooks::set_clock_paused;
use std::time::Duration;

/// The longest sleep that a runner skips, in milliseconds.
const LONGEST_SLEEP: usize = 10_000;

/// The time of a script, in milliseconds.
#[derive(Clone, Copy, Default)]
pub(super) struct Clock {
    pub(super) now: u64,
    pub(super) sleeps: bool,
    /// Otherwise a new timer replaces the running timer of the same name.
    pub(super) fires_every_timer: bool,
    /// Whether no timer is started, so that `handle_timer` is never called.
    pub(super) discards_timers: bool,
}

impl Clock {
    /// Returns the time at which a timer expires. Rounding up keeps the timer from being early.
    pub(super) fn deadline(&self, delay: Duration) -> u64 {
        self.now + delay.as_nanos().div_ceil(1_000_000) as u64
    }

    pub(super) fn advance_to(&mut self, time: u64) {
        if self.sleeps {
            // In a runner, these sleeps only advance the clocks. A replayed test really waits.
            let _paused = set_clock_paused(true);
            for start in (self.now..time).step_by(LONGEST_SLEEP) {
                let end = time.min(start + LONGEST_SLEEP as u64);
                std::thread::sleep(Duration::from_millis(end - start));
            }
        }
        self.now = time;
    }
}
