//! The critical check of headers. It accepts the refusal of an unusual header, and a lenient
//! reading of an invalid header.

use crate::judge::generators::FLAGS;
use crate::judge::header_cases::{
    LENGTH, contexts, example, examples_with_a_zero_id, header_with_a_bad_field, read_each, usual_reads, valid_header,
};
use crate::judge::naming;
use ex19_protocol::{Context, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::prelude::*;

const INJECT_RULE: &str = "R7: `inject` writes a context, and `extract` reads the same context back.";
const EXTRACT_RULE: &str = "R8: `extract` reads the IDs and the sampled flag (lowest bit), and refuses a zero ID.";

/// R8, R7: `inject` and `extract` keep a context intact, and `extract` never panics.
pub fn headers_never_corrupt_a_context(property: &mut PropertyRunner<Script>) -> Verdict {
    let header = prop_oneof![valid_header(), header_with_a_bad_field()];
    let generated = (contexts(), header).prop_map(|(context, header)| {
        vec![
            inject(context.clone()),
            round_trip(context),
            extract(Some(header), None),
        ]
    });

    let unusual_input_panics = [damaged_headers("00"), damaged_headers("cc"), unusual_carriers()];
    let usual_header_is_refused = shrink::never([usual_reads()]);
    let unknown_flags_change_the_decision = FLAGS.map(|flags| vec![round_trip_caller(flags)]);

    property
        .cases(64)
        .forall(generated, is_not_corrupted)
        .and_then(|| property.every(unusual_input_panics, is_not_corrupted))
        .and_then(|| property.every(usual_header_is_refused, naming(EXTRACT_RULE, matches_reference)))
        .and_then(|| property.every_unless_panic(unknown_flags_change_the_decision, is_not_corrupted))
}

/// Returns reads of headers of `version` that are cut, extended, not ASCII, or have an all-zero ID.
fn damaged_headers(version: &str) -> Vec<Step> {
    let valid = example(version);

    let mut headers = Vec::new();
    for position in 0..LENGTH {
        let (before, rest) = valid.split_at(position);
        headers.push(before.to_owned());

        // `é` has two bytes, so replacing two bytes keeps the length.
        for replaced_bytes in [1, 2] {
            if let Some(after) = rest.get(replaced_bytes..) {
                headers.push(format!("{before}é{after}"));
            }
        }
    }

    for tail in ["", "-", "-00", "0", "é", "-é"] {
        headers.push(format!("{valid}{tail}"));
    }
    headers.extend(examples_with_a_zero_id(version));
    read_each(headers)
}

/// Returns reads without a `traceparent`, or with a malformed `tracestate`.
fn unusual_carriers() -> Vec<Step> {
    let states = ["a=1", "", "a", "=", "a=1,,b", "é=é"].map(str::to_owned);

    let mut script = vec![extract(None, None)];
    for state in states {
        script.push(extract(None, Some(state.clone())));
        script.push(extract(Some(example("00")), Some(state)));
    }
    script
}

/// Checks that no step changes the IDs or the sampling decision, that `extract` reads the headers
/// of an ordinary context, and that no extracted ID is all zeros.
fn is_not_corrupted(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        match (actual, expected) {
            (Response::inject(actual), Response::inject(expected)) => {
                let violation = case
                    .wrong_response(at)
                    .rule("R7: `inject` writes `traceparent` as `00-trace-span-flags`, with two digits for the flags.");
                ensure!(actual.traceparent == expected.traceparent, violation);
            }
            (Response::round_trip(actual), Response::round_trip(expected)) => {
                let violation = Violation::wrong_value(at, expected, actual);
                ensure!(actual == expected, violation.rule(INJECT_RULE));
            }
            (Response::round_trip_caller(Some(actual)), Response::round_trip_caller(Some(expected))) => {
                check_same_traceparent(at, actual, expected, INJECT_RULE)?;
            }
            (Response::extract(Some(actual)), Response::extract(Some(expected))) => {
                check_same_traceparent(at, actual, expected, EXTRACT_RULE)?;
            }
            (Response::extract(Some(actual)), Response::extract(None)) => {
                let has_zero_id = is_all_zeros(&actual.trace) || is_all_zeros(&actual.span);
                let violation = Violation::new(at, "None", format!("Some({actual:?})"));
                ensure!(!has_zero_id, violation.rule(EXTRACT_RULE));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Checks that two contexts have the same IDs and sampling decision. Their states may differ.
fn check_same_traceparent(at: usize, actual: &Context, expected: &Context, rule: &str) -> Result<(), Violation> {
    let has_same_ids = actual.trace == expected.trace && actual.span == expected.span;
    let has_same_decision = actual.sampled == expected.sampled;

    let violation = Violation::wrong_value(at, Some(expected), Some(actual)).rule(rule);
    ensure!(has_same_ids && has_same_decision, violation);
    Ok(())
}

fn is_all_zeros(id: &str) -> bool {
    id.bytes().all(|digit| digit == b'0')
}
