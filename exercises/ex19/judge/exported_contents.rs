//! Checks of the contents of exported spans, and of the exporters that the submission provides.

use crate::judge::exports::PAST_U8;
use crate::judge::generators::{UNSAMPLED, long_text, main_slot, one_of, status};
use crate::judge::{PAST_1024, compare_unshrunk};
use ex19_protocol::{Contents, KEYS, Response, Script, Status, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::btree_map, collection::vec, prelude::*};

/// Generates a few attributes and events, and a status.
fn small_contents() -> impl Strategy<Value = Contents> {
    let attributes = btree_map(one_of(&KEYS), "[a-z]{0,2}", 0..3);
    let events = vec("[a-c]", 0..3);

    (attributes, events, status()).prop_map(|(attributes, events, status)| Contents {
        attributes: attributes.into_iter().collect(),
        events,
        status,
    })
}

/// Returns many attributes and events, with a long value and a long error message.
fn large_contents() -> Contents {
    let mut attributes = Vec::new();
    let mut events = Vec::new();
    for number in 0..PAST_U8 {
        attributes.push((format!("key-{number}"), number.to_string()));
        events.push(number.to_string());
    }
    attributes.push(("user".into(), long_text()));

    let status = Status::Error(long_text());
    Contents {
        attributes,
        events,
        status,
    }
}

/// R8: an exported span has its name, IDs, times, attributes, events and status. An error status
/// does not make an unsampled span exported.
pub fn exported_spans_are_complete(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = small_contents().prop_map(|contents| vec![exported_contents(contents)]);
    let contents_are_limited = vec![exported_contents(large_contents())];

    let slot = main_slot(0);
    let errors_are_always_exported = vec![
        receive(0, slot, UNSAMPLED),
        set_status(slot, Status::Error("failed".into())),
        end(slot),
        exported(0),
    ];

    property
        .cases(32)
        .forall(generated, matches_reference)
        .and_then(|| compare_unshrunk(property, contents_are_limited))
        .and_then(|| compare_unshrunk(property, errors_are_always_exported))
}

/// R9: `OtlpExporter` and `JaegerExporter` accept any batch, also an empty one.
pub fn exporters_accept_any_batch(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for spans in [0, 1, 3, PAST_1024] {
        scripts.push(vec![otlp(spans)]);
        scripts.push(vec![jaeger(spans)]);
    }
    property.every(shrink::never(scripts), accepts_every_batch)
}

/// Checks that each export returns `Ok`. The reference is not run, as it would print every span.
fn accepts_every_batch(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let is_refused = matches!(response, Response::otlp(false) | Response::jaeger(false));
        ensure!(!is_refused, Violation::wrong_value(at, true, false));
    }
    Ok(())
}

/// R9: a span from the provider that `setup_tracing` returns starts with the attribute
/// `service.name`.
pub fn setup_tracing_adds_the_service_name(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = "[a-z]{1,6}(-A é\\.v2)?".prop_map(|service| vec![service_names(service)]);
    property.cases(8).forall(scripts, matches_reference)
}
