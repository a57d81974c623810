//! Serialization errors.

/// An error from serializing or deserializing a clock, with the reason as text.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ClockError {
    /// Serialization failed. Required by the exercise API, but never returned by this crate.
    #[error("Failed to serialize clock: {0}")]
    SerializationError(String),
    /// The input is empty, truncated, corrupt or in another format.
    #[error("Failed to deserialize clock: {0}")]
    DeserializationError(String),
}
