//! The hidden checks of EX16 on envelopes, codes and statuses. `judge.rs` has the others.

use ex16::{Code, Request, Response, Status};

/// R1: `get_ref` and `into_inner` return the message given to `new`.
#[check(cases = 16, message = short_texts())]
fn get_ref_and_into_inner_return_the_message(message: String) -> Vec<String> {
    let request = Request::new(message.clone());
    let response = Response::new(message);
    vec![
        request.get_ref().clone(),
        request.into_inner(),
        response.get_ref().clone(),
        response.into_inner(),
    ]
}

/// R3: the twelve codes of the course text have the numbers of gRPC.
#[check]
fn status_codes_have_their_grpc_numbers() -> Vec<i32> {
    vec![
        Code::Ok as i32,
        Code::Cancelled as i32,
        Code::Unknown as i32,
        Code::InvalidArgument as i32,
        Code::DeadlineExceeded as i32,
        Code::NotFound as i32,
        Code::AlreadyExists as i32,
        Code::PermissionDenied as i32,
        Code::Unimplemented as i32,
        Code::Internal as i32,
        Code::Unavailable as i32,
        Code::Unauthenticated as i32,
    ]
}

/// R3: a status keeps its code and message, and each shortcut uses the code that it is named after.
#[check(cases = 128, message = short_texts())]
fn status_keeps_its_code_and_message(message: &str) -> Vec<(i32, String)> {
    let statuses = [
        Status::new(Code::Ok, message).clone(),
        Status::new(Code::Unknown, message).clone(),
        Status::new(Code::Unavailable, message).clone(),
        Status::not_found(message),
        Status::invalid_argument(message),
        Status::internal(message),
        Status::already_exists(message),
        Status::unauthenticated(message),
    ];

    let mut codes_and_messages = Vec::new();
    for status in statuses {
        codes_and_messages.push((status.code() as i32, status.message().to_owned()));
    }
    codes_and_messages
}

fn short_texts() -> impl Strategy<Value = String> {
    select(vec!["", "a", "A", "b", "a, b", " é "]).prop_map(String::from)
}
