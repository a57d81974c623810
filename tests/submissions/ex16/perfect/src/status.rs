//! Les erreurs.

use std::error::Error;
use std::fmt;

/// Les codes de gRPC, dans l'ordre de leurs numéros.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Code {
    /// 0
    Ok,
    /// 1
    Cancelled,
    /// 2
    Unknown,
    /// 3
    InvalidArgument,
    /// 4
    DeadlineExceeded,
    /// 5
    NotFound,
    /// 6
    AlreadyExists,
    /// 7
    PermissionDenied,
    /// 8
    ResourceExhausted,
    /// 9
    FailedPrecondition,
    /// 10
    Aborted,
    /// 11
    OutOfRange,
    /// 12
    Unimplemented,
    /// 13
    Internal,
    /// 14
    Unavailable,
    /// 15
    DataLoss,
    /// 16
    Unauthenticated,
}

/// Une erreur.
#[derive(Debug, Clone)]
pub struct Status(Code, String);

macro_rules! short {
    ($($name:ident: $code:ident),*) => {
        $(
            /// Le code de ce nom.
            pub fn $name(msg: impl Into<String>) -> Self {
                Self(Code::$code, msg.into())
            }
        )*
    };
}

impl Status {
    /// Un code, un message.
    pub fn new(code: Code, msg: impl Into<String>) -> Self {
        Self(code, msg.into())
    }

    short! {
        not_found: NotFound,
        invalid_argument: InvalidArgument,
        internal: Internal,
        already_exists: AlreadyExists,
        unauthenticated: Unauthenticated
    }

    /// Le code.
    pub fn code(&self) -> Code {
        self.0
    }

    /// Le message.
    pub fn message(&self) -> &str {
        &self.1
    }
}

impl fmt::Display for Status {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.1)
    }
}

impl Error for Status {}
