//! The rules of a term, and one student's marks over the term.

use std::collections::BTreeMap;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::Deserialize;

use super::adjustment::Adjustment;
use super::points::{Points, Weight};
use super::scale::Scale;

/// The `[term]` table of `course.toml`.
#[derive(Debug, Clone, Default, PartialEq, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(deny_unknown_fields)]
pub struct TermRules {
    /// The number of lowest marks that do not count, in a term without categories.
    #[schemars(range(max = 100))]
    pub drop_lowest: u32,
    /// The days by which each student may be late over the term without a deduction.
    #[schemars(range(max = 365))]
    pub free_late_days: u32,
    /// The maximum number of free late days that a student can spend on one assignment. By default,
    /// there is no such limit.
    #[schemars(range(max = 365))]
    pub max_free_late_days: Option<u32>,
    /// Groups of marks, such as labs and exams. The term's total is the weighted mean of the
    /// categories' means.
    #[serde(rename = "category")]
    pub categories: Vec<Category>,
    /// Marks that come from a CSV file, such as those of an exam.
    pub external: Vec<External>,
}

/// A group of marks with a fixed share of the total.
#[derive(Debug, Clone, PartialEq, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct Category {
    /// The name that assignments give as their `category`.
    pub name: String,
    /// The weight of the category's mean in the term's total, such as a percentage.
    pub weight: Weight,
    /// The number of lowest marks in the category that do not count. Defaults to 0.
    #[serde(default)]
    #[schemars(range(max = 100))]
    pub drop_lowest: u32,
}

/// A mark that is given outside moulinette.
#[derive(Debug, Clone, PartialEq, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct External {
    /// The mark's name in students' statements, which is also the heading of its column in the CSV
    /// file.
    pub name: String,
    /// The full mark in the CSV file, such as 60.
    pub out_of: Scale,
    /// The weight in the total, or in its category. Defaults to 1.
    #[serde(default)]
    pub weight: Weight,
    /// The name of the `[[term.category]]` in which the mark counts.
    pub category: Option<String>,
}

impl Category {
    /// Returns a phrase for messages that names the category's `drop_lowest` setting.
    pub fn drop_setting(&self) -> String {
        match self.name.as_str() {
            "" => "`drop_lowest` in `[term]`".to_owned(),
            name => format!("`drop_lowest` of the category `{name}`"),
        }
    }

    /// Returns a warning if the category drops its lowest marks although its assignments have
    /// different `weights`.
    pub fn warn_of_unequal_weights(&self, weights: &[Weight]) -> Option<String> {
        let are_equal = weights.windows(2).all(|pair| pair[0] == pair[1]);
        if self.drop_lowest == 0 || are_equal {
            return None;
        }
        Some(format!(
            "{} drops a mark whatever its weight, so skipping the heaviest work may cost nothing; \
             drop only within a `[[term.category]]` of equal weights",
            self.drop_setting()
        ))
    }
}

impl TermRules {
    /// Returns the term's categories. If the term declares none, returns one category with an empty
    /// name, which holds all marks.
    pub fn groups(&self) -> Vec<Category> {
        if !self.categories.is_empty() {
            return self.categories.clone();
        }
        vec![Category {
            name: String::new(),
            weight: Weight::ONE,
            drop_lowest: self.drop_lowest,
        }]
    }
}

/// A student's marks for the term. All marks are on the course's scale.
#[derive(Debug, Clone, PartialEq)]
pub struct Statement {
    /// The student's mark or status in each assignment, in the order of the term's assignments.
    pub entries: Vec<TermEntry>,
    /// The rounded mean of each category that has a mark, by the category's name. Empty if there is
    /// no total.
    pub means: BTreeMap<String, Points>,
    /// The total. `None` if a mark is pending, or if all work is excused.
    pub total: Option<Points>,
}

/// One assignment or external mark of one student.
#[derive(Debug, Clone, PartialEq)]
pub struct TermEntry {
    /// The name of the assignment.
    pub assignment: String,
    /// The name of the category in which the mark counts; empty if the term has no categories.
    pub category: String,
    /// The weight of the mark in its category.
    pub weight: Weight,
    /// The student's own due date: the latest among the exercises.
    pub due: Option<Timestamp>,
    /// The work and its mark.
    pub work: Work,
    /// Whether the mark is one of the student's lowest marks, which the term's rules leave out.
    pub is_dropped: bool,
}

/// The state of a student's work on one assignment.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Work {
    /// The work has a final mark.
    Marked {
        /// The mark that the class recorded, with the whole late deduction and no free late days.
        before: Points,
        /// The mark after spending `free_days`.
        mark: Points,
        /// The days by which the attempt that counts was late.
        days_late: u32,
        /// The number of free late days that were spent on the assignment.
        free_days: u32,
        /// The percentage of the mark that is kept after the deduction for the late days that were
        /// not free. If exercises have different due dates, this is for the exercise that was late
        /// by the most days.
        kept_percent: Points,
        /// The instructor's adjustments that apply to the work.
        adjustments: Vec<Adjustment>,
    },
    /// The work was marked outside moulinette.
    External {
        /// The number in the instructor's file.
        given: Points,
        /// The full mark in the instructor's file.
        out_of: Scale,
        /// The mark on the course's scale.
        mark: Points,
    },
    /// Nothing was submitted, which counts as 0.
    Missing,
    /// The work does not count, for the given reason.
    Excused(String),
    /// The work's mark is not known yet.
    Pending,
}

impl Work {
    /// Returns the mark that enters the term's total unless it is dropped. Returns `None` for
    /// excused or pending work.
    pub fn mark(&self) -> Option<Points> {
        match self {
            Self::Marked { mark, .. } | Self::External { mark, .. } => Some(*mark),
            Self::Missing => Some(Points::ZERO),
            Self::Excused(_) | Self::Pending => None,
        }
    }

    /// Returns the number of free late days that were spent on the assignment.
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

    /// Returns the number of free late days that were used.
    pub fn free_days(&self) -> u32 {
        self.entries
            .iter()
            .map(|entry| entry.work.free_days())
            .sum()
    }
}

impl TermEntry {
    /// Returns the mark and the weight with which this assignment counts in the term. Returns
    /// `None` if the student is excused, if the mark is not final yet, or if the mark is dropped
    /// from the total.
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
