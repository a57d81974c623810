//! The checks of `verify` that need no build. These checks run first, even if a record fits.

use super::warnings::{Warning, Warnings};
use super::{Problem, cap, crates, files, mutants, samples, stages, translations};
use crate::leaks;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_model::rules::CourseRules;

/// The faults and weaknesses that show in the files of an exercise.
#[derive(Default)]
pub struct Review {
    /// The faults, each of which makes the exercise invalid.
    pub problems: Vec<Problem>,
    pub(super) warnings: Vec<Warning>,
}

impl Review {
    /// Checks the settings, the prose and the declarations of the mutants and samples of `package`.
    pub fn new(course: &Course, package: &Package, rules: &CourseRules) -> Self {
        let mut problems = files::problems(course, package);
        problems.extend(stages::problems(course, package));
        for leak in leaks::find(course, package, None) {
            problems.push(Problem::new(&leak.location, leak.message()));
        }

        match mutants::read(course, package) {
            Ok(mutants) => problems.extend(cap::problems(course, package, &mutants)),
            Err(invalid) => problems.extend(invalid),
        }
        if let Err(invalid) = samples::cases(course, package, rules) {
            problems.extend(invalid);
        }

        let mut warnings = files::warn_of_unlinked_tests(package);
        warnings.extend(translations::warn_of_missing(course, package, rules));
        warnings.extend(cap::warn_of_unexplained_checks(package));
        warnings.extend(cap::warn_of_needed_side_functions(package));
        warnings.extend(crates::warn_of_unlocked(course, &package.exercise));
        Self { problems, warnings }
    }

    /// Returns the lines of the warnings that the author of `package` has not accepted.
    pub fn describe_warnings(&self, package: &Package) -> Vec<String> {
        let is_complete = false;
        Warnings::new(&package.exercise, self.warnings.clone(), is_complete).lines()
    }
}
