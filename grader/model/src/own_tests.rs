//! The results of the tests that a student has written. These tests earn no points.

use serde::{Deserialize, Serialize};

use crate::ids::{CheckId, CheckKind};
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

/// A failure of a student's own tests, in a form that can be stored.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum OwnFailure {
    /// A test program does not compile.
    Error(Box<CompileError>),
    /// A test does not pass.
    Test {
        /// The test's name, as in [`OwnTestResults::records`].
        name: String,
        /// The result. Its ID is a stand-in, because a stored ID cannot hold the path of a file.
        record: Box<CheckRecord>,
    },
}

impl OwnTestResults {
    /// Returns the first compiler error, or else the first test that has not passed.
    pub fn first_failure(&self) -> Option<OwnFailure> {
        if let Some(error) = self.errors.first() {
            return Some(OwnFailure::Error(Box::new(error.clone())));
        }

        let failure = self.failures().next()?;
        Some(OwnFailure::Test {
            name: failure.id.name().to_owned(),
            record: Box::new(CheckRecord {
                id: CheckId::new(CheckKind::Spec, "own"),
                ..failure.clone()
            }),
        })
    }

    /// Returns the tests that have run and have not passed.
    pub fn failures(&self) -> impl Iterator<Item = &CheckRecord> {
        self.records.iter().filter(|it| !it.verdict.is_pass())
    }

    /// Returns whether every test compiles and passes.
    pub fn all_pass(&self) -> bool {
        self.errors.is_empty() && self.failures().next().is_none()
    }
}
