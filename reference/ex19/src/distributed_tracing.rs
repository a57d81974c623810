//! A small OpenTelemetry-style library: spans, layers, exporters and context propagation.
//!
//! # Overview
//!
//! A *span* is one timed operation. The spans of a request form a tree, the *trace* (Sigelman et
//! al., *Dapper*, 2010, section 2). OpenTelemetry separates the *API* that creates spans, the
//! *pipeline* that exports them, and the *context* sent with each call so that the next service can
//! continue the trace. Within a process the context is implicit: the currently entered span is the
//! parent of new spans.
//!
//! # Contract
//!
//! - [`info_span!`] and [`Tracer::start`] create a [`Span`]. [`Span::enter`] makes it current until
//!   its [`SpanGuard`] is dropped.
//! - The [`Layer`]s of a [`TracingSubscriber`] are notified when any span in the process starts or
//!   ends.
//! - A [`TracerProvider`] passes its tracers' ended spans to every [`SpanExporter`].
//!   [`setup_tracing`] builds a typical provider.
//! - [`TraceContextPropagator`] converts a [`SpanContext`] to and from headers.
//! - A [`Meter`] holds [`Counter`]s and [`Histogram`]s, which are independent of spans.
//!
//! # Invariants
//!
//! - Generated IDs are nonzero and unpredictable.
//! - Only the first call to `end` notifies the layers and exports the span.
//! - All spans of a trace inherit the root's sampling decision.
//! - An incoming `traceparent` is fully validated before any part of it is used.
//!
//! # Complexity
//!
//! Ending a span pushes it onto a locked queue. Spans are exported in batches without holding that
//! lock. A counter update is one atomic operation. A percentile sorts all recorded values, in
//! `O(n log n)`.
//!
//! # Common mistakes
//!
//! - Deriving IDs from the clock, which collides across threads and machines.
//! - Clearing the current span when a guard is dropped, instead of restoring the enclosing span.
//! - Writing `Span` instead of `$crate::Span` in a macro, which breaks it in other crates.
//! - Never calling the exporters, or exporting a span again when it is ended twice.
//! - Making a new sampling decision in each service, which produces incomplete traces.
//!
//! # Example
//!
//! ```
//! use ex19::{SpanContext, TraceContextPropagator, info_span, setup_tracing};
//! use std::collections::HashMap;
//!
//! let provider = setup_tracing("shop", "http://localhost:4317");
//! let mut order = provider.tracer("orders").start("order");
//! let guard = order.enter();
//! let mut payment = info_span!("pay");
//! assert_eq!(payment.parent_id, Some(order.span_id.clone()));
//!
//! // The caller injects the context into headers, and the called service extracts it.
//! let mut headers = HashMap::new();
//! TraceContextPropagator::new().inject(&SpanContext::from_span(&payment), &mut headers);
//! let caller = TraceContextPropagator::new().extract(&headers).expect("it was just written");
//! assert_eq!(caller.trace_id, order.trace_id);
//!
//! payment.end();
//! drop(guard);
//! order.end();
//! provider.force_flush();
//! ```

mod ids;
mod metrics;
mod propagation;
mod provider;
mod span;
mod trace;

pub use ids::{SpanId, TraceId};
pub use metrics::{Counter, Histogram, Meter};
pub use propagation::TraceContextPropagator;
pub use provider::{Tracer, TracerProvider, TracerProviderBuilder, setup_tracing};
pub use span::context::SpanContext;
pub use span::current::SpanGuard;
pub use span::exporters::{ExportError, JaegerExporter, OtlpExporter, SpanExporter};
pub use span::subscriber::{Layer, OpenTelemetryLayer, TracingSubscriber};
pub use span::{Span, SpanEvent, SpanStatus};
pub use trace::Trace;

#[doc(hidden)]
pub mod macros {
    //! Support code for [`info_span!`](crate::info_span), public only so that the macro can call
    //! it.

    use crate::Span;

    /// Starts a child of `parent`, which defaults to the current span. With neither, starts a new
    /// trace.
    #[must_use]
    pub fn span(name: &str, parent: Option<&Span>) -> Span {
        Span::below(name, parent)
    }
}

/// Starts a span. `info_span!("name")` uses the current span, if any, as the parent.
/// `info_span!("name", parent)` uses the given span.
#[macro_export]
macro_rules! info_span {
    ($name:expr) => {
        $crate::macros::span($name, None)
    };
    ($name:expr, $parent:expr) => {
        $crate::macros::span($name, Some(&$parent))
    };
}
