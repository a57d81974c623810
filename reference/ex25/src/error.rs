//! Transaction and saga errors.

use thiserror::Error;

/// Why a two-phase commit aborted.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum TwoPCError {
    /// A participant voted against it.
    #[error("a participant voted against the transaction")]
    Aborted,
    /// A vote did not come in time.
    #[error("a participant did not vote in time")]
    Timeout,
    /// A request to a participant failed.
    #[error("a participant failed")]
    ParticipantFailed,
}

/// Why a three-phase commit aborted.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum ThreePCError {
    /// A participant cannot commit.
    #[error("a participant cannot commit the transaction")]
    Aborted,
    /// An answer did not come in time.
    #[error("a participant did not answer in time")]
    Timeout,
    /// A participant failed before answering.
    #[error("a participant failed before it answered")]
    ParticipantFailed,
}

/// The reason why a saga failed.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum SagaError {
    /// An action or compensation failed with this message.
    #[error("{0}")]
    StepFailed(String),
}
