//! Checks of the `tracestate` header on extraction.

use ex07_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*, sample::Index};

use crate::judge::generators::{
    MAX_CHARS, MAX_MEMBERS, VALID_STATES, header_with_flags, longest_state, one_of, set_traceparent, set_tracestate,
    state_with_members,
};
use crate::judge::{HEADERS, matches_if_specified};

const INVALID_MEMBERS: [&str; 17] = [
    "foo",
    "foo =1",
    "FOO=1",
    "fOo=1",
    "foo.bar=1",
    "@foo=1",
    "=1",
    "foo=1=2",
    "foo=é",
    "foo=a\u{7f}",
    "é=1",
    "_a=1",
    "a b=1",
    "foobarbaz",
    "foo+=1",
    "foo=a\u{1}b",
    "-a=1",
];

/// Returns steps that extract the `trace_state` from a valid `traceparent` and this `tracestate`.
pub fn extract_state_of(list: String) -> Vec<Step> {
    vec![
        set_traceparent(header_with_flags(0x01)),
        set_tracestate(list),
        extract_state(HEADERS),
    ]
}

/// Generates a valid `tracestate`, often at one of the limits.
pub fn valid_state() -> impl Strategy<Value = String> {
    prop_oneof![
        3 => one_of(&VALID_STATES),
        2 => (1..=MAX_MEMBERS).prop_map(state_with_members),
        1 => Just(state_with_members(MAX_MEMBERS)),
        1 => Just(format!("{}=1", "k".repeat(MAX_CHARS))),
        1 => Just(format!("k={}", "v".repeat(MAX_CHARS))),
    ]
}

/// Generates a `tracestate` with one invalid member, or with too many members.
pub fn invalid_state() -> impl Strategy<Value = String> {
    let invalid_member = prop_oneof![
        8 => one_of(&INVALID_MEMBERS),
        1 => Just(format!("{}=1", "k".repeat(MAX_CHARS + 1))),
        1 => Just(format!("k={}", "v".repeat(MAX_CHARS + 1))),
    ];
    let valid_members = vec(one_of(&["a=1", "b=2", "c@d=3"]), 0..4);

    let with_invalid_member =
        (valid_members, invalid_member, any::<Index>()).prop_map(|(mut members, invalid, position)| {
            members.insert(position.index(members.len() + 1), invalid);
            members.join(",")
        });
    let with_too_many_members = (MAX_MEMBERS + 1..40).prop_map(state_with_members);

    prop_oneof![6 => with_invalid_member, 1 => with_too_many_members]
}

/// R4: `extract` keeps all members of a valid `tracestate`, in order.
pub fn extract_preserves_a_valid_tracestate(property: &mut PropertyRunner<Script>) -> Verdict {
    let value_characters: String = (' '..='~').filter(|character| !",=".contains(*character)).collect();
    let with_empty_members = state_with_members(MAX_MEMBERS).replace(',', ",, ");
    let longest_text = "k".repeat(MAX_CHARS);

    let value_character_is_refused = format!("a={value_characters}");
    let key_character_is_refused = "abcdefghijklmnopqrstuvwxyz0123456789_-*/@a=1,9=2".to_owned();
    let prefix_counts_as_a_duplicate = "foobar=1,foo=1,fo=1".to_owned();
    let empty_members_are_counted = format!(" ,\t{with_empty_members}, ,");
    let padding_is_counted = format!("a=1  ,\t{longest_text}={longest_text} \t,b={longest_text} ");
    let inner_spaces_are_refused = format!("a={}b", "b ".repeat(MAX_CHARS / 2 - 1));
    let total_length_is_limited = longest_state();

    let lists = [
        value_character_is_refused,
        key_character_is_refused,
        prefix_counts_as_a_duplicate,
        empty_members_are_counted,
        padding_is_counted,
        inner_spaces_are_refused,
        total_length_is_limited,
    ];
    property
        .cases(96)
        .forall(valid_state().prop_map(extract_state_of), matches_if_specified)
        .and_then(|| property.every(lists.map(extract_state_of), matches_if_specified))
}

/// Returns lists that have each ASCII character, and some other characters, at each place where the
/// grammar differs: at the start of a key, within a key, within a value and at the end of a value.
fn lists_with_each_character() -> Vec<String> {
    let mut lists = Vec::new();
    for character in ('\0'..='\x7f').chain(['é', '٣', '\u{a0}']) {
        lists.push(format!("{character}a=1"));
        lists.push(format!("a{character}b=1"));
        lists.push(format!("a=1{character}2"));
        lists.push(format!("a=1{character}"));
    }
    lists
}

/// R4: a `tracestate` with a malformed member or over 32 members is discarded, but not the
/// `traceparent`.
pub fn extract_drops_an_invalid_tracestate_but_keeps_the_context(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = invalid_state().prop_map(|list| {
        let mut script = extract_state_of(list);
        script.push(extract(HEADERS));
        script
    });

    let limit_is_one_too_high = state_with_members(MAX_MEMBERS + 1);
    let member_count_wraps = state_with_members(256);
    let inner_spaces_are_not_counted = format!("a={}b", "b ".repeat(MAX_CHARS / 2));
    let key_parts_are_counted_apart = format!("{}@a=1", "k".repeat(MAX_CHARS - 1));
    let surplus_member_is_ignored = state_with_members(MAX_MEMBERS) + ",bad";

    let mut lists = lists_with_each_character();
    lists.extend([
        limit_is_one_too_high,
        member_count_wraps,
        inner_spaces_are_not_counted,
        key_parts_are_counted_apart,
        surplus_member_is_ignored,
    ]);

    property
        .cases(160)
        .forall(scripts, matches_if_specified)
        .and_then(|| property.every(lists.into_iter().map(extract_state_of), matches_if_specified))
}
