//! The check of the `tracestate` header.

use ex07_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::generators::{VALID_STATES, header_with_flags, one_of, set_traceparent, set_tracestate};
use crate::judge::{CTX_A, CTX_B, HEADERS, HEADERS_B, SPAN_A, matches_if_specified};

/// R4: `extract` reads a valid `tracestate`, a child inherits it, and `inject` writes it again.
pub fn tracestate_reaches_the_next_service(property: &mut PropertyRunner<Script>) -> Verdict {
    let span_under = |building| vec![building, start(SPAN_A), keep_context(CTX_B, SPAN_A)];
    let descent = prop_oneof![
        Just(vec![child(CTX_B, CTX_A)]),
        Just(span_under(build_under(SPAN_A, CTX_A))),
        Just(span_under(with_parent(SPAN_A, CTX_A)))
    ];

    let scripts = (0..=1_u8, one_of(&VALID_STATES), descent).prop_map(|(flags, list, descent)| {
        let mut script = vec![set_traceparent(header_with_flags(flags)), set_tracestate(list)];
        script.extend([extract_state(HEADERS), receive(CTX_A, HEADERS)]);
        script.extend(descent);
        script.extend([state(CTX_B), inject(HEADERS_B, CTX_B), header_state(HEADERS_B)]);

        // The list must not displace the `traceparent`.
        script.extend([inject(HEADERS_B, CTX_A), extract(HEADERS_B)]);
        script
    });
    property.cases(96).forall(scripts, matches_if_specified)
}
