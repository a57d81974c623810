//! The scale of a course's marks, and conversions to and from it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::exact::Exact;
use super::points::Points;

/// The mark for full points, from 1 to 1000, such as 20.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema, derive_more::Display,
)]
#[serde(try_from = "f64", into = "f64")]
#[schemars(with = "f64", inline, extend("minimum" = 1, "maximum" = 1000))]
pub struct Scale(Points);

impl Scale {
    /// Returns the mark for full points.
    pub fn maximum(self) -> Points {
        self.0
    }

    /// Converts a percentage to a mark with two decimals.
    pub fn mark(self, percent: &Exact) -> Points {
        percent
            .times(&self.0.into())
            .over(&Exact::hundred())
            .round()
    }

    /// Converts `points` out of 100, such as a cap or a penalty, to this scale for display.
    pub fn points(self, points: Points) -> Points {
        self.mark(&points.into())
    }

    /// Converts a mark to a percentage.
    pub fn percent(self, mark: Points) -> Exact {
        Exact::from(mark)
            .times(&Exact::hundred())
            .over(&self.0.into())
    }

    /// Converts a threshold in percent, such as the pass mark, to the lowest mark that reaches it.
    /// The threshold is rounded like a mark, so that a pass or a letter never contradicts the mark
    /// that is shown.
    pub fn threshold(self, percent: Points) -> Points {
        self.mark(&percent.into())
    }

    /// Converts a percentage from the command line to the lowest mark that reaches it, as
    /// [`Scale::threshold`] does. The percentage is first rounded up to a hundredth.
    pub fn gate_threshold(self, percent: f64) -> Points {
        self.threshold(Exact::decimal(percent).round_up())
    }

    /// Converts `mark` from this scale to a grade out of `maximum`. The grade is rounded to the
    /// nearest hundredth, except that rounding never turns a pass into a failure or the reverse.
    /// `pass_mark` is on this scale.
    pub fn convert(self, mark: Points, pass_mark: Points, maximum: &Exact) -> Points {
        let converted = |mark: Points| Exact::from(mark).times(maximum).over(&self.0.into());
        let grade = converted(mark).round();
        let lowest_pass = converted(pass_mark).round_up();

        if mark >= pass_mark {
            grade.max(lowest_pass)
        } else {
            grade.min(lowest_pass.saturating_sub(Points::from_hundredths(1)))
        }
    }
}

impl Default for Scale {
    fn default() -> Self {
        Self(Points::FULL)
    }
}

/// A number that cannot be the full mark of a scale.
#[derive(Debug, PartialEq, thiserror::Error)]
#[error("`{0}` is not a scale from 1 to 1000 with at most two decimals")]
pub struct ScaleError(f64);

impl TryFrom<f64> for Scale {
    type Error = ScaleError;

    fn try_from(number: f64) -> Result<Self, ScaleError> {
        match Points::new(number) {
            Ok(points) if (1.0..=1000.0).contains(&number) => Ok(Self(points)),
            _ => Err(ScaleError(number)),
        }
    }
}

impl From<Scale> for f64 {
    fn from(scale: Scale) -> Self {
        scale.0.number()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn converted_marks_stay_close_and_on_their_side_of_the_pass_mark() {
        for (scale, pass, maximum) in [
            (100, 5000, 20),
            (100, 3333, 7),
            (20, 1000, 100),
            (6, 400, 1),
        ] {
            let convert = |mark| {
                let mark = Points::from_hundredths(mark);
                let pass = Points::from_hundredths(pass);
                Scale(Points::from_hundredths(scale * 100)).convert(
                    mark,
                    pass,
                    &Exact::decimal(maximum as f64),
                )
            };
            for mark in 0..=scale * 100 {
                let grade = convert(mark).hundredths();
                assert_eq!(
                    grade * scale >= pass * maximum,
                    mark >= pass,
                    "{mark} of {scale}"
                );
                assert!(
                    (grade * scale).abs_diff(mark * maximum) < scale,
                    "{mark} of {scale}"
                );
            }
        }
    }
}
