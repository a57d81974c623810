//! The span data that another service needs to continue a trace.

use crate::{Span, SpanId, TraceId};

/// The flag of a trace that is recorded (W3C Trace Context, "Sampled flag").
pub(crate) const SAMPLED: u8 = 0x01;

/// The IDs of a span, plus the flags and vendor state of its trace.
#[derive(Clone, Debug)]
pub struct SpanContext {
    /// The trace.
    pub trace_id: TraceId,
    /// The span.
    pub span_id: SpanId,
    /// Bit flags. The lowest bit is set if the trace is sampled.
    pub trace_flags: u8,
    /// Vendor-specific data, as comma-separated `key=value` pairs.
    pub trace_state: String,
}

impl SpanContext {
    /// Creates a sampled context with an empty trace state.
    #[must_use]
    pub fn new(trace_id: TraceId, span_id: SpanId) -> Self {
        Self {
            trace_id,
            span_id,
            trace_flags: SAMPLED,
            trace_state: String::new(),
        }
    }

    /// Returns the context of `span`, including its inherited flags and trace state.
    #[must_use]
    pub fn from_span(span: &Span) -> Self {
        Self {
            trace_id: span.trace_id.clone(),
            span_id: span.span_id.clone(),
            trace_flags: span.trace_flags,
            trace_state: span.trace_state.clone(),
        }
    }
}
