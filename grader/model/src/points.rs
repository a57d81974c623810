//! Points and weights. Points are whole hundredths, as files hold them and reports show them.

use std::fmt;
use std::iter::Sum;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The upper bound of points in a file, which keeps sums from overflowing.
const MAX_POINTS: f64 = 10_000.0;
/// The upper bound of a weight.
const MAX_WEIGHT: f64 = 1000.0;

/// Points, never negative, in whole hundredths. In files they are a number with at most two
/// decimals.
#[derive(
    Debug,
    Clone,
    Copy,
    Default,
    PartialEq,
    Eq,
    Hash,
    PartialOrd,
    Ord,
    Serialize,
    Deserialize,
    JsonSchema,
)]
#[serde(try_from = "f64", into = "f64")]
#[schemars(with = "f64", inline, extend("minimum" = 0, "maximum" = 10_000))]
pub struct Points(u64);

/// The weight of something in a mean or a sum, such as that of a check within its criterion. A
/// weight is above 0 and at most 1000.
#[derive(Debug, Clone, Copy, PartialEq, PartialOrd, Serialize, Deserialize, JsonSchema)]
#[serde(try_from = "f64", into = "f64")]
#[schemars(with = "f64", inline, extend("exclusiveMinimum" = 0, "maximum" = 1000))]
pub struct Weight(f64);

/// The reason why a number is invalid as points or as a weight.
#[derive(Debug, Clone, Copy, PartialEq, thiserror::Error)]
pub enum NumberError {
    /// NaN or infinite.
    #[error("`{0:?}` is not a finite number")]
    NotFinite(f64),
    /// Below zero.
    #[error("`{0:?}` is negative")]
    Negative(f64),
    /// A weight of zero.
    #[error("a weight must be above 0")]
    Zero,
    /// The number is too large. Holds the number and the maximum.
    #[error("`{0:?}` is more than {1}")]
    TooLarge(f64, f64),
    /// More than two decimals.
    #[error("`{0:?}` has more than two decimals, and points are counted in hundredths")]
    TooFine(f64),
}

impl Points {
    /// Zero points.
    pub const ZERO: Self = Self(0);
    /// Full marks: what the criteria of a rubric sum to.
    pub const FULL: Self = Self(10_000);

    /// Converts a number from 0 to 10,000 with at most two decimals, and rejects any other.
    pub fn new(number: f64) -> Result<Self, NumberError> {
        let bounded = bounded(number, MAX_POINTS)?;
        let hundredths = (bounded * 100.0).round();
        if (hundredths / 100.0 - bounded).abs() > 1e-9 {
            Err(NumberError::TooFine(number))
        } else {
            Ok(Self::rounded(number))
        }
    }

    /// Rounds to the nearest hundredth. NaN and negative numbers become zero.
    pub fn rounded(number: f64) -> Self {
        // A cast of a float saturates, and NaN becomes zero.
        Self((number * 100.0).round() as u64)
    }

    /// Creates points from a number of hundredths, so that 725 gives 7.25 points.
    pub fn from_hundredths(hundredths: u64) -> Self {
        Self(hundredths)
    }

    /// Returns the points in hundredths, such as 725 for 7.25 points.
    pub fn hundredths(self) -> u64 {
        self.0
    }

    /// Returns the points as a float.
    pub fn number(self) -> f64 {
        self.0 as f64 / 100.0
    }

    /// Adds `other`, saturating at the maximum.
    pub fn plus(self, other: Self) -> Self {
        Self(self.0.saturating_add(other.0))
    }

    /// Subtracts `other`, saturating at zero.
    pub fn saturating_sub(self, other: Self) -> Self {
        Self(self.0.saturating_sub(other.0))
    }

    /// Multiplies by `count`.
    pub fn times(self, count: u64) -> Self {
        Self(self.0.saturating_mul(count))
    }
}

impl Weight {
    /// The default weight.
    pub const ONE: Self = Self(1.0);

    /// Converts a number above 0 and up to 1000, and rejects any other.
    pub fn new(number: f64) -> Result<Self, NumberError> {
        match bounded(number, MAX_WEIGHT)? {
            0.0 => Err(NumberError::Zero),
            weight => Ok(Self(weight)),
        }
    }

    /// Returns the weight as a float.
    pub fn number(self) -> f64 {
        self.0
    }
}

impl Default for Weight {
    fn default() -> Self {
        Self::ONE
    }
}

fn bounded(number: f64, most: f64) -> Result<f64, NumberError> {
    match number {
        _ if !number.is_finite() => Err(NumberError::NotFinite(number)),
        _ if number < 0.0 => Err(NumberError::Negative(number)),
        _ if number > most => Err(NumberError::TooLarge(number, most)),
        _ => Ok(number),
    }
}

impl TryFrom<f64> for Points {
    type Error = NumberError;

    fn try_from(number: f64) -> Result<Self, NumberError> {
        Self::new(number)
    }
}

impl From<Points> for f64 {
    fn from(points: Points) -> Self {
        points.number()
    }
}

impl TryFrom<f64> for Weight {
    type Error = NumberError;

    fn try_from(number: f64) -> Result<Self, NumberError> {
        Self::new(number)
    }
}

impl From<Weight> for f64 {
    fn from(weight: Weight) -> Self {
        weight.0
    }
}

impl Sum for Points {
    fn sum<I: Iterator<Item = Self>>(points: I) -> Self {
        points.fold(Self::ZERO, Self::plus)
    }
}

impl fmt::Display for Points {
    /// Omits trailing zeros: `7`, `7.5`, `7.25`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.number().to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_points_are_rejected() {
        for number in [
            f64::NAN,
            f64::INFINITY,
            f64::NEG_INFINITY,
            -1.0,
            -0.01,
            10_000.01,
            1e300,
            33.333,
        ] {
            assert!(Points::new(number).is_err(), "{number}");
        }
        for number in [0.0, 0.01, 33.33, 33.3, 100.0, 10_000.0] {
            assert_eq!(Points::new(number).map(Points::number), Ok(number));
        }
    }

    #[test]
    fn invalid_weights_are_rejected() {
        for number in [f64::NAN, f64::INFINITY, -0.5, 0.0, 1000.5, f64::MAX] {
            assert!(Weight::new(number).is_err(), "{number}");
        }
        assert_eq!(Weight::new(0.125).map(Weight::number), Ok(0.125));
    }

    #[test]
    fn points_are_shown_with_as_few_decimals_as_needed() {
        let shown: Vec<String> = [7.0, 7.5, 7.25, 0.1]
            .iter()
            .map(|number| Points::rounded(*number).to_string())
            .collect();
        assert_eq!(shown, ["7", "7.5", "7.25", "0.1"]);
    }

    #[test]
    fn rounding_never_invents_points() {
        assert_eq!(Points::rounded(f64::NAN), Points::ZERO);
        assert_eq!(Points::rounded(-3.0), Points::ZERO);
        assert_eq!(Points::rounded(0.004), Points::ZERO);
        assert_eq!(Points::rounded(0.005), Points::from_hundredths(1));
    }
}
