//! The weaknesses of an exercise that only a build can show.
//!
//! They are kept without marks and without regard to `[accepted_warnings]`. So a
//! [record](super::record) can store them, and each later run judges them by the present settings.

use serde::{Deserialize, Serialize};

use super::starter_result::StarterResult;
use super::warnings::{Warning, Warnings};
use super::{Problem, Review, lazy, starter, walk};
use crate::unknown_items::UnknownItems;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_model::points::Points;
use moulinette_model::rubric::Penalties;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;

/// The weaknesses that the reference, the starter and the lazy solutions of an exercise have shown.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Weaknesses {
    /// The warnings that no edit of a rubric changes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) warnings: Vec<Warning>,
    pub(super) penalized_reference: Option<PenalizedReference>,
    pub(super) starter: StarterResult,
    pub(super) lazy: lazy::Study,
}

/// The warning that the reference loses points, which holds only under these penalties.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct PenalizedReference {
    pub(super) penalties: Penalties,
    pub(super) warning: Warning,
}

/// The [`Weaknesses`] of an exercise, judged by its present rubric and accepted warnings.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Assessment {
    /// The highest percentage of wholly lazy work, if lazy solutions were graded.
    pub(crate) lazy_mark: Option<Points>,
    /// The line that gives that percentage.
    pub lazy_line: Option<String>,
    /// The fault of an exercise in which lazy work passes every check.
    pub problem: Option<Problem>,
    /// The warnings.
    pub warnings: Warnings,
}

impl Assessment {
    /// Returns whether the weaknesses leave the exercise valid.
    pub fn is_valid(&self) -> bool {
        self.problem.is_none() && !self.warnings.is_blocking()
    }
}

impl Weaknesses {
    /// Collects the weaknesses that the trial of an adoption has found. `results` are the starter's.
    pub(crate) fn of_trial(
        course: &Course,
        package: &Package,
        results: &RunResults,
        unknown_items: &UnknownItems,
        lazy: lazy::Study,
    ) -> Self {
        let checks = match results {
            RunResults::Graded { checks, .. } => checks.as_slice(),
            _ => &[],
        };

        let mut warnings = starter::warn_of_signatures(course, package, checks);
        warnings.extend(walk::describe_unknown_items(unknown_items));
        Self {
            warnings,
            penalized_reference: None,
            starter: StarterResult::new(checks, results.errors()),
            lazy,
        }
    }

    /// Returns whether the starter does not compile.
    pub fn has_broken_starter(&self) -> bool {
        self.starter.error.is_some()
    }

    /// Judges these weaknesses, and those of the `review`, by the present settings of `package`.
    ///
    /// `is_complete` says whether `verify` has looked for every weakness.
    pub fn assess(
        &self,
        course: &Course,
        package: &Package,
        rules: &CourseRules,
        review: &Review,
        is_complete: bool,
    ) -> Assessment {
        let mut warnings = review.warnings.clone();
        warnings.extend(self.starter.warn_of_error(course, &package.exercise.id));
        warnings.extend(self.warnings.iter().cloned());
        if let Some(penalized) = &self.penalized_reference
            && penalized.penalties == *package.rubric.penalties()
        {
            warnings.push(penalized.warning.clone());
        }

        let lazy = self.lazy.summarize(package, rules, &self.starter);
        warnings.extend(lazy.warnings);
        Assessment {
            lazy_mark: lazy.mark,
            lazy_line: lazy.line,
            problem: lazy.problem,
            warnings: Warnings::new(&package.exercise, warnings, is_complete),
        }
    }
}
