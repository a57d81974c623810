//! The marks of one student over a term, with every step from them to the total.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::Deserialize;

use super::adjustment::Adjustment;
use super::points::{Points, Weight};

/// The `[term]` table of `course.toml`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(deny_unknown_fields)]
pub struct TermRules {
    /// The number of lowest marks that do not count.
    #[schemars(range(max = 100))]
    pub drop_lowest: u32,
    /// The days by which each student may be late over the term without a deduction.
    #[schemars(range(max = 365))]
    pub free_late_days: u32,
}

/// A student's marks for the term. All marks are on the course's scale.
#[derive(Debug, Clone, PartialEq)]
pub struct Statement {
    /// One entry per assignment, in the order of the term's assignments.
    pub entries: Vec<TermEntry>,
    /// The total. `None` if a mark is pending, or if all work is excused.
    pub total: Option<Points>,
}

/// One assignment of one student.
#[derive(Debug, Clone, PartialEq)]
pub struct TermEntry {
    /// The name of the assignment.
    pub assignment: String,
    /// Its weight in the total.
    pub weight: Weight,
    /// The student's own due date: the latest among the exercises.
    pub due: Option<Timestamp>,
    /// The work and its mark.
    pub work: Work,
    /// Whether the mark is among the lowest ones, which do not count.
    pub is_dropped: bool,
}

/// The state of a student's work on one assignment.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Work {
    /// It has a final mark.
    Marked {
        /// The mark in the class, with the whole late deduction.
        before: Points,
        /// The mark after spending `free_days`.
        mark: Points,
        /// The days by which the attempt that counts was late.
        days_late: u32,
        /// The number of free late days that it used.
        free_days: u32,
        /// The percentage of its mark that the latest exercise keeps after the other days.
        kept_percent: Points,
        /// The instructor's adjustments that apply to it.
        adjustments: Vec<Adjustment>,
    },
    /// Nothing was submitted, which counts as 0.
    Missing,
    /// It does not count, for this reason.
    Excused(String),
    /// Its mark is not known yet.
    Pending,
}

impl Work {
    /// Returns the mark that enters the total unless it is dropped.
    pub fn mark(&self) -> Option<Points> {
        match self {
            Self::Marked { mark, .. } => Some(*mark),
            Self::Missing => Some(Points::ZERO),
            Self::Excused(_) | Self::Pending => None,
        }
    }

    /// Returns the number of free late days that it used.
    pub fn free_days(&self) -> u32 {
        match self {
            Self::Marked { free_days, .. } => *free_days,
            _ => 0,
        }
    }
}

impl Statement {
    /// Returns whether a mark is not known yet.
    pub fn is_pending(&self) -> bool {
        self.entries.iter().any(|entry| entry.work == Work::Pending)
    }

    /// Returns the marks and weights that make up the total.
    pub fn counted(&self) -> impl Iterator<Item = (Points, Weight)> {
        self.entries.iter().filter_map(TermEntry::counted)
    }

    /// Returns the number of free late days that were used.
    pub fn free_days(&self) -> u32 {
        self.entries
            .iter()
            .map(|entry| entry.work.free_days())
            .sum()
    }
}

impl TermEntry {
    /// Returns the mark and its weight, if they enter the total.
    pub fn counted(&self) -> Option<(Points, Weight)> {
        if self.is_dropped {
            return None;
        }
        Some((self.work.mark()?, self.weight))
    }

    /// Returns a key that sorts by due date, with undated work last.
    pub fn due_order(&self) -> Timestamp {
        self.due.unwrap_or(Timestamp::MAX)
    }
}
