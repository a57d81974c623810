//! Checks that `inject` and `extract` follow W3C Trace Context.

use crate::judge::compare;
use crate::judge::corners::unusual_round_trips;
use crate::judge::generators::one_of;
use crate::judge::header_cases::{
    LENGTH, STATES, contexts, example, examples_with_a_zero_id, header_with_a_bad_field, members, read, read_each,
    usual_reads, valid_fields, valid_header,
};
use ex19_protocol::{Response, Script, Step, caller_traceparent, steps::*};
use judge::generators::boundary_values;
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

/// The length of the version and the IDs. The course text is lenient about all that follows.
const BEFORE_FLAGS: usize = LENGTH - "-01".len();

/// R8, R7: the IDs and the sampled flag pass unchanged through `inject` and `extract`.
pub fn headers_never_corrupt_a_context(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = contexts().prop_map(|context| vec![round_trip(context)]);

    property
        .cases(64)
        .forall(generated, keeps_ids_and_flag)
        .and_then(|| property.every([usual_reads()], keeps_ids_and_flag))
        .and_then(|| property.corners(|property| property.every([unusual_round_trips()], keeps_ids_and_flag)))
        .and_then(|| accepted_flags_pass_through_headers(property))
}

/// Helper: checks the round trip of each caller with unknown flags, unless `extract` refuses it.
fn accepted_flags_pass_through_headers(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = boundary_values(0..=u8::MAX).into_iter().map(|flags| {
        let reading = extract(Some(caller_traceparent(flags)), None);
        [reading, round_trip_after_caller(flags, None)]
    });

    property.corners(|property| {
        property.every(shrink::never(scripts), |case| {
            let is_accepted = case
                .steps()
                .any(|(_, _, response)| matches!(response, Response::extract(Some(_))));
            if is_accepted { keeps_ids_and_flag(case) } else { Ok(()) }
        })
    })
}

/// Compares only the IDs and the sampled flag of each extracted context with the reference.
fn keeps_ids_and_flag(case: &Case<'_, Script>) -> Result<(), Violation> {
    let essentials = |response: &Response| match response {
        Response::extract(Some(context))
        | Response::round_trip(Some(context))
        | Response::round_trip_after_caller(Some(context)) => {
            Some((context.trace.clone(), context.span.clone(), context.sampled))
        }
        _ => None,
    };

    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        ensure!(essentials(actual) == essentials(expected), case.wrong_response(at));
    }
    Ok(())
}

/// R7: `inject` writes version 00, both identifiers and the flags, and no empty `tracestate`.
pub fn inject_writes_the_standard_headers(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = contexts().prop_map(|context| vec![inject(context)]);

    property.cases(64).forall(generated, matches_reference)
}

/// R8: `extract` reads the IDs and the sampled flag of a valid `traceparent` of version 00.
pub fn extract_reads_a_valid_traceparent(property: &mut PropertyRunner<Script>) -> Verdict {
    let greatest_ids_are_misread = read(format!("00-{:x}-{:x}-01", u128::MAX, u64::MAX));

    property
        .cases(48)
        .forall(valid_header().prop_map(read), matches_reference)
        .and_then(|| compare(property, greatest_ids_are_misread))
}

/// R8, R7: `extract` keeps a valid `tracestate`, and `inject` writes a `trace_state`.
pub fn inject_and_extract_keep_tracestate(property: &mut PropertyRunner<Script>) -> Verdict {
    let arguments = (valid_header(), contexts(), one_of(&STATES));
    let generated = arguments.prop_map(|(traceparent, mut context, tracestate)| {
        context.state = members(&tracestate);
        vec![extract(Some(traceparent), Some(tracestate)), inject(context)]
    });

    property
        .cases(48)
        .forall(generated, has_the_tracestate_of_the_reference)
}

/// Returns the members of the `tracestate` in a response of `extract` or `inject`.
fn tracestate_in(response: &Response) -> Option<&Vec<String>> {
    match response {
        Response::extract(context) => context.as_ref().map(|context| &context.state),
        Response::inject(headers) => headers.tracestate.as_ref(),
        _ => None,
    }
}

/// Compares only the `tracestate` of each response with the reference.
fn has_the_tracestate_of_the_reference(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        ensure!(
            tracestate_in(actual) == tracestate_in(expected),
            case.wrong_response(at)
        );
    }
    Ok(())
}

/// Fails a vacuous pass: at least one valid header must be accepted.
pub fn require_acceptance(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let reads = usual_reads();
    let is_accepted = |response: &Response| matches!(response, Response::extract(Some(_)));
    property.require_progress(
        verdict,
        Progress::new(&reads, "valid headers are refused too", is_accepted),
    )
}

/// R8: `extract` needs a valid version, and IDs of 32 and 16 hexadecimal digits, not all zero.
pub fn extract_rejects_malformed_fields(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = header_with_a_bad_field().prop_map(read);

    let mut forbidden_value_is_accepted = read(example("ff"));
    forbidden_value_is_accepted.extend(read_each(examples_with_a_zero_id("00")));

    let verdict = property.cases(64).forall(generated, matches_reference);
    require_acceptance(property, verdict).and_then(|| compare(property, forbidden_value_is_accepted))
}

/// R8: `extract` rejects a capital, a sign or an accent at any place in the version and the IDs.
pub fn extract_validates_each_character(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.corners(|property| compare(property, some_position_is_not_validated()));
    require_acceptance(property, verdict)
}

/// Returns reads of a header in which each byte before the flags is replaced in turn.
fn some_position_is_not_validated() -> Vec<Step> {
    let mut headers = Vec::new();
    for replacement in ["A", "g", "+", "_", "-", "é"] {
        for start in 0..=BEFORE_FLAGS - replacement.len() {
            let mut header = example("00");
            header.replace_range(start..start + replacement.len(), replacement);
            headers.push(header);
        }
    }
    read_each(headers)
}

/// R8: `extract` rejects a header with fewer than four fields, without panicking.
pub fn extract_rejects_a_wrong_number_of_fields(property: &mut PropertyRunner<Script>) -> Verdict {
    let missing_field = (valid_fields(), 0..4_usize).prop_map(|(fields, position)| {
        let mut list = fields.into_list();
        list.remove(position);
        list.join("-")
    });

    let cut = (valid_header(), 0..=BEFORE_FLAGS).prop_map(|(header, length)| header[..length].to_owned());

    // Slicing by bytes goes wrong at lengths around that of a valid header.
    let character = one_of(&["a", "0", "é", "🦀", ".", "f"]);
    let garbage = vec(character, 0..LENGTH + 5).prop_map(|characters| characters.concat());

    let generated = prop_oneof![missing_field, cut, garbage].prop_map(read);
    let tracestate_alone_is_accepted =
        [None, Some("garbage".to_owned())].map(|traceparent| extract(traceparent, Some(STATES[0].to_owned())));

    let verdict = property.cases(96).forall(generated, matches_reference);
    require_acceptance(property, verdict).and_then(|| compare(property, tracestate_alone_is_accepted.to_vec()))
}
