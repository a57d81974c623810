//! gRPC status codes and errors.

/// gRPC status codes with their wire values (gRPC, *Status codes and their use in gRPC*).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Code {
    /// No error.
    Ok = 0,
    /// The caller cancelled the call.
    Cancelled = 1,
    /// The cause of the error is unknown.
    Unknown = 2,
    /// The request is invalid regardless of the server's state.
    InvalidArgument = 3,
    /// The deadline expired. The operation may still have completed.
    DeadlineExceeded = 4,
    /// The requested resource does not exist.
    NotFound = 5,
    /// The resource to create already exists.
    AlreadyExists = 6,
    /// The caller is authenticated but not authorized.
    PermissionDenied = 7,
    /// The server does not know this method.
    Unimplemented = 12,
    /// An invariant is broken.
    Internal = 13,
    /// The service is temporarily unreachable. The call can be retried.
    Unavailable = 14,
    /// The caller supplied no valid credentials.
    Unauthenticated = 16,
}

/// The error from a failed call: a status code and a human-readable message.
#[derive(Debug, Clone)]
pub struct Status {
    code: Code,
    message: String,
}

impl Status {
    /// Creates a status from a code and a message.
    pub fn new(code: Code, msg: impl Into<String>) -> Self {
        Self {
            code,
            message: msg.into(),
        }
    }

    /// Creates a [`Code::NotFound`] status.
    pub fn not_found(msg: impl Into<String>) -> Self {
        Self::new(Code::NotFound, msg)
    }

    /// Creates a [`Code::InvalidArgument`] status.
    pub fn invalid_argument(msg: impl Into<String>) -> Self {
        Self::new(Code::InvalidArgument, msg)
    }

    /// Creates a [`Code::Internal`] status.
    pub fn internal(msg: impl Into<String>) -> Self {
        Self::new(Code::Internal, msg)
    }

    /// Creates a [`Code::AlreadyExists`] status.
    pub fn already_exists(msg: impl Into<String>) -> Self {
        Self::new(Code::AlreadyExists, msg)
    }

    /// Creates a [`Code::Unauthenticated`] status.
    pub fn unauthenticated(msg: impl Into<String>) -> Self {
        Self::new(Code::Unauthenticated, msg)
    }

    /// Returns the status code.
    pub fn code(&self) -> Code {
        self.code
    }

    /// Returns the human-readable message.
    pub fn message(&self) -> &str {
        &self.message
    }
}
