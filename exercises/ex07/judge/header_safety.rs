//! The critical check of headers. It accepts the refusal of an unusual header, and a lenient
//! reading of an invalid header, as long as no context is corrupted.

use ex07_protocol::{FixedContext, Remote, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{option, prelude::*};

use crate::judge::generators::{
    SPAN, TRACE, VALID_STATES, any_context, header_with_flags, one_of, set_traceparent, set_tracestate,
};
use crate::judge::headers::{
    HEADER_BYTES, header_of_a_later_version, header_with_an_invalid_field, header_with_an_invalid_structure,
    headers_with_a_zero_id, valid_header,
};
use crate::judge::model::has_zero_id;
use crate::judge::{CTX_A, CTX_B, HEADERS, HEADERS_B, matches_reference_under};

/// R5, R3: a context passes through `traceparent` unchanged, and reading a header never panics.
pub fn headers_never_corrupt_a_context(property: &mut PropertyRunner<Script>) -> Verdict {
    let any_header = prop_oneof![
        3 => valid_header(),
        2 => header_with_an_invalid_field(),
        1 => header_with_an_invalid_structure(),
        1 => header_of_a_later_version(),
    ];
    let injection = (any_context(), option::of(one_of(&VALID_STATES)))
        .prop_map(|(fields, list)| inject_over_an_earlier_context(fields, list));
    let scripts = (injection, any_header).prop_map(|(mut script, header)| {
        script.extend(read_both_ways(header));
        script
    });

    let any_state = one_of(&VALID_STATES);
    let extractions = (any_context(), any_state).prop_map(|(fields, list)| extract_beside_state(fields, list));
    let ignores_state = matches_reference_under("R5: a valid `traceparent` is read, whatever the `tracestate`.");

    property
        .cases(64)
        .forall(scripts, corrupts_no_context)
        .and_then(|| property.every([parser_trusts_positions_or_zeros()], corrupts_no_context))
        .and_then(|| property.cases(32).forall(extractions, &ignores_state))
        .and_then(|| property.every(shrink::never([unusual_state_hides_the_context()]), &ignores_state))
}

/// Returns the steps that inject a context into a carrier that already has a context, and read the
/// resulting `traceparent`.
fn inject_over_an_earlier_context(fields: FixedContext, tracestate: Option<String>) -> Vec<Step> {
    let mut steps = vec![set_context(CTX_A, fields)];
    steps.extend(tracestate.map(|list| set_state(CTX_A, list)));
    steps.extend([
        inject(HEADERS_B, CTX_B),
        inject(HEADERS_B, CTX_A),
        get_header(HEADERS_B, "traceparent".into()),
    ]);
    steps
}

/// Returns the steps that inject a context, replace the `tracestate` and extract the context.
fn extract_beside_state(fields: FixedContext, tracestate: String) -> Vec<Step> {
    vec![
        set_context(CTX_A, fields),
        inject(HEADERS, CTX_A),
        set_tracestate(tracestate),
        extract(HEADERS),
    ]
}

/// Returns the steps that read a header directly and through the propagator.
fn read_both_ways(header: String) -> [Step; 3] {
    [
        parse_traceparent(header.clone()),
        set_traceparent(header),
        extract(HEADERS),
    ]
}

/// Returns a script that reads a header that ends, or has a two-byte character, at each position.
/// It also reads zero IDs and the tails of a later version.
fn parser_trusts_positions_or_zeros() -> Vec<Step> {
    let valid = header_with_flags(0x01);

    let mut headers = Vec::new();
    for position in 0..HEADER_BYTES {
        let before = &valid[..position];
        let after = valid.get(position + 'é'.len_utf8()..).unwrap_or_default();
        headers.extend([before.to_owned(), format!("{before}é{after}")]);
    }
    headers.extend(headers_with_a_zero_id("00"));
    for tail in ["", "-x", "é", "-é"] {
        headers.push(format!("cc-{TRACE}-{SPAN}-01{tail}"));
    }

    headers.into_iter().flat_map(read_both_ways).collect()
}

/// Returns a script that reads the two usual headers, and then extracts the second beside each of
/// several unusual `tracestate` values.
fn unusual_state_hides_the_context() -> Vec<Step> {
    let too_many = ["a=1"; 33].join(",");
    let states = ["a=1", "é", "=", "a", ",a=é", "", " ", "a=", "A=1", "a=1,a=2", &too_many];

    let mut script = Vec::new();
    for flags in [0x00, 0x01] {
        script.extend(read_both_ways(header_with_flags(flags)));
    }
    for list in states {
        script.extend([set_tracestate(list), extract(HEADERS)]);
    }
    script
}

/// Requires that `inject` writes the right `traceparent`, and that no header is misread.
fn corrupts_no_context(case: &Case<'_, Script>) -> Result<(), Violation> {
    const INJECT_RULE: &str = "R5: `inject` writes the `traceparent` of the given context.";

    for (at, _, response) in case.steps() {
        match (response, &case.expected()[at]) {
            (Response::get_header(actual), Response::get_header(expected)) => {
                ensure!(
                    actual == expected,
                    Violation::wrong_value(at, expected, actual).rule(INJECT_RULE)
                );
            }
            (Response::parse_traceparent(Some(actual)), Response::parse_traceparent(expected))
            | (Response::extract(Some(actual)), Response::extract(expected)) => {
                check_parsed_context(at, actual, expected.as_ref())?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// Requires that a parsed context has no zero ID, and equals `expected` if the header is valid.
fn check_parsed_context(at: usize, actual: &Remote, expected: Option<&Remote>) -> Result<(), Violation> {
    if has_zero_id(&actual.trace, &actual.span) {
        let violation = Violation::new(at, "no context with an all-zero ID", format!("Some({actual:?})"));
        return Err(violation.rule("R3: reading a `traceparent` never gives a zero trace or span ID."));
    }

    let is_misread = expected.is_some_and(|expected| actual != expected);
    if is_misread {
        let violation = Violation::wrong_value(at, expected, Some(actual));
        return Err(violation.rule("R3: the IDs are read as written, and the lowest bit of the flags means sampled."));
    }
    Ok(())
}
