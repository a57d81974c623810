//! Converts the contents of spans between the protocol's types and the submission's types.

use std::collections::{HashMap, HashSet};

use ex07::{AttributeValue, Span, SpanKind, SpanStatus};
use ex07_protocol::{Attributes, Event, Kind, Remote, Status, Value};
use runner::collections::to_btree_map;
use runner::sorting::sort_by_key;

use super::contexts;

pub(super) fn to_kind(kind: Kind) -> SpanKind {
    match kind {
        Kind::Internal => SpanKind::Internal,
        Kind::Server => SpanKind::Server,
        Kind::Client => SpanKind::Client,
        Kind::Producer => SpanKind::Producer,
        Kind::Consumer => SpanKind::Consumer,
    }
}

pub(super) fn to_value(value: Value) -> AttributeValue {
    match value {
        Value::String(text) => AttributeValue::String(text),
        Value::Int(number) => AttributeValue::Int(number),
        Value::Float(number) => AttributeValue::Float(number),
        Value::Bool(flag) => AttributeValue::Bool(flag),
        Value::StringArray(texts) => AttributeValue::StringArray(texts),
        Value::IntArray(numbers) => AttributeValue::IntArray(numbers),
    }
}

#[allow(unreachable_patterns, reason = "a submission may add variants")]
pub(super) fn from_value(value: &AttributeValue) -> Option<Value> {
    match value {
        AttributeValue::String(text) => Some(Value::String(text.clone())),
        AttributeValue::Int(number) => Some(Value::Int(*number)),
        AttributeValue::Float(number) => Some(Value::Float(*number)),
        AttributeValue::Bool(flag) => Some(Value::Bool(*flag)),
        AttributeValue::StringArray(texts) => Some(Value::StringArray(texts.clone())),
        AttributeValue::IntArray(numbers) => Some(Value::IntArray(numbers.clone())),
        _ => None,
    }
}

pub(super) fn to_attributes(attributes: Attributes) -> HashMap<String, AttributeValue> {
    let mut converted = HashMap::new();
    for (key, value) in attributes {
        converted.insert(key, to_value(value));
    }
    converted
}

/// Returns the attributes that have one of `keys`. A submission may add other attributes.
pub(super) fn from_attributes(attributes: &HashMap<String, AttributeValue>, keys: &HashSet<String>) -> Attributes {
    let mut converted = Vec::new();
    for (key, value) in attributes {
        let is_from_script = keys.contains(key);
        if is_from_script && let Some(value) = from_value(value) {
            converted.push((key.clone(), value));
        }
    }
    to_btree_map(converted)
}

pub(super) fn to_status(status: Status) -> SpanStatus {
    match status {
        Status::Unset => SpanStatus::Unset,
        Status::Ok => SpanStatus::Ok,
        Status::Error(message) => SpanStatus::Error { message },
    }
}

#[allow(unreachable_patterns, reason = "a submission may add variants")]
pub(super) fn status_of(span: &Span) -> Option<Status> {
    match &span.status {
        SpanStatus::Unset => Some(Status::Unset),
        SpanStatus::Ok => Some(Status::Ok),
        SpanStatus::Error { message } => Some(Status::Error(message.clone())),
        _ => None,
    }
}

#[allow(unreachable_patterns, reason = "a submission may add variants")]
pub(super) fn kind_of(span: &Span) -> Option<Kind> {
    match span.kind {
        SpanKind::Internal => Some(Kind::Internal),
        SpanKind::Server => Some(Kind::Server),
        SpanKind::Client => Some(Kind::Client),
        SpanKind::Producer => Some(Kind::Producer),
        SpanKind::Consumer => Some(Kind::Consumer),
        _ => None,
    }
}

/// Returns the name of each event of a span, and its attributes that have one of `keys`.
pub(super) fn events_of(span: &Span, keys: &HashSet<String>) -> Vec<Event> {
    let mut events = Vec::new();
    for event in &span.events {
        events.push(Event {
            name: event.name.clone(),
            attributes: from_attributes(&event.attributes, keys),
        });
    }
    events
}

/// Returns the context and the `trace_state` of each link of a span, sorted by IDs.
pub(super) fn links_of(span: &Span) -> Vec<(Remote, String)> {
    let mut links = Vec::new();
    for link in &span.links {
        links.push((contexts::remote(&link.context), link.context.trace_state.clone()));
    }
    sort_by_key(&mut links, |(remote, _)| (remote.span.clone(), remote.trace.clone()));
    links
}
