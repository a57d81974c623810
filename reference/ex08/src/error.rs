//! Authentication, server and client errors.

use tonic::Status;

/// Why a token is not accepted.
#[derive(Debug, thiserror::Error)]
pub enum AuthError {
    /// The request has no bearer token.
    #[error("Token missing")]
    MissingToken,
    /// The token is invalid.
    #[error("Invalid token: {0}")]
    InvalidToken(String),
    /// The token has expired.
    #[error("Token expired")]
    TokenExpired,
    /// The token is valid but does not permit this operation.
    #[error("Insufficient permissions")]
    InsufficientPermissions,
}

impl From<AuthError> for Status {
    fn from(error: AuthError) -> Self {
        let text = error.to_string();
        match error {
            AuthError::InsufficientPermissions => Self::permission_denied(text),
            AuthError::MissingToken | AuthError::InvalidToken(_) | AuthError::TokenExpired => {
                Self::unauthenticated(text)
            }
        }
    }
}

/// An error from starting or running the server.
#[derive(Debug, thiserror::Error)]
pub enum ServerError {
    /// The listen address could not be bound.
    #[error("Failed to bind: {0}")]
    BindError(String),
    /// The transport failed.
    #[error("Transport error: {0}")]
    TransportError(String),
    /// The configuration is invalid.
    #[error("Configuration error: {0}")]
    ConfigError(String),
}

/// An error from creating a client or making a call.
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    /// The connection could not be set up.
    #[error("Connection failed: {0}")]
    ConnectionFailed(String),
    /// All attempts failed.
    #[error("All retries exhausted")]
    RetriesExhausted,
    /// An attempt took too long.
    #[error("Request timeout")]
    Timeout,
    /// The call failed with a gRPC status.
    #[error("gRPC error: {0}")]
    GrpcError(#[from] Status),
}
