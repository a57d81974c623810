//! The parts of a scorecard that say how late the work is, and what that costs.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use moulinette_model::exact::Exact;
use moulinette_model::points::Points;
use moulinette_model::rules::{DeductFrom, LatePolicy};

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
    /// The rule that applied. Absent if late work loses nothing, and up to version 5.2.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rule: Option<LateRule>,
}

/// The course's rule for late work.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct LateRule {
    /// Minutes after the due date that are not late.
    grace_minutes: u32,
    /// Percent of the mark lost for each started day.
    percent_per_day: f64,
    /// Points out of 100 lost for each started day.
    points_per_day: Exact,
    /// The mark to which the rule applies.
    deduct_from: DeductFrom,
    /// The smallest percentage of the mark that is kept by work that is at most `max_days` late.
    floor: f64,
    /// Work that is more days late than this scores 0. Absent if there is no such limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    max_days: Option<u32>,
    /// The time after which even perfect work earns nothing, RFC 3339. Absent if such work still
    /// earns points after a year.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub end: Option<String>,
}

impl LateRule {
    /// Returns the rule of `policy`, for work whose late period has this `end`.
    pub(crate) fn new(policy: &LatePolicy, end: Option<Timestamp>) -> Self {
        Self {
            grace_minutes: policy.grace_minutes,
            percent_per_day: policy.percent_per_day,
            points_per_day: policy.points_per_day.clone(),
            deduct_from: policy.deduct_from,
            floor: policy.floor,
            max_days: (policy.max_days < u32::MAX).then_some(policy.max_days),
            end: end.map(|time| format!("{time:.0}")),
        }
    }

    /// Returns the rule as a policy without due dates.
    pub fn to_policy(&self) -> LatePolicy {
        LatePolicy {
            grace_minutes: self.grace_minutes,
            percent_per_day: self.percent_per_day,
            points_per_day: self.points_per_day.clone(),
            deduct_from: self.deduct_from,
            floor: self.floor,
            max_days: self.max_days.unwrap_or(u32::MAX),
            ..LatePolicy::none()
        }
    }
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
