//! Batch sizes and sampling effort.

use std::time::Duration;

use super::clock;

/// Parameters of a measurement.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Settings {
    /// Minimum CPU time of one baseline batch.
    pub batch: Duration,
    /// Untimed iterations before each batch, as a fraction of the batch.
    pub warm_up: f64,
    /// How often the batch size may triple because of cold caches.
    pub cold_retries: u32,
    /// Batches stop growing once the submission needs this long for one.
    pub longest: Duration,
    /// Calibrated batches after which a workload is set up again. A measurement on an idle host
    /// needs fewer.
    pub max_age: u64,
    /// Runs used to calibrate the batch size.
    pub calibration_runs: usize,
    /// Samples before the first decision.
    pub min_samples: usize,
    /// Mean CPU time per sample above which fewer samples suffice.
    pub long: Duration,
    /// Samples after which the result is inconclusive.
    pub max_samples: usize,
    /// Total CPU time after which a few samples suffice, if they are far from the limit.
    pub effort: Duration,
    /// Total CPU time after which the result is inconclusive, once there are `min_samples`.
    pub max_effort: Duration,
    /// Whether the CPU clock is too coarse to time a batch.
    pub coarse_clock: bool,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            batch: Duration::from_millis(1),
            warm_up: 0.5,
            cold_retries: 2,
            longest: Duration::from_millis(40),
            max_age: 32,
            calibration_runs: 3,
            min_samples: 14,
            long: Duration::from_millis(25),
            max_samples: 400,
            effort: Duration::from_millis(1000),
            max_effort: Duration::from_millis(4000),
            coarse_clock: clock::is_coarse(),
        }
    }
}

impl Settings {
    /// Returns whether a batch is clearly too short or long enough, and needs no further run.
    pub(super) fn is_settled(&self, length: Duration) -> bool {
        length < self.batch || length > self.batch * 8
    }

    /// Returns the iterations that timing `iterations` takes, with the warm-up.
    pub(super) fn with_warm_up(&self, iterations: u64) -> u64 {
        iterations + (iterations as f64 * self.warm_up) as u64
    }

    /// Returns the length of a pair of batches, for comparison with [`Self::batch`]. It is the
    /// baseline's time, unless the submission is so slow that it reaches [`Self::longest`] first.
    pub(super) fn length(&self, baseline: Duration, candidate: Duration) -> Duration {
        let scale = self.batch.as_secs_f64() / self.longest.as_secs_f64();
        baseline.max(candidate.mul_f64(scale))
    }
}
