//! Checks of `Request`, `Response`, `MetadataMap`, `Code` and `Status`.

use ex16_protocol::{Script, Shortcut, Step, steps::*};
use judge::{PropertyRunner, Verdict, generators::related_names, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::LONG;

/// More keys or values than a `u8` counts.
const PAST_U8: usize = 260;
/// So many two-byte characters exceed 16 KiB.
const PAST_16_KIB: usize = 9000;

/// Returns texts that trimming, splitting, escaping or truncation would change.
fn unusual_texts() -> [String; 5] {
    [
        String::new(),
        " A, b;c=d: ".into(),
        "100% \"é\" \\ %20".into(),
        "two\nlines".into(),
        "é".repeat(PAST_16_KIB),
    ]
}

fn text() -> impl Strategy<Value = String> {
    select(&["", "a", "A", "b", "a, b", " é "][..]).prop_map(str::to_owned)
}

/// Generates a lower-case key.
fn key() -> impl Strategy<Value = String> {
    select(vec!["auth".to_owned(), "x-tenant".to_owned(), "trace".to_owned()])
}

/// Generates keys that differ only in case.
fn any_case() -> impl Strategy<Value = String> {
    let forms = ["auth", "Auth", "AUTH", "x-tenant", "X-Tenant", "X-TENANT"];
    select(forms.map(str::to_owned).to_vec())
}

fn writing(key: impl Strategy<Value = String>) -> impl Strategy<Value = Step> {
    (key, text()).prop_map(|(key, value)| insert(key, value))
}

/// R1: `get_ref` and `into_inner` return the message given to `new`.
pub fn get_ref_and_into_inner_return_the_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![text().prop_map(request), text().prop_map(response)];
    property.cases(16).forall(vec(step, 1..4), matches_reference)
}

/// R1: a request starts without metadata and keeps the metadata written to it.
pub fn requests_carry_metadata(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = (key(), text()).prop_map(|(key, value)| request_metadata(key, value));
    property.cases(16).forall(vec(step, 1..4), matches_reference)
}

/// R1, R16: a response starts without metadata and keeps the metadata written to it.
pub fn responses_carry_metadata(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = (key(), text()).prop_map(|(key, value)| response_metadata(key, value));
    property.cases(16).forall(vec(step, 1..4), matches_reference)
}

/// R2: `get` returns the last value inserted under that key.
pub fn metadata_get_returns_the_last_inserted_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![writing(key()), key().prop_map(value)];
    let write_and_read = |keys: Vec<String>| -> Vec<Step> {
        let writes = keys.iter().map(|key| insert(key.clone(), key.clone()));
        writes.chain(keys.iter().cloned().map(value)).collect()
    };
    let mut related = related_names("auth");
    related.retain(|key| key != "AUTH");
    related.extend(["a-b", "a_b", "a^", "a~", "auth-bin", "grpc-timeout", "content-type"].map(String::from));
    related.extend([LONG, LONG + 1].map(|length| "k".repeat(length)));
    let examples = [
        write_and_read(related),
        write_and_read((0..PAST_U8).map(|n| format!("k{n}")).collect()),
        unusual_texts()
            .map(|text| [insert("k".into(), text), value("k".into())])
            .concat(),
    ];
    property
        .cases(64)
        .forall(vec(step, 1..10), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R2: metadata keys ignore ASCII case.
pub fn metadata_keys_ignore_case(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![writing(any_case()), any_case().prop_map(value)];
    let lower = String::from_iter('a'..='z').repeat(3);
    let examples = [vec![
        insert(lower.to_uppercase(), "a".into()),
        value(lower.clone()),
        insert(lower.clone(), "b".into()),
        value(lower.to_uppercase()),
    ]];
    property
        .cases(64)
        .forall(vec(step, 1..10), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R2, R16: `append` adds a value, `get` finds the first, `get_all` all in order, and `insert`
/// replaces them.
pub fn metadata_append_keeps_every_value_of_a_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let adding = (key(), text()).prop_map(|(key, value)| append(key, value));
    let step = prop_oneof![
        1 => writing(key()),
        3 => adding,
        1 => key().prop_map(value),
        2 => key().prop_map(values),
    ];
    let examples = [
        vec![
            append("Auth".into(), "b".into()),
            append("AUTH".into(), "a".into()),
            append("auth".into(), "a".into()),
            values("aUth".into()),
            value("auth".into()),
            insert("auth".into(), "b".into()),
            values("Auth".into()),
            append("Auth".into(), "c".into()),
            values("auth".into()),
        ],
        vec![
            append("k".into(), "a".into()),
            append("k1".into(), "b, c".into()),
            append("k1".into(), "".into()),
            append("k1".into(), "d".into()),
            values("k".into()),
            insert("k".into(), "e".into()),
            values("k1".into()),
        ],
        (0..PAST_U8)
            .map(|n| append("k".into(), n.to_string()))
            .chain([values("k".into()), value("k".into())])
            .collect(),
    ];
    property
        .cases(96)
        .forall(vec(step, 1..14), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R3: the twelve codes of the course text have the numbers of gRPC.
pub fn status_codes_have_their_grpc_numbers(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![codes()]], matches_reference)
}

/// R3, R16: the five codes that the statement adds to the course text have the numbers of gRPC,
/// too.
pub fn added_status_codes_have_their_grpc_numbers(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![more_codes()]], matches_reference)
}

/// R3, R16: `from_i32` returns the code of a number, and `Unknown` for a number that has none.
pub fn from_i32_returns_the_code_of_a_number(property: &mut PropertyRunner<Script>) -> Verdict {
    let numbers = (-2..20).chain([i32::MIN, -256, -5, 32, 37, 256, 261, 65_536, 65_541, i32::MAX]);
    property.every(numbers.map(|number| vec![code_of(number)]), matches_reference)
}

/// R4: a status keeps its code and message, and each shortcut uses the code that it is named after.
pub fn status_keeps_its_code_and_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let named = select(vec![
        Shortcut::NotFound,
        Shortcut::InvalidArgument,
        Shortcut::Internal,
        Shortcut::AlreadyExists,
        Shortcut::Unauthenticated,
    ]);
    let step = prop_oneof![
        1 => text().prop_map(status),
        4 => (named, text()).prop_map(|(named, message)| named_status(named, message)),
    ];
    let examples = unusual_texts().map(|text| vec![status(text.clone()), named_status(Shortcut::Internal, text)]);
    property
        .cases(48)
        .forall(vec(step, 1..6), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R4, R16: `Status` implements `Error`, and its `Display` output contains the message.
pub fn status_implements_error_and_display(property: &mut PropertyRunner<Script>) -> Verdict {
    let examples = unusual_texts().map(|text| vec![error_contains(text)]);
    property
        .cases(8)
        .forall(text().prop_map(|text| vec![error_contains(text)]), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}
