//! Checks of the traces and parents of spans.

use ex07_protocol::{SamplerKind, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::SPAN_A;
use crate::judge::corners::large_traces_form_a_tree;
use crate::judge::histories::{Shape, histories};
use crate::judge::model::{Rule, obeys};

/// R7: `start` gives a new span ID; a child keeps the trace and names its parent, and a root starts
/// a trace.
pub fn spans_form_a_tree(property: &mut PropertyRunner<Script>) -> Verdict {
    let shape = Shape {
        endings: &[drop_span, end],
        context_queries: &[ids],
        ..Shape::default()
    };

    property.cases(64).forall(histories(shape), obeys(&[Rule::Lineage]))
}

/// R7: a span has a new ID and names its parent, and keeps the IDs of `context` when it ends.
pub fn exported_span_has_the_ids_of_its_context(property: &mut PropertyRunner<Script>) -> Verdict {
    let shape = Shape {
        endings: &[drop_span, panic_with],
        context_queries: &[ids],
        span_queries: &[span_ids],
        ..Shape::default()
    };
    property
        .cases(64)
        .forall(histories(shape), obeys(&[Rule::Lineage]))
        .and_then(|| large_traces_form_a_tree(property))
}

/// Returns a script in which a request passes through `services` services. Each service has a
/// tracer of its own, which starts one span.
fn request_through_services(services: Slot) -> Vec<Step> {
    let mut script = Vec::new();
    for service in 0..services {
        script.push(new_tracer(SamplerKind::SamplesAll));

        if service > 0 {
            let carrier = service;
            let caller = service - 1;
            let received = services + service;
            script.extend([
                inject(carrier, caller),
                receive(received, carrier),
                build_under(SPAN_A, received),
            ]);
        } else {
            script.push(build(SPAN_A));
        }
        script.extend([start(SPAN_A), keep_context(service, SPAN_A), ids(service)]);
    }
    script
}

/// R7, R5: a span started under an extracted context continues the trace that was injected.
pub fn span_under_an_extracted_context_continues_the_trace(property: &mut PropertyRunner<Script>) -> Verdict {
    const RULE: &str = "R7: across services too, a span has a new ID, is in its parent's trace, and names that parent.";

    let requests = (2..8_u8).prop_map(request_through_services);
    let has_right_lineage = obeys(&[Rule::Lineage]);

    property.cases(24).forall(requests, |case: &Case<'_, Script>| {
        has_right_lineage(case).map_err(|violation| violation.rule(RULE))
    })
}
