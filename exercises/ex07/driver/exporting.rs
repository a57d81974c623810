//! Sends spans to the built-in exporters, and through tracers that export to a [`Recorder`].

use std::sync::Arc;

use ex07::{
    ActiveSpan, AlwaysOnSampler, AttributeValue, JaegerExporter, Span, SpanBuilder, SpanExporter, StdoutExporter,
    Tracer,
};
use ex07_protocol::{ExportCall, Tally, name};
use runner::schedule::{self, Raced, Schedule};

use super::recorder::Recorder;
use super::{Driver, slots};

/// Returns a tracer that samples everything, and its exporter.
pub(super) fn recording_tracer() -> (Tracer, Arc<Recorder>) {
    let recorder = Arc::new(Recorder::default());
    let tracer = Tracer::new("service", Arc::new(AlwaysOnSampler), recorder.clone());
    (tracer, recorder)
}

/// Starts and drops `count` spans with distinct names.
pub(super) fn drop_spans(tracer: &Tracer, count: u16) {
    for number in 0..count {
        drop(tracer.span(number.to_string()).start());
    }
}

/// Drops `spans` spans and flushes, in several rounds. Returns the most calls of `export` in a
/// round.
pub(super) fn count_exports(spans: u16) -> u32 {
    const ROUNDS: usize = 3;

    let (tracer, recorder) = recording_tracer();
    let mut most_calls = 0;
    for _ in 0..ROUNDS {
        let calls_before = recorder.calls();
        drop_spans(&tracer, spans);
        tracer.flush();
        most_calls = most_calls.max(recorder.calls() - calls_before);
    }
    most_calls
}

/// Drops `spans` spans, flushes, and counts the lost and duplicated spans.
pub(super) fn export_many(spans: u16) -> Tally {
    let (tracer, recorder) = recording_tracer();
    drop_spans(&tracer, spans);
    tracer.flush();
    recorder.tally(spans.into())
}

/// Starts `traces` chains of `depth` nested spans, and only then drops them. Returns the number of
/// exported spans.
pub(super) fn export_active_spans(traces: u16, depth: u16) -> usize {
    let (tracer, recorder) = recording_tracer();

    let mut active: Vec<ActiveSpan> = Vec::new();
    for _ in 0..traces {
        let mut innermost = tracer.span("root").start();
        for _ in 1..depth {
            let parent = innermost.context().clone();
            active.push(innermost);
            innermost = tracer.span_with_parent("child", &parent).start();
        }
        active.push(innermost);
    }

    // Children end before their parents.
    while let Some(span) = active.pop() {
        drop(span);
    }
    tracer.flush();
    recorder.spans().len()
}

/// Gives a span `count` attributes, and returns how many of them reach the exporter.
pub(super) fn export_attributes(count: u16) -> usize {
    let (tracer, recorder) = recording_tracer();
    let mut span = tracer.span("any").start();
    for number in 0..count {
        span.set_attribute(format!("key-{number}"), AttributeValue::Int(number.into()));
    }
    drop(span);
    tracer.flush();

    let Some(exported) = recorder.spans().pop() else {
        return 0;
    };
    exported.attributes.keys().filter(|key| key.starts_with("key-")).count()
}

/// Drops a span of each of two tracers, and returns the names that each tracer exports.
pub(super) fn two_tracers() -> [Vec<String>; 2] {
    let (tracer_a, recorder_a) = recording_tracer();
    let (tracer_b, recorder_b) = recording_tracer();

    drop(tracer_a.span("a").start());
    drop(tracer_b.span("b").start());
    tracer_a.flush();
    let names_a = recorder_a.names();
    tracer_b.flush();

    [names_a, recorder_b.names()]
}

/// Returns a failed span with an event, whose long name needs escaping.
fn awkward_span() -> Span {
    let name = format!("a \"b\"\n.{}", "é".repeat(200));
    let mut span = SpanBuilder::new(name).start();
    span.add_event("event");
    span.set_error("no");
    span.end()
}

/// Returns whether `StdoutExporter` accepts a span, and also an empty batch.
pub(super) fn print_span() -> bool {
    StdoutExporter.export(vec![awkward_span()]).is_ok() && StdoutExporter.export(Vec::new()).is_ok()
}

/// Passes a span to a `JaegerExporter`. The statement allows any result.
pub(super) fn send_span(endpoint: &str) {
    let _ = JaegerExporter::new(endpoint).export(vec![awkward_span()]);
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
            drop(tracer.span(name(span)).start());
        }
        if !call.flushes() {
            return Vec::new();
        }
        tracer.flush();
        recorder.names()
    };
    schedule::race(schedule, || perform(first), || perform(second))
}
