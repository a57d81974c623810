//! Decides whether a count of random outcomes fits a probability.
//!
//! The bound is from Hoeffding (*Probability inequalities for sums of bounded random variables*,
//! 1963, theorem 1).

use judge::Violation;

/// The highest probability with which one test may reject a correct count.
const FALSE_ALARM: f64 = 1e-12;

/// The number of times that an outcome occurred in some independent draws.
pub struct Tally {
    pub count: usize,
    pub draws: usize,
}

impl Tally {
    /// Counts the `results` that satisfy `is_outcome`.
    pub fn of<T>(results: &[T], is_outcome: impl Fn(&T) -> bool) -> Self {
        Self {
            count: results.iter().filter(|result| is_outcome(result)).count(),
            draws: results.len(),
        }
    }

    /// Requires that the tally of the step `at` fits an `outcome` of this `probability`.
    pub fn check(&self, at: usize, outcome: &str, probability: f64) -> Result<(), Violation> {
        self.check_showing(at, outcome, probability, &self.count.to_string())
    }

    /// Like [`Self::check`], but the message omits a count that differs from run to run.
    pub fn check_unseeded(&self, at: usize, outcome: &str, probability: f64) -> Result<(), Violation> {
        let actual = if self.count == 0 || self.count == self.draws {
            self.count.to_string()
        } else if (self.count as f64) < self.draws as f64 * probability {
            "fewer than chance can explain".to_owned()
        } else {
            "more than chance can explain".to_owned()
        };
        self.check_showing(at, outcome, probability, &actual)
    }

    fn check_showing(&self, at: usize, outcome: &str, probability: f64, actual: &str) -> Result<(), Violation> {
        if self.fits(probability) {
            return Ok(());
        }

        let mean = self.draws as f64 * probability;
        let expected = format!("{outcome}: about {mean:.0} out of {}", self.draws);
        Err(Violation::new(at, expected, actual))
    }

    /// Returns whether chance can explain this tally if each draw has this `probability`.
    fn fits(&self, probability: f64) -> bool {
        let Some(other_outcomes) = self.draws.checked_sub(self.count) else {
            return false;
        };
        let draws = self.draws as f64;

        // This solves 2 exp(-2 tolerance² / draws) = FALSE_ALARM.
        let tolerance = (draws * (2.0 / FALSE_ALARM).ln() / 2.0).sqrt();
        let is_near_the_mean = (self.count as f64 - draws * probability).abs() <= tolerance;

        is_near_the_mean
            && is_possible(self.count, draws, probability)
            && is_possible(other_outcomes, draws, 1.0 - probability)
    }
}

/// Returns false if a likely outcome never occurred, or an impossible outcome did. Hoeffding's
/// bound alone would accept "never" for a rate of 1 %, and "rarely" for 0 %.
fn is_possible(count: usize, draws: f64, probability: f64) -> bool {
    if count == 0 {
        let probability_of_never = (1.0 - probability).powf(draws);
        probability_of_never >= FALSE_ALARM
    } else {
        probability != 0.0
    }
}

/// Converts a percentage to a probability from 0 to 1.
pub fn probability(percent: u8) -> f64 {
    f64::from(percent) / 100.0
}
