//! Creates the codes and the statuses that steps name.

use ex16::{Code, Status};
use ex16_protocol::{CodeName, Constructor};

pub(super) fn code_of(code: CodeName) -> Code {
    match code {
        CodeName::Ok => Code::Ok,
        CodeName::Cancelled => Code::Cancelled,
        CodeName::Unknown => Code::Unknown,
        CodeName::InvalidArgument => Code::InvalidArgument,
        CodeName::DeadlineExceeded => Code::DeadlineExceeded,
        CodeName::NotFound => Code::NotFound,
        CodeName::AlreadyExists => Code::AlreadyExists,
        CodeName::PermissionDenied => Code::PermissionDenied,
        CodeName::Unimplemented => Code::Unimplemented,
        CodeName::Internal => Code::Internal,
        CodeName::Unavailable => Code::Unavailable,
        CodeName::Unauthenticated => Code::Unauthenticated,
    }
}

/// Calls `constructor`. A status from `Status::new` is cloned, so that `Clone` is checked too.
pub(super) fn create(constructor: Constructor, message: &str) -> Status {
    match constructor {
        Constructor::New(code) => Status::new(code_of(code), message).clone(),
        Constructor::NotFound => Status::not_found(message),
        Constructor::InvalidArgument => Status::invalid_argument(message),
        Constructor::Internal => Status::internal(message),
        Constructor::AlreadyExists => Status::already_exists(message),
        Constructor::Unauthenticated => Status::unauthenticated(message),
    }
}
