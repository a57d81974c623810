//! The ways in which starting a runner, or waiting for its reply, can fail.

use std::io;

use crate::disk::OutOfDisk;
use crate::subject::Termination;
use crate::timeouts::Hang;

/// A runner could not be started. The host or the launcher is at fault, not the submission.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// The command line has no program.
    #[error("the launcher is empty")]
    EmptyLauncher,
    /// The launcher could not be executed.
    #[error("cannot start `{program}`: {error}")]
    Spawn {
        /// The first word of the command line.
        program: String,
        /// The error of the operating system.
        error: io::Error,
    },
    /// The pipes could not be made non-blocking.
    #[error(transparent)]
    Pipes(io::Error),
    /// The process did not complete the handshake.
    #[error("the runner failed to start: {termination}: {stderr}")]
    Handshake {
        /// The way in which the process ended.
        termination: Termination,
        /// The end of the process's standard error, escaped.
        stderr: String,
    },
}

/// The reason why no message was received.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReceiveError {
    /// The handshake failed, so no submitted code ran.
    Unstarted,
    /// The process closed its channel or died.
    Ended,
    /// The process deadlocked or exceeded a timeout.
    Hung(Hang),
    /// The process reached its disk limit.
    OutOfDisk(OutOfDisk),
    /// The bytes received are not a valid frame.
    Invalid,
}
