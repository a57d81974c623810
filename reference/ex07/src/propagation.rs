//! Injection and extraction of trace contexts in messages.

use std::sync::Arc;

use crate::TraceContext;

/// Key-value storage for a context, such as HTTP headers. The implementation decides whether keys
/// are case-sensitive.
pub trait Carrier {
    /// The value of a header.
    fn get(&self, key: &str) -> Option<&str>;
    /// Sets a header, replacing any previous value.
    fn set(&mut self, key: &str, value: String);
    /// The names of all headers.
    fn keys(&self) -> Vec<&str>;
}

/// A format for propagating trace contexts.
pub trait Propagator: Send + Sync {
    /// Writes a context into a message.
    fn inject(&self, context: &TraceContext, carrier: &mut dyn Carrier);
    /// Reads a context from a message. Returns `None` if it is missing or invalid.
    fn extract(&self, carrier: &dyn Carrier) -> Option<TraceContext>;
}

/// Propagates contexts in the W3C `traceparent` and `tracestate` headers.
pub struct W3CTraceContextPropagator;

const TRACEPARENT: &str = "traceparent";
const TRACESTATE: &str = "tracestate";

impl Propagator for W3CTraceContextPropagator {
    fn inject(&self, context: &TraceContext, carrier: &mut dyn Carrier) {
        carrier.set(TRACEPARENT, context.to_traceparent());
        // Write an empty `tracestate` only to overwrite a stale one in the carrier.
        if !context.trace_state.is_empty() || carrier.get(TRACESTATE).is_some() {
            carrier.set(TRACESTATE, context.trace_state.clone());
        }
    }

    fn extract(&self, carrier: &dyn Carrier) -> Option<TraceContext> {
        let header = carrier.get(TRACEPARENT)?.trim_matches([' ', '\t']);
        let context = TraceContext::from_traceparent(header)?;
        let trace_state = carrier.get(TRACESTATE).map(str::to_owned);
        Some(TraceContext {
            trace_state: trace_state.unwrap_or_default(),
            ..context
        })
    }
}

/// Combines several propagators, for systems whose services use different formats.
pub struct CompositePropagator {
    propagators: Vec<Arc<dyn Propagator>>,
}

impl CompositePropagator {
    /// Combines `propagators`, listed from highest to lowest extraction priority.
    pub fn new(propagators: Vec<Arc<dyn Propagator>>) -> Self {
        Self { propagators }
    }
}

impl Propagator for CompositePropagator {
    /// Injects the context with every propagator.
    fn inject(&self, context: &TraceContext, carrier: &mut dyn Carrier) {
        for propagator in &self.propagators {
            propagator.inject(context, carrier);
        }
    }

    /// Returns the context from the first propagator that finds one.
    fn extract(&self, carrier: &dyn Carrier) -> Option<TraceContext> {
        self.propagators
            .iter()
            .find_map(|propagator| propagator.extract(carrier))
    }
}
