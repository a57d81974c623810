//! Points with a sign, for the columns that add up to a mark.

use std::iter::Sum;
use std::ops::{Add, Sub};

use moulinette_model::points::Points;
use moulinette_model::scale::Scale;

/// A gain or a loss, in hundredths of a point on the course's scale.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Amount(i64);

impl Amount {
    pub(crate) const ZERO: Self = Self(0);

    /// Returns the points without their sign.
    pub(crate) fn size(self) -> Points {
        Points::from_hundredths(self.0.unsigned_abs())
    }

    /// Returns whether a sum of this many rounded `figures` on `scale` can be off by this amount.
    pub(crate) fn may_be_rounding(self, figures: usize, scale: Scale) -> bool {
        // Each figure was rounded to a hundredth out of 100, and then again on the course's scale.
        let hundredth = Points::from_hundredths(1);
        let error_per_figure = scale.points(hundredth).max(hundredth);
        self.size() <= error_per_figure.times(figures as u64)
    }

    /// Returns the sign as reports write it.
    pub(crate) fn sign(self) -> char {
        if self < Self::ZERO { '−' } else { '+' }
    }
}

impl From<Points> for Amount {
    fn from(points: Points) -> Self {
        Self(i64::try_from(points.hundredths()).unwrap_or(i64::MAX))
    }
}

impl Add for Amount {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self(self.0.saturating_add(other.0))
    }
}

impl Sub for Amount {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self(self.0.saturating_sub(other.0))
    }
}

impl Sum for Amount {
    fn sum<I: Iterator<Item = Self>>(amounts: I) -> Self {
        amounts.fold(Self::ZERO, Add::add)
    }
}
