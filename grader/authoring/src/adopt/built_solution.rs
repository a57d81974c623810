//! A solution that a trial has compiled, so that its tests can be run again without a new build.

use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::{Build, Grader};
use moulinette_engine::run::RunOptions;
use moulinette_model::run_results::CheckRecord;

/// A compiled solution, and the results of the first run of its tests.
pub(super) struct BuiltSolution<'a> {
    pub(super) grader: &'a Grader,
    /// The temporary course of the trial, which includes the list of the exercise's tests.
    pub(super) course: &'a Course,
    /// The exercise in that course.
    pub(super) package: &'a Package,
    /// The seed and the other options of the first run.
    pub(super) options: RunOptions,
    pub(super) build: &'a Build,
    /// The result of each test in the first run.
    pub(super) checks: &'a [CheckRecord],
}
