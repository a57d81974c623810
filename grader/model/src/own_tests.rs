//! The results of the tests that a student has written. These tests earn no points.

use crate::run_results::{CheckRecord, CompileError};

/// The results of a student's own tests in one exercise.
#[derive(Debug, Clone, Default)]
pub struct OwnTestResults {
    /// The result of each test that has run. The name in its ID is the test's path, followed by the
    /// root file of its program unless that is the library.
    pub records: Vec<CheckRecord>,
    /// The errors of the test programs that do not compile.
    pub errors: Vec<CompileError>,
}

impl OwnTestResults {
    /// Returns the tests that have run and have not passed.
    pub fn failures(&self) -> impl Iterator<Item = &CheckRecord> {
        self.records.iter().filter(|it| !it.verdict.is_pass())
    }

    /// Returns whether every test compiles and passes.
    pub fn all_pass(&self) -> bool {
        self.errors.is_empty() && self.failures().next().is_none()
    }
}
