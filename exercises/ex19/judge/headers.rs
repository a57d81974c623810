//! The headers of W3C Trace Context, with the cases of the standard's own tests (w3c/trace-context,
//! `test/test.py`) among others.

use crate::judge::{FLAGS, matches_reference_for, one_of, span, trace};
use ex19_protocol::{CALLER, Context, Response, Script, Step, caller_state, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

/// The length of a `traceparent` of version 00, in bytes.
const LENGTH: usize = 55;

const INJECT_RULE: &str = "R11: `inject` writes the IDs and the sampling decision, and `extract` reads them back.";
const EXTRACT_RULE: &str = "R12: `extract` reads a valid `traceparent`, and refuses an all-zero ID.";

/// `tracestate` lists that are valid in both levels of the standard, and that need no
/// normalization.
const STATES: [&str; 7] = [
    "foobar=1,foo= 2,fo=3",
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

/// R11: `inject` writes version 00, both identifiers and the flags, and `tracestate` if there is
/// one; `extract` reads it back.
pub fn inject_writes_the_standard_headers(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = contexts().prop_map(|context| vec![inject(context.clone()), reread(context)]);
    property.cases(64).forall(script, matches_reference).and_then(|| {
        let context = |state: String| Context {
            trace: CALLER.0.into(),
            span: CALLER.1.into(),
            sampled: true,
            state: state.split(',').map(Into::into).collect(),
        };
        property.every(
            shrink::never([long_states().map(context).map(inject)]),
            matches_reference,
        )
    })
}

/// Generates the four fields of a valid `traceparent`, with any flags.
fn fields() -> impl Strategy<Value = [String; 4]> {
    (trace(), span(), any::<u8>())
        .prop_map(|(trace, span, flags)| ["00".to_owned(), trace, span, format!("{flags:02x}")])
}

fn example(version: &str) -> String {
    format!("{version}-{}-{}-01", CALLER.0, CALLER.1)
}

/// Returns the most members, and the longest key and value, that the standard allows.
fn long_states() -> [String; 2] {
    [caller_state(255), format!("{}={}", "k".repeat(256), "v".repeat(256))]
}

fn read(header: String) -> Vec<Step> {
    vec![extract(Some(header), None)]
}

/// R12: `extract` reads a valid `traceparent` of version 00 with any flags, whose lowest bit is the
/// sampled flag.
pub fn extract_reads_a_valid_traceparent(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(48)
        .forall(fields().prop_map(|fields| read(fields.join("-"))), matches_reference)
        .and_then(|| {
            let script = (0..=255)
                .flat_map(|flags| read(format!("00-{:x}-{:x}-{flags:02x}", u128::MAX, u64::MAX)))
                .collect();
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R12: `extract` keeps a well-formed `tracestate`, but returns `None` without a valid
/// `traceparent`.
pub fn extract_keeps_tracestate(property: &mut PropertyRunner<Script>) -> Verdict {
    let parent = prop_oneof![
        4 => fields().prop_map(|fields| Some(fields.join("-"))),
        1 => Just(None),
        1 => Just(Some("garbage".to_owned())),
    ];
    let script = (parent, one_of(&STATES)).prop_map(|(parent, state)| vec![extract(parent, Some(state))]);
    property
        .cases(48)
        .forall(script, matches_reference)
        .and_then(|| {
            let script = long_states().map(|state| extract(Some(example("00")), Some(state)));
            property.every(shrink::never([&script]), matches_reference)
        })
        .and_then(|| {
            let script = vec![extract(Some(example("00")), Some("a=1, b=2".into()))];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// Fails a vacuous pass: at least one valid header must be accepted.
fn require_acceptance(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let (trace, span) = CALLER;
    let good = ["00", "01"]
        .map(|flags| read(format!("00-{trace}-{span}-{flags}")))
        .concat();
    let text = "valid headers are refused too";
    let progress = Progress::new(&good, text, |seen| matches!(seen, Response::extract(Some(_))));
    property.require_progress(verdict, progress)
}

/// Generates an invalid field, with its index in the header.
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

/// R12: `extract` rejects a header with an invalid field: an all-zero ID, version ff, a wrong
/// length, upper case or other characters.
pub fn extract_rejects_malformed_fields(property: &mut PropertyRunner<Script>) -> Verdict {
    let malformed =
        (fields(), bad_field(), one_of(&["00", "00", "cc"])).prop_map(|(mut fields, (at, bad), version)| {
            fields[0] = version;
            fields[at] = bad;
            read(fields.join("-"))
        });
    let verdict = property.cases(128).forall(malformed, matches_reference);
    require_acceptance(property, verdict).and_then(|| {
        // Replaces each byte in turn, keeping the length.
        let mut script = read(example("ff"));
        for bad in ["A", "g", "+", "_", "-", "é"] {
            for at in 0..=LENGTH - bad.len() {
                let mut header = example("00");
                header.replace_range(at..at + bad.len(), bad);
                script.extend(read(header));
            }
        }
        for version in ["00", "cc"] {
            for id in [CALLER.0, CALLER.1] {
                script.extend(read(example(version).replace(id, &"0".repeat(id.len()))));
            }
        }
        property.every(shrink::by_steps([script]), matches_reference)
    })
}

/// R12: `extract` rejects a version 00 header with more or fewer than four fields, without
/// panicking.
pub fn extract_rejects_a_wrong_number_of_fields(property: &mut PropertyRunner<Script>) -> Verdict {
    let without = (fields(), 0..4_usize).prop_map(|(fields, at)| {
        let mut fields = fields.to_vec();
        fields.remove(at);
        fields.join("-")
    });
    let more = one_of(&["-what-the-future-will-be-like", "-00", ".", "0", "-é"]);
    let beyond = (fields(), more).prop_map(|(fields, more)| fields.join("-") + &more);
    let cut = (fields(), 0..LENGTH).prop_map(|(fields, keep)| fields.join("-")[..keep].to_owned());
    // The lengths around 55 bytes are those where cutting by bytes goes wrong.
    let garbage = vec(one_of(&["a", "0", "é", "🦀", ".", "f"]), 0..60).prop_map(|parts| parts.concat());
    let texts = prop_oneof![without, beyond, cut, garbage];
    let verdict = property.cases(96).forall(texts.prop_map(read), matches_reference);
    require_acceptance(property, verdict).and_then(|| {
        let good = example("00");
        let cut = (0..LENGTH).flat_map(|keep| [good[..keep].to_owned(), format!("{}é", &good[..keep])]);
        let other = [
            format!("{good}-"),
            format!("-{good}"),
            format!("{good},{good}"),
            good.replace('-', "--"),
            good.replace('-', "0"),
        ];
        property.every(
            shrink::by_steps([cut.chain(other).flat_map(read).collect()]),
            matches_reference,
        )
    })
}

/// R12: `extract` reads the first four fields of versions 01 to fe. More may follow, but only after
/// a dash.
pub fn extract_accepts_future_versions(property: &mut PropertyRunner<Script>) -> Verdict {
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
    property
        .cases(48)
        .forall(later, matches_reference)
        .and_then(|| {
            let versions = (1..=255).map(|version| example(&format!("{version:02x}")));
            let tails = ["-A-B.c", "é", "0-x", &"-x".repeat(150)].map(|tail| example("01") + tail);
            property.every(
                shrink::by_steps([versions.chain(tails).flat_map(read).collect()]),
                matches_reference,
            )
        })
        .and_then(|| {
            let script = vec![extract(Some(example("cc") + "-x"), Some("a=1".into()))];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R12, R11: `inject` writes a valid `traceparent`. `extract` reads such a header, and never
/// panics, returns an all-zero ID, or misreads the IDs or the sampled flag.
pub fn headers_never_corrupt_a_context(property: &mut PropertyRunner<Script>) -> Verdict {
    let spoiled = (fields(), bad_field()).prop_map(|(mut fields, (at, bad))| {
        fields[at] = bad;
        fields.join("-")
    });
    let header = prop_oneof![fields().prop_map(|fields| fields.join("-")), spoiled];
    let script = (contexts(), header).prop_map(|(context, header)| [vec![inject(context)], read(header)].concat());
    let unusual = [damaged_headers("00"), damaged_headers("cc"), unusual_carriers()];
    let unknown_flags = FLAGS.map(|flags| vec![reread_caller(flags)]);
    let usual = ["00", "01"].map(|flags| read(format!("00-{}-{}-{flags}", CALLER.0, CALLER.1)));

    property
        .cases(64)
        .forall(script, is_not_corrupted)
        .and_then(|| property.every(shrink::by_steps(unusual), is_not_corrupted))
        .and_then(|| property.every(shrink::never([usual.concat()]), matches_reference_for(EXTRACT_RULE)))
        .and_then(|| property.every_unless_panic(unknown_flags, is_not_corrupted))
}

/// Returns reads of headers of `version` that are cut, extended, not ASCII, or have an all-zero ID.
fn damaged_headers(version: &str) -> Vec<Step> {
    let good = example(version);

    let mut headers = Vec::new();
    for at in 0..LENGTH {
        let (before, rest) = good.split_at(at);
        headers.push(before.to_owned());

        // Replacing two bytes keeps the length.
        for after in [rest.get(1..), rest.get(2..)].into_iter().flatten() {
            headers.push(format!("{before}é{after}"));
        }
    }
    for tail in ["", "-", "-00", "0", "é", "-é"] {
        headers.push(format!("{good}{tail}"));
    }
    for id in [CALLER.0, CALLER.1] {
        headers.push(good.replace(id, &"0".repeat(id.len())));
    }
    headers.into_iter().flat_map(read).collect()
}

/// Returns reads without a `traceparent`, or with a long or malformed `tracestate`.
fn unusual_carriers() -> Vec<Step> {
    let mut states = Vec::from(["a=1", "", "a", "=", "a=1,,b", "é=é"].map(str::to_owned));
    states.extend(long_states());

    let mut script = vec![extract(None, None)];
    for state in states {
        script.push(extract(None, Some(state.clone())));
        script.push(extract(Some(example("00")), Some(state)));
    }
    script
}

/// Accepts the refusal of a valid header, and a lenient reading of an invalid one.
fn is_not_corrupted(case: &Case<'_, Script>) -> Result<(), Violation> {
    let is_zero = |id: &str| id.bytes().all(|digit| digit == b'0');
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let violation = match (actual, expected) {
            (Response::inject((actual, _)), Response::inject((expected, _))) if actual != expected => {
                let expected = format!("the traceparent {expected:?}");
                Violation::new(at, expected, format!("{actual:?}")).rule(INJECT_RULE)
            }
            (Response::reread_caller(Some(actual)), Response::reread_caller(Some(expected)))
                if !has_same_traceparent(actual, expected) =>
            {
                let expected = format!("the caller's IDs and sampled: {}", expected.sampled);
                Violation::new(at, expected, format!("{actual:?}")).rule(INJECT_RULE)
            }
            (Response::extract(Some(actual)), _) if is_zero(&actual.trace) || is_zero(&actual.span) => {
                Violation::new(at, "no context with an all-zero ID", format!("{actual:?}")).rule(EXTRACT_RULE)
            }
            (Response::extract(Some(actual)), Response::extract(Some(expected)))
                if !has_same_traceparent(actual, expected) =>
            {
                Violation::new(at, format!("{expected:?}"), format!("{actual:?}")).rule(EXTRACT_RULE)
            }
            _ => continue,
        };
        return Err(violation);
    }
    Ok(())
}

fn has_same_traceparent(one: &Context, other: &Context) -> bool {
    one.trace == other.trace && one.span == other.span && one.sampled == other.sampled
}
