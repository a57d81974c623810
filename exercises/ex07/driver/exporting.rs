//! Sends spans through tracers that export to a [`Recorder`].

use std::panic::resume_unwind;
use std::sync::Arc;
use std::thread;

use ex07::Tracer;
use ex07_protocol::{ExportCall, Family, Slot, Tally, name};
use runner::schedule::{self, Raced, Schedule};

use super::recorder::Recorder;
use super::sampling::SamplesAll;
use super::{Driver, contexts, slots};

/// Returns a tracer that samples everything, and its exporter.
pub(super) fn recording_tracer() -> (Tracer, Arc<Recorder>) {
    let recorder = Arc::new(Recorder::default());
    let tracer = Tracer::new("service", Arc::new(SamplesAll), recorder.clone());
    (tracer, recorder)
}

/// Starts and drops `count` spans with distinct names.
pub(super) fn drop_spans(tracer: &Tracer, count: u16) {
    for number in 0..count {
        drop(tracer.span(number.to_string()).start());
    }
}

/// Drops `spans` spans and flushes, in several rounds. Returns the fewest calls of `export` in a
/// round.
pub(super) fn count_exports(spans: u16) -> u32 {
    const ROUNDS: usize = 3;

    let (tracer, recorder) = recording_tracer();
    let mut fewest_calls = u32::MAX;
    for _ in 0..ROUNDS {
        let calls_before = recorder.calls();
        drop_spans(&tracer, spans);
        tracer.flush();
        fewest_calls = fewest_calls.min(recorder.calls() - calls_before);
    }
    fewest_calls
}

/// Drops `spans` spans, flushes, and counts the lost and duplicated spans.
pub(super) fn export_many(spans: u16) -> Tally {
    let (tracer, recorder) = recording_tracer();
    drop_spans(&tracer, spans);
    tracer.flush();
    recorder.tally(spans.into())
}

/// Drops a span on each of `threads` threads in turn, flushes, and counts the lost and duplicated
/// spans.
pub(super) fn export_from_threads(threads: u16) -> Tally {
    let (tracer, recorder) = recording_tracer();
    for number in 0..threads {
        let drop_span = || drop(tracer.span(number.to_string()).start());
        let outcome = thread::scope(|scope| scope.spawn(drop_span).join());
        outcome.unwrap_or_else(|panic| resume_unwind(panic));
    }
    tracer.flush();
    recorder.tally(threads.into())
}

/// Starts a root and its `descendants`, drops the spans from the last to the first, and flushes.
pub(super) fn open_spans(descendants: u16, is_chain: bool) -> Family {
    let (tracer, recorder) = recording_tracer();
    let mut active = vec![tracer.span("root").start()];
    for previous in 0..usize::from(descendants) {
        let parent = if is_chain { previous } else { 0 };
        let span = tracer.span_with_parent("descendant", active[parent].context()).start();
        active.push(span);
    }

    let mut started = Vec::new();
    for span in &active {
        started.push(contexts::ids(span.context()));
    }
    while let Some(span) = active.pop() {
        drop(span);
    }
    tracer.flush();

    let mut exported = Vec::new();
    for span in recorder.spans().iter() {
        exported.push(contexts::ids(&span.context));
    }
    Family { started, exported }
}

/// Starts and drops a span of `slot`.
fn drop_span_of(slot: Slot, tracer: &Tracer, recorder: &Recorder) {
    let active = tracer.span(name(slot)).start();
    recorder.note_start(slot, &active);
}

/// Drops a span of each of two tracers, and returns the names that each tracer exports.
pub(super) fn two_tracers() -> [Vec<String>; 2] {
    let (tracer_a, recorder_a) = recording_tracer();
    let (tracer_b, recorder_b) = recording_tracer();

    drop_span_of(0, &tracer_a, &recorder_a);
    drop_span_of(1, &tracer_b, &recorder_b);
    tracer_a.flush();
    let names_a = recorder_a.given_names();
    tracer_b.flush();

    [names_a, recorder_b.given_names()]
}

/// Makes two calls on the script's tracer, on two threads. A thread that flushes returns the names
/// exported by then.
pub(super) fn race(
    driver: &mut Driver,
    first: ExportCall,
    second: ExportCall,
    schedule: Schedule,
) -> Raced<Vec<String>> {
    let recorder = Arc::clone(&driver.recorder);
    let tracer = slots::tracer(driver);

    let perform = |call: ExportCall| {
        if let Some(span) = call.dropped_span() {
            drop_span_of(span, tracer, &recorder);
        }
        if !call.flushes() {
            return Vec::new();
        }
        tracer.flush();
        recorder.given_names()
    };
    schedule::race(schedule, || perform(first), || perform(second))
}
