//! Creates the codes and the statuses that steps name.

use ex16::{Code, Status};
use ex16_protocol::{CodeName, Constructor};

pub(super) fn number_of(code: CodeName) -> i32 {
    match code {
        CodeName::Ok => Code::Ok as i32,
        CodeName::Cancelled => Code::Cancelled as i32,
        CodeName::Unknown => Code::Unknown as i32,
        CodeName::InvalidArgument => Code::InvalidArgument as i32,
        CodeName::DeadlineExceeded => Code::DeadlineExceeded as i32,
        CodeName::NotFound => Code::NotFound as i32,
        CodeName::AlreadyExists => Code::AlreadyExists as i32,
        CodeName::PermissionDenied => Code::PermissionDenied as i32,
        CodeName::Unimplemented => Code::Unimplemented as i32,
        CodeName::Internal => Code::Internal as i32,
        CodeName::Unavailable => Code::Unavailable as i32,
        CodeName::Unauthenticated => Code::Unauthenticated as i32,
    }
}

/// Calls `constructor`. A status from `Status::new` is cloned, so that `Clone` is checked too.
pub(super) fn create(constructor: Constructor, message: &str) -> Status {
    match constructor {
        Constructor::NewOk => Status::new(Code::Ok, message).clone(),
        Constructor::NewUnknown => Status::new(Code::Unknown, message).clone(),
        Constructor::NewUnavailable => Status::new(Code::Unavailable, message).clone(),
        Constructor::NotFound => Status::not_found(message),
        Constructor::InvalidArgument => Status::invalid_argument(message),
        Constructor::Internal => Status::internal(message),
        Constructor::AlreadyExists => Status::already_exists(message),
        Constructor::Unauthenticated => Status::unauthenticated(message),
    }
}
