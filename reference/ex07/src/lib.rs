//! Distributed tracing: follows a request across services.
//!
//! # Overview
//!
//! A *span* records one operation's name, start time, end time and parent. The spans of one request
//! form a tree, called a *trace*. Each service sends its spans to a collector, which joins them by
//! ID. The design follows Sigelman et al. 2010, "Dapper, a Large-Scale Distributed Systems Tracing
//! Infrastructure", section 2:
//!
//! - IDs are random (128 bits for traces, 64 for spans), so services need no coordination.
//! - Each request carries its trace and span IDs in the W3C `traceparent` header, and vendor data
//!   in `tracestate`.
//! - Spans are buffered and exported in batches, separately from requests. To limit overhead, only
//!   *sampled* traces are recorded. The sampling decision is propagated with the context.
//!
//! # API
//!
//! - [`TraceContext`] holds a [`TraceId`] and a [`SpanId`]. [`TraceContext::to_traceparent`] and
//!   [`TraceContext::from_traceparent`] convert it to and from a header.
//! - A [`Propagator`] writes a context to a [`Carrier`] and reads it back.
//!   [`W3CTraceContextPropagator`] uses the standard format; [`CompositePropagator`] combines
//!   several formats. [`Baggage`] holds application data.
//! - [`Tracer::span`] returns a [`SpanBuilder`]. Its [`start`](SpanBuilder::start) method returns
//!   an [`ActiveSpan`], which ends the [`Span`] when dropped.
//! - A [`Sampler`] selects the spans to record, and a [`SpanExporter`] receives them after they
//!   end. [`StdoutExporter`] prints them; [`JaegerExporter`] sends them to a collector.
//!
//! # Invariants
//!
//! - Generated IDs are never zero, which the standard defines as invalid.
//! - All spans of a trace share its ID, and all except the root have a parent.
//! - A span ends once and is exported at most once. When [`Tracer::flush`] returns, the exporter
//!   has received all sampled spans that ended before the call.
//! - An incoming `traceparent` is fully validated before use.
//!
//! # Complexity
//!
//! Starting and ending a span take constant time, with one short lock to buffer it. Exporting `n`
//! spans takes `O(n)` and does not hold the buffer lock. Parsing `traceparent` does not allocate.
//!
//! # Common mistakes
//!
//! - Parsing hex with only `from_str_radix`, which also accepts `+1` and uppercase.
//! - Slicing a header by byte index without checking for ASCII: a multi-byte character causes a
//!   panic.
//! - Rejecting unknown header versions, although they start with the same fields.
//! - Discarding the whole context when only `tracestate` is malformed.
//! - Sampling each span at random instead of by trace ID, which gives incomplete traces.
//! - Exporting in both `end` and `drop`, or not exporting during a panic.
//!
//! # Example
//!
//! ```
//! use ex07::*;
//! use std::sync::Arc;
//!
//! let tracer = Tracer::new("shop", Arc::new(AlwaysOnSampler), Arc::new(StdoutExporter));
//! let mut order = tracer.span("order").with_kind(SpanKind::Server).start();
//! order.set_attribute("items", AttributeValue::Int(3));
//!
//! // The shop sends this header, and the payment service parses it to continue the trace.
//! let header = order.context().to_traceparent();
//! let caller = TraceContext::from_traceparent(&header).expect("it was just written");
//! let payment = tracer.span_with_parent("pay", &caller).start();
//! assert_eq!(payment.context().trace_id, order.context().trace_id);
//! assert_eq!(payment.context().parent_span_id, Some(order.context().span_id));
//!
//! drop(payment);
//! let order = order.end();
//! assert!(order.end_time.is_some());
//! tracer.flush();
//! ```

mod active;
mod baggage;
mod builder;
mod context;
mod export;
mod id;
mod jaeger;
mod otlp;
mod pipeline;
mod propagation;
mod random;
mod sampling;
mod span;
mod tracer;

pub use active::ActiveSpan;
pub use baggage::Baggage;
pub use builder::SpanBuilder;
pub use context::{TraceContext, TraceFlags};
pub use export::{ExportError, SpanExporter, StdoutExporter};
pub use id::{SpanId, TraceId};
pub use jaeger::JaegerExporter;
pub use propagation::{Carrier, CompositePropagator, Propagator, W3CTraceContextPropagator};
pub use sampling::{AlwaysOffSampler, AlwaysOnSampler, RatioSampler, Sampler};
pub use span::{AttributeValue, Severity, Span, SpanEvent, SpanKind, SpanLink, SpanStatus};
pub use tracer::Tracer;
