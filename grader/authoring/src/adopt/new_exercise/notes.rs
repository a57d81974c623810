//! The facts about an exercise's crates that may surprise the instructor.

use std::collections::{BTreeMap, BTreeSet};

/// The facts that were noticed while the crates were read. They become warnings in the summary if
/// the exercise is adopted, and likely causes if the exercise fails its trial.
pub(in crate::adopt) struct Notes {
    /// For each file, the test functions whose code differs between the starter and the solution.
    pub(crate) changed_tests: BTreeMap<String, Vec<String>>,
    /// The starter's test files that are not graded, because the reference lacks them.
    pub(crate) ungraded_test_files: Vec<String>,
    /// The lines about the files of cases that were not taken as they are.
    pub(crate) case_remarks: Vec<String>,
    /// The warnings about `.cargo/config.toml`, such as the settings that are not applied.
    pub(crate) config_warnings: BTreeSet<String>,
    /// The platform that `.cargo/config.toml` builds for, unless that is this host.
    pub(super) other_target: Option<String>,
    /// The path crates that the solution changes, but that are not among the adopted crates.
    pub(super) unsolved_helpers: Vec<String>,
    /// The names of the solution's dependencies that were removed, because students must not get
    /// them.
    pub(super) withheld_dependencies: Vec<String>,
}

impl Notes {
    /// Takes the `reason` why a trial has failed, and returns it with a further line for each known
    /// fact about the crates that may explain the failure.
    pub(super) fn add_likely_causes(&self, mut reason: String) -> String {
        for name in &self.unsolved_helpers {
            reason += &format!(
                "\nit was built with the starter's `{name}`, which the solution changes; give \
                 `--starters` and `--solutions` folders that have that crate too"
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

        for warning in self.config_warnings.iter().chain(&self.case_remarks) {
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
