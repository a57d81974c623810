//! Checks that `inject` and `extract` follow W3C Trace Context exactly.

use crate::judge::generators::one_of;
use crate::judge::header_cases::{
    LENGTH, STATES, contexts, example, examples_with_a_zero_id, header_with_a_bad_field, long_states, members, read,
    read_each, usual_reads, valid_fields, valid_header,
};
use crate::judge::{compare, compare_unshrunk};
use ex19_protocol::{CALLER_SPAN, CALLER_TRACE, Context, Response, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

/// R11: `inject` writes version 00, both identifiers and the flags, and `tracestate` if there is
/// one; `extract` reads it back.
pub fn inject_writes_the_standard_headers(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = contexts().prop_map(|context| vec![inject(context.clone()), round_trip(context)]);

    let mut long_state_is_omitted = Vec::new();
    for state in long_states() {
        long_state_is_omitted.push(inject(Context {
            trace: CALLER_TRACE.into(),
            span: CALLER_SPAN.into(),
            sampled: true,
            state: members(&state),
        }));
    }

    property
        .cases(64)
        .forall(generated, matches_reference)
        .and_then(|| compare_unshrunk(property, long_state_is_omitted))
}

/// R12: `extract` reads a valid `traceparent` of version 00 with any flags, whose lowest bit is the
/// sampled flag.
pub fn extract_reads_a_valid_traceparent(property: &mut PropertyRunner<Script>) -> Verdict {
    let greatest_ids = format!("{:x}-{:x}", u128::MAX, u64::MAX);
    let with_all_flags = (0..=u8::MAX).map(|flags| format!("00-{greatest_ids}-{flags:02x}"));
    let some_flags_are_misread = read_each(with_all_flags);

    property
        .cases(48)
        .forall(valid_header().prop_map(read), matches_reference)
        .and_then(|| compare(property, some_flags_are_misread))
}

/// R12: `extract` keeps a well-formed `tracestate`, but returns `None` without a valid
/// `traceparent`.
pub fn extract_keeps_tracestate(property: &mut PropertyRunner<Script>) -> Verdict {
    let traceparent = prop_oneof![
        4 => valid_header().prop_map(Some),
        1 => Just(None),
        1 => Just(Some("garbage".to_owned())),
    ];
    let headers = (traceparent, one_of(&STATES));
    let generated = headers.prop_map(|(traceparent, tracestate)| vec![extract(traceparent, Some(tracestate))]);

    let read_with_state = |state: String| extract(Some(example("00")), Some(state));
    let long_state_is_dropped = Vec::from(long_states().map(read_with_state));
    let space_after_a_comma_is_refused = vec![read_with_state("a=1, b=2".into())];

    property
        .cases(48)
        .forall(generated, matches_reference)
        .and_then(|| compare_unshrunk(property, long_state_is_dropped))
        .and_then(|| compare(property, space_after_a_comma_is_refused))
}

/// Fails a vacuous pass: at least one valid header must be accepted.
fn require_acceptance(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let reads = usual_reads();
    let is_accepted = |response: &Response| matches!(response, Response::extract(Some(_)));
    property.require_progress(
        verdict,
        Progress::new(&reads, "valid headers are refused too", is_accepted),
    )
}

/// R12: `extract` rejects a header with an invalid field: an all-zero ID, version ff, a wrong
/// length, upper case or other characters.
pub fn extract_rejects_malformed_fields(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = header_with_a_bad_field(&["00", "00", "cc"]).prop_map(read);

    let mut forbidden_value_is_accepted = read(example("ff"));
    forbidden_value_is_accepted.extend(read_each(examples_with_a_zero_id("00")));
    forbidden_value_is_accepted.extend(read_each(examples_with_a_zero_id("cc")));

    let verdict = property.cases(128).forall(generated, matches_reference);
    require_acceptance(property, verdict)
        .and_then(|| compare(property, forbidden_value_is_accepted))
        .and_then(|| compare(property, some_position_is_not_validated()))
}

/// Returns reads of a header in which each byte in turn is replaced. The length stays the same.
fn some_position_is_not_validated() -> Vec<Step> {
    let mut headers = Vec::new();
    for replacement in ["A", "g", "+", "_", "-", "é"] {
        for start in 0..=LENGTH - replacement.len() {
            let mut header = example("00");
            header.replace_range(start..start + replacement.len(), replacement);
            headers.push(header);
        }
    }
    read_each(headers)
}

/// R12: `extract` rejects a version 00 header with more or fewer than four fields, without
/// panicking.
pub fn extract_rejects_a_wrong_number_of_fields(property: &mut PropertyRunner<Script>) -> Verdict {
    let missing_field = (valid_fields(), 0..4_usize).prop_map(|(fields, position)| {
        let mut list = fields.into_list();
        list.remove(position);
        list.join("-")
    });

    let tail = one_of(&["-what-the-future-will-be-like", "-00", ".", "0", "-é"]);
    let extended = (valid_header(), tail).prop_map(|(header, tail)| header + &tail);
    let cut = (valid_header(), 0..LENGTH).prop_map(|(header, length)| header[..length].to_owned());

    // Slicing by bytes goes wrong at lengths around that of a valid header.
    let character = one_of(&["a", "0", "é", "🦀", ".", "f"]);
    let garbage = vec(character, 0..LENGTH + 5).prop_map(|characters| characters.concat());

    let generated = prop_oneof![missing_field, extended, cut, garbage].prop_map(read);
    let verdict = property.cases(96).forall(generated, matches_reference);
    require_acceptance(property, verdict).and_then(|| compare(property, length_or_hyphens_are_not_validated()))
}

/// Returns reads of each prefix of a valid header, and of headers with too many or no hyphens.
fn length_or_hyphens_are_not_validated() -> Vec<Step> {
    let valid = example("00");

    let mut headers = Vec::new();
    for length in 0..LENGTH {
        let prefix = &valid[..length];
        headers.push(prefix.to_owned());
        headers.push(format!("{prefix}é"));
    }

    headers.extend([
        format!("{valid}-"),
        format!("-{valid}"),
        format!("{valid},{valid}"),
        valid.replace('-', "--"),
        valid.replace('-', "0"),
    ]);
    read_each(headers)
}

/// R12: `extract` reads the first four fields of versions 01 to fe. More may follow, but only after
/// a dash.
pub fn extract_accepts_future_versions(property: &mut PropertyRunner<Script>) -> Verdict {
    let all_versions = (1..=u8::MAX).map(|version| example(&format!("{version:02x}")));
    let some_version_is_misread = read_each(all_versions);

    let tails = ["-A-B.c", "é", "0-x", &"-x".repeat(150)];
    let tail_is_misread = read_each(tails.map(|tail| example("01") + tail));
    let state_is_dropped = vec![extract(Some(example("cc") + "-x"), Some("a=1".into()))];

    property
        .cases(48)
        .forall(future_header().prop_map(read), matches_reference)
        .and_then(|| compare(property, some_version_is_misread))
        .and_then(|| compare(property, tail_is_misread))
        .and_then(|| compare(property, state_is_dropped))
}

/// Generates a header of a version from 01 to fe. Some go on after the flags, validly or not.
fn future_header() -> impl Strategy<Value = String> {
    let version = prop_oneof![
        one_of(&["01", "02", "12", "cc", "fe"]),
        (0x01..=0xfe_u8).prop_map(|version| format!("{version:02x}"))
    ];
    let tail = prop_oneof![
        Just(String::new()),
        one_of(&["-what-the-future-will-be-like", "-00"]),
        one_of(&[".what-the-future-will-be-like", "0"]),
    ];

    (valid_fields(), version, tail).prop_map(|(mut fields, version, tail)| {
        fields.version = version;
        fields.into_header() + &tail
    })
}
