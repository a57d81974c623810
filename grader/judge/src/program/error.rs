//! The errors that end a judge without a result.

use std::io;

use crate::process::error::StartError;
use crate::timing::InternalError;

/// A failure of the host, the grader or the course. The submission is never at fault.
#[derive(Debug, thiserror::Error)]
pub(super) enum JudgeError {
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error(transparent)]
    Json(#[from] serde_json::Error),
    #[error(transparent)]
    Start(#[from] StartError),
    #[error(transparent)]
    Measurement(#[from] InternalError),
    #[error("there is no check `{0}`")]
    UnknownCheck(String),
    #[error("bug in the check `{name}`: {message}; report it to the author of the course")]
    FaultyCheck { name: String, message: String },
}
