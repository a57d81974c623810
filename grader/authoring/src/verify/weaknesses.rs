//! The weaknesses of an exercise that only a build can show.
//!
//! They are kept without marks and without regard to `[accepted_warnings]`. So a
//! [record](super::record) can store them, and each later run judges them by the present settings.

use std::collections::BTreeSet;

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
    /// The weaknesses that an edit has caused, after a verification that did not find them.
    #[serde(skip_serializing_if = "Regressions::is_empty")]
    pub(super) regressions: Regressions,
    pub(super) penalized_reference: Option<PenalizedReference>,
    pub(super) starter: StarterResult,
    pub(super) lazy: lazy::Study,
}

/// The ways in which the tests have become weaker than they once were.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Regressions {
    /// The tests that the starter has come to pass. A new test counts only if it calls none of the
    /// student's functions, since a starter's default answer may well be right for one input.
    pub(super) tests: lazy::Passes,
    /// The functions whose lazy bodies once lost points, and now lose none.
    pub(super) functions: BTreeSet<String>,
}

impl Regressions {
    fn is_empty(&self) -> bool {
        *self == Self::default()
    }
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
            starter: StarterResult::new(checks, results.errors()),
            lazy,
            ..Self::default()
        }
    }

    /// Notes the regressions since the last valid state, which had the `earlier` weaknesses. A
    /// regression stays one until it is mended, so that its acceptance stays in use.
    pub(super) fn find_regressions(&mut self, earlier: &Self) {
        let once_failed = &earlier.starter.failed_tests | &earlier.regressions.tests;
        let newly_idle = &self.lazy.idle_tests - &earlier.starter.passes;
        self.regressions.tests = &(&once_failed | &newly_idle) & &self.starter.passes;

        let once_tested = earlier.lazy.well_tested.iter();
        for function in once_tested.chain(&earlier.regressions.functions) {
            if self.lazy.has_lazy_body(function) {
                self.regressions.functions.insert(function.clone());
            }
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

        let lazy = self
            .lazy
            .summarize(package, rules, &self.starter, &self.regressions);
        warnings.extend(lazy.warnings);
        Assessment {
            lazy_mark: lazy.mark,
            lazy_line: lazy.line,
            problem: lazy.problem,
            warnings: Warnings::new(&package.exercise, warnings, is_complete),
        }
    }
}
