//! Exporters, and tracers that several threads share.

use super::recorder::Recorder;
use super::{Driver, sampling};
use ex07::{
    ActiveSpan, AlwaysOnSampler, AttributeValue, JaegerExporter, Span, SpanBuilder, SpanExporter, StdoutExporter,
    Tracer,
};
use ex07_protocol::{ExportCall, name};
use runner::schedule::{self, Raced, Schedule};
use std::sync::Arc;

/// An outage ends early when its failed batches add up to this many spans. Retrying the whole queue
/// whenever a span ends is correct, but takes quadratic time.
const MAX_REFUSED: usize = 1_000_000;

pub(super) fn flush(driver: &mut Driver) {
    sampling::tracer(driver).flush();
}

/// A tracer that samples everything, and its exporter.
fn recording() -> (Tracer, Arc<Recorder>) {
    let recorder = Arc::new(Recorder::default());
    let tracer = Tracer::new("service", Arc::new(AlwaysOnSampler), recorder.clone());
    (tracer, recorder)
}

pub(super) fn count_exports(spans: u16) -> u32 {
    let (tracer, recorder) = recording();
    let round = |_| {
        let before = recorder.calls();
        drop_and_flush(&tracer, spans);
        recorder.calls() - before
    };
    (0..3).map(round).max().unwrap_or_default()
}

fn drop_and_flush(tracer: &Tracer, spans: u16) {
    for n in 0..spans {
        drop(tracer.span(n.to_string()).start());
    }
    tracer.flush();
}

pub(super) fn export_burst(spans: u16) -> (usize, usize) {
    let (tracer, recorder) = recording();
    drop_and_flush(&tracer, spans);
    let mut names = recorder.names();
    let exported = names.len();
    names.dedup();
    (exported, names.len())
}

pub(super) fn export_after_outage(spans: u16, flushes: u8) -> usize {
    let (tracer, recorder) = recording();
    recorder.set_working(false);
    for _ in 0..flushes {
        for n in (0..spans).take_while(|_| recorder.refused() < MAX_REFUSED) {
            drop(tracer.span(n.to_string()).start());
        }
        tracer.flush();
    }
    recorder.set_working(true);
    drop(tracer.span("later").start());
    tracer.flush();
    recorder.names().iter().filter(|name| *name == "later").count()
}

pub(super) fn export_active_spans(traces: u16, depth: u16) -> usize {
    let (tracer, recorder) = recording();
    let mut active: Vec<ActiveSpan> = (0..traces).map(|_| tracer.span("root").start()).collect();
    for parent in 0..usize::from(traces) * usize::from(depth.saturating_sub(1)) {
        let context = active[parent].context().clone();
        active.push(tracer.span_with_parent("child", &context).start());
    }

    // Children end before their parents.
    active.into_iter().rev().for_each(drop);
    tracer.flush();
    recorder.spans().len()
}

pub(super) fn export_attributes(count: u16) -> usize {
    let (tracer, recorder) = recording();
    let mut span = tracer.span("any").start();
    for n in 0..count {
        span.set_attribute(format!("key-{n}"), AttributeValue::Int(n.into()));
    }
    drop(span);
    tracer.flush();

    let exported = recorder.spans().pop();
    exported.map_or(0, |span| {
        span.attributes.keys().filter(|key| key.starts_with("key-")).count()
    })
}

pub(super) fn two_tracers() -> [Vec<String>; 2] {
    let both = [recording(), recording()];
    drop(both[0].0.span("a").start());
    drop(both[1].0.span("b").start());
    both.each_ref().map(|(tracer, recorder)| {
        tracer.flush();
        recorder.names()
    })
}

fn some_span() -> Span {
    let mut span = SpanBuilder::new(format!("a \"b\"\n.{}", "é".repeat(200))).start();
    span.add_event("event");
    span.set_error("no");
    span.end()
}

pub(super) fn print_span() -> bool {
    StdoutExporter.export(vec![some_span()]).is_ok() && StdoutExporter.export(Vec::new()).is_ok()
}

pub(super) fn send_span(endpoint: &str) {
    let _ = JaegerExporter::new(endpoint).export(vec![some_span()]);
}

pub(super) fn race(driver: &mut Driver, a: ExportCall, b: ExportCall, schedule: Schedule) -> Raced<Vec<String>> {
    let recorder = Arc::clone(&driver.recorder);
    let tracer = sampling::tracer(driver);
    let perform = |call| {
        if let ExportCall::Finish(s) | ExportCall::FinishAndFlush(s) = call {
            drop(tracer.span(name(s)).start());
        }
        if matches!(call, ExportCall::Finish(_)) {
            return Vec::new();
        }
        tracer.flush();
        recorder.names()
    };
    schedule::race(schedule, || perform(a), || perform(b))
}
