//! Generates IDs, and converts contexts to and from plain data.

use std::collections::HashSet;
use std::thread;

use ex07::{SpanId, TraceContext, TraceFlags, TraceId};
use ex07_protocol::{FIXED_PARENT, FixedContext, Ids, Remote};
use runner::schedule::{self, Raced, Schedule};

/// Formats a trace ID without the submission's `to_hex`.
pub(super) fn trace_text(id: &TraceId) -> String {
    format!("{:032x}", id.0)
}

/// Formats a span ID without the submission's `to_hex`.
pub(super) fn span_text(id: &SpanId) -> String {
    format!("{:016x}", id.0)
}

/// Calls `generate` `count` times on each of several threads, and returns all results.
pub(super) fn generate_on_threads<T: Send + 'static>(threads: u16, count: u16, generate: fn() -> T) -> Vec<T> {
    let work = move || -> Vec<T> { (0..count).map(|_| generate()).collect() };

    // The threads take turns, so that the result does not depend on the load.
    let mut ids = Vec::new();
    for _ in 0..threads {
        let worker = thread::spawn(work);
        ids.extend(worker.join().expect("generating an ID panicked"));
    }
    ids
}

/// Generates `count` IDs of each kind, and counts the IDs that repeat an earlier ID.
pub(super) fn count_repeated_ids(count: u32) -> usize {
    let distinct_traces: HashSet<u128> = (0..count).map(|_| TraceId::generate().0).collect();
    let distinct_spans: HashSet<u64> = (0..count).map(|_| SpanId::generate().0).collect();

    let generated = 2 * count as usize;
    generated - distinct_traces.len() - distinct_spans.len()
}

/// Generates a trace ID and a span ID on each of two threads.
pub(super) fn race_ids(schedule: Schedule) -> Raced<Ids> {
    let generate = || Ids {
        trace: trace_text(&TraceId::generate()),
        span: span_text(&SpanId::generate()),
        parent: None,
    };
    schedule::race(schedule, generate, generate)
}

/// Creates the submission's context with these fields.
pub(super) fn with_fields(fields: FixedContext) -> TraceContext {
    // A struct literal would not compile if the submission has added a field.
    let mut context = TraceContext::new_root();
    context.trace_id = TraceId(fields.trace.id());
    context.span_id = SpanId(fields.span.max(1));
    context.parent_span_id = fields.has_parent.then_some(SpanId(FIXED_PARENT));
    context.flags = TraceFlags::with_sampled(fields.sampled);
    context.trace_state = String::new();
    context
}

/// Returns the three IDs of a context, in hexadecimal.
pub(super) fn ids(context: &TraceContext) -> Ids {
    Ids {
        trace: trace_text(&context.trace_id),
        span: span_text(&context.span_id),
        parent: context.parent_span_id.as_ref().map(span_text),
    }
}

/// Returns the part of a context that a `traceparent` header carries.
pub(super) fn remote(context: &TraceContext) -> Remote {
    Remote {
        trace: trace_text(&context.trace_id),
        span: span_text(&context.span_id),
        sampled: context.flags.is_sampled(),
    }
}

/// Parses a `traceparent` header with the submission's parser.
pub(super) fn parse(header: &str) -> Option<Remote> {
    let context = TraceContext::from_traceparent(header)?;
    Some(remote(&context))
}
