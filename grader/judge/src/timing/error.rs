//! The ways in which a measurement can fail.

use std::time::Duration;

use crate::process::error::StartError;
use crate::reason::Reason;
use crate::subject::Termination;
use crate::timeouts::HangReport;
use crate::wire::Status;

/// The reason why a budget could not be measured.
#[derive(Debug)]
pub enum BenchError {
    /// The baseline or the host failed.
    Internal(InternalError),
    /// The submission failed or cannot be timed, with this status and message.
    Submission(Status, String),
    /// The submission panicked or gave a wrong result.
    Failed(Box<Reason>),
    /// The submission waited beyond the time limit, or was deadlocked.
    Hung(HangReport),
    /// The submission's bench crashed in this way.
    Crashed(Termination),
    /// The submission exceeded the CPU limit while a workload or its inputs were set up.
    SlowSetup,
    /// The measured operation exceeded the CPU limit of one request.
    CpuLimit {
        /// The CPU time used.
        cpu: Duration,
        /// The iterations requested.
        iterations: u64,
        /// The limit, and the activity at that limit.
        hang: HangReport,
    },
}

/// A failure of a measurement that is not the submission's fault.
#[derive(Debug, thiserror::Error)]
pub enum InternalError {
    /// A process could not be started.
    #[error(transparent)]
    Start(StartError),
    /// The baseline failed, with this status and message.
    #[error("the reference's workload did not run: {0:?}, {1}")]
    BaselineFailed(Status, String),
    /// The baseline exceeded the CPU limit of one request.
    #[error("the reference's workload exceeded the CPU time limit")]
    BaselineCpuLimit,
}

impl BenchError {
    /// Converts an error of the baseline's process to an internal one.
    pub(super) fn blame_baseline(self) -> Self {
        Self::Internal(match self {
            Self::Internal(error) => error,
            Self::Submission(status, detail) => InternalError::BaselineFailed(status, detail),
            Self::Failed(reason) => InternalError::BaselineFailed(Status::Failed, reason.message()),
            Self::Hung(hang) => InternalError::BaselineFailed(Status::TimedOut, hang.to_string()),
            Self::Crashed(termination) => {
                InternalError::BaselineFailed(Status::Crashed, termination.to_string())
            }
            Self::SlowSetup | Self::CpuLimit { .. } => InternalError::BaselineCpuLimit,
        })
    }
}

impl From<StartError> for BenchError {
    fn from(error: StartError) -> Self {
        Self::Internal(InternalError::Start(error))
    }
}
