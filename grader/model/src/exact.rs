//! Exact fractions, in which marks are computed until they are rounded for display.

use std::iter::Sum;

use dashu_ratio::RBig;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::points::{Points, Weight};

/// A fraction, never negative. Files store it as text, such as `60` or `200/3`.
#[derive(
    Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(try_from = "String", into = "String")]
#[schemars(with = "String", extend("pattern" = "^[0-9]+(/[0-9]+)?$"))]
pub struct Exact(RBig);

impl Exact {
    /// Zero.
    pub const ZERO: Self = Self(RBig::ZERO);
    /// One.
    pub const ONE: Self = Self(RBig::ONE);

    /// Returns full marks as a percentage: 100.
    pub fn hundred() -> Self {
        Self::from(100)
    }

    /// Converts `number` by way of its shortest decimal form, so that `0.1` is exactly one tenth.
    /// Negative and non-finite numbers become zero.
    pub fn decimal(number: f64) -> Self {
        let text = number.to_string();
        let (whole, decimals) = text.split_once('.').unwrap_or((&text, ""));

        // `12.34` becomes `1234/100`.
        let zeros = "0".repeat(decimals.len());
        Self::try_from(format!("{whole}{decimals}/1{zeros}")).unwrap_or_default()
    }

    /// Returns the weighted mean, or zero if there are no values.
    pub fn mean(values: impl IntoIterator<Item = (Self, Weight)>) -> Self {
        let mut sum = Self::ZERO;
        let mut weights = Self::ZERO;
        for (value, weight) in values {
            let weight = Self::from(weight);
            sum = sum.plus(&value.times(&weight));
            weights = weights.plus(&weight);
        }
        sum.over(&weights)
    }

    /// Adds `other`.
    pub fn plus(&self, other: &Self) -> Self {
        Self(&self.0 + &other.0)
    }

    /// Subtracts `other`, stopping at zero.
    pub fn saturating_sub(&self, other: &Self) -> Self {
        Self(&self.0 - &other.0).max(Self::ZERO)
    }

    /// Multiplies by `other`.
    pub fn times(&self, other: &Self) -> Self {
        Self(&self.0 * &other.0)
    }

    /// Divides by `other`. Returns zero if `other` is zero.
    pub fn over(&self, other: &Self) -> Self {
        if other.0.is_zero() {
            Self::ZERO
        } else {
            Self(&self.0 / &other.0)
        }
    }

    /// Rounds to the nearest hundredth. A tie is rounded up.
    pub fn round(&self) -> Points {
        let hundredths = self.times(&Self::hundred()).0.round();
        Points::from_hundredths(hundredths.try_into().unwrap_or(u64::MAX))
    }

    /// Rounds up to a hundredth.
    pub fn round_up(&self) -> Points {
        let hundredths = self.times(&Self::hundred()).0.ceil();
        Points::from_hundredths(hundredths.try_into().unwrap_or(u64::MAX))
    }

    /// Rounds down to a whole number.
    pub fn floor(&self) -> Self {
        Self(self.0.floor().into())
    }

    /// Rounds up to a whole number.
    pub fn ceil(&self) -> Self {
        Self(self.0.ceil().into())
    }

    /// Returns the nearest float, for display.
    pub fn number(&self) -> f64 {
        self.0.to_f64().value()
    }
}

impl From<u32> for Exact {
    fn from(number: u32) -> Self {
        Self(number.into())
    }
}

impl From<Points> for Exact {
    fn from(points: Points) -> Self {
        Self(RBig::from_parts(points.hundredths().into(), 100u8.into()))
    }
}

impl From<Weight> for Exact {
    fn from(weight: Weight) -> Self {
        match weight.number() {
            number if number.fract() == 0.0 => Self::from(number as u32),
            number => Self::decimal(number),
        }
    }
}

impl From<Exact> for String {
    fn from(exact: Exact) -> Self {
        exact.0.to_string()
    }
}

/// Text that is not a whole number or a fraction.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("expected a fraction such as `200/3`")]
pub struct FractionError;

/// Parses digits, without a sign or separators.
fn parse_whole(digits: &str) -> Result<Exact, FractionError> {
    if !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err(FractionError);
    }
    digits.parse().map(Exact).map_err(|_| FractionError)
}

impl TryFrom<String> for Exact {
    type Error = FractionError;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let (above, below) = text.split_once('/').unwrap_or((&text, "1"));
        let numerator = parse_whole(above)?;
        let denominator = parse_whole(below)?;

        if denominator == Self::ZERO {
            return Err(FractionError);
        }
        Ok(numerator.over(&denominator))
    }
}

impl Sum for Exact {
    fn sum<I: Iterator<Item = Self>>(values: I) -> Self {
        values.fold(Self::ZERO, |sum, value| sum.plus(&value))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decimals_are_read_as_written() {
        for (number, text) in [
            (0.1, "1/10"),
            (12.0, "12"),
            (1e-7, "1/10000000"),
            (-1.0, "0"),
            (f64::NAN, "0"),
        ] {
            assert_eq!(String::from(Exact::decimal(number)), text);
        }
    }

    #[test]
    fn halves_are_rounded_up() {
        let rounded = [1.005, 1.015, 1.004_999_999, 49.995]
            .map(|number| Exact::decimal(number).round().number());
        assert_eq!(rounded, [1.01, 1.02, 1.0, 50.0]);
    }

    #[test]
    fn invalid_fractions_are_rejected() {
        for text in ["", "1/0", "-1", "1/-2", "1.5", "1/2/3", "/2"] {
            assert!(Exact::try_from(text.to_owned()).is_err(), "{text}");
        }
    }
}
