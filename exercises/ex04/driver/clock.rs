//! Virtual time, with which real time keeps up if the submission needs that.

use std::time::Duration;

use ex04_protocol::{Config, SHORT_INTERVAL};

/// The factor that turns the short interval into the default `probe_interval`, one second.
const STRETCH: u64 = 1000 / SHORT_INTERVAL;

/// The time of a script, in milliseconds.
#[derive(Clone, Copy, Default)]
pub(super) struct Clock {
    pub(super) now: u64,
    pub(super) sleeps: bool,
    /// Whether a millisecond of the script lasts [`STRETCH`] milliseconds for the member.
    pub(super) is_stretched: bool,
    /// Otherwise a new timer replaces the running timer of the same name.
    pub(super) fires_every_timer: bool,
    /// Whether no timer is started, so that `handle_timer` is never called.
    pub(super) discards_timers: bool,
}

impl Clock {
    fn scale(&self) -> u64 {
        if self.is_stretched { STRETCH } else { 1 }
    }

    /// Returns `config` in the member's time.
    pub(super) fn scaled(&self, config: Config) -> Config {
        Config {
            interval: config.interval * self.scale(),
            ..config
        }
    }

    /// Returns the time at which a timer expires. Rounding up keeps the timer from being early.
    pub(super) fn deadline(&self, delay: Duration) -> u64 {
        let nanos_per_ms = 1_000_000 * u128::from(self.scale());
        self.now + delay.as_nanos().div_ceil(nanos_per_ms) as u64
    }

    pub(super) fn advance_to(&mut self, time: u64) {
        if self.sleeps {
            std::thread::sleep(Duration::from_millis(time - self.now));
        }
        self.now = time;
    }
}
