//! Span data types.

use std::collections::HashMap;
use std::time::SystemTime;

use crate::TraceContext;

/// The record of one operation in a trace.
#[derive(Debug, Clone)]
pub struct Span {
    /// The trace, span and parent IDs.
    pub context: TraceContext,
    /// A short operation name without request-specific values, such as `GET /orders/{id}`.
    pub name: String,
    /// The service's role in the operation.
    pub kind: SpanKind,
    /// The start time.
    pub start_time: SystemTime,
    /// The end time, or `None` while the span is active.
    pub end_time: Option<SystemTime>,
    /// Key-value data describing the operation.
    pub attributes: HashMap<String, AttributeValue>,
    /// Events recorded during the operation, in order.
    pub events: Vec<SpanEvent>,
    /// The outcome of the operation.
    pub status: SpanStatus,
    /// Related spans other than the parent.
    pub links: Vec<SpanLink>,
}

/// A service's role in an operation.
#[derive(Debug, Clone, Copy)]
pub enum SpanKind {
    /// Performs work within the service.
    Internal,
    /// Handles a request.
    Server,
    /// Sends a request.
    Client,
    /// Sends an asynchronous message.
    Producer,
    /// Receives an asynchronous message.
    Consumer,
}

/// The outcome of an operation.
#[derive(Debug, Clone)]
pub enum SpanStatus {
    /// No status was set.
    Unset,
    /// The operation succeeded.
    Ok,
    /// The operation failed.
    Error {
        /// A description of the error.
        message: String,
    },
}

/// A timestamped event within a span.
#[derive(Debug, Clone)]
pub struct SpanEvent {
    /// The event name.
    pub name: String,
    /// The time of the event.
    pub timestamp: SystemTime,
    /// Key-value data describing the event.
    pub attributes: HashMap<String, AttributeValue>,
    /// The event's severity, if any.
    pub severity: Option<Severity>,
}

/// The severity of an event.
#[derive(Debug, Clone, Copy)]
pub enum Severity {
    /// Fine-grained diagnostic detail.
    Trace,
    /// Debugging information.
    Debug,
    /// Normal operation.
    Info,
    /// A possible problem.
    Warn,
    /// Something failed.
    Error,
    /// An unrecoverable failure.
    Fatal,
}

/// A link to a related span. For example, a span that processes a batch can have only one parent,
/// so it links to the producer span of each message.
#[derive(Debug, Clone)]
pub struct SpanLink {
    /// The other span.
    pub context: TraceContext,
    /// Key-value data describing the link.
    pub attributes: HashMap<String, AttributeValue>,
}

/// The value of an attribute.
#[derive(Debug, Clone)]
pub enum AttributeValue {
    /// A string.
    String(String),
    /// An integer.
    Int(i64),
    /// A floating-point number.
    Float(f64),
    /// A boolean.
    Bool(bool),
    /// A list of strings.
    StringArray(Vec<String>),
    /// A list of integers.
    IntArray(Vec<i64>),
}

impl From<&str> for AttributeValue {
    fn from(text: &str) -> Self {
        Self::String(text.to_owned())
    }
}
