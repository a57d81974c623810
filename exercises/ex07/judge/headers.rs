//! Checks of the `traceparent` header. They include cases from the standard's test suite
//! (w3c/trace-context, `test/test.py`).

use ex07_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::progress::require_parsed_header;
use crate::judge::{
    CTX_A, CTX_B, HEADERS, HEADERS_B, TOO_LONG, matches_if_specified, matches_reference_under, one_of, script, span,
    trace,
};

const TRACE: &str = "12345678901234567890123456789012";
const SPAN: &str = "1234567890123456";

/// The length of a header of version 00.
const HEADER_BYTES: usize = 55;

/// R3: `to_traceparent` writes version 00, both identifiers in lower case, and the sampled flag.
pub fn to_traceparent_writes_the_w3c_format(property: &mut PropertyRunner<Script>) -> Verdict {
    let made = (trace(), span(), any::<bool>())
        .prop_map(|((high, low), span, sampled)| vec![context(CTX_A, high, low, span, sampled), traceparent(CTX_A)]);
    property.cases(96).forall(made, matches_reference)
}

/// Generates the four fields of a valid header.
fn fields() -> impl Strategy<Value = [String; 4]> {
    (trace(), span(), any::<u8>()).prop_map(|((high, low), span, flags)| {
        [
            "00".to_owned(),
            format!("{high:016x}{low:016x}"),
            format!("{span:016x}"),
            format!("{flags:02x}"),
        ]
    })
}

/// R3: a valid header of version 00 is parsed with any flags, and their lowest bit is the sampled
/// flag.
pub fn from_traceparent_parses_a_valid_header(property: &mut PropertyRunner<Script>) -> Verdict {
    let good = fields().prop_map(|fields| read(fields.join("-")));
    property
        .cases(128)
        .forall(script(good, 4), matches_reference)
        .and_then(|| {
            let script = (0..=255)
                .map(|flags| read(format!("00-{TRACE}-{SPAN}-{flags:02x}")))
                .collect();
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// Generates the position of a field, and an invalid value for it.
fn bad_field() -> impl Strategy<Value = (usize, String)> {
    prop_oneof![
        one_of(&["ff", ".0", "0.", "000", "0000", "0", "", "+0", "0x", "0g", "é"]).prop_map(|bad| (0, bad)),
        one_of(&[
            "00000000000000000000000000000000",
            ".2345678901234567890123456789012",
            "1234567890123456789012345678901.",
            "1234567890123456789012345678901",
            "123456789012345678901234567890123",
            "+2345678901234567890123456789012",
            "1234567890123456789012345678901g",
            "éééééééééééééééé",
            "",
        ])
        .prop_map(|bad| (1, bad)),
        one_of(&[
            "0000000000000000",
            ".234567890123456",
            "123456789012345.",
            "123456789012345",
            "12345678901234567",
            "+234567890123456",
            "123456789012345 ",
            "éééééééé",
            "",
        ])
        .prop_map(|bad| (2, bad)),
        one_of(&[".0", "0.", "001", "1", "", "+1", "0g", " 1", "é"]).prop_map(|bad| (3, bad)),
        // The standard allows only lower-case digits.
        (0..4_usize).prop_map(|field| (
            field,
            ["CC", &TRACE.replace('1', "A"), &SPAN.replace('1', "F"), "0A"][field].to_owned()
        )),
    ]
}

/// R3: a header with one invalid field is rejected: an all-zero ID, version ff, a wrong length,
/// upper case or a non-hexadecimal character.
pub fn traceparent_with_an_invalid_field_is_rejected(property: &mut PropertyRunner<Script>) -> Verdict {
    let version = one_of(&["00", "00", "01", "cc"]);
    let malformed = (fields(), bad_field(), version).prop_map(|(mut fields, (at, bad), version)| {
        fields[0] = version;
        fields[at] = bad;
        read(fields.join("-"))
    });
    let verdict = property.cases(160).forall(script(malformed, 4), matches_reference);
    require_parsed_header(property, verdict).and_then(|| {
        // Every byte in turn is replaced, keeping the length.
        let mut script = vec![read(format!("ff-{TRACE}-{SPAN}-01"))];
        for version in ["00", "cc"] {
            let good = format!("{version}-{TRACE}-{SPAN}-01");
            for bad in ["A", "g", "+", ":", "-", "é"] {
                for at in 0..=HEADER_BYTES - bad.len() {
                    let mut header = good.clone();
                    header.replace_range(at..at + bad.len(), bad);
                    if header != good {
                        script.push(read(header));
                    }
                }
            }
            script.extend(
                [
                    format!("{version}-{:032}-{SPAN}-01", 0),
                    format!("{version}-{TRACE}-{:016}-01", 0),
                ]
                .map(read),
            );
        }
        property.every(shrink::by_steps([script]), matches_reference)
    })
}

/// R3: arbitrary text, and a version 00 header with too few or too many fields, is rejected without
/// a panic.
pub fn traceparent_with_an_invalid_structure_is_rejected(property: &mut PropertyRunner<Script>) -> Verdict {
    let without = (fields(), 0..4_usize).prop_map(|(fields, at)| {
        let mut fields = fields.to_vec();
        fields.remove(at);
        fields.join("-")
    });
    let more = one_of(&[
        "-what-the-future-will-be-like",
        "-00",
        ".",
        "0",
        "00",
        "-é",
        "-01-01",
        "-",
        ",00",
    ]);
    let beyond = (fields(), more).prop_map(|(fields, more)| fields.join("-") + &more);
    let separators = (fields(), one_of(&[".", "_", " ", "", "--", "–"])).prop_map(|(fields, by)| fields.join(&by));
    let cut = (fields(), 0..HEADER_BYTES).prop_map(|(fields, keep)| fields.join("-")[..keep].to_owned());
    // Without a dash, this is never a valid header. Lengths near 55 bytes expose slicing inside a
    // multi-byte character.
    let garbage = vec(one_of(&["a", "0", "é", "🦀", ".", "f"]), 0..60).prop_map(|parts| parts.concat());
    let texts = prop_oneof![without, beyond, separators, cut, garbage];
    let verdict = property
        .cases(160)
        .forall(script(texts.prop_map(read), 4), matches_reference);
    require_parsed_header(property, verdict)
}

/// R3: the first four fields of versions 01 to fe are parsed. Anything after them must start with a
/// dash.
pub fn traceparent_of_a_later_version_is_parsed(property: &mut PropertyRunner<Script>) -> Verdict {
    let version = prop_oneof![
        one_of(&["01", "02", "12", "cc", "fe"]),
        (1..=254_u8).prop_map(|version| format!("{version:02x}"))
    ];
    let more = one_of(&[
        "",
        "",
        "-what-the-future-will-be-like",
        "-00",
        "-a-b-c",
        ".what-the-future-will-be-like",
        "0",
        "é",
    ]);
    let later = (fields(), version, more).prop_map(|(mut fields, version, more): ([String; 4], _, _)| {
        fields[0] = version;
        read(fields.join("-") + &more)
    });
    property
        .cases(160)
        .forall(script(later, 4), matches_if_specified)
        .and_then(|| {
            let versions = (1..=254).map(|version| format!("{version:02x}-{TRACE}-{SPAN}-01"));
            let tails = ["-A.B", "0-x", &"-x".repeat(150)].map(|tail| format!("01-{TRACE}-{SPAN}-01{tail}"));
            property.every(
                shrink::by_steps([versions.chain(tails).map(read).collect()]),
                matches_if_specified,
            )
        })
}

/// Returns the steps that read a header directly and through the propagator.
fn read_both_ways(text: String) -> [Step; 3] {
    [
        read(text.clone()),
        header(HEADERS, "traceparent".into(), text),
        extract(HEADERS),
    ]
}

/// R3, R5: `inject` writes a valid `traceparent`. Such a header is read, whatever the `tracestate`,
/// and reading never panics, returns an all-zero ID, or misreads the IDs or the sampled flag.
pub fn headers_never_corrupt_a_context(property: &mut PropertyRunner<Script>) -> Verdict {
    let spoiled = (fields(), bad_field()).prop_map(|(mut fields, (at, bad))| {
        fields[at] = bad;
        fields.join("-")
    });
    let text = prop_oneof![fields().prop_map(|fields| fields.join("-")), spoiled];
    let script = (trace(), span(), any::<bool>(), text).prop_map(|((high, low), span, sampled, text)| {
        // The second injection must replace the first.
        let written = [
            context(CTX_A, high, low, span, sampled),
            inject(HEADERS_B, CTX_B),
            inject(HEADERS_B, CTX_A),
            sent(HEADERS_B, "traceparent".into()),
        ];
        [&written[..], &read_both_ways(text)].concat()
    });
    let good = format!("00-{TRACE}-{SPAN}-01");
    let cut = (0..HEADER_BYTES).flat_map(|at| {
        let rest = good.get(at + 2..).unwrap_or_default();
        [good[..at].to_owned(), format!("{}é{rest}", &good[..at])]
    });
    let zero = [format!("00-{:032}-{SPAN}-01", 0), format!("00-{TRACE}-{:016}-01", 0)];
    let usual = ["00", "01"].map(|flags| read_both_ways(format!("00-{TRACE}-{SPAN}-{flags}")));
    let later = ["", "-x", "é", "-é"].map(|tail| format!("cc-{TRACE}-{SPAN}-01{tail}"));
    let too_many = Vec::from_iter((0..33).map(|member| format!("k{member}=1"))).join(",");
    let too_long = format!("{0}={0}", "k".repeat(TOO_LONG));
    let states = [
        "a=1", "é", "=", "a", ",a=é", "", " ", "a=", "A=1", "a=1,a=2", &too_many, &too_long,
    ];
    let states = states.map(|list| [header(HEADERS, "tracestate".into(), list.into()), extract(HEADERS)]);
    property
        .cases(64)
        .forall(script, is_not_corrupted)
        .and_then(|| {
            property.every(
                shrink::by_steps([cut.chain(zero).chain(later).flat_map(read_both_ways).collect()]),
                is_not_corrupted,
            )
        })
        .and_then(|| {
            property.every(
                shrink::never([[usual.concat(), states.concat()].concat()]),
                matches_reference_under("R5: a valid `traceparent` is read, whatever the `tracestate`."),
            )
        })
}

/// Accepts the refusal of a valid header, and a lenient reading of an invalid one.
fn is_not_corrupted(case: &Case<'_, Script>) -> Result<(), Violation> {
    let is_zero = |id: &str| id.bytes().all(|digit| digit == b'0');
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        match (actual, expected) {
            (Response::sent(actual), Response::sent(expected)) if actual != expected => {
                let violation = Violation::wrong_value(at, expected, actual);
                return Err(violation.rule("R5: `inject` writes the `traceparent` of the given context."));
            }
            (Response::read(Some(actual)) | Response::extract(Some(actual)), _)
                if is_zero(&actual.trace) || is_zero(&actual.span) =>
            {
                let violation = Violation::new(at, "no context with an all-zero ID", format!("{actual:?}"));
                return Err(violation.rule("R3: a header with a zero trace or span ID is rejected."));
            }
            (
                Response::read(actual @ Some(_)) | Response::extract(actual @ Some(_)),
                Response::read(expected @ Some(_)) | Response::extract(expected @ Some(_)),
            ) if actual != expected => {
                let violation = Violation::wrong_value(at, expected, actual);
                return Err(
                    violation.rule("R3: the IDs are read as written, and the lowest bit of the flags means sampled.")
                );
            }
            _ => {}
        }
    }
    Ok(())
}
