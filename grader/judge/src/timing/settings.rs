//! Batch sizes and sampling effort.

use std::time::Duration;

use super::clock;

/// The parameters with which time and growth budgets are measured. A *batch* is a number of
/// iterations of a workload that are timed together.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Settings {
    /// Minimum CPU time of one baseline batch.
    pub batch: Duration,
    /// Untimed iterations before each batch, as a fraction of the batch.
    pub warm_up: f64,
    /// The number of times that the batch size may triple because batches were timed with cold CPU
    /// caches.
    pub cold_retries: u32,
    /// The submission's CPU time for one batch at which batches stop growing.
    pub longest: Duration,
    /// The number of batches after which a workload is set up again, so that its state does not
    /// keep building up. A measurement on an idle host needs fewer batches.
    pub max_age: u64,
    /// The most runs with which one batch size is tried during calibration.
    pub calibration_runs: usize,
    /// The number of samples that are needed before a confidence interval decides the verdict.
    pub min_samples: usize,
    /// Mean CPU time per sample above which fewer samples suffice.
    pub long: Duration,
    /// The number of samples after which an undecided budget is inconclusive.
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
    /// Returns whether a batch that took the time `length` is too short or clearly long enough, so
    /// that calibration need not time it again.
    pub(super) fn is_settled(&self, length: Duration) -> bool {
        length < self.batch || length > self.batch * 8
    }

    /// Returns the total number of iterations that timing a batch of `iterations` takes, including
    /// the untimed warm-up.
    pub(super) fn with_warm_up(&self, iterations: u64) -> u64 {
        iterations + (iterations as f64 * self.warm_up) as u64
    }

    /// Returns one duration for a batch of the baseline and a batch of the submission
    /// (`candidate`), for comparison with [`Self::batch`]. The duration is the baseline's time,
    /// unless the submission is so slow that its batches reach [`Self::longest`] first.
    pub(super) fn length(&self, baseline: Duration, candidate: Duration) -> Duration {
        let scale = self.batch.as_secs_f64() / self.longest.as_secs_f64();
        baseline.max(candidate.mul_f64(scale))
    }
}
