//! The public tests of EX07.

use ex07::{
    AlwaysOffSampler, AlwaysOnSampler, AttributeValue, Baggage, Carrier, CompositePropagator, ExportError,
    JaegerExporter, Propagator, RatioSampler, Sampler, Severity, Span, SpanBuilder, SpanExporter, SpanId, SpanKind,
    SpanStatus, StdoutExporter, TraceContext, TraceFlags, TraceId, Tracer, W3CTraceContextPropagator,
};
use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::thread;

/// The example of the standard.
const HEADER: &str = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

/// An exporter that keeps what it gets.
#[derive(Default)]
struct TestExporter {
    spans: Mutex<Vec<Span>>,
}

impl SpanExporter for TestExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        self.spans.lock().expect("no export panics").extend(spans);
        Ok(())
    }
}

/// A tracer and what it exports.
fn tracer_with(sampler: impl Sampler + 'static) -> (Tracer, Arc<TestExporter>) {
    let exporter = Arc::new(TestExporter::default());
    let tracer = Tracer::new("test-service", Arc::new(sampler), exporter.clone());
    (tracer, exporter)
}

/// Returns the spans exported so far.
fn exported(tracer: &Tracer, exporter: &TestExporter) -> Vec<Span> {
    tracer.flush();
    exporter.spans.lock().expect("no export panics").clone()
}

/// Headers of a message.
#[derive(Default)]
struct Headers(HashMap<String, String>);

impl Carrier for Headers {
    fn get(&self, key: &str) -> Option<&str> {
        self.0.get(key).map(String::as_str)
    }

    fn set(&mut self, key: &str, value: String) {
        self.0.insert(key.to_owned(), value);
    }

    fn keys(&self) -> Vec<&str> {
        self.0.keys().map(String::as_str).collect()
    }
}

/// A custom propagator.
struct OwnHeader;

impl Propagator for OwnHeader {
    fn inject(&self, context: &TraceContext, carrier: &mut dyn Carrier) {
        carrier.set("x-own", context.to_traceparent());
    }

    fn extract(&self, carrier: &dyn Carrier) -> Option<TraceContext> {
        carrier.get("x-own").and_then(TraceContext::from_traceparent)
    }
}

/// R2: a new root has no parent.
#[test]
fn test_trace_context_generation() {
    let ctx = TraceContext::new_root();
    let _: bool = ctx.flags.is_sampled();
    assert!(ctx.parent_span_id.is_none());
}

/// R2: a child is in the trace of its parent, which it names, and is another span.
#[test]
fn test_child_context() {
    let parent = TraceContext::new_root();
    let child = parent.child();

    assert_eq!(child.trace_id, parent.trace_id);
    assert_eq!(child.parent_span_id, Some(parent.span_id));
    assert_ne!(child.span_id, parent.span_id);
}

/// R3: `from_traceparent` reads the header that `to_traceparent` writes.
#[test]
fn test_traceparent_roundtrip() {
    let original = TraceContext::new_root();
    let parsed = TraceContext::from_traceparent(&original.to_traceparent()).expect("it was just written");
    assert_eq!(parsed.trace_id, original.trace_id);
    assert_eq!(parsed.span_id, original.span_id);
    assert_eq!(parsed.flags.is_sampled(), original.flags.is_sampled());
}

/// R3: the header has four fields, of 2, 32, 16 and 2 digits.
#[test]
fn test_traceparent_format() {
    let header = TraceContext::new_root().to_traceparent();
    let parts: Vec<&str> = header.split('-').collect();
    assert_eq!(parts.len(), 4);
    assert_eq!(parts[0], "00");
    assert_eq!([parts[1].len(), parts[2].len(), parts[3].len()], [32, 16, 2]);
}

/// R3: the standard's example is read, and other text is refused.
#[test]
fn test_traceparent_rules() {
    let context = TraceContext::from_traceparent(HEADER).expect("this is the standard's example");
    assert_eq!(context.trace_id, TraceId(0x4bf92f3577b34da6a3ce929d0e0e4736));
    assert_eq!(context.span_id, SpanId(0x00f067aa0ba902b7));
    assert!(context.flags.is_sampled());

    assert!(TraceContext::from_traceparent("garbage").is_none());
}

/// R1: generated IDs differ, and `to_hex` and `from_hex` use 32 and 16 hexadecimal digits.
#[test]
fn test_ids_in_hexadecimal() {
    assert_eq!(TraceId(0xbeef).to_hex(), "0000000000000000000000000000beef");
    assert_eq!(SpanId(0xbeef).to_hex(), "000000000000beef");
    assert_eq!(
        TraceId::from_hex("0000000000000000000000000000beef"),
        Some(TraceId(0xbeef))
    );
    assert_eq!(SpanId::from_hex("000000000000beef"), Some(SpanId(0xbeef)));
    assert_eq!(SpanId::from_hex("000000000000beeg"), None);
    assert_eq!(TraceId::from_hex(&"g".repeat(32)), None);
    assert_ne!(TraceId::generate(), TraceId::generate());
    assert_ne!(SpanId::generate(), SpanId::generate());
}

/// R10: a span that leaves its scope ends and is exported.
#[test]
fn test_span_lifecycle() {
    let (tracer, exporter) = tracer_with(AlwaysOnSampler);
    {
        let builder = tracer.span("test-operation").with_kind(SpanKind::Internal);
        let mut span = builder.with_attribute("key", "value").start();
        span.add_event("something happened");
        span.set_status(SpanStatus::Ok);
    }
    let spans = exported(&tracer, &exporter);
    assert_eq!(spans.len(), 1);
    assert_eq!(spans[0].name, "test-operation");
    assert!(spans[0].end_time.is_some());
}

/// R7: a child span is in the trace of its parent and names it.
#[test]
fn test_span_parent_child() {
    let (tracer, exporter) = tracer_with(AlwaysOnSampler);
    let parent_span = tracer.span("parent").start();
    let parent_context = parent_span.context().clone();
    drop(tracer.span_with_parent("child", &parent_context).start());
    drop(parent_span);

    let spans = exported(&tracer, &exporter);
    assert_eq!(spans.len(), 2);
    let find = |name: &str| spans.iter().find(|span| span.name == name).expect("both were exported");
    let (child, parent) = (find("child"), find("parent"));
    assert_eq!(child.context.trace_id, parent.context.trace_id);
    assert_eq!(child.context.parent_span_id, Some(parent.context.span_id));
}

/// R9: a ratio of 0 samples nothing, and a ratio of 1 everything.
#[test]
fn test_ratio_sampler() {
    let sampler = RatioSampler::new(0.0);
    let ctx = TraceContext::new_root();

    for _ in 0..100 {
        assert!(!sampler.should_sample(&ctx, "test"));
    }

    let sampler = RatioSampler::new(1.0);

    for _ in 0..100 {
        assert!(sampler.should_sample(&ctx, "test"));
    }
}

/// R8: an unsampled span is not exported, and `is_sampled` reports the sampler's decision.
#[test]
fn test_unsampled_spans() {
    assert!(TraceFlags::with_sampled(true).is_sampled());
    assert!(!TraceFlags::with_sampled(false).is_sampled());

    let (tracer, exporter) = tracer_with(AlwaysOffSampler);
    let span = tracer.span("quiet").start();
    assert!(!span.context().flags.is_sampled());
    drop(span);
    assert!(exported(&tracer, &exporter).is_empty());

    let (tracer, _) = tracer_with(AlwaysOnSampler);
    assert!(tracer.span("loud").start().context().flags.is_sampled());
}

/// R8: the sampler is given the name of the span.
#[test]
fn test_sampler_gets_the_name() {
    struct OnlyOrders;
    impl Sampler for OnlyOrders {
        fn should_sample(&self, _: &TraceContext, name: &str) -> bool {
            name == "order"
        }
    }

    let (tracer, exporter) = tracer_with(OnlyOrders);
    drop(tracer.span("health").start());
    drop(tracer.span("order").start());

    let spans = exported(&tracer, &exporter);
    assert_eq!(spans.len(), 1);
    assert_eq!(spans[0].name, "order");
}

/// R5: `extract` finds the trace that `inject` wrote into a carrier.
#[test]
fn test_w3c_propagator() {
    let context = TraceContext::new_root();
    let mut headers = Headers::default();
    W3CTraceContextPropagator.inject(&context, &mut headers);
    assert!(headers.keys().contains(&"traceparent"));
    let extracted = W3CTraceContextPropagator
        .extract(&headers)
        .expect("it was just injected");
    assert_eq!(extracted.trace_id, context.trace_id);
}

/// R15: a composite injects with all its propagators and extracts with the first that succeeds.
#[test]
fn test_composite_propagator() {
    let both = CompositePropagator::new(vec![Arc::new(OwnHeader), Arc::new(W3CTraceContextPropagator)]);
    let (own, standard) = (TraceContext::new_root(), TraceContext::new_root());
    let mut headers = Headers::default();
    both.inject(&own, &mut headers);
    assert_eq!(headers.keys().len(), 2);
    W3CTraceContextPropagator.inject(&standard, &mut headers);
    assert_eq!(
        both.extract(&headers).map(|context| context.trace_id),
        Some(own.trace_id)
    );
    headers.set("x-own", "garbage".to_owned());
    assert_eq!(
        both.extract(&headers).map(|context| context.trace_id),
        Some(standard.trace_id)
    );
}

/// R6: events are kept in order.
#[test]
fn test_span_events() {
    let (tracer, exporter) = tracer_with(AlwaysOnSampler);
    {
        let mut span = tracer.span("with-events").start();
        span.add_event("event1");
        let attributes = HashMap::from([("key".to_owned(), AttributeValue::String("value".to_owned()))]);
        span.add_event_with_attrs("event2", attributes);
    }
    let spans = exported(&tracer, &exporter);
    assert_eq!(spans[0].events.len(), 2);
    assert_eq!(spans[0].events[0].name, "event1");
    assert_eq!(spans[0].events[1].name, "event2");
}

/// R6, R10: `end` returns the span with its name and end time.
#[test]
fn test_end_returns_the_span() {
    let span = SpanBuilder::new("batch").start().end();
    assert_eq!(span.name, "batch");
    assert!(span.end_time.is_some());
}

/// R6: a span without a tracer keeps its kind, attributes, events, links and status.
#[test]
fn test_span_keeps_its_contents() {
    let mut other = TraceContext::new_root();
    other.flags = TraceFlags::with_sampled(true);
    let builder = SpanBuilder::new("batch")
        .with_kind(SpanKind::Consumer)
        .with_link(other.clone());
    let mut span = builder.with_parent(&other).start();
    span.set_attribute("key", "value");
    span.set_attribute("queue", "orders");
    span.add_event("retry");
    span.set_error("broken");
    let span = span.end();
    assert!(matches!(&span.attributes["key"], AttributeValue::String(value) if value == "value"));
    assert!(matches!(&span.attributes["queue"], AttributeValue::String(value) if value == "orders"));
    assert_eq!(span.events[0].name, "retry");
    assert_eq!(span.links.len(), 1);
    assert_eq!(span.links[0].context.span_id, other.span_id);
    assert!(matches!(span.kind, SpanKind::Consumer));
    assert!(matches!(&span.status, SpanStatus::Error { message } if message == "broken"));
}

/// R11: `StdoutExporter` accepts a span, and `JaegerExporter` does not panic without a collector.
#[test]
fn test_exporters() {
    assert!(
        StdoutExporter
            .export(vec![SpanBuilder::new("shown").start().end()])
            .is_ok()
    );
    let nobody_there = JaegerExporter::new("http://127.0.0.1:1/api/traces");
    let _: Result<(), ExportError> = nobody_there.export(vec![SpanBuilder::new("sent").start().end()]);
}

/// R12: each span of threads that share a tracer is exported once.
#[test]
fn test_threads_share_a_tracer() {
    let (tracer, exporter) = tracer_with(AlwaysOnSampler);
    thread::scope(|scope| {
        for _ in 0..4 {
            scope.spawn(|| {
                for _ in 0..5 {
                    drop(tracer.span("shared").start());
                }
            });
        }
    });
    assert_eq!(exported(&tracer, &exporter).len(), 20);
}

/// R13: items are set, read and removed.
#[test]
fn test_baggage() {
    let mut baggage = Baggage::new();
    baggage.set("user_id", "12345");
    baggage.set("tenant", "acme");

    assert_eq!(baggage.get("user_id"), Some("12345"));
    assert_eq!(baggage.get("tenant"), Some("acme"));
    assert_eq!(baggage.get("nonexistent"), None);

    baggage.remove("user_id");
    assert_eq!(baggage.get("user_id"), None);
}

/// R6: an event can have a severity.
#[test]
fn test_event_severity() {
    struct SamplesAll;
    impl Sampler for SamplesAll {
        fn should_sample(&self, _: &TraceContext, _: &str) -> bool {
            true
        }
    }

    let (tracer, _) = tracer_with(SamplesAll);
    let mut span = tracer.span("any").start();
    span.add_event("event");
    let mut event = span.end().events.remove(0);

    for severity in [
        Severity::Trace,
        Severity::Debug,
        Severity::Info,
        Severity::Warn,
        Severity::Error,
        Severity::Fatal,
    ] {
        event.severity = Some(severity);
        assert!(event.clone().severity.is_some());
    }
}
