//! Errors of the sandbox itself.

use std::io;
use std::path::PathBuf;

/// Why a job could not be run: our fault or the machine's, never the submission's.
#[derive(Debug, thiserror::Error)]
pub enum SandboxError {
    /// `strict` was asked for and the host lacks something.
    #[error(
        "this host cannot confine submissions as `--sandbox strict` demands: {0}. `--sandbox auto` grades with what it has; `moulinette doctor` lists that"
    )]
    BelowStrict(String),
    /// Strict mode was combined with the host's loopback.
    #[error(
        "`--sandbox strict` cannot be used with `--allow-host-loopback`, which turns network isolation off; remove one of them"
    )]
    StrictHostLoopback,
    /// A path that the job's user cannot reach.
    #[error(
        "`{path}` cannot be reached by the user that submissions run as ({blocked}); move it, or make that directory traversable"
    )]
    Unreachable {
        /// What the job needs.
        path: PathBuf,
        /// Where the way to it ends.
        blocked: PathBuf,
    },
    /// Every slot for jobs is in use.
    #[error("all {count} slots for confined jobs are in use; look for other graders: they hold the locks in `{}`", .directory.display())]
    NoSlot {
        /// How many there are.
        count: u32,
        /// Where they are handed out.
        directory: PathBuf,
    },
    /// The child could not be set up in the new process.
    #[error("cannot confine `{}`: {message}", .program.display())]
    Setup {
        /// What was to run.
        program: PathBuf,
        /// What the child said.
        message: String,
    },
    /// The supervising process disappeared.
    #[error("the process that supervised `{}` ended without a report: {status}", .program.display())]
    Lost {
        /// What was running.
        program: PathBuf,
        /// How the supervisor ended.
        status: String,
    },
    /// The grader was told to stop, and the job with it.
    #[error("interrupted")]
    Interrupted,
    /// The operating system refused.
    #[error("cannot {action}: {source}")]
    System {
        /// What was tried.
        action: String,
        /// Why it failed.
        source: io::Error,
    },
}

/// Names what was tried when the operating system refuses.
pub(crate) fn system<E: Into<io::Error>>(action: impl Into<String>) -> impl FnOnce(E) -> SandboxError {
    let action = action.into();
    move |error| SandboxError::System {
        action,
        source: error.into(),
    }
}

/// Names the step that failed in an error.
pub(crate) fn step<E: Into<io::Error>>(name: &str) -> impl FnOnce(E) -> io::Error {
    move |error| {
        let error = error.into();
        io::Error::new(error.kind(), format!("{name}: {error}"))
    }
}
