//! Phi accrual failure detection (Hayashibara, Défago, Yared, Katayama: "The φ Accrual Failure
//! Detector", 2004).

use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// The minimum standard deviation, in seconds. Without it, a tiny delay after very regular
/// heartbeats would cause suspicion.
const MIN_DEVIATION: f64 = 0.1;

/// Computes a suspicion level, `phi`, from the time since the last heartbeat. `phi` is 1 if a live
/// node has a 10% chance of being this late, 2 for a 1% chance, and so on.
pub struct PhiAccrualDetector {
    intervals: VecDeque<Duration>,
    max_samples: usize,
    threshold: f64,
    last: Option<Instant>,
    /// The interval to assume until one has been measured.
    expected: Option<Duration>,
}

impl PhiAccrualDetector {
    /// Creates a detector that keeps the last `max_samples` heartbeat intervals.
    #[must_use]
    pub fn new(threshold: f64, max_samples: usize) -> Self {
        Self {
            intervals: VecDeque::new(),
            max_samples,
            threshold,
            last: None,
            expected: None,
        }
    }

    /// Sets the interval to assume until one has been measured.
    pub(crate) fn expecting(mut self, interval: Duration) -> Self {
        self.expected = Some(interval);
        self
    }

    /// Records a heartbeat at the current time.
    pub fn heartbeat(&mut self) {
        self.heartbeat_at(Instant::now());
    }

    /// Records a heartbeat at time `at`.
    pub fn heartbeat_at(&mut self, at: Instant) {
        let Some(last) = self.last.replace(at) else { return };
        self.intervals.push_back(at.saturating_duration_since(last));
        while self.intervals.len() > self.max_samples {
            self.intervals.pop_front();
        }
    }

    /// Returns the suspicion level for the time between `last_heartbeat` and `now`.
    ///
    /// Phi is `-log10(p)`, where `p` is the probability of a longer interval under a normal
    /// distribution. `p` is approximated by `1 / (1 + exp(x))` with `x = 1.5976 z + 0.070566 z^3`
    /// (Bowling et al., 2009). The logarithm is computed directly to avoid underflow. After a very
    /// long gap, phi is infinite.
    #[must_use]
    pub fn phi(&self, now: Instant, last_heartbeat: Instant) -> f64 {
        let Some((mean, deviation)) = self.interval_stats() else {
            return 0.0;
        };
        let silence = now.saturating_duration_since(last_heartbeat).as_secs_f64();
        let z = (silence - mean) / deviation.max(MIN_DEVIATION);
        let x = z * (1.5976 + 0.070_566 * z * z);
        x.exp().ln_1p() / std::f64::consts::LN_10
    }

    /// Returns whether phi has reached the threshold.
    #[must_use]
    pub fn is_suspected(&self, now: Instant, last_heartbeat: Instant) -> bool {
        self.phi(now, last_heartbeat) >= self.threshold
    }

    /// Returns the mean and standard deviation of the intervals, in seconds.
    fn interval_stats(&self) -> Option<(f64, f64)> {
        if self.intervals.is_empty() {
            let expected = self.expected?.as_secs_f64();
            return Some((expected, expected / 4.0));
        }
        let count = self.intervals.len() as f64;
        let mean = self.intervals.iter().map(Duration::as_secs_f64).sum::<f64>() / count;
        let squares = self
            .intervals
            .iter()
            .map(|interval| (interval.as_secs_f64() - mean).powi(2));
        Some((mean, (squares.sum::<f64>() / count).sqrt()))
    }
}
