//! The guard for a span in progress.
//!
//! Dropping the guard ends the span, including on an early return or panic. Ending moves the span
//! out of the guard, so it cannot end twice.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Instant, SystemTime};

use crate::pipeline::Pipeline;
use crate::{AttributeValue, Span, SpanEvent, SpanStatus, TraceContext};

/// A span in progress. It ends when it is dropped, or by [`ActiveSpan::end`].
pub struct ActiveSpan {
    /// The span data, or `None` once the span has ended.
    span: Option<Span>,
    /// The start time on the monotonic clock.
    started: Instant,
    /// The pipeline that receives the finished span, or `None` if it will not be exported.
    pipeline: Option<Arc<Pipeline>>,
}

impl ActiveSpan {
    /// Starts a span, passing the current time to the `span` constructor.
    pub(crate) fn started(span: impl FnOnce(SystemTime) -> Span, pipeline: Option<Arc<Pipeline>>) -> Self {
        Self {
            span: Some(span(SystemTime::now())),
            started: Instant::now(),
            pipeline,
        }
    }

    /// Returns the context to pass to child spans and other services.
    ///
    /// ```
    /// use ex07::SpanBuilder;
    ///
    /// let span = SpanBuilder::new("order").start();
    /// assert!(span.context().parent_span_id.is_none());
    /// ```
    pub fn context(&self) -> &TraceContext {
        &self.span.as_ref().expect(PRESENT).context
    }

    /// Sets an attribute, replacing any previous value.
    pub fn set_attribute(&mut self, key: impl Into<String>, value: impl Into<AttributeValue>) {
        self.span().attributes.insert(key.into(), value.into());
    }

    /// Records an event at the current time.
    pub fn add_event(&mut self, name: impl Into<String>) {
        self.add_event_with_attrs(name, HashMap::new());
    }

    /// Records an event with attributes at the current time.
    pub fn add_event_with_attrs(&mut self, name: impl Into<String>, attrs: HashMap<String, AttributeValue>) {
        let timestamp = self.now();
        self.span().events.push(SpanEvent {
            name: name.into(),
            timestamp,
            attributes: attrs,
            severity: None,
        });
    }

    /// Sets the status, replacing the previous one.
    pub fn set_status(&mut self, status: SpanStatus) {
        self.span().status = status;
    }

    /// Sets the status to an error with the given message.
    pub fn set_error(&mut self, message: impl Into<String>) {
        self.set_status(SpanStatus::Error {
            message: message.into(),
        });
    }

    /// Ends the span, queues it for export if it is sampled, and returns its data.
    ///
    /// ```
    /// use ex07::SpanBuilder;
    ///
    /// let span = SpanBuilder::new("order").start().end();
    /// assert!(span.end_time.is_some_and(|end| end >= span.start_time));
    /// ```
    pub fn end(mut self) -> Span {
        let span = self.close().expect(PRESENT);
        if let Some(pipeline) = &self.pipeline {
            pipeline.accept(span.clone());
        }
        span
    }

    fn span(&mut self) -> &mut Span {
        self.span.as_mut().expect(PRESENT)
    }

    /// Returns the start time plus the elapsed monotonic time, so a system clock change cannot make
    /// the span end before it started.
    fn now(&self) -> SystemTime {
        self.span.as_ref().expect(PRESENT).start_time + self.started.elapsed()
    }

    /// Takes the span and sets its end time. Returns `None` if it has already ended.
    fn close(&mut self) -> Option<Span> {
        let end_time = self.span.is_some().then(|| self.now());
        let span = self.span.take()?;
        Some(Span { end_time, ..span })
    }
}

/// The `expect` message for accessing `ActiveSpan::span`.
const PRESENT: &str = "only `end` and `drop` take the span, and nothing comes after them";

impl Drop for ActiveSpan {
    fn drop(&mut self) {
        if let (Some(span), Some(pipeline)) = (self.close(), &self.pipeline) {
            pipeline.accept(span);
        }
    }
}
