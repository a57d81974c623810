//! The headers of W3C Trace Context, with the cases of the standard's own tests (w3c/trace-context, `test/test.py`) among others.

use crate::judge::{one_of, span, trace};
use ex19_protocol::{CALLER, Context, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

/// Lists that are good in both levels of the standard, with nothing that a service may write in another way.
const STATES: [&str; 6] = [
    "foo=1",
    "foo=1,bar=2",
    "rojo=00f067aa0ba902b7,congo=t61rcWkgMzE",
    "t3n@vendor=a b",
    "a_b-c*d/e=!~:;",
    "foo=1,bar=2,rojo=1,congo=2,baz=3",
];

fn contexts() -> impl Strategy<Value = Context> {
    let state = prop::option::of(one_of(&STATES));
    (trace(), span(), any::<bool>(), state).prop_map(|(trace, span, sampled, state)| Context {
        trace,
        span,
        sampled,
        state: state
            .iter()
            .flat_map(|list| list.split(','))
            .map(str::to_owned)
            .collect(),
    })
}

/// R11: `inject` writes version 00, both identifiers and the flags, and `tracestate` if there is one; `extract` reads it back.
pub fn inject_writes_the_standard_headers(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = contexts().prop_map(|context| vec![inject(context.clone()), reread(context)]);
    property.cases(64).forall(script, matches_reference)
}

/// The four fields of a good header, with any flags.
fn fields() -> impl Strategy<Value = [String; 4]> {
    (trace(), span(), any::<u8>())
        .prop_map(|(trace, span, flags)| ["00".to_owned(), trace, span, format!("{flags:02x}")])
}

fn read(header: String) -> Vec<Step> {
    vec![extract(Some(header), None)]
}

/// R12: a good header of version 00 is read, whatever its flags; the lowest bit of those is the sampled flag.
pub fn extract_reads_good_headers(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(96)
        .forall(fields().prop_map(|fields| read(fields.join("-"))), matches_reference)
}

/// R12: a `tracestate` comes along with a good `traceparent`, and is nothing without one.
pub fn tracestate_is_kept(property: &mut PropertyRunner<Script>) -> Verdict {
    let parent = prop_oneof![
        4 => fields().prop_map(|fields| Some(fields.join("-"))),
        1 => Just(None),
        1 => Just(Some("garbage".to_owned())),
    ];
    let script = (parent, one_of(&STATES)).prop_map(|(parent, state)| vec![extract(parent, Some(state))]);
    property.cases(48).forall(script, matches_reference)
}

/// Fails a vacuous pass: at least one valid header must be accepted.
fn unless_deaf(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let (trace, span) = CALLER;
    let good = ["00", "01"]
        .map(|flags| read(format!("00-{trace}-{span}-{flags}")))
        .concat();
    let text = "good headers are refused too: bad ones are not told from them yet";
    property.require_progress(verdict, &good, text, |seen| matches!(seen, Response::extract(Some(_))))
}

/// Fields that the standard refuses, in the place of a good one.
fn bad_field() -> impl Strategy<Value = (usize, String)> {
    prop_oneof![
        one_of(&["ff", ".0", "0.", "000", "0000", "0", "", "+0", "0x", "0g", "é", "CC"]).prop_map(|bad| (0, bad)),
        one_of(&[
            "00000000000000000000000000000000",
            ".2345678901234567890123456789012",
            "1234567890123456789012345678901",
            "123456789012345678901234567890123",
            "+2345678901234567890123456789012",
            "1234567890123456789012345678901g",
            "A2345678901234567890123456789012",
            "éééééééééééééééé",
            "",
        ])
        .prop_map(|bad| (1, bad)),
        one_of(&[
            "0000000000000000",
            ".234567890123456",
            "123456789012345",
            "12345678901234567",
            "+234567890123456",
            "123456789012345 ",
            "F234567890123456",
            "éééééééé",
            "",
        ])
        .prop_map(|bad| (2, bad)),
        one_of(&[".0", "0.", "001", "1", "", "+1", "0g", "0A", "é"]).prop_map(|bad| (3, bad)),
    ]
}

/// R12: a header with one bad field is refused: zero identifiers, version ff, wrong lengths, upper case, other characters.
pub fn malformed_fields_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let malformed =
        (fields(), bad_field(), one_of(&["00", "00", "cc"])).prop_map(|(mut fields, (at, bad), version)| {
            fields[0] = version;
            fields[at] = bad;
            read(fields.join("-"))
        });
    let verdict = property.cases(192).forall(malformed, matches_reference);
    unless_deaf(property, verdict)
}

/// R12: texts that have more or fewer fields than version 00 has, or none, are refused without a panic.
pub fn broken_headers_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let without = (fields(), 0..4_usize).prop_map(|(fields, at)| {
        let mut fields = fields.to_vec();
        fields.remove(at);
        fields.join("-")
    });
    let more = one_of(&["-what-the-future-will-be-like", "-00", ".", "0", "-é"]);
    let beyond = (fields(), more).prop_map(|(fields, more)| fields.join("-") + &more);
    let cut = (fields(), 0..55_usize).prop_map(|(fields, keep)| fields.join("-")[..keep].to_owned());
    // The lengths around 55 bytes are those where cutting by bytes goes wrong.
    let garbage = vec(one_of(&["a", "0", "é", "🦀", ".", "f"]), 0..60).prop_map(|parts| parts.concat());
    let texts = prop_oneof![without, beyond, cut, garbage];
    let verdict = property.cases(160).forall(texts.prop_map(read), matches_reference);
    unless_deaf(property, verdict)
}

/// R12: versions 01 to fe are read by their first four fields; more may follow, but only behind another dash.
pub fn later_versions_are_understood(property: &mut PropertyRunner<Script>) -> Verdict {
    let version = prop_oneof![
        one_of(&["01", "02", "12", "cc", "fe"]),
        (1..=254_u8).prop_map(|version| format!("{version:02x}"))
    ];
    let more = one_of(&[
        "",
        "",
        "-what-the-future-will-be-like",
        "-00",
        ".what-the-future-will-be-like",
        "0",
    ]);
    let later = (fields(), version, more).prop_map(|(mut fields, version, more)| {
        fields[0] = version;
        read(fields.join("-") + &more)
    });
    property.cases(96).forall(later, matches_reference)
}
