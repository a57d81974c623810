//! Skew and drift of physical clocks.

use std::time::{Duration, SystemTime};

/// The system clock, with a configurable drift rate.
#[derive(Debug, Clone, Default)]
pub struct PhysicalClock {
    /// The drift rate in parts per million. Positive means that the clock runs fast.
    drift_rate_ppm: f64,
}

/// How far `remote` is ahead of `local`, in nanoseconds; negative if it is behind.
pub(crate) fn ahead(local: SystemTime, remote: SystemTime) -> i128 {
    // The cast is lossless: a `Duration` in nanoseconds fits in 94 bits.
    let nanos = |duration: Duration| duration.as_nanos() as i128;
    match remote.duration_since(local) {
        Ok(ahead) => nanos(ahead),
        Err(behind) => -nanos(behind.duration()),
    }
}

impl PhysicalClock {
    /// Creates a clock with a drift rate of zero.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns the current system time.
    #[must_use]
    pub fn wall_time(&self) -> SystemTime {
        SystemTime::now()
    }

    /// Returns the absolute difference between this clock and `remote_time`.
    #[must_use]
    pub fn calculate_skew(&self, remote_time: SystemTime) -> Duration {
        let local = self.wall_time();
        local
            .duration_since(remote_time)
            .unwrap_or_else(|error| error.duration())
    }

    /// How far a remote clock is ahead of a local one, in nanoseconds; negative if it is behind.
    #[must_use]
    pub fn signed_skew(local: SystemTime, remote: SystemTime) -> i128 {
        ahead(local, remote)
    }

    /// Returns the absolute drift accumulated over `elapsed`.
    #[must_use]
    pub fn estimate_drift(&self, elapsed: Duration) -> Duration {
        let drift = elapsed.as_secs_f64() * self.drift_rate_ppm.abs() / 1e6;
        Duration::try_from_secs_f64(drift).unwrap_or(Duration::MAX)
    }

    /// Returns the drift over `elapsed` in nanoseconds, negative if the clock runs slow.
    #[must_use]
    pub fn signed_drift(&self, elapsed: Duration) -> i128 {
        let drift = self.estimate_drift(elapsed).as_nanos() as i128;
        if self.drift_rate_ppm < 0.0 { -drift } else { drift }
    }

    /// Sets the drift rate in parts per million. Positive means that the clock runs fast.
    pub fn set_drift_rate(&mut self, ppm: f64) {
        self.drift_rate_ppm = ppm;
    }
}
