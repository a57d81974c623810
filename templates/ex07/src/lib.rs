//! EX07: context propagation for distributed tracing.
//!
//! Replace each `todo!()` and choose the internal structure of the types that need one. Keep the
//! names and types of this interface; the requirements are in the statement. You may split the code
//! into modules, provided that you re-export everything here.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::SystemTime;

/// A trace's ID: 128 bits shared by all its spans, in all services.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct TraceId(pub u128);

/// A span's ID within its trace.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct SpanId(pub u64);

impl TraceId {
    /// Generates a random non-zero ID (R1).
    pub fn generate() -> Self {
        todo!()
    }

    /// Formats the ID as 32 lower-case hexadecimal digits (R1).
    pub fn to_hex(&self) -> String {
        todo!()
    }

    /// Parses an ID written by `to_hex` (R1).
    pub fn from_hex(s: &str) -> Option<Self> {
        todo!("from_hex {s:?}")
    }
}

impl SpanId {
    /// Generates a random non-zero ID (R1).
    pub fn generate() -> Self {
        todo!()
    }

    /// Formats the ID as 16 lower-case hexadecimal digits (R1).
    pub fn to_hex(&self) -> String {
        todo!()
    }

    /// Parses an ID written by `to_hex` (R1).
    pub fn from_hex(s: &str) -> Option<Self> {
        todo!("from_hex {s:?}")
    }
}

/// The trace's flags.
#[derive(Debug, Clone, Copy)]
#[allow(dead_code, reason = "the starter does not use it yet")]
pub struct TraceFlags(u8);

impl TraceFlags {
    /// The bit that marks a sampled trace.
    pub const SAMPLED: u8 = 0x01;

    /// Creates the initial flags.
    #[expect(clippy::new_without_default, reason = "`Default` is not required")]
    pub fn new() -> Self {
        todo!()
    }

    /// Creates the flags of a sampled or unsampled trace (R2).
    pub fn with_sampled(sampled: bool) -> Self {
        todo!("with_sampled {sampled}")
    }

    /// Returns whether the trace is sampled (R2).
    pub fn is_sampled(&self) -> bool {
        todo!()
    }
}

/// The context passed between services, which identifies a trace and a span.
#[derive(Debug, Clone)]
pub struct TraceContext {
    /// The trace's ID.
    pub trace_id: TraceId,
    /// The span's ID.
    pub span_id: SpanId,
    /// The parent span's ID, if known.
    pub parent_span_id: Option<SpanId>,
    /// The trace's flags.
    pub flags: TraceFlags,
    /// The `tracestate` list; empty if there is none.
    pub trace_state: String,
}

impl TraceContext {
    /// Creates the root of a new trace (R2).
    pub fn new_root() -> Self {
        todo!()
    }

    /// Creates the context of a child of this span (R2).
    pub fn child(&self) -> Self {
        todo!()
    }

    /// Returns the `traceparent` header of this context (R3).
    pub fn to_traceparent(&self) -> String {
        todo!()
    }

    /// Parses a `traceparent` header, if it is valid (R3).
    pub fn from_traceparent(header: &str) -> Option<Self> {
        todo!("from_traceparent {header:?}")
    }
}

/// An event's severity.
#[derive(Debug, Clone, Copy)]
pub enum Severity {
    /// Fine-grained detail.
    Trace,
    /// Information for debugging.
    Debug,
    /// Normal operation.
    Info,
    /// Unusual, but not yet an error.
    Warn,
    /// A failure.
    Error,
    /// An unrecoverable failure.
    Fatal,
}

/// An event at one moment of a span.
#[derive(Debug, Clone)]
pub struct SpanEvent {
    /// The name.
    pub name: String,
    /// The time of the event.
    pub timestamp: SystemTime,
    /// The attributes.
    pub attributes: HashMap<String, AttributeValue>,
    /// The severity, if one applies.
    pub severity: Option<Severity>,
}

/// An attribute's value.
#[derive(Debug, Clone)]
pub enum AttributeValue {
    /// A string.
    String(String),
    /// An integer.
    Int(i64),
    /// A floating-point number.
    Float(f64),
    /// A Boolean.
    Bool(bool),
    /// A list of strings.
    StringArray(Vec<String>),
    /// A list of integers.
    IntArray(Vec<i64>),
}

impl From<&str> for AttributeValue {
    fn from(text: &str) -> Self {
        todo!("{text}")
    }
}

/// The outcome of the operation.
#[derive(Debug, Clone)]
pub enum SpanStatus {
    /// No status has been set.
    Unset,
    /// The operation succeeded.
    Ok,
    /// The operation failed.
    Error {
        /// The reason.
        message: String,
    },
}

/// The service's role in the operation.
#[derive(Debug, Clone, Copy)]
pub enum SpanKind {
    /// An internal operation.
    Internal,
    /// Answers a request.
    Server,
    /// Sends a request.
    Client,
    /// Sends a message.
    Producer,
    /// Receives a message.
    Consumer,
}

/// An operation: its start, end, content and cause.
#[derive(Debug, Clone)]
pub struct Span {
    /// The IDs of the trace, the span and its parent.
    pub context: TraceContext,
    /// The name.
    pub name: String,
    /// The service's role in the operation.
    pub kind: SpanKind,
    /// The start time.
    pub start_time: SystemTime,
    /// The end time, if the span has ended.
    pub end_time: Option<SystemTime>,
    /// The attributes.
    pub attributes: HashMap<String, AttributeValue>,
    /// The events, in order.
    pub events: Vec<SpanEvent>,
    /// The outcome of the operation.
    pub status: SpanStatus,
    /// Links to related spans.
    pub links: Vec<SpanLink>,
}

/// A link to a span other than the parent.
#[derive(Debug, Clone)]
pub struct SpanLink {
    /// The other span's context.
    pub context: TraceContext,
    /// The link's attributes.
    pub attributes: HashMap<String, AttributeValue>,
}

/// A builder for a span.
pub struct SpanBuilder {
    // Your choice.
}

impl SpanBuilder {
    /// Prepares a span without a tracer (R6).
    pub fn new(name: impl Into<String>) -> Self {
        let _: String = name.into();
        todo!()
    }

    /// Sets the service's role (R6).
    pub fn with_kind(self, kind: SpanKind) -> Self {
        todo!("{kind:?}")
    }

    /// Adds an attribute (R6).
    pub fn with_attribute(self, key: impl Into<String>, value: impl Into<AttributeValue>) -> Self {
        let _: (String, AttributeValue) = (key.into(), value.into());
        todo!()
    }

    /// Adds a link (R6).
    pub fn with_link(self, context: TraceContext) -> Self {
        todo!("{context:?}")
    }

    /// Sets the parent span (R7).
    pub fn with_parent(self, parent: &TraceContext) -> Self {
        todo!("{parent:?}")
    }

    /// Starts the span and decides whether it is sampled (R7, R8).
    pub fn start(self) -> ActiveSpan {
        todo!()
    }
}

/// A span in progress. It ends when it is dropped, or by `end` (R10). You will need an `impl Drop`.
pub struct ActiveSpan {
    // Your choice.
}

impl ActiveSpan {
    /// Returns the context to propagate (R7).
    pub fn context(&self) -> &TraceContext {
        todo!()
    }

    /// Adds an attribute (R6).
    pub fn set_attribute(&mut self, key: impl Into<String>, value: impl Into<AttributeValue>) {
        let _: (String, AttributeValue) = (key.into(), value.into());
        todo!()
    }

    /// Records an event (R6).
    pub fn add_event(&mut self, name: impl Into<String>) {
        let _: String = name.into();
        todo!()
    }

    /// Records an event with attributes (R6).
    pub fn add_event_with_attrs(&mut self, name: impl Into<String>, attrs: HashMap<String, AttributeValue>) {
        let _: String = name.into();
        todo!("{attrs:?}")
    }

    /// Sets the outcome of the operation (R6).
    pub fn set_status(&mut self, status: SpanStatus) {
        todo!("{status:?}")
    }

    /// Marks the operation as failed, with a reason (R6).
    pub fn set_error(&mut self, message: impl Into<String>) {
        let _: String = message.into();
        todo!()
    }

    /// Ends the span and returns its data (R10).
    pub fn end(self) -> Span {
        todo!()
    }
}

/// Decides at the start of a span whether it is sampled (R8).
pub trait Sampler: Send + Sync {
    /// Returns whether to sample the span with this context and name.
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool;
}

/// Samples every span.
pub struct AlwaysOnSampler;

impl Sampler for AlwaysOnSampler {
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool {
        todo!("{context:?} {name}")
    }
}

/// Samples no span.
pub struct AlwaysOffSampler;

impl Sampler for AlwaysOffSampler {
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool {
        todo!("{context:?} {name}")
    }
}

/// Samples a fraction of the traces (R9).
pub struct RatioSampler {
    // Your choice.
}

impl RatioSampler {
    /// Creates a sampler for this fraction, from 0 to 1 (R9).
    pub fn new(ratio: f64) -> Self {
        todo!("{ratio}")
    }
}

impl Sampler for RatioSampler {
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool {
        todo!("{context:?} {name}")
    }
}

/// Sends spans out of the process (R11).
pub trait SpanExporter: Send + Sync {
    /// Sends a batch of ended spans.
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError>;
}

/// An error in exporting a batch.
#[derive(Debug, thiserror::Error)]
pub enum ExportError {
    /// Sending failed.
    #[error("Export failed: {0}")]
    Failed(String),
}

/// Writes spans to standard output.
pub struct StdoutExporter;

impl SpanExporter for StdoutExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        todo!("{spans:?}")
    }
}

/// Sends spans to Jaeger.
pub struct JaegerExporter {
    // Your choice.
}

impl JaegerExporter {
    /// Creates an exporter that sends to this address.
    pub fn new(endpoint: impl Into<String>) -> Self {
        let _: String = endpoint.into();
        todo!()
    }
}

impl SpanExporter for JaegerExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        todo!("{spans:?}")
    }
}

/// A format for propagating a context.
pub trait Propagator: Send + Sync {
    /// Writes a context.
    fn inject(&self, context: &TraceContext, carrier: &mut dyn Carrier);
    /// Reads a context, if there is a valid one.
    fn extract(&self, carrier: &dyn Carrier) -> Option<TraceContext>;
}

/// The headers that carry a context.
pub trait Carrier {
    /// Returns a header's value.
    fn get(&self, key: &str) -> Option<&str>;
    /// Sets a header, replacing any of the same name.
    fn set(&mut self, key: &str, value: String);
    /// Returns the names of the headers.
    fn keys(&self) -> Vec<&str>;
}

/// Propagates through the `traceparent` and `tracestate` headers (R4, R5).
pub struct W3CTraceContextPropagator;

impl Propagator for W3CTraceContextPropagator {
    fn inject(&self, context: &TraceContext, carrier: &mut dyn Carrier) {
        todo!("{context:?} {:?}", carrier.keys())
    }

    fn extract(&self, carrier: &dyn Carrier) -> Option<TraceContext> {
        todo!("{:?}", carrier.keys())
    }
}

/// Data that the application propagates for its own use (R13).
#[derive(Debug, Clone, Default)]
pub struct Baggage {
    // Your choice.
}

impl Baggage {
    /// Creates empty baggage.
    pub fn new() -> Self {
        todo!()
    }

    /// Sets an item, replacing any of the same name.
    pub fn set(&mut self, key: impl Into<String>, value: impl Into<String>) {
        let _: (String, String) = (key.into(), value.into());
        todo!()
    }

    /// Returns an item's value.
    pub fn get(&self, key: &str) -> Option<&str> {
        todo!("{key}")
    }

    /// Removes an item.
    pub fn remove(&mut self, key: &str) {
        todo!("{key}")
    }

    /// Iterates over all items.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        todo!();
        #[expect(unreachable_code, reason = "the compiler needs a type")]
        std::iter::empty()
    }
}

/// Creates the spans of a service (R7, R8, R11, R12).
pub struct Tracer {
    // Your choice.
}

impl Tracer {
    /// Creates a tracer for this service.
    pub fn new(service_name: impl Into<String>, sampler: Arc<dyn Sampler>, exporter: Arc<dyn SpanExporter>) -> Self {
        let _: (String, Arc<dyn Sampler>, Arc<dyn SpanExporter>) = (service_name.into(), sampler, exporter);
        todo!()
    }

    /// Prepares a span as the root of a new trace (R7).
    pub fn span(&self, name: impl Into<String>) -> SpanBuilder {
        let _: String = name.into();
        todo!()
    }

    /// Prepares a child of another span (R7).
    pub fn span_with_parent(&self, name: impl Into<String>, parent: &TraceContext) -> SpanBuilder {
        let _: String = name.into();
        todo!("{parent:?}")
    }

    /// Exports the pending spans (R11).
    pub fn flush(&self) {
        todo!()
    }
}

// Extensions. The statement says whether they count.

/// Combines several propagators (R15).
pub struct CompositePropagator {
    // Your choice.
}

impl CompositePropagator {
    /// Combines these propagators, in order of preference.
    pub fn new(propagators: Vec<Arc<dyn Propagator>>) -> Self {
        todo!("{}", propagators.len())
    }
}

impl Propagator for CompositePropagator {
    fn inject(&self, context: &TraceContext, carrier: &mut dyn Carrier) {
        todo!("{context:?} {:?}", carrier.keys())
    }

    fn extract(&self, carrier: &dyn Carrier) -> Option<TraceContext> {
        todo!("{:?}", carrier.keys())
    }
}
