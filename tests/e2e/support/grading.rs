//! Runs `moulinette grade` on a folder or a sample.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;
use tempfile::TempDir;

use super::{Outcome, Sample, command, finish};

/// Prepares the grading of `submission`. Spaces separate the `options`.
pub fn grade(submission: &(impl Submission + ?Sized), options: &str) -> Grade {
    let mut arguments = submission.arguments();
    arguments.extend(options.split_whitespace().map(OsString::from));

    Grade {
        program: command(),
        arguments,
    }
}

/// A folder or a sample that [`grade`] accepts.
pub trait Submission {
    /// Returns the arguments of `moulinette grade` that select this submission.
    fn arguments(&self) -> Vec<OsString>;
}

impl Submission for Path {
    fn arguments(&self) -> Vec<OsString> {
        vec![self.into()]
    }
}

impl Submission for PathBuf {
    fn arguments(&self) -> Vec<OsString> {
        self.as_path().arguments()
    }
}

impl Submission for TempDir {
    fn arguments(&self) -> Vec<OsString> {
        self.path().arguments()
    }
}

impl Submission for Sample {
    fn arguments(&self) -> Vec<OsString> {
        let exercise = format!("--exercise={}", self.exercise);
        vec![self.directory().into(), exercise.into()]
    }
}

/// A grading that has not started yet.
#[must_use]
pub struct Grade {
    program: Command,
    arguments: Vec<OsString>,
}

impl Grade {
    /// Uses `program` in place of the usual [`command`], for example to choose another cache.
    pub fn with_program(mut self, program: Command) -> Self {
        self.program = program;
        self
    }

    /// Adds an option whose value may contain spaces, such as a path.
    pub fn option(mut self, name: &str, value: impl AsRef<OsStr>) -> Self {
        self.arguments.extend([name.into(), value.as_ref().into()]);
        self
    }

    /// Returns the command, for a test that changes its environment or starts it itself.
    pub fn command(mut self) -> Command {
        self.program.arg("grade").args(self.arguments);
        self.program
    }

    /// Runs the grading to its end.
    pub fn run(self) -> Outcome {
        finish(self.command())
    }

    /// Runs the grading, asserts that it succeeds, and returns the scorecard.
    #[track_caller]
    pub fn card(self) -> Value {
        self.option("--format", "json").run().expect(0).json()
    }
}
