//! Errors of the sandbox itself.

use std::io;
use std::path::PathBuf;

/// A job could not be run, through a fault of the grader or the host.
#[derive(Debug, thiserror::Error)]
pub enum SandboxError {
    /// The host does not meet the requirements of strict mode.
    #[error(
        "this host does not meet the requirements of `--sandbox strict`: {0}. Use `--sandbox auto` to grade with the available layers, which `moulinette doctor` lists"
    )]
    BelowStrict(String),
    /// Strict mode was combined with the host's loopback.
    #[error(
        "`--sandbox strict` cannot be used with `--allow-host-loopback`, which turns network isolation off; remove one of them"
    )]
    StrictHostLoopback,
    /// A path that the job's user cannot reach.
    #[error(
        "the sandbox user cannot access `{path}` because of the permissions of `{blocked}`; run `chmod o+rX` on it, or use another location"
    )]
    Unreachable {
        /// The path that the job needs.
        path: PathBuf,
        /// The part of the path whose permissions deny access.
        blocked: PathBuf,
    },
    /// Every sandbox slot is in use. A slot reserves a user ID and a control group for one job.
    #[error("all {count} sandbox slots are in use; wait for the other graders, which hold the locks in `{}`", .directory.display())]
    NoSlot {
        /// The number of slots.
        count: u32,
        /// The directory of the lock files.
        directory: PathBuf,
    },
    /// The sandbox child could not isolate itself or start the program.
    #[error("cannot start `{}` in the sandbox: {message}", .program.display())]
    Setup {
        /// The job's program.
        program: PathBuf,
        /// The child's error message.
        message: String,
    },
    /// The supervising process disappeared.
    #[error("the process that supervised `{}` ended without a report: {status}", .program.display())]
    Lost {
        /// The job's program.
        program: PathBuf,
        /// The supervisor's exit status.
        status: String,
    },
    /// The job was cancelled.
    #[error("interrupted")]
    Interrupted,
    /// A system call failed.
    #[error("cannot {action}: {source}")]
    System {
        /// The action that failed, as a verb phrase.
        action: String,
        /// The underlying error.
        source: io::Error,
    },
}

/// Returns a function that wraps an I/O error in [`SandboxError::System`].
pub(crate) fn system<E: Into<io::Error>>(
    action: impl Into<String>,
) -> impl FnOnce(E) -> SandboxError {
    let action = action.into();
    move |error| SandboxError::System {
        action,
        source: error.into(),
    }
}
