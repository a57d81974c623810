//! A trace as a collection of recorded spans.

use crate::{Span, TraceId};

/// The spans of one request.
#[derive(Clone, Debug)]
pub struct Trace {
    /// The ID shared by all spans of the trace.
    pub trace_id: TraceId,
    /// Its spans, in the order in which they arrived.
    pub spans: Vec<Span>,
}

impl Trace {
    /// A new trace without spans.
    #[must_use]
    #[expect(clippy::new_without_default, reason = "IDs are random, so there is no default")]
    pub fn new() -> Self {
        Self {
            trace_id: TraceId::generate(),
            spans: Vec::new(),
        }
    }

    /// Returns the span with no parent. It usually ends last, so it need not be first in `spans`.
    #[must_use]
    pub fn root_span(&self) -> Option<&Span> {
        self.spans.iter().find(|span| span.parent_id.is_none())
    }
}
