//! Build failures that are not the submission's fault.

use std::io;
use std::path::PathBuf;

use sandbox::{SandboxError, Termination};

use crate::model::ids::ExerciseId;
use crate::model::run_results::CompileError;

/// A fault of the grader, the course or the host during a build.
#[derive(Debug, thiserror::Error)]
pub enum BuildError {
    /// A source file could not be written.
    #[error("cannot write `{path}`: {source}")]
    Write {
        /// The file.
        path: PathBuf,
        /// The cause.
        source: io::Error,
    },
    /// The sandbox failed.
    #[error(transparent)]
    Sandbox(#[from] SandboxError),
    /// The compiler failed on a faulty host, so its errors cannot be blamed on the submission.
    #[error("compiling {exercise} failed because of a problem on this machine: {reason}; nothing was graded")]
    Host {
        /// The exercise.
        exercise: ExerciseId,
        /// The fault and its remedy.
        reason: String,
    },
    /// The compiler did not start properly.
    #[error("the compiler {ending} before it compiled anything: {text}\nrun `moulinette doctor`")]
    Compiler {
        /// How it terminated.
        ending: Termination,
        /// The start of its standard error.
        text: String,
    },
    /// The checks do not compile, even in part. This is the submission's fault only if they compile
    /// with the reference.
    #[error("the checks of {exercise} do not compile:\n{text}\nrun `moulinette verify {exercise}`")]
    Checks {
        /// The exercise.
        exercise: ExerciseId,
        /// The compiler's errors.
        text: String,
        /// The same errors, trimmed for the student.
        errors: Vec<CompileError>,
    },
    /// The program could not be moved out of the writable output directory.
    #[error("cannot keep the compiled program `{path}`: {source}")]
    Keep {
        /// The program.
        path: PathBuf,
        /// The cause.
        source: io::Error,
    },
}
