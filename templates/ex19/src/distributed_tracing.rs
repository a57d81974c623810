//! EX19: distributed tracing in the style of OpenTelemetry.
//!
//! Replace each `todo!()` and choose the internal structure of the types. The names and types of
//! this interface must not change; the requirements are in the statement. You may split the code
//! into several modules, provided that you re-export everything here.

use std::collections::HashMap;
use std::time::{Duration, Instant};

/// The ID of a trace: 32 hexadecimal digits.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TraceId(pub String);

/// The ID of a span: 16 hexadecimal digits.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct SpanId(pub String);

impl TraceId {
    /// Generates a unique ID (R1).
    pub fn generate() -> Self {
        todo!()
    }
}

impl SpanId {
    /// Generates a unique ID (R1).
    pub fn generate() -> Self {
        todo!()
    }
}

/// An operation. You may add private fields.
#[derive(Clone, Debug)]
pub struct Span {
    /// The span's trace.
    pub trace_id: TraceId,
    /// The ID of this span, which its children name as their parent.
    pub span_id: SpanId,
    /// The span that caused this span, or `None` for a root.
    pub parent_id: Option<SpanId>,
    /// The name of the operation.
    pub name: String,
    /// The start time.
    pub start_time: Instant,
    /// The end time, if the span has ended.
    pub end_time: Option<Instant>,
    /// Details by key, such as `http.method`.
    pub attributes: HashMap<String, String>,
    /// The events, in order.
    pub events: Vec<SpanEvent>,
    /// The outcome.
    pub status: SpanStatus,
}

/// An event during a span.
#[derive(Clone, Debug)]
pub struct SpanEvent {
    /// The event's name.
    pub name: String,
    /// The time of the event.
    pub timestamp: Instant,
    /// Details by key, such as `http.method`.
    pub attributes: HashMap<String, String>,
}

/// The outcome of an operation.
#[derive(Clone, Debug, Default)]
pub enum SpanStatus {
    /// No status has been set.
    #[default]
    Unset,
    /// The operation succeeded.
    Ok,
    /// The operation failed, for this reason.
    Error(String),
}

impl Span {
    /// Creates a span with the given trace and parent (R3).
    pub fn new(name: &str, trace_id: TraceId, parent_id: Option<SpanId>) -> Self {
        todo!("{name} {trace_id:?} {parent_id:?}")
    }

    /// Makes this span current on this thread, until the guard is dropped (R3, R12).
    pub fn enter(&self) -> SpanGuard {
        todo!()
    }

    /// Sets an attribute (R2).
    pub fn set_attribute(&mut self, key: &str, value: &str) {
        todo!("{key} {value}")
    }

    /// Records an event (R2).
    pub fn add_event(&mut self, name: &str) {
        todo!("{name}")
    }

    /// Sets the outcome of the operation (R2).
    pub fn set_status(&mut self, status: SpanStatus) {
        todo!("{status:?}")
    }

    /// Ends the span (R2).
    pub fn end(&mut self) {
        todo!()
    }

    /// Returns the duration, if the span has ended (R2).
    pub fn duration(&self) -> Option<Duration> {
        todo!()
    }
}

/// Keeps its span entered for as long as it lives (R3).
pub struct SpanGuard {
    // Your choice.
}

/// Creates a child of the given parent, or else of the current span, or else a root (R3, R12).
#[macro_export]
macro_rules! info_span {
    ($name:expr) => {
        (|name: &str| -> $crate::Span { todo!("{name}") })($name)
    };
    ($name:expr, $parent:expr) => {
        (|name: &str, parent: &$crate::Span| -> $crate::Span { todo!("{name} {parent:?}") })($name, &$parent)
    };
}

/// The spans of one request.
#[derive(Clone, Debug)]
pub struct Trace {
    /// The ID that all spans of the trace share.
    pub trace_id: TraceId,
    /// The spans, in any order.
    pub spans: Vec<Span>,
}

impl Trace {
    /// Creates a trace without spans (R4).
    #[expect(clippy::new_without_default, reason = "`Default` is not required")]
    pub fn new() -> Self {
        todo!()
    }

    /// Returns the span that has no parent (R4).
    pub fn root_span(&self) -> Option<&Span> {
        todo!()
    }
}

/// An observer of spans (R5).
pub trait Layer: Send + Sync {
    /// Called when a span starts.
    fn on_new_span(&self, span: &Span);
    /// Called when a span has ended.
    fn on_close(&self, span: &Span);
}

/// A set of layers to install (R5).
pub struct TracingSubscriber {
    // Your choice.
}

impl TracingSubscriber {
    /// Creates a subscriber without layers.
    #[expect(clippy::new_without_default, reason = "`Default` is not required")]
    pub fn new() -> Self {
        todo!()
    }

    /// Adds a layer.
    pub fn with_layer(self, layer: impl Layer + 'static) -> Self {
        let _ = layer;
        todo!()
    }

    /// Installs the layers for the whole process.
    pub fn init(self) {
        todo!()
    }
}

/// A layer that prints the spans that it observes.
pub struct OpenTelemetryLayer {
    // Your choice.
}

impl OpenTelemetryLayer {
    /// Creates a layer with this name.
    pub fn new(tracer_name: &str) -> Self {
        todo!("{tracer_name}")
    }
}

impl Layer for OpenTelemetryLayer {
    /// Reports the start of a span, in a form of your choice.
    fn on_new_span(&self, span: &Span) {
        todo!("{span:?}")
    }

    /// Reports the end of a span, in a form of your choice.
    fn on_close(&self, span: &Span) {
        todo!("{span:?}")
    }
}

/// Creates tracers, and gives their ended spans to the exporters (R5, R14).
pub struct TracerProvider {
    // Your choice.
}

impl TracerProvider {
    /// Returns a builder.
    pub fn builder() -> TracerProviderBuilder {
        todo!()
    }

    /// Returns a tracer for this part of the program.
    pub fn tracer(&self, name: &str) -> Tracer<'_> {
        todo!("{name}")
    }
}

/// A builder of a provider.
pub struct TracerProviderBuilder {
    // Your choice.
}

impl TracerProviderBuilder {
    /// Adds an exporter.
    pub fn with_exporter(self, exporter: impl SpanExporter + 'static) -> Self {
        let _ = exporter;
        todo!()
    }

    /// Builds the provider.
    pub fn build(self) -> TracerProvider {
        todo!()
    }
}

/// Starts spans (R5).
pub struct Tracer<'a> {
    /// The provider that receives the spans.
    #[allow(dead_code, reason = "the starter does not use it yet")]
    provider: &'a TracerProvider,
}

impl Tracer<'_> {
    /// Starts a root span (R5).
    pub fn start(&self, name: &str) -> Span {
        todo!("{name}")
    }

    /// Starts a child of another service's span (R5, R6).
    pub fn start_with_context(&self, name: &str, ctx: &SpanContext) -> Span {
        todo!("{name} {ctx:?}")
    }
}

/// Sends spans out of the process.
pub trait SpanExporter: Send + Sync {
    /// Sends ended spans.
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError>;
}

/// The reason why an export failed.
#[derive(Debug)]
pub struct ExportError(pub String);

/// An exporter for an OTLP collector (R5).
pub struct OtlpExporter {
    // Your choice.
}

impl OtlpExporter {
    /// Creates an exporter for this address.
    pub fn new(endpoint: &str) -> Self {
        todo!("{endpoint}")
    }
}

impl SpanExporter for OtlpExporter {
    /// Writes the spans out, in a form of your choice.
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        todo!("{spans:?}")
    }
}

/// An exporter for a Jaeger agent (R5).
pub struct JaegerExporter {
    // Your choice.
}

impl JaegerExporter {
    /// Creates an exporter for this address.
    pub fn new(endpoint: &str) -> Self {
        todo!("{endpoint}")
    }
}

impl SpanExporter for JaegerExporter {
    /// Writes the spans out, in a form of your choice.
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        todo!("{spans:?}")
    }
}

/// Creates a service's provider, which exports through OTLP (R5).
pub fn setup_tracing(service_name: &str, otlp_endpoint: &str) -> TracerProvider {
    todo!("{service_name} {otlp_endpoint}")
}

/// The context that travels between services (R6).
#[derive(Clone, Debug)]
pub struct SpanContext {
    /// The trace that the next service continues.
    pub trace_id: TraceId,
    /// The calling span, which becomes the parent in the next service.
    pub span_id: SpanId,
    /// The flags; the least significant bit means that the trace is sampled.
    pub trace_flags: u8,
    /// The `tracestate` list; empty if there is none.
    pub trace_state: String,
}

impl SpanContext {
    /// Creates a sampled context (R6).
    pub fn new(trace_id: TraceId, span_id: SpanId) -> Self {
        todo!("{trace_id:?} {span_id:?}")
    }

    /// Returns the context of a span (R6).
    pub fn from_span(span: &Span) -> Self {
        todo!("{span:?}")
    }
}

/// Reads and writes W3C Trace Context headers.
pub struct TraceContextPropagator;

impl TraceContextPropagator {
    /// Creates a propagator, which has no state.
    #[expect(clippy::new_without_default, reason = "`Default` is not required")]
    pub fn new() -> Self {
        Self
    }

    /// Writes a context (R7).
    pub fn inject(&self, ctx: &SpanContext, carrier: &mut HashMap<String, String>) {
        todo!("{ctx:?} {carrier:?}")
    }

    /// Reads a context, if it is valid (R8).
    pub fn extract(&self, carrier: &HashMap<String, String>) -> Option<SpanContext> {
        todo!("{carrier:?}")
    }
}

/// A set of named instruments (R9, R10).
pub struct Meter {
    // Your choice.
}

impl Meter {
    /// Creates a meter without instruments.
    pub fn new(name: &str) -> Self {
        todo!("{name}")
    }

    /// Returns the counter with this name (R9).
    pub fn counter(&self, name: &str) -> Counter {
        todo!("{name}")
    }

    /// Returns the histogram with this name (R10).
    pub fn histogram(&self, name: &str) -> Histogram {
        todo!("{name}")
    }
}

/// A handle to a sum, which all handles of the same name share (R9).
#[derive(Clone)]
pub struct Counter {
    // Your choice.
}

impl Counter {
    /// Adds a value.
    pub async fn add(&self, value: i64) {
        todo!("{value}")
    }

    /// Returns the sum.
    pub async fn get(&self) -> i64 {
        todo!()
    }
}

/// Recorded values and their distribution (R10).
#[derive(Clone)]
pub struct Histogram {
    // Your choice.
}

impl Histogram {
    /// Records a value.
    pub async fn record(&self, value: f64) {
        todo!("{value}")
    }

    /// Returns all values.
    pub async fn values(&self) -> Vec<f64> {
        todo!()
    }

    /// Returns percentile `p`, from 0 to 100.
    pub async fn percentile(&self, p: f64) -> Option<f64> {
        todo!("{p}")
    }
}

// Extensions. The statement says whether they count.

impl TracerProvider {
    /// Returns once the exporters have received all spans that had ended (R17).
    pub fn force_flush(&self) {
        todo!()
    }
}
