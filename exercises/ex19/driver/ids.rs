//! Identifiers that the submission generates.

use ex19::{SpanId, TraceId};
use ex19_protocol::IdPair;
use runner::schedule::{self, Raced, Schedule};
use std::thread;

/// Calls `generate` `count` times on each of several threads, and returns all the IDs.
fn generate_on_threads(threads: u8, count: u16, generate: fn() -> String) -> Vec<String> {
    let generate_all = move || Vec::from_iter((0..count).map(|_| generate()));

    // The threads take turns, so that the result does not depend on the load.
    let mut ids = Vec::new();
    for _ in 0..threads {
        let worker = thread::spawn(generate_all);
        ids.extend(worker.join().expect("generating an identifier panicked"));
    }
    ids
}

pub(super) fn trace_ids(threads: u8, count: u16) -> Vec<String> {
    generate_on_threads(threads, count, || TraceId::generate().0)
}

pub(super) fn span_ids(threads: u8, count: u16) -> Vec<String> {
    generate_on_threads(threads, count, || SpanId::generate().0)
}

/// Generates `count` IDs of each kind, and returns whether the first ID of a kind comes again.
pub(super) fn first_ids_recur(count: u32) -> bool {
    let first_trace = TraceId::generate().0;
    let trace_recurs = (1..count).any(|_| TraceId::generate().0 == first_trace);

    let first_span = SpanId::generate().0;
    trace_recurs || (1..count).any(|_| SpanId::generate().0 == first_span)
}

/// Generates a trace ID and a span ID on each of two threads.
pub(super) fn race(schedule: Schedule) -> Raced<IdPair> {
    let generate = || IdPair {
        trace: TraceId::generate().0,
        span: SpanId::generate().0,
    };
    schedule::race(schedule, generate, generate)
}
