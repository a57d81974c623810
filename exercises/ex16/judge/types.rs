//! Checks of the envelopes, the codes and the statuses.

use ex16_protocol::{CodeName, Constructor, Script, steps};
use judge::{PropertyRunner, Verdict, matches_reference};

const MESSAGES: [&str; 4] = ["a", "A", "b", "a, b"];

/// R1: `get_ref` and `into_inner` return the message given to `new`.
pub fn get_ref_and_into_inner_return_the_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for message in MESSAGES {
        scripts.push(vec![steps::request_get_ref(message.to_owned())]);
        scripts.push(vec![steps::request_into_inner(message.to_owned())]);
        scripts.push(vec![steps::response_get_ref(message.to_owned())]);
        scripts.push(vec![steps::response_into_inner(message.to_owned())]);
    }
    property.every(scripts, matches_reference)
}

/// R3: the twelve variants of `Code` have the numbers that the API lists.
pub fn status_codes_have_their_grpc_numbers(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = CodeName::ALL.map(|code| vec![steps::code_number(code)]);
    property.every(scripts, matches_reference)
}

/// Returns `Status::new` with each code, and the shortcuts.
pub fn constructors() -> Vec<Constructor> {
    let mut constructors = Vec::from(CodeName::ALL.map(Constructor::New));
    constructors.extend([
        Constructor::NotFound,
        Constructor::InvalidArgument,
        Constructor::Internal,
        Constructor::AlreadyExists,
        Constructor::Unauthenticated,
    ]);
    constructors
}

/// R3: each constructor of `Status` sets the code that it names, shown as a number, and keeps the
/// message.
pub fn status_keeps_its_code_and_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for message in MESSAGES {
        let status = |constructor| steps::status(constructor, message.to_owned());
        scripts.push(constructors().into_iter().map(status).collect());
    }
    property.every(scripts, matches_reference)
}
