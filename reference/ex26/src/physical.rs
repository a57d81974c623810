//! Skew and drift of physical clocks.

use std::time::{Duration, SystemTime};

/// The system clock, with a configurable drift rate.
#[derive(Debug, Clone, Default)]
pub struct PhysicalClock {
    /// The drift rate in parts per million. Positive means that the clock runs fast.
    drift_rate_ppm: f64,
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

    /// Returns the absolute drift accumulated over `elapsed`.
    #[must_use]
    pub fn estimate_drift(&self, elapsed: Duration) -> Duration {
        let drift = elapsed.as_secs_f64() * self.drift_rate_ppm.abs() / 1e6;
        Duration::try_from_secs_f64(drift).unwrap_or(Duration::MAX)
    }

    /// Sets the drift rate in parts per million. Positive means that the clock runs fast.
    pub fn set_drift_rate(&mut self, ppm: f64) {
        self.drift_rate_ppm = ppm;
    }
}
