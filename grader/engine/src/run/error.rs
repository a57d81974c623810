//! Failures that prevent a mark.

use super::judging::JudgeError;
use moulinette_compile::context::PrepareError;
use moulinette_compile::kit::KitError;
use moulinette_compile::rustc::BuildError;
use moulinette_host::workdir::WorkdirError;
use moulinette_model::ids::ExerciseId;
use sandbox::SandboxError;

/// A fault of the host, the course or the grader. A submission's faults are verdicts instead.
#[derive(Debug, thiserror::Error)]
pub enum RunError {
    /// The kit could not be built or read.
    #[error(transparent)]
    Kit(#[from] KitError),
    /// A program could not be built.
    #[error(transparent)]
    Prepare(#[from] PrepareError),
    /// A process could not be sandboxed.
    #[error(transparent)]
    Sandbox(#[from] SandboxError),
    /// A judge failed.
    #[error(transparent)]
    Judge(#[from] JudgeError),
    /// The reference does not pass the exercise's public tests.
    #[error(
        "the course is broken: `reference/{exercise}` does not pass its own public tests, so no mark is given\n  {}\ncorrect the reference or the tests; `moulinette verify {exercise}` shows the details",
        problems.join("\n  ")
    )]
    Reference {
        /// The exercise.
        exercise: ExerciseId,
        /// Each test that did not pass, or the reason why none could run.
        problems: Vec<String>,
    },
    /// A working directory could not be created.
    #[error(transparent)]
    Workdir(#[from] WorkdirError),
}

impl From<BuildError> for RunError {
    fn from(error: BuildError) -> Self {
        Self::Prepare(error.into())
    }
}
