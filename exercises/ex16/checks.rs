//! The hidden checks of EX16 on envelopes, codes and statuses. `judge.rs` has the others.

use std::error::Error;

use ex16::{Code, Request, Response, Status};

/// So many two-byte characters exceed 16 KiB.
const PAST_16_KIB: usize = 9000;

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

/// R1: a request starts without metadata and keeps the metadata written to it.
#[check(cases = 16, key = keys(), value = short_texts())]
fn requests_carry_metadata(key: &str, value: &str) -> (Option<String>, Option<String>) {
    let mut request = Request::new(());
    let before = request.metadata().get(key).cloned();

    request.metadata_mut().insert(key, value);
    let after = request.metadata().get(key).cloned();
    (before, after)
}

/// R1, R16: a response starts without metadata and keeps the metadata written to it.
#[check(cases = 16, key = keys(), value = short_texts())]
fn responses_carry_metadata(key: &str, value: &str) -> (Option<String>, Option<String>) {
    let mut response = Response::new(());
    let before = response.metadata().get(key).cloned();

    response.metadata_mut().insert(key, value);
    let after = response.metadata().get(key).cloned();
    (before, after)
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

/// R3, R16: the five codes that the statement adds to the course text have the numbers of gRPC,
/// too.
#[check]
fn added_status_codes_have_their_grpc_numbers() -> Vec<i32> {
    vec![
        Code::ResourceExhausted as i32,
        Code::FailedPrecondition as i32,
        Code::Aborted as i32,
        Code::OutOfRange as i32,
        Code::DataLoss as i32,
    ]
}

/// R3, R16: `from_i32` returns the code of a number, and `Unknown` for a number that has none.
#[check(cases = 512, number = code_numbers())]
fn from_i32_returns_the_code_of_a_number(number: i32) -> i32 {
    Code::from_i32(number) as i32
}

/// R4: a status keeps its code and message, and each shortcut uses the code that it is named after.
#[check(cases = 128, message = messages())]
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

/// R4, R16: `Status` implements `Error`, and its `Display` output contains the message.
#[check(cases = 128, message = messages())]
fn status_implements_error_and_display(message: &str) -> Option<String> {
    let error: Box<dyn Error> = Status::internal(message).into();
    let is_displayed = error.to_string().contains(message);
    is_displayed.then(|| message.to_owned())
}

/// Generates a lower-case key of metadata.
fn keys() -> impl Strategy<Value = String> {
    select(vec!["auth", "x-tenant", "trace"]).prop_map(String::from)
}

fn short_texts() -> impl Strategy<Value = String> {
    select(vec!["", "a", "A", "b", "a, b", " é "]).prop_map(String::from)
}

/// Generates messages that trimming, splitting, escaping or truncation would change.
fn messages() -> impl Strategy<Value = String> {
    let short = ["", "a", " A, b;c=d: ", "100% \"é\" \\ %20", "two\nlines"];

    let mut messages = short.map(String::from).to_vec();
    messages.push("é".repeat(PAST_16_KIB));
    select(messages)
}

/// Generates the numbers of all codes and their neighbours, and numbers that become the number of a
/// code if they lose their sign or their high bits.
fn code_numbers() -> impl Strategy<Value = i32> {
    let mut numbers = Vec::from_iter(-2..20);
    numbers.extend([i32::MIN, -256, -5, 32, 37, 256, 261, 65_536, 65_541, i32::MAX]);
    select(numbers)
}
