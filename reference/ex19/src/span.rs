//! Spans: timed operations with attributes, events and a status.

pub(crate) mod context;
pub(crate) mod current;
pub(crate) mod exporters;
pub(crate) mod pipeline;
pub(crate) mod subscriber;

use self::context::SAMPLED;
use self::pipeline::Pipeline;
use crate::{SpanContext, SpanGuard, SpanId, TraceId};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// One timed operation in a trace.
#[derive(Clone, Debug)]
pub struct Span {
    /// The trace that it belongs to.
    pub trace_id: TraceId,
    /// The ID of this span.
    pub span_id: SpanId,
    /// The parent's ID, or `None` for a root span.
    pub parent_id: Option<SpanId>,
    /// The operation name.
    pub name: String,
    /// When it began.
    pub start_time: Instant,
    /// When it ended, if it has.
    pub end_time: Option<Instant>,
    /// Key-value metadata about the operation.
    pub attributes: HashMap<String, String>,
    /// Events recorded during the span, oldest first.
    pub events: Vec<SpanEvent>,
    /// The outcome of the operation.
    pub status: SpanStatus,
    /// Flags inherited from the parent and passed on to children, like `trace_state`.
    pub(crate) trace_flags: u8,
    pub(crate) trace_state: String,
    /// The pipeline that exports this span. Cleared when the span ends.
    pub(crate) pipeline: Option<Arc<Pipeline>>,
}

/// Something that happened during a span.
#[derive(Clone, Debug)]
pub struct SpanEvent {
    /// The event name.
    pub name: String,
    /// The time of the event.
    pub timestamp: Instant,
    /// Key-value metadata about the event.
    pub attributes: HashMap<String, String>,
}

/// The outcome of an operation.
#[derive(Clone, Debug, Default)]
pub enum SpanStatus {
    /// No status was set.
    #[default]
    Unset,
    /// The operation succeeded.
    Ok,
    /// The operation failed with this message.
    Error(String),
}

impl Span {
    /// Starts a span in the given trace. The IDs carry no sampling decision, so the span is marked
    /// as sampled.
    #[must_use]
    pub fn new(name: &str, trace_id: TraceId, parent_id: Option<SpanId>) -> Self {
        let span = Self::silent(name, trace_id, parent_id);
        subscriber::opened(&span);
        span
    }

    /// Implements `info_span!`: starts a child of `parent`, which defaults to the current span.
    /// With neither, starts a new trace.
    pub(crate) fn below(name: &str, parent: Option<&Span>) -> Self {
        let parent = parent.map(SpanContext::from_span).or_else(current::context);
        Self::start(name, parent, None)
    }

    /// Starts a child of `parent`, or a new trace. The span is sent to `pipeline`, if any, when it
    /// ends.
    pub(crate) fn start(name: &str, parent: Option<SpanContext>, pipeline: Option<Arc<Pipeline>>) -> Self {
        let span = match parent {
            Some(parent) => Self {
                trace_flags: parent.trace_flags,
                trace_state: parent.trace_state,
                ..Self::silent(name, parent.trace_id, Some(parent.span_id))
            },
            None => Self::silent(name, TraceId::generate(), None),
        };
        let span = Self { pipeline, ..span };
        subscriber::opened(&span);
        span
    }

    /// Builds a span without notifying the layers.
    fn silent(name: &str, trace_id: TraceId, parent_id: Option<SpanId>) -> Self {
        Self {
            trace_id,
            span_id: SpanId::generate(),
            parent_id,
            name: name.to_owned(),
            start_time: Instant::now(),
            end_time: None,
            attributes: HashMap::new(),
            events: Vec::new(),
            status: SpanStatus::Unset,
            trace_flags: SAMPLED,
            trace_state: String::new(),
            pipeline: None,
        }
    }

    /// Makes this the thread's current span, and so the parent of new spans, until the guard is
    /// dropped.
    pub fn enter(&self) -> SpanGuard {
        SpanGuard::enter(self)
    }

    /// Sets an attribute, replacing any previous value.
    pub fn set_attribute(&mut self, key: &str, value: &str) {
        self.attributes.insert(key.to_owned(), value.to_owned());
    }

    /// Records an event at the current time.
    pub fn add_event(&mut self, name: &str) {
        self.events.push(SpanEvent {
            name: name.to_owned(),
            timestamp: Instant::now(),
            attributes: HashMap::new(),
        });
    }

    /// Sets the outcome of the operation.
    pub fn set_status(&mut self, status: SpanStatus) {
        self.status = status;
    }

    /// Ends the span, notifies the layers and, if it is sampled, queues it for export. Later calls
    /// do nothing.
    pub fn end(&mut self) {
        if self.end_time.is_some() {
            return;
        }
        self.end_time = Some(Instant::now());
        subscriber::closed(self);
        // Take the pipeline before cloning, or the queued span would form an `Arc` cycle with it.
        if let Some(pipeline) = self.pipeline.take()
            && self.trace_flags & SAMPLED != 0
        {
            pipeline.accept(self.clone());
        }
    }

    /// How long it took, if it has ended.
    #[must_use]
    pub fn duration(&self) -> Option<Duration> {
        self.end_time.map(|end| end.duration_since(self.start_time))
    }
}
