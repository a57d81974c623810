//! Carriers and propagators.

use ex07::{Carrier, CompositePropagator, Propagator, TraceContext, W3CTraceContextPropagator};
use ex07_protocol::PropagatorKind;
use runner::collections::VecMap;
use std::sync::Arc;

/// Headers by name. As in HTTP, the case of a name does not matter.
#[derive(Debug, Default)]
pub(super) struct Headers(VecMap<String, String>);

impl Headers {
    pub(super) fn put(&mut self, key: &str, value: String) {
        self.0.insert(key.to_ascii_lowercase(), value);
    }

    /// Returns the value of a header.
    pub(super) fn find(&self, key: &str) -> Option<String> {
        self.0.get(&key.to_ascii_lowercase()).cloned()
    }
}

impl Carrier for Headers {
    fn get(&self, key: &str) -> Option<&str> {
        self.0.get(&key.to_ascii_lowercase()).map(String::as_str)
    }

    fn set(&mut self, key: &str, value: String) {
        self.put(key, value);
    }

    fn keys(&self) -> Vec<&str> {
        self.0.keys().map(String::as_str).collect()
    }
}

/// A custom propagator that puts the `traceparent` value in a header with another name.
struct CustomPropagator {
    header: String,
}

impl Propagator for CustomPropagator {
    fn inject(&self, context: &TraceContext, carrier: &mut dyn Carrier) {
        carrier.set(&self.header, context.to_traceparent());
    }

    fn extract(&self, carrier: &dyn Carrier) -> Option<TraceContext> {
        carrier.get(&self.header).and_then(TraceContext::from_traceparent)
    }
}

/// Creates the submission's composite of these propagators.
fn composite(kinds: &[PropagatorKind]) -> CompositePropagator {
    let mut propagators: Vec<Arc<dyn Propagator>> = Vec::new();
    for kind in kinds {
        match kind {
            PropagatorKind::W3C => propagators.push(Arc::new(W3CTraceContextPropagator)),
            PropagatorKind::Custom(_) => propagators.push(Arc::new(CustomPropagator { header: kind.header() })),
        }
    }
    CompositePropagator::new(propagators)
}

/// Returns the members of a `tracestate` that are not empty, without surrounding whitespace.
pub(super) fn members(list: &str) -> Vec<String> {
    let members = list.split(',').map(|member| member.trim_matches([' ', '\t']));
    members.filter(|member| !member.is_empty()).map(str::to_owned).collect()
}

pub(super) fn inject(context: &TraceContext, headers: &mut Headers) {
    W3CTraceContextPropagator.inject(context, headers);
}

pub(super) fn extract(headers: &Headers) -> Option<TraceContext> {
    W3CTraceContextPropagator.extract(headers)
}

pub(super) fn composite_inject(kinds: &[PropagatorKind], context: &TraceContext, headers: &mut Headers) {
    composite(kinds).inject(context, headers);
}

pub(super) fn composite_extract(kinds: &[PropagatorKind], headers: &Headers) -> Option<TraceContext> {
    composite(kinds).extract(headers)
}
