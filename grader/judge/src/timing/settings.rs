//! Batch sizes and sampling effort.

use std::time::Duration;

use super::clock;

/// The parameters with which time and growth budgets are measured. A *batch* is a number of
/// iterations of a workload that are timed together.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Settings {
    /// Minimum CPU time of one baseline batch.
    pub batch: Duration,
    /// The number of untimed iterations before each batch, as a fraction of the batch's iterations.
    pub warm_up: f64,
    /// The number of times that the batch size may triple because batches were timed with cold CPU
    /// caches.
    pub cold_retries: u32,
    /// Once one batch takes the submission this much CPU time, the number of iterations per batch
    /// is not raised any further.
    pub longest: Duration,
    /// The number of batches after which a workload is set up again, so that its state does not
    /// keep building up. On an idle host, a measurement ends before it reaches this number.
    pub max_batches_per_setup: u64,
    /// The most runs with which one batch size is tried during calibration.
    pub calibration_runs: usize,
    /// The number of samples that are needed before a confidence interval decides the verdict.
    pub min_samples: usize,
    /// The number of samples after which an undecided budget is inconclusive.
    pub max_samples: usize,
    /// The total CPU time after which sampling may stop early. A few samples then decide the
    /// verdict, provided that they are far from the budget's limit.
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
            max_batches_per_setup: 32,
            calibration_runs: 3,
            min_samples: 14,
            max_samples: 400,
            effort: Duration::from_millis(1000),
            max_effort: Duration::from_millis(4000),
            coarse_clock: clock::is_coarse(),
        }
    }
}

impl Settings {
    /// Returns whether calibration can trust one timing of a batch, which took the time `length`.
    /// That is so if `length` is below the minimum time of a batch, or more than 8 times that
    /// minimum. A batch in between is timed again.
    pub(super) fn is_settled(&self, length: Duration) -> bool {
        length < self.batch || length > self.batch * 8
    }

    /// Returns the total number of iterations that timing a batch of `iterations` takes, including
    /// the untimed warm-up.
    pub(super) fn with_warm_up(&self, iterations: u64) -> u64 {
        iterations + (iterations as f64 * self.warm_up) as u64
    }

    /// Combines the times of one batch of the baseline and one of the submission (`candidate`) into
    /// a single duration, which calibration compares with [`Self::batch`].
    ///
    /// The result is normally the baseline's time. For a very slow submission, the result is the
    /// submission's time, scaled so that [`Self::longest`] gives exactly `batch`. This keeps the
    /// submission's batches from growing too long.
    pub(super) fn length(&self, baseline: Duration, candidate: Duration) -> Duration {
        let scale = self.batch.as_secs_f64() / self.longest.as_secs_f64();
        baseline.max(candidate.mul_f64(scale))
    }
}
