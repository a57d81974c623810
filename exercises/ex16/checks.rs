//! The hidden checks of EX16 on envelopes, codes and statuses. `judge.rs` has the others.

use ex16::{Code, Request, Response, Status};

/// R1: `get_ref` and `into_inner` return the message given to `new`.
#[check(cases = 16, message = short_texts())]
fn get_ref_and_into_inner_return_the_message(message: String) -> Vec<(String, String)> {
    let request = Request::new(message.clone());
    let response = Response::new(message);
    vec![
        ("Request::get_ref".to_owned(), request.get_ref().clone()),
        ("Request::into_inner".to_owned(), request.into_inner()),
        ("Response::get_ref".to_owned(), response.get_ref().clone()),
        ("Response::into_inner".to_owned(), response.into_inner()),
    ]
}

/// R3: the twelve variants of `Code` have the numbers that the API lists.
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

/// R3: each constructor of `Status` sets the code that it names, shown as a number, and keeps the
/// message.
#[check(cases = 128, message = short_texts())]
fn status_keeps_its_code_and_message(message: &str) -> Vec<(String, i32, String)> {
    let statuses = [
        ("new(Ok)", Status::new(Code::Ok, message).clone()),
        ("new(Unknown)", Status::new(Code::Unknown, message).clone()),
        ("new(Unavailable)", Status::new(Code::Unavailable, message).clone()),
        ("not_found", Status::not_found(message)),
        ("invalid_argument", Status::invalid_argument(message)),
        ("internal", Status::internal(message)),
        ("already_exists", Status::already_exists(message)),
        ("unauthenticated", Status::unauthenticated(message)),
    ];

    let mut codes_and_messages = Vec::new();
    for (constructor, status) in statuses {
        codes_and_messages.push((
            constructor.to_owned(),
            status.code() as i32,
            status.message().to_owned(),
        ));
    }
    codes_and_messages
}

fn short_texts() -> impl Strategy<Value = String> {
    select(vec!["", "a", "A", "b", "a, b", " é "]).prop_map(String::from)
}
