//! Messages, metadata, codes and statuses.

use ex16_protocol::{Named, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

fn text() -> impl Strategy<Value = String> {
    "[a-z é]{0,6}"
}

/// A key in lower case.
fn key() -> impl Strategy<Value = String> {
    select(vec!["auth".to_owned(), "x-tenant".to_owned(), "trace".to_owned()])
}

/// The same with some letters in upper case.
fn any_case() -> impl Strategy<Value = String> {
    let forms = ["auth", "Auth", "AUTH", "x-tenant", "X-Tenant", "X-TENANT"];
    select(forms.map(str::to_owned).to_vec())
}

fn writing(key: impl Strategy<Value = String>) -> impl Strategy<Value = Step> {
    (key, text()).prop_map(|(key, value)| insert(key, value))
}

/// R1: an envelope shows and returns the message that it was made of.
pub fn messages_stay_as_they_are(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![text().prop_map(request), text().prop_map(response)];
    property.cases(16).forall(vec(step, 1..4), matches_reference)
}

/// R1: a request begins without metadata, and has what is written into it.
pub fn requests_carry_metadata(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = (key(), text()).prop_map(|(key, value)| request_metadata(key, value));
    property.cases(16).forall(vec(step, 1..4), matches_reference)
}

/// R1, R16: a response begins without metadata, and has what is written into it.
pub fn responses_carry_metadata(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = (key(), text()).prop_map(|(key, value)| response_metadata(key, value));
    property.cases(16).forall(vec(step, 1..4), matches_reference)
}

/// R2: `insert` replaces, `get` finds, and keys do not touch each other.
pub fn a_key_has_its_last_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![writing(key()), key().prop_map(value)];
    property.cases(64).forall(vec(step, 1..10), matches_reference)
}

/// R2: upper and lower case are one key.
pub fn keys_ignore_case(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![writing(any_case()), any_case().prop_map(value)];
    property.cases(64).forall(vec(step, 1..10), matches_reference)
}

/// R2, R16: `append` adds a value, `get` finds the first, `get_all` all in order, and `insert` replaces them.
pub fn keys_have_several_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let adding = (key(), text()).prop_map(|(key, value)| append(key, value));
    let step = prop_oneof![
        1 => writing(key()),
        3 => adding,
        1 => key().prop_map(value),
        2 => key().prop_map(values),
    ];
    property.cases(96).forall(vec(step, 1..14), matches_reference)
}

/// R3: the twelve codes of the course text have the numbers of gRPC.
pub fn codes_have_their_numbers(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![codes()], matches_reference)
}

/// R3, R16: the five codes that the statement adds to the course text have the numbers of gRPC, too.
pub fn all_seventeen_codes_are_there(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![more_codes()], matches_reference)
}

/// R3, R16: `from_i32` returns the code of a number, and `Unknown` for a number that has none.
pub fn numbers_have_their_codes(property: &mut PropertyRunner<Script>) -> Verdict {
    let numbers = (-2..20).chain([i32::MIN, i32::MAX]);
    property.every(numbers.map(|number| vec![code_of(number)]).collect(), matches_reference)
}

/// R4: a status has the code and the message that it was made of, also when it was made in a short way.
pub fn statuses_keep_what_they_say(property: &mut PropertyRunner<Script>) -> Verdict {
    let named = select(vec![
        Named::NotFound,
        Named::InvalidArgument,
        Named::Internal,
        Named::AlreadyExists,
        Named::Unauthenticated,
    ]);
    let step = prop_oneof![
        1 => text().prop_map(status),
        4 => (named, text()).prop_map(|(named, message)| named_status(named, message)),
    ];
    property.cases(48).forall(vec(step, 1..6), matches_reference)
}

/// R4, R16: a status is an error like any other, and says its message.
pub fn a_status_is_an_error(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(8)
        .forall(text().prop_map(|text| vec![error_says(text)]), matches_reference)
}
