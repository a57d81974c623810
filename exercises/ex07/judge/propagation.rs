//! Checks of the W3C propagator and of composite propagators.

use ex07_protocol::PropagatorKind::{self, Custom, W3C};
use ex07_protocol::{FixedContext, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, option, prelude::*, sample::select};

use crate::judge::generators::{
    SPAN, TRACE, UNSAMPLED, VALID_STATES, any_context, header_with_flags, longest_state, one_of, scripts_of,
    set_traceparent, set_tracestate, slot,
};
use crate::judge::headers::valid_header;
use crate::judge::tracestate::extract_state_of;
use crate::judge::{CTX_A, CTX_B, HEADERS, matches_if_specified};

const PROPAGATORS: &[PropagatorKind] = &[W3C, Custom(1), Custom(2), Custom(3)];

/// R5, R4: `inject` writes `traceparent`, and `tracestate` if there is one.
pub fn inject_writes_both_headers(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (any_context(), option::of(one_of(&VALID_STATES))).prop_map(|(fields, tracestate)| {
        let mut script = vec![set_context(CTX_A, fields)];
        script.extend(tracestate.map(|list| set_state(CTX_A, list)));
        script.extend([
            inject(HEADERS, CTX_A),
            get_header(HEADERS, W3C.header()),
            header_state(HEADERS),
        ]);
        script
    });

    let empty_state_is_written = vec![inject(HEADERS, CTX_A), get_header(HEADERS, "tracestate".into())];
    let earlier_headers_stay = vec![
        set_state(CTX_A, "a=1".into()),
        inject(HEADERS, CTX_A),
        set_context(
            CTX_B,
            FixedContext {
                sampled: true,
                has_parent: true,
                ..UNSAMPLED
            },
        ),
        set_state(CTX_B, longest_state()),
        inject(HEADERS, CTX_B),
        get_header(HEADERS, W3C.header()),
        header_state(HEADERS),
    ];

    property.cases(96).forall(scripts, matches_if_specified).and_then(|| {
        property.every(
            shrink::never([empty_state_is_written, earlier_headers_stay]),
            matches_reference,
        )
    })
}

/// R5: `extract` returns the context in `traceparent`, or `None` if that header is absent or
/// invalid.
pub fn extract_reads_the_context(property: &mut PropertyRunner<Script>) -> Verdict {
    let value = one_of(&[
        &header_with_flags(0x01),
        "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-00",
        "cc-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01-more",
        "ff-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
        "00-00000000000000000000000000000000-00f067aa0ba902b7-01",
        "00-4bf92f3577b34da6a3ce929d0e0e4736-0000000000000000-01",
        "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7",
        "garbage",
    ]);
    let key = prop_oneof![Just(W3C.header()), one_of(&["trace-parent", "trace.parent", "parent"])];
    let step = prop_oneof![
        3 => (slot(), key, value).prop_map(|(carrier, key, value)| set_header(carrier, key, value)),
        1 => slot().prop_map(|carrier| set_header(carrier, "tracestate".into(), "foo=1".into())),
        3 => slot().prop_map(extract),
    ];

    let extract_state_beside = |header| vec![set_traceparent(header), set_tracestate("a=1"), extract_state(HEADERS)];
    let unsampled_context_loses_its_state = extract_state_beside(header_with_flags(0x00));
    let later_version_loses_its_state = extract_state_beside(format!("cc-{TRACE}-{SPAN}-01-x"));
    let fixed = [unsampled_context_loses_its_state, later_version_loses_its_state];

    property
        .cases(128)
        .forall(scripts_of(step, 10), matches_if_specified)
        .and_then(|| property.every(fixed, matches_if_specified))
}

/// Generates the propagators of a composite.
fn composite() -> impl Strategy<Value = Vec<PropagatorKind>> {
    vec(select(PROPAGATORS), 0..4)
}

/// R5, R15: `CompositePropagator` writes the headers of each of its propagators.
pub fn composite_injects_with_every_propagator(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (any_context(), composite()).prop_map(|(fields, kinds)| {
        let mut script = vec![set_context(CTX_A, fields), composite_inject(HEADERS, CTX_A, kinds)];
        for propagator in PROPAGATORS {
            script.push(get_header(HEADERS, propagator.header()));
        }
        script
    });

    let earlier_headers_stay = vec![
        inject(HEADERS, CTX_B),
        set_context(CTX_A, UNSAMPLED),
        set_state(CTX_A, "a=1".into()),
        composite_inject(HEADERS, CTX_A, vec![Custom(1), W3C]),
        get_header(HEADERS, W3C.header()),
        get_header(HEADERS, Custom(1).header()),
        header_state(HEADERS),
    ];

    property
        .cases(96)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(shrink::by_steps([earlier_headers_stay]), matches_reference))
}

/// Generates a step that sets the header of some propagator to a usual or an invalid value.
fn incoming_header() -> impl Strategy<Value = Step> {
    // Unknown flags are left to the checks of R3.
    let usual_header = (valid_header(), one_of(&["00", "01"])).prop_map(|(mut header, flags)| {
        header.truncate(header.len() - flags.len());
        header + &flags
    });
    let value = prop_oneof![usual_header, Just("garbage".to_owned())];

    (select(PROPAGATORS), value).prop_map(|(propagator, value)| set_header(HEADERS, propagator.header(), value))
}

/// R5, R15: `CompositePropagator` returns the context from the first of its propagators that finds
/// one.
pub fn composite_extracts_the_first_context_found(property: &mut PropertyRunner<Script>) -> Verdict {
    let extraction = composite().prop_map(|kinds| composite_extract(HEADERS, kinds));
    let scripts = (vec(incoming_header(), 0..5), vec(extraction, 1..4))
        .prop_map(|(headers, extractions)| [headers, extractions].concat());

    let mut last_successful_propagator_is_preferred = extract_state_of("a=1".into());
    last_successful_propagator_is_preferred.extend([
        composite_extract(HEADERS, vec![Custom(1), W3C]),
        set_header(HEADERS, Custom(1).header(), header_with_flags(0x00)),
        composite_extract(HEADERS, vec![Custom(1), W3C]),
    ]);
    let fixed = shrink::by_steps([last_successful_propagator_is_preferred]);

    property
        .cases(128)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(fixed, matches_reference))
}
