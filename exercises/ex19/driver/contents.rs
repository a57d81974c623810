//! Span contents as plain data, and traces as lists of spans.

use ex19::{Span, SpanId, SpanStatus, Trace, TraceId};
use ex19_protocol::{Attributes, CALLER_SPAN, CALLER_TRACE, Contents, KEYS, Origin, Status, Times};
use runner::sorting::sort;
use std::time::{Duration, Instant};

/// Creates a root span without a provider.
pub(super) fn root_span(name: &str) -> Span {
    Span::new(name, TraceId(CALLER_TRACE.to_owned()), None)
}

/// Calls `Span::new`, and returns the fields that keep its arguments.
pub(super) fn origin_of_new_span(name: &str, trace: String, parent: Option<String>) -> Origin {
    let span = Span::new(name, TraceId(trace), parent.map(SpanId));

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

pub(super) fn status(span: &Span) -> Status {
    match &span.status {
        SpanStatus::Unset => Status::Unset,
        SpanStatus::Ok => Status::Ok,
        SpanStatus::Error(message) => Status::Error(message.clone()),
    }
}

/// Returns the attributes that scripts set, sorted. The submission's own attributes are omitted.
pub(super) fn attributes(span: &Span) -> Attributes {
    let mut attributes = Attributes::new();
    for (key, value) in &span.attributes {
        let is_scripted = KEYS.contains(&key.as_str()) || key.starts_with("key-");
        if is_scripted {
            attributes.push((key.clone(), value.clone()));
        }
    }

    sort(&mut attributes);
    attributes
}

pub(super) fn events(span: &Span) -> Vec<String> {
    span.events.iter().map(|event| event.name.clone()).collect()
}

/// Returns the attributes, events and status of `span`.
pub(super) fn all(span: &Span) -> Contents {
    Contents {
        attributes: attributes(span),
        events: events(span),
        status: status(span),
    }
}

/// Returns the name and the IDs of `span` as a text, for comparison with a copy.
pub(super) fn name_and_ids(span: &Span) -> String {
    format!("{:?}", (&span.name, &span.trace_id, &span.span_id, &span.parent_id))
}

/// Returns the times of `span` and of its events as a text, for comparison with a copy.
pub(super) fn all_times(span: &Span) -> String {
    let event_times: Vec<Instant> = span.events.iter().map(|event| event.timestamp).collect();
    format!("{:?}", (span.start_time, span.end_time, event_times))
}

/// Creates a span, adds two events, and ends the span twice. Compares each time of the span with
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

    span.set_status(SpanStatus::Error("failed".to_owned()));
    let was_unended = span.end_time.is_none() && span.duration().is_none();

    let before_end = Instant::now();
    span.end();
    let ending = before_end..=Instant::now();
    let end: Option<Instant> = span.end_time;
    let duration: Option<Duration> = span.duration();

    span.end();
    let event_time = span.events.last().map(|event| event.timestamp);
    Times {
        start: creation.contains(&start),
        event: event_time.is_some_and(|time| second_event.contains(&time)),
        end: end.is_some_and(|time| ending.contains(&time)),
        duration: was_unended && duration == end.map(|end| end.duration_since(start)),
        once: span.end_time == end && span.duration() == duration && span.start_time == start,
    }
}

/// Builds a trace of `spans` numbered spans, of which only `orphan` has no parent. Returns the
/// number of the span that `root_span` finds.
pub(super) fn root(spans: u8, orphan: Option<u8>) -> Option<u8> {
    let mut trace = Trace::new();
    for number in 0..spans {
        let has_parent = Some(number) != orphan;
        let parent = has_parent.then(|| SpanId(CALLER_SPAN.to_owned()));
        let span = Span::new(&number.to_string(), trace.trace_id.clone(), parent);
        trace.spans.push(span);
    }
    trace.root_span()?.name.parse().ok()
}
