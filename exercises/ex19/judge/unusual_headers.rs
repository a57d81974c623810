//! The check of unusual headers, which accepts a refusal, and a lenient reading of an invalid header.

use crate::judge::generators::FLAGS;
use crate::judge::header_cases::{LENGTH, example, read_each};
use crate::judge::headers::require_acceptance;
use ex19_protocol::{CALLER_SPAN, CALLER_TRACE, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};

/// R8: `extract` never panics, and unknown flags change neither the IDs nor the sampled flag.
pub fn extract_misreads_no_unusual_header(property: &mut PropertyRunner<Script>) -> Verdict {
    let unknown_flags = read_each(FLAGS.map(|flags| format!("00-{CALLER_TRACE}-{CALLER_SPAN}-{flags:02x}")));
    let scripts = [
        damaged_headers("00"),
        damaged_headers("cc"),
        unusual_carriers(),
        unknown_flags,
    ];

    let verdict = property.every(scripts, is_not_misread);
    require_acceptance(property, verdict)
}

/// Returns reads of headers of `version` that are cut, extended or not ASCII.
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

/// Checks the IDs and the sampled flag of each context that is read from a valid `traceparent`.
fn is_not_misread(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        if let Response::extract(Some(actual)) = actual
            && let Response::extract(Some(expected)) = expected
        {
            let has_same_ids = actual.trace == expected.trace && actual.span == expected.span;
            let has_same_decision = actual.sampled == expected.sampled;
            ensure!(has_same_ids && has_same_decision, case.wrong_response(at));
        }
    }
    Ok(())
}
