//! A sequential test of whether a measured quantity is within its limit.

use std::time::Duration;

use super::outcome::{Outcome, measured};
use super::settings::Settings;
use super::stats::{self, Interval, Z};
use crate::wire::Status;

/// The number of samples that suffices for a verdict if they are all far from the budget's limit.
const MIN_FAR_SAMPLES: usize = 5;

/// The fewest samples that are taken for a budget, however long each sample takes.
const MIN_SAMPLES: usize = 3;

/// The samples of the quantity that one budget limits, and the CPU time (the effort) spent on
/// taking them.
pub(crate) struct Sampling {
    settings: Settings,
    samples: Vec<f64>,
    effort: Duration,
    limit: f64,
    /// The distance from the limit that the samples must have to decide the verdict, when there are
    /// too few samples for a confidence interval.
    margin: f64,
    /// The unit, for messages.
    unit: &'static str,
}

impl Sampling {
    /// Creates an empty sample set.
    pub(crate) fn new(settings: Settings, limit: f64, margin: f64, unit: &'static str) -> Self {
        Self {
            settings,
            samples: Vec::new(),
            effort: Duration::ZERO,
            limit,
            margin,
            unit,
        }
    }

    /// Adds a sample and the CPU time that it took.
    pub(crate) fn add(&mut self, sample: f64, effort: Duration) {
        self.samples.push(sample);
        self.effort += effort;
    }

    /// Counts CPU time that gave no sample.
    pub(crate) fn spend(&mut self, effort: Duration) {
        self.effort += effort;
    }

    /// Discards the samples but keeps the effort spent.
    pub(crate) fn restart(&mut self) {
        self.samples.clear();
    }

    /// Returns whether sampling must stop because it has taken too many samples or too much CPU
    /// time. The limit on CPU time applies only after a minimum number of samples, since the
    /// slowest code would otherwise get no verdict.
    pub(crate) fn is_spent(&self) -> bool {
        let count = self.samples.len();
        if count >= self.settings.max_samples {
            return true;
        }
        if count >= self.settings.min_samples && self.effort >= self.settings.max_effort {
            return true;
        }
        self.effort >= self.settings.effort && self.decide_by_range().is_some()
    }

    /// Returns whether more samples are needed.
    pub(crate) fn needs_samples(&self) -> bool {
        !self.is_spent() && self.decided().is_none()
    }

    /// Returns the confidence interval of the median, if there are enough samples for one.
    fn interval(&self) -> Option<Interval> {
        if self.samples.len() < self.settings.min_samples {
            return None;
        }
        stats::median_interval(&self.samples, Z)
    }

    /// Returns the verdict and its interval if the samples so far settle it.
    fn decided(&self) -> Option<(Status, Interval)> {
        if let Some(interval) = self.interval() {
            let verdict = decide(interval, self.limit)?;
            return Some((verdict, interval));
        }

        if self.samples.len() >= MIN_FAR_SAMPLES {
            self.decide_by_range()
        } else {
            None
        }
    }

    /// Decides the budget from the range of the samples, without outliers. Returns the verdict and
    /// that range if the whole range is at least `self.margin` away from the limit.
    fn decide_by_range(&self) -> Option<(Status, Interval)> {
        if self.samples.len() < MIN_SAMPLES {
            return None;
        }

        let range = stats::range(&self.samples)?;
        let widened = Interval {
            low: range.low - self.margin,
            high: range.high + self.margin,
            ..range
        };
        let verdict = decide(widened, self.limit)?;
        Some((verdict, range))
    }

    /// Returns the result for the samples so far.
    pub(crate) fn outcome(&self) -> Outcome {
        let count = self.samples.len();
        if let Some((verdict, interval)) = self.decided().or_else(|| self.decide_by_range()) {
            return measured(verdict, interval, self.limit, count, self.unit);
        }

        if let Some(interval) = self.interval().or_else(|| stats::range(&self.samples)) {
            return measured(Status::Inconclusive, interval, self.limit, count, self.unit);
        }

        // No sample is a finite number.
        let detail = "not measured: the CPU clock did not advance".to_owned();
        Outcome::unmeasured(Status::Inconclusive, detail)
    }
}

/// Returns `Passed` if `interval` lies wholly below `limit`, `Failed` if it lies wholly above, and
/// `None` otherwise.
fn decide(interval: Interval, limit: f64) -> Option<Status> {
    if interval.high < limit {
        Some(Status::Passed)
    } else if interval.low > limit {
        Some(Status::Failed)
    } else {
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sampling(samples: &[f64], each: Duration) -> Sampling {
        let mut sampling = Sampling::new(Settings::default(), 2.0, 0.5, "times");
        for sample in samples {
            sampling.add(*sample, each);
        }
        sampling
    }

    const QUICK: Duration = Duration::from_millis(1);

    #[test]
    fn a_few_samples_decide_early_if_they_lie_far_from_the_limit() {
        assert_eq!(run(&[9.0], QUICK), (Status::Failed, 5));
        assert_eq!(run(&[1.0], QUICK), (Status::Passed, 5));
        assert!(sampling(&[9.0, 9.0, 2.4, 9.0, 9.0], QUICK).needs_samples());
    }

    #[test]
    fn samples_near_the_limit_need_a_confidence_interval() {
        assert_eq!(run(&[1.6], QUICK), (Status::Passed, 14));
        assert_eq!(run(&[2.4], QUICK), (Status::Failed, 14));
    }

    #[test]
    fn samples_on_both_sides_of_the_limit_are_inconclusive() {
        let mixed: Vec<f64> = (0..400)
            .map(|at| if at % 2 == 0 { 1.9 } else { 2.1 })
            .collect();
        assert!(sampling(&mixed[..40], QUICK).needs_samples());
        let Outcome {
            verdict,
            detail,
            figures,
        } = sampling(&mixed, QUICK).outcome();
        assert_eq!(
            (verdict, detail.as_str()),
            (
                Status::Inconclusive,
                "too close to the limit to tell: at most 2 times"
            )
        );
        assert_eq!(figures.map(|figures| figures.samples), Some(400));
    }

    #[test]
    fn outliers_do_not_change_the_result() {
        let mut samples = vec![1.0; 40];
        samples[..8].fill(9.0);
        assert_eq!(sampling(&samples, QUICK).outcome().verdict, Status::Passed);
    }

    #[test]
    fn one_outlier_among_slow_samples_is_trimmed() {
        let slow = Duration::from_millis(130);
        assert!(sampling(&[9.0, 2.2, 9.0, 9.0, 9.0], slow).needs_samples());
        assert_eq!(
            sampling(&[9.0, 2.2, 9.0, 9.0, 9.0, 9.0, 9.0], slow)
                .outcome()
                .verdict,
            Status::Failed
        );
        assert_eq!(
            sampling(&[9.0, 2.2, 9.0, 2.2, 9.0, 9.0, 9.0], slow)
                .outcome()
                .verdict,
            Status::Inconclusive
        );
    }

    #[test]
    fn a_few_slow_samples_decide_if_they_lie_far_from_the_limit() {
        let slow = Duration::from_millis(400);
        assert!(!sampling(&[9.0, 8.0, 9.5], slow).needs_samples());
        assert_eq!(
            sampling(&[9.0, 8.0, 9.5], slow).outcome().verdict,
            Status::Failed
        );
        assert_eq!(
            sampling(&[2.4, 2.6, 2.6], slow).outcome().verdict,
            Status::Inconclusive
        );
        assert_eq!(
            sampling(&[1.0, 1.1, 1.2], slow).outcome().verdict,
            Status::Passed
        );
    }

    /// Takes samples of the given cost until the sampling stops.
    fn run(samples: &[f64], each: Duration) -> (Status, usize) {
        let mut sampling = sampling(&[], each);
        while sampling.needs_samples() {
            sampling.add(samples[sampling.samples.len() % samples.len()], each);
        }
        (sampling.outcome().verdict, sampling.samples.len())
    }

    #[test]
    fn the_verdict_does_not_depend_on_the_cost_of_a_sample() {
        for millis in [1, 10, 30, 100, 400, 1000, 2500, 8000, 60_000] {
            let each = Duration::from_millis(millis);
            for samples in [[1.0, 1.1], [1.8, 1.9]] {
                assert_eq!(
                    run(&samples, each).0,
                    Status::Passed,
                    "{samples:?}, {each:?}"
                );
            }
            for samples in [[2.1, 2.2], [9.0, 8.0]] {
                assert_eq!(
                    run(&samples, each).0,
                    Status::Failed,
                    "{samples:?}, {each:?}"
                );
            }
        }
    }

    #[test]
    fn very_slow_code_is_sampled_as_little_as_possible() {
        assert_eq!(
            run(&[9.0], Duration::from_secs(8)),
            (Status::Failed, MIN_SAMPLES)
        );
        assert_eq!(
            run(&[1.9, 2.1], Duration::from_secs(8)),
            (Status::Inconclusive, 14)
        );
    }
}
