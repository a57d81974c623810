//! The facts about an exercise's crates that may surprise the instructor.

use std::collections::BTreeSet;

use crate::adopt::differences::Differences;

/// The facts that were noticed while the crates were read. They become warnings in the summary if
/// the exercise is adopted, and likely causes if the exercise fails its trial.
pub(in crate::adopt) struct Notes {
    /// The differences between the starter's tests and the graded tests.
    pub(crate) differences: Differences,
    /// The starter's test files that are not graded, because the reference lacks them.
    pub(crate) ungraded_test_files: Vec<String>,
    /// The solution's own tests that were replaced by other tests. Each string is a file name,
    /// `unit tests` or `doctests`.
    pub(crate) replaced_tests: Vec<String>,
    /// Whether the exercise's crate of tests has doctests, which are not graded.
    pub(crate) drops_doctests: bool,
    /// The warnings about `.cargo/config.toml`, such as the settings that are not applied.
    pub(crate) config_warnings: BTreeSet<String>,
    /// The names of the path crates that are the unsolved starters of other exercises.
    pub(super) unsolved_helpers: Vec<String>,
    /// The names of the solution's dependencies that were removed, because students must not get
    /// them.
    pub(super) withheld_dependencies: Vec<String>,
}

impl Notes {
    /// Takes the `reason` why a trial has failed, and returns it with a further line for each known
    /// fact about the crates that may explain the failure.
    pub(super) fn add_likely_causes(&self, mut reason: String) -> String {
        // The solution depends on another exercise's crate, and was built with that exercise's
        // unsolved starter.
        if let Some(name) = self.unsolved_helpers.first() {
            reason += &format!(
                "\nit was built with the starter of `{name}`, since students get the sources of path crates"
            );
        }

        // A removed dependency is the likeliest cause, so it comes before the error.
        if !self.withheld_dependencies.is_empty() {
            let names = self.withheld_dependencies.join("`, `");
            reason = format!(
                "it depends on `{names}`, which only the solutions have and students must not get; \
                 copy the code that it needs into it, or let a starter depend on a crate that is \
                 no solution\nwithout that crate, {reason}"
            );
        }

        for warning in &self.config_warnings {
            reason += &format!("\n{warning}");
        }
        if let Some(path) = self.ungraded_test_files.first() {
            reason += &format!(
                "\nonly the starter has `{path}`; to grade its tests, give the starters to `--tests`"
            );
        }
        reason
    }
}
