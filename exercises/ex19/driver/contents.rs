//! Span contents as plain data, and traces as lists of spans.

use ex19::{Span, SpanId, SpanStatus, Trace, TraceId};
use ex19_protocol::{Attributes, CALLER_SPAN, CALLER_TRACE, Origin, Status, Times};
use runner::sorting::sort;
use std::time::{Duration, Instant};

/// Creates a root span without a provider.
fn root_span(name: &str) -> Span {
    Span::new(name, TraceId(CALLER_TRACE.to_owned()), None)
}

/// Calls `Span::new`, and returns the fields that keep its arguments.
pub(super) fn origin_of_new_span(name: &str, trace: String, parent: Option<String>) -> Origin {
    origin(&Span::new(name, TraceId(trace), parent.map(SpanId)))
}

/// Returns the name, the trace and the parent of `span`.
pub(super) fn origin(span: &Span) -> Origin {
    // The fields are cloned, because nothing can be moved out of a span that implements `Drop`.
    Origin {
        name: span.name.clone(),
        trace: span.trace_id.0.clone(),
        parent: span.parent_id.as_ref().map(|id| id.0.clone()),
    }
}

pub(super) fn to_span_status(status: Status) -> SpanStatus {
    match status {
        Status::Unset => SpanStatus::Unset,
        Status::Ok => SpanStatus::Ok,
        Status::Error(message) => SpanStatus::Error(message),
    }
}

#[allow(unreachable_patterns, reason = "a submission may add variants")]
pub(super) fn status(span: &Span) -> Status {
    match &span.status {
        SpanStatus::Unset => Status::Unset,
        SpanStatus::Ok => Status::Ok,
        SpanStatus::Error(message) => Status::Error(message.clone()),
        _ => Status::Error("an unknown variant".to_owned()),
    }
}

/// Returns the attributes of `span`, sorted.
pub(super) fn attributes(span: &Span) -> Attributes {
    let mut attributes = Attributes::new();
    for (key, value) in &span.attributes {
        attributes.push((key.clone(), value.clone()));
    }

    sort(&mut attributes);
    attributes
}

pub(super) fn events(span: &Span) -> Vec<String> {
    span.events.iter().map(|event| event.name.clone()).collect()
}

/// Creates a span, adds two events, and ends the span. Compares each time of the span with
/// readings of the clock before and after the call that sets the time.
pub(super) fn times() -> Times {
    let before_creation = Instant::now();
    let mut span = root_span("any");
    let creation = before_creation..=Instant::now();
    let start: Instant = span.start_time;

    span.add_event("event");
    let before_event = Instant::now();
    span.add_event("event");
    let second_event = before_event..=Instant::now();

    let was_unended = span.end_time.is_none() && span.duration().is_none();

    let before_end = Instant::now();
    span.end();
    let ending = before_end..=Instant::now();
    let end: Option<Instant> = span.end_time;
    let duration: Option<Duration> = span.duration();

    let event_time = span.events.last().map(|event| event.timestamp);
    Times {
        start: creation.contains(&start),
        event: event_time.is_some_and(|time| second_event.contains(&time)),
        end: end.is_some_and(|time| ending.contains(&time)),
        duration: was_unended && duration == end.map(|end| end.duration_since(start)),
    }
}

/// Builds a trace of `spans` numbered spans, of which only `orphan` has no parent. Returns the
/// number of the span that `root_span` finds.
pub(super) fn root(spans: u16, orphan: Option<u16>) -> Option<u16> {
    let mut trace = Trace::new();
    for number in 0..spans {
        let has_parent = Some(number) != orphan;
        let parent = has_parent.then(|| SpanId(CALLER_SPAN.to_owned()));
        let span = Span::new(&number.to_string(), trace.trace_id.clone(), parent);
        trace.spans.push(span);
    }
    trace.root_span()?.name.parse().ok()
}
