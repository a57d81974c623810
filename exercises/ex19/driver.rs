//! Executes protocol steps on the API of the exercise. It calls and reports, and judges nothing.
//!
//! What enters spans does so on a thread of its own: a span that stays current by mistake is forgotten with it, and troubles no other script.

mod bare;
mod exports;
mod headers;
mod ids;
mod kin;
mod layers;
mod meters;
mod spans;

use ex19::{Span, TracerProvider};
use ex19_protocol::{Context, News, Place, Record, Slot, Status, Telemetry, Times, Turn, name};
use std::collections::BTreeMap;
use std::panic::resume_unwind;
use std::sync::Arc;
use std::thread::ScopedJoinHandle;

/// What one script is about.
#[derive(Default)]
pub struct Driver {
    spans: BTreeMap<Slot, Span>,
    /// Spans whose slot another one took. What becomes of a span that is dropped without an end is left open, so none is before the script is over.
    kept: Vec<Span>,
    provider: Option<TracerProvider>,
    recorders: Vec<Arc<exports::Recorder>>,
    logs: Vec<Arc<layers::Log>>,
    old_logs: Vec<Arc<layers::Log>>,
    meters: meters::Meters,
}

impl Driver {
    fn keep(&mut self, s: Slot, span: Span) {
        self.kept.extend(self.spans.insert(s, span));
    }
}

/// Waits for threads. What one of them panicked with goes on here.
fn join_all(threads: Vec<ScopedJoinHandle<'_, ()>>) {
    for thread in threads {
        thread.join().unwrap_or_else(|panic| resume_unwind(panic));
    }
}

impl Telemetry for Driver {
    fn trace_ids(&mut self, threads: u8, count: u16) -> Vec<String> {
        ids::traces(threads, count)
    }

    fn span_ids(&mut self, threads: u8, count: u16) -> Vec<String> {
        ids::spans(threads, count)
    }

    fn make(&mut self, s: Slot) {
        let span = spans::made(&name(s));
        self.keep(s, span);
    }

    fn open(&mut self, s: Slot) {
        let span = kin::open(&name(s));
        self.keep(s, span);
    }

    fn given(&mut self, name: String, trace: String, parent: Option<String>) -> (String, String, Option<String>) {
        spans::given(&name, trace, parent)
    }

    fn set_attribute(&mut self, s: Slot, key: String, value: String) {
        if let Some(span) = self.spans.get_mut(&s) {
            span.set_attribute(&key, &value);
        }
    }

    fn add_event(&mut self, s: Slot, event: String) {
        if let Some(span) = self.spans.get_mut(&s) {
            span.add_event(&event);
        }
    }

    fn set_status(&mut self, s: Slot, to: Status) {
        if let Some(span) = self.spans.get_mut(&s) {
            span.set_status(spans::to_status(to));
        }
    }

    fn end(&mut self, s: Slot) {
        if let Some(span) = self.spans.get_mut(&s) {
            span.end();
        }
    }

    fn attributes(&mut self, s: Slot) -> Vec<(String, String)> {
        self.spans.get(&s).map(spans::attributes).unwrap_or_default()
    }

    fn events(&mut self, s: Slot) -> Vec<String> {
        self.spans.get(&s).map(spans::events).unwrap_or_default()
    }

    fn status_of(&mut self, s: Slot) -> Option<Status> {
        self.spans.get(&s).map(spans::status)
    }

    fn is_timed(&mut self, s: Slot) -> bool {
        self.spans.get(&s).is_some_and(|span| span.duration().is_some())
    }

    fn times(&mut self) -> Times {
        spans::times()
    }

    fn places(&mut self, turns: Vec<Turn>) -> Vec<Place> {
        kin::places(turns)
    }

    fn decisions(&mut self, turns: Vec<Turn>) -> Vec<(bool, Vec<String>)> {
        kin::decisions(turns)
    }

    fn unimported(&mut self) -> Vec<Place> {
        kin::unimported()
    }

    fn elsewhere(&mut self) -> bool {
        kin::elsewhere()
    }

    fn root(&mut self, spans: u8, orphan: Option<u8>) -> Option<u8> {
        spans::root(spans, orphan)
    }

    fn watch(&mut self, layers: u8) {
        let logs = layers::install(layers);
        self.old_logs = std::mem::replace(&mut self.logs, logs);
    }

    fn heard(&mut self, layer: Slot) -> Vec<News> {
        self.logs
            .get(usize::from(layer))
            .map(|log| log.read())
            .unwrap_or_default()
    }

    fn heard_before(&mut self) -> Vec<News> {
        self.old_logs.first().map(|log| log.read()).unwrap_or_default()
    }

    fn provide(&mut self, exporters: Vec<bool>) {
        exports::provide(self, &exporters);
    }

    fn start(&mut self, s: Slot) {
        let span = exports::provider(self).tracer("t").start(&name(s));
        self.keep(s, span);
    }

    fn receive(&mut self, s: Slot, sampled: bool) {
        let caller = kin::caller(sampled);
        let span = exports::provider(self)
            .tracer("t")
            .start_with_context(&name(s), &caller);
        self.keep(s, span);
    }

    fn exported(&mut self, exporter: Slot) -> Vec<String> {
        exports::provider(self).force_flush();
        let recorder = self.recorders.get(usize::from(exporter));
        recorder.map(|recorder| recorder.names()).unwrap_or_default()
    }

    fn shipped(&mut self, about: Record) -> Vec<(Record, bool)> {
        exports::shipped(about)
    }

    fn together(&mut self, threads: u8, spans: u8) -> Vec<String> {
        exports::together(threads, spans)
    }

    fn left_behind(&mut self, spans: u8, flushed: u8) -> Vec<String> {
        exports::left_behind(spans, flushed)
    }

    fn flush_meanwhile(&mut self) -> bool {
        exports::flush_meanwhile()
    }

    fn otlp(&mut self, spans: u8) -> bool {
        exports::otlp(spans)
    }

    fn jaeger(&mut self, spans: u8) -> bool {
        exports::jaeger(spans)
    }

    fn service(&mut self, service: String) -> Option<String> {
        exports::service(&service)
    }

    fn context(&mut self, trace: String, span: String) -> Context {
        headers::fresh(trace, span)
    }

    fn inject(&mut self, context: Context) -> (Option<String>, Vec<String>) {
        headers::inject(context)
    }

    fn extract(&mut self, traceparent: Option<String>, tracestate: Option<String>) -> Option<Context> {
        headers::extract(traceparent, tracestate)
    }

    fn reread(&mut self, context: Context) -> Option<Context> {
        headers::reread(context)
    }

    fn add(&mut self, meter: Slot, counter: Slot, value: i64) {
        self.meters.add(meter, counter, value);
    }

    fn count(&mut self, meter: Slot, counter: Slot) -> i64 {
        self.meters.count(meter, counter)
    }

    fn crowd(&mut self, threads: u8, each: u16) -> i64 {
        meters::crowd(threads, each)
    }

    fn record(&mut self, meter: Slot, histogram: Slot, value: i32) {
        self.meters.record(meter, histogram, f64::from(value));
    }

    fn record_nan(&mut self, meter: Slot, histogram: Slot) {
        self.meters.record(meter, histogram, f64::NAN);
    }

    fn values(&mut self, meter: Slot, histogram: Slot) -> Vec<f64> {
        self.meters.values(meter, histogram)
    }

    fn percentile(&mut self, meter: Slot, histogram: Slot, p: u8) -> Option<f64> {
        self.meters.percentile(meter, histogram, p)
    }
}
