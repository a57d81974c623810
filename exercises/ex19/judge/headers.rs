//! Checks that `inject` and `extract` follow W3C Trace Context.

use crate::judge::compare;
use crate::judge::generators::one_of;
use crate::judge::header_cases::{
    LENGTH, STATES, contexts, example, examples_with_a_zero_id, header_with_a_bad_field, read, read_each, usual_reads,
    valid_fields, valid_header,
};
use ex19_protocol::{Response, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

/// The length of the version and the IDs. The course text is lenient about all that follows.
const BEFORE_FLAGS: usize = LENGTH - "-01".len();

/// R8, R7: the IDs and the sampled flag pass unchanged through `inject` and `extract`.
pub fn headers_never_corrupt_a_context(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = contexts().prop_map(|mut context| {
        // An unfinished `tracestate` must cost only its own checks.
        context.state.clear();
        vec![round_trip(context)]
    });

    property
        .cases(64)
        .forall(generated, matches_reference)
        .and_then(|| compare(property, usual_reads()))
}

/// R7: `inject` writes version 00, both identifiers and the flags, and `tracestate` if there is
/// one.
pub fn inject_writes_the_standard_headers(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = contexts().prop_map(|context| vec![inject(context)]);

    property.cases(64).forall(generated, matches_reference)
}

/// R8: `extract` reads the IDs and the flags of any valid `traceparent` of version 00.
pub fn extract_reads_a_valid_traceparent(property: &mut PropertyRunner<Script>) -> Verdict {
    let greatest_ids = format!("{:x}-{:x}", u128::MAX, u64::MAX);
    let with_all_flags = (0..=u8::MAX).map(|flags| format!("00-{greatest_ids}-{flags:02x}"));
    let some_flags_are_misread = read_each(with_all_flags);

    property
        .cases(48)
        .forall(valid_header().prop_map(read), matches_reference)
        .and_then(|| compare(property, some_flags_are_misread))
}

/// R8: `extract` reads a valid `traceparent` with its `tracestate`, and otherwise returns `None`.
pub fn extract_keeps_tracestate(property: &mut PropertyRunner<Script>) -> Verdict {
    let traceparent = prop_oneof![
        4 => valid_header().prop_map(Some),
        1 => Just(None),
        1 => Just(Some("garbage".to_owned())),
    ];
    let headers = (traceparent, one_of(&STATES));
    let generated = headers.prop_map(|(traceparent, tracestate)| vec![extract(traceparent, Some(tracestate))]);

    property.cases(48).forall(generated, matches_reference)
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

/// R8: `extract` needs a valid version, and IDs of 32 and 16 lower-case hexadecimal digits, not all
/// zero.
pub fn extract_rejects_malformed_fields(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = header_with_a_bad_field().prop_map(read);

    let mut forbidden_value_is_accepted = read(example("ff"));
    forbidden_value_is_accepted.extend(read_each(examples_with_a_zero_id("00")));

    let verdict = property.cases(128).forall(generated, matches_reference);
    require_acceptance(property, verdict)
        .and_then(|| compare(property, forbidden_value_is_accepted))
        .and_then(|| compare(property, some_position_is_not_validated()))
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
    let verdict = property.cases(96).forall(generated, matches_reference);
    require_acceptance(property, verdict)
}
