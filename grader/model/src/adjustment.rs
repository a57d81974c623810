//! Manual changes to a student's marks.

use std::collections::BTreeMap;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::attempts::AttemptRule;
use super::exact::Exact;
use super::ids::{CriterionId, ExerciseId};
use super::points::Points;
use super::scale::Scale;

/// The contents of a class's `adjustments.toml`, by student ID.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Decisions {
    /// The changes to marks, in the file's order.
    pub adjustments: BTreeMap<String, Vec<Adjustment>>,
    /// The number, from 1, of the attempt that counts in spite of the course's rule.
    pub choices: BTreeMap<String, usize>,
    /// The true submission times of attempts.
    pub times: BTreeMap<String, Vec<ChosenTime>>,
    /// The reasons why students are excused from the assignment.
    pub excused: BTreeMap<String, String>,
    /// The extensions of due dates.
    pub extensions: BTreeMap<String, Extension>,
}

/// The submission time that the instructor gives to one attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChosenTime {
    /// The number of the attempt, from 1, or `None` for the attempt that counted at the time.
    pub attempt: Option<usize>,
    /// The time at which the attempt was handed in.
    pub time: Timestamp,
}

/// More time for one student.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Extension {
    /// Calendar days added to every due date.
    pub days: u16,
    /// A personal due date. It replaces each due date of the course that is earlier.
    pub due: Option<Timestamp>,
    /// The explanation, which the student sees.
    pub reason: String,
}

impl Extension {
    /// The most days. A larger number is a date that a spreadsheet has saved as a number.
    pub const MAX_DAYS: u16 = 9999;
}

/// A student's marks for the criteria with `manual = true`.
pub type HandMarks = BTreeMap<ExerciseId, BTreeMap<CriterionId, HandMark>>;

/// The points and the comment that were given by hand for one criterion.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HandMark {
    /// The points earned, at most the criterion's maximum.
    pub points: Points,
    /// A remark that the student sees; may be empty.
    pub comment: String,
}

/// Selects the attempt of a student that counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Choice {
    /// The attempt with this number, counted from 1.
    Attempt(usize),
    /// The attempt that this rule selects.
    Rule(AttemptRule),
}

/// A change that the instructor makes to one mark.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Adjustment {
    /// The exercise, or `None` for the overall mark.
    pub exercise: Option<ExerciseId>,
    /// The number of the only attempt that the adjustment applies to, counted from 1, if the
    /// instructor gave one.
    pub attempt: Option<usize>,
    /// The effect on the mark.
    pub change: Change,
    /// The explanation, which the student sees.
    pub reason: String,
}

impl Adjustment {
    /// Returns whether this adjustment replaces the mark of `exercise`, or the overall mark, with a
    /// fixed value.
    pub fn replaces(&self, exercise: &ExerciseId) -> bool {
        matches!(self.change, Change::Set(_)) && self.exercise.iter().all(|id| id == exercise)
    }
}

/// An operation on a mark. Its number is on the course's scale.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Change {
    /// Adds points, up to the maximum. A mark that is already higher stays as it is.
    Add(Points),
    /// Subtracts points, down to 0.
    Subtract(Points),
    /// Replaces the mark.
    Set(Points),
}

impl Change {
    /// Applies the change to `percent`, a mark as a percentage, and returns the new percentage.
    /// `scale` is the course's scale, on which the change's own number is given.
    pub fn apply(self, percent: Exact, scale: Scale) -> Exact {
        match self {
            Self::Add(points) => {
                let raised = percent.plus(&scale.percent(points));
                // Added points stop at the full mark, but do not lower one that a bonus put above
                // it.
                let ceiling = percent.max(Exact::hundred());
                raised.min(ceiling)
            }
            Self::Subtract(points) => percent.saturating_sub(&scale.percent(points)),
            Self::Set(mark) => scale.percent(mark),
        }
    }
}

/// The effect of a manual adjustment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AppliedAdjustment {
    /// The exercise. Absent if the overall mark was adjusted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exercise: Option<ExerciseId>,
    /// The mark before the adjustment.
    pub before: Points,
    /// The mark after the adjustment.
    pub after: Points,
    /// The instructor's explanation.
    pub reason: String,
}
