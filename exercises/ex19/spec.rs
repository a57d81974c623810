//! The public tests of EX19.

// `info_span!` may need the items of its crate in scope.
use ex19::*;
use std::collections::HashMap;

/// R3: `info_span!` keeps the name, and gives no parent outside an entered span.
#[test]
fn test_span_creation() {
    let span = info_span!("test-operation");
    assert_eq!(span.name, "test-operation");
    assert!(span.parent_id.is_none());
}

/// R3: a child is in the trace of its parent, and names it.
#[test]
fn test_span_hierarchy() {
    let parent = info_span!("parent");
    let child = info_span!("child", parent);

    assert_eq!(child.trace_id, parent.trace_id);
    assert_eq!(child.parent_id, Some(parent.span_id.clone()));
}

/// R3: a span can be entered, and left by dropping the guard.
#[test]
fn test_span_enter() {
    let span = info_span!("operation");
    {
        let _guard = span.enter();
    }
}

/// R2: a span keeps its attributes, events and status, and has a duration once ended.
#[test]
fn test_span_attributes_and_events() {
    let mut span = info_span!("http-request");
    span.set_attribute("http.method", "GET");
    span.set_attribute("http.url", "/api/users");
    span.add_event("request_started");
    span.add_event("response_received");
    span.set_status(SpanStatus::Ok);
    span.end();

    assert_eq!(span.attributes.get("http.method"), Some(&"GET".to_owned()));
    assert_eq!(span.events.len(), 2);
    assert!(span.duration().is_some());
}

/// R7: `extract` reads the IDs that `inject` has written.
#[test]
fn test_trace_context_propagation() {
    let propagator = TraceContextPropagator::new();
    let span = info_span!("origin-span");
    let ctx = SpanContext::from_span(&span);

    let mut carrier = HashMap::new();
    propagator.inject(&ctx, &mut carrier);
    assert!(carrier.contains_key("traceparent"));

    let extracted = propagator.extract(&carrier).unwrap();
    assert_eq!(extracted.trace_id, ctx.trace_id);
    assert_eq!(extracted.span_id, ctx.span_id);
}

/// R7: `traceparent` has the version and the trace.
#[test]
fn test_traceparent_format() {
    let propagator = TraceContextPropagator::new();
    let ctx = SpanContext::new(
        TraceId("0af7651916cd43dd8448eb211c80319c".into()),
        SpanId("b7ad6b7169203331".into()),
    );

    let mut carrier = HashMap::new();
    propagator.inject(&ctx, &mut carrier);

    let traceparent = carrier.get("traceparent").unwrap();
    assert!(traceparent.starts_with("00-"));
    assert!(traceparent.contains("0af7651916cd43dd8448eb211c80319c"));
}

/// R9: a counter is the sum of what was added.
#[tokio::test]
async fn test_counter_metric() {
    let meter = Meter::new("test");
    let counter = meter.counter("requests_total");

    counter.add(1).await;
    counter.add(1).await;
    counter.add(5).await;

    assert_eq!(counter.get().await, 7);
}

/// R10: a histogram returns its values and percentiles.
#[tokio::test]
async fn test_histogram_metric() {
    let meter = Meter::new("test");
    let histogram = meter.histogram("request_duration_ms");

    histogram.record(10.0).await;
    histogram.record(20.0).await;
    histogram.record(15.0).await;
    histogram.record(100.0).await;

    let values = histogram.values().await;
    assert_eq!(values.len(), 4);

    let p50 = histogram.percentile(50.0).await.unwrap();
    assert!((15.0..=20.0).contains(&p50));
}

/// R5: a provider with two exporters has tracers, which start spans.
#[test]
fn test_tracer_provider_setup() {
    let provider = TracerProvider::builder()
        .with_exporter(OtlpExporter::new("http://localhost:4317"))
        .with_exporter(JaegerExporter::new("localhost:6831"))
        .build();

    let tracer = provider.tracer("my-service");
    let span = tracer.start("operation");
    assert!(!span.name.is_empty());
}

/// R5: a subscriber with a layer can be installed.
#[test]
fn test_tracing_subscriber() {
    let subscriber = TracingSubscriber::new().with_layer(OpenTelemetryLayer::new("my-tracer"));

    subscriber.init();
}

/// R5: `setup_tracing` returns a provider whose tracers start spans.
#[test]
fn test_setup_helper() {
    let provider = setup_tracing("my-service", "http://localhost:4317");
    let tracer = provider.tracer("my-service");
    let span = tracer.start("test");
    assert_eq!(span.name, "test");
}

/// R2: `set_status` records an error.
#[test]
fn test_span_status() {
    let mut span = info_span!("failing-op");
    span.set_status(SpanStatus::Error("Connection timeout".into()));

    assert!(matches!(span.status, SpanStatus::Error(_)));
}

/// R4: `root_span` finds the root of a trace.
#[test]
fn test_trace_with_multiple_spans() {
    let mut trace = Trace::new();

    let root = Span::new("root", trace.trace_id.clone(), None);
    let child1 = Span::new("child1", trace.trace_id.clone(), Some(root.span_id.clone()));
    let child2 = Span::new("child2", trace.trace_id.clone(), Some(root.span_id.clone()));

    trace.spans.push(root);
    trace.spans.push(child1);
    trace.spans.push(child2);

    assert_eq!(trace.spans.len(), 3);
    assert!(trace.root_span().is_some());
}

/// R5: a second service continues the trace of the first.
#[test]
fn test_trace_crosses_services() {
    let provider = TracerProvider::builder().build();
    let order = provider.tracer("shop").start("order");

    // A propagator would carry this context from one service to the other.
    let caller = SpanContext::new(order.trace_id.clone(), order.span_id.clone());
    let payment = provider.tracer("bank").start_with_context("pay", &caller);
    assert_eq!(payment.trace_id, order.trace_id);
    assert_eq!(payment.parent_id, Some(order.span_id.clone()));
}

/// R1: each generated ID is new.
#[test]
fn test_ids_differ() {
    assert_ne!(TraceId::generate(), TraceId::generate());
    assert_ne!(SpanId::generate(), SpanId::generate());
}
