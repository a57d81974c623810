//! The parts of a scorecard that say how late the work is, and what that costs.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use moulinette_model::points::Points;

/// The deduction for a late exercise.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Lateness {
    /// When the exercise was due, RFC 3339.
    pub due: String,
    /// Days late, rounded up.
    pub days: u32,
    /// The time zone in which calendar days were counted. If absent, a day is 24 hours.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
    /// The percentage of the mark that is kept.
    pub kept_percent: f64,
    /// The points deducted.
    pub lost: Points,
}

/// The deduction for late work, in a course that takes the points from the overall mark.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LateDeduction {
    /// Days late, rounded up.
    pub days: u32,
    /// The weighted mean of the exercises, out of `scale`. For a provisional mark, this is the
    /// lower bound.
    pub before: Points,
    /// The same mean after the deduction, before any rounding to the course's step.
    pub after: Points,
}
