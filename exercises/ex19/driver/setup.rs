//! The submission's own exporters, and `setup_tracing`.

use super::{contents, headers};
use ex19::{JaegerExporter, OtlpExporter, Span, SpanExporter, setup_tracing};
use ex19_protocol::ServiceNames;

const OTLP_ENDPOINT: &str = "http://localhost:4317";
/// A name that needs escaping in most formats.
const AWKWARD_NAME: &str = "é\"\n";

/// Returns `count` spans. The first has an empty name, the next two have long names, and the third
/// has not ended.
fn awkward_batch(count: u16) -> Vec<Span> {
    const UNENDED_SPAN: u16 = 2;

    let mut batch = Vec::new();
    for number in 0..count {
        let name = match number {
            0 => String::new(),
            1 => AWKWARD_NAME.repeat(70),
            2 => AWKWARD_NAME.repeat(140),
            _ => AWKWARD_NAME.to_owned(),
        };

        let mut span = contents::root_span(&name);
        if number != UNENDED_SPAN {
            span.end();
        }
        batch.push(span);
    }
    batch
}

pub(super) fn otlp_accepts(spans: u16) -> bool {
    let exporter = OtlpExporter::new(OTLP_ENDPOINT);
    exporter.export(awkward_batch(spans)).is_ok()
}

pub(super) fn jaeger_accepts(spans: u16) -> bool {
    let exporter = JaegerExporter::new("localhost:6831");
    exporter.export(awkward_batch(spans)).is_ok()
}

/// Sets up tracing for `service`, and then for another service. Returns the service names on three
/// kinds of span of the first provider.
pub(super) fn service_names(service: &str) -> ServiceNames {
    const UNSAMPLED: u8 = 0;

    let provider = setup_tracing(service, OTLP_ENDPOINT);
    let _other_provider = setup_tracing("other", OTLP_ENDPOINT);

    let tracer = provider.tracer("part");
    let root = tracer.start("any");
    let remote_child = tracer.start_with_context("any", &headers::caller(UNSAMPLED));
    let _guard = root.enter();
    let local_child = provider.tracer("another part").start("any");

    let service_of = |span: &Span| span.attributes.get("service.name").cloned();
    ServiceNames {
        root: service_of(&root),
        remote_child: service_of(&remote_child),
        local_child: service_of(&local_child),
    }
}
