//! Executes protocol steps on the API of the exercise.
//!
//! Steps that enter spans run on their own thread, so that a span that wrongly stays current cannot
//! affect later scripts.

mod exports;
mod headers;
mod ids;
mod layers;
mod meters;
mod no_imports;
mod parents;
mod spans;

use ex19::{Span, TracerProvider};
use ex19_protocol::{
    Context, ExportCall, Inherited, LayerCall, Lineage, Operation, Record, Slot, Status, Telemetry, Times, name,
};
use runner::collections::VecMap;
use runner::schedule::{Raced, Schedule};
use std::any::Any;
use std::panic::resume_unwind;
use std::sync::Arc;
use std::thread::ScopedJoinHandle;

/// The state of one script.
#[derive(Default)]
pub struct Driver {
    spans: VecMap<Slot, Span>,
    /// Replaced spans. They stay alive because dropping an unended span is unspecified.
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

/// Joins threads and propagates their panics.
fn join_all(threads: Vec<ScopedJoinHandle<'_, ()>>) {
    for thread in threads {
        thread.join().unwrap_or_else(|panic| resume_unwind(panic));
    }
}

fn on_new_thread<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    // Without their types, all callers share the code that starts a thread.
    let work: Box<dyn FnOnce() -> Box<dyn Any + Send> + Send> = Box::new(|| Box::new(work()));
    let output = std::thread::spawn(work)
        .join()
        .unwrap_or_else(|panic| resume_unwind(panic));
    *output.downcast().expect("the thread has boxed a `T`")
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
        let span = parents::open(&name(s));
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

    fn lineages(&mut self, operations: Vec<Operation>) -> Vec<Lineage> {
        parents::lineages(operations)
    }

    fn decisions(&mut self, operations: Vec<Operation>) -> Vec<Inherited> {
        parents::decisions(operations)
    }

    fn unimported(&mut self) -> Vec<Lineage> {
        parents::unimported()
    }

    fn elsewhere(&mut self) -> bool {
        parents::elsewhere()
    }

    fn count_nested(&mut self, depth: u16) -> usize {
        parents::count_nested(depth)
    }

    fn root(&mut self, spans: u8, orphan: Option<u8>) -> Option<u8> {
        spans::root(spans, orphan)
    }

    fn watch(&mut self, layers: u8) {
        let logs = layers::install(layers);
        self.old_logs = std::mem::replace(&mut self.logs, logs);
    }

    fn layer_calls(&mut self, layer: Slot) -> Vec<LayerCall> {
        self.logs
            .get(usize::from(layer))
            .map(|log| log.read())
            .unwrap_or_default()
    }

    fn old_layer_calls(&mut self) -> Vec<LayerCall> {
        self.old_logs.first().map(|log| log.read()).unwrap_or_default()
    }

    fn provide(&mut self, exporters: Vec<bool>) {
        exports::provide(self, &exporters);
    }

    fn start(&mut self, s: Slot) {
        let span = exports::provider(self).tracer("t").start(&name(s));
        self.keep(s, span);
    }

    fn receive(&mut self, s: Slot, flags: u8) {
        let caller = headers::caller(flags);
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

    fn exported_contents(&mut self, about: Record) -> Vec<(Record, bool)> {
        exports::exported_contents(about)
    }

    fn together(&mut self, threads: u8, spans: u8) -> Vec<String> {
        exports::together(threads, spans)
    }

    fn exported_on_drop(&mut self, spans: u16, flushed: u16) -> Vec<String> {
        exports::exported_on_drop(spans, flushed)
    }

    fn flush_meanwhile(&mut self) -> bool {
        exports::flush_meanwhile()
    }

    fn otlp(&mut self, spans: u16) -> bool {
        exports::otlp(spans)
    }

    fn jaeger(&mut self, spans: u16) -> bool {
        exports::jaeger(spans)
    }

    fn service(&mut self, service: String) -> [Option<String>; 3] {
        on_new_thread(move || exports::service(&service))
    }

    fn context(&mut self, trace: String, span: String) -> Context {
        headers::fresh(trace, span)
    }

    fn inject(&mut self, context: Context) -> (Option<String>, Option<Vec<String>>) {
        headers::inject(context)
    }

    fn extract(&mut self, traceparent: Option<String>, tracestate: Option<String>) -> Option<Context> {
        headers::extract(traceparent, tracestate)
    }

    fn reread(&mut self, context: Context) -> Option<Context> {
        headers::reread(context)
    }

    fn reread_caller(&mut self, flags: u8) -> Option<Context> {
        headers::reread_caller(flags)
    }

    fn add(&mut self, meter: Slot, counter: String, value: i64) {
        self.meters.add(meter, &counter, value);
    }

    fn count(&mut self, meter: Slot, counter: String) -> i64 {
        self.meters.count(meter, &counter)
    }

    fn record(&mut self, meter: Slot, histogram: String, value: f64) {
        self.meters.record(meter, &histogram, value);
    }

    fn record_nan(&mut self, meter: Slot, histogram: String) {
        self.meters.record(meter, &histogram, f64::NAN);
    }

    fn values(&mut self, meter: Slot, histogram: String) -> Vec<f64> {
        self.meters.values(meter, &histogram)
    }

    fn percentile(&mut self, meter: Slot, histogram: String, p: f64) -> Option<f64> {
        self.meters.percentile(meter, &histogram, p)
    }

    fn count_recorded(&mut self, count: u32) -> usize {
        self.meters.count_recorded(count)
    }

    fn count_counters(&mut self, count: u16) -> usize {
        self.meters.count_counters(count)
    }

    fn count_histograms(&mut self, count: u16) -> usize {
        self.meters.count_histograms(count)
    }

    fn record_many(&mut self, count: u16) {
        for n in (1..=count).rev() {
            self.meters.record(0, "a", n.into());
        }
    }

    fn drop_handles(&mut self) {
        self.meters.drop_handles();
    }

    fn exported_after(&mut self, operations: Vec<Operation>) -> Vec<String> {
        parents::exported_after(operations)
    }

    fn two_providers(&mut self) -> [Vec<String>; 2] {
        on_new_thread(exports::two_providers)
    }

    fn export_after_errors(&mut self, errors: u8) -> bool {
        exports::export_after_errors(errors)
    }

    fn exported_copies(&mut self, user: String, others: u16) -> Vec<(bool, Vec<(String, String)>)> {
        exports::exported_copies(&user, others)
    }

    fn exported_burst(&mut self, spans: u32) -> usize {
        exports::exported_burst(spans)
    }

    fn exported_overlapping(&mut self, spans: u16, flags: u8) -> usize {
        exports::exported_overlapping(spans, flags)
    }

    fn exported_beside_failure(&mut self, spans: u16) -> [usize; 2] {
        exports::exported_beside_failure(spans)
    }

    fn race_ids(&mut self, schedule: Schedule) -> Raced<(String, String)> {
        ids::race(schedule)
    }

    fn race_exports(&mut self, a: ExportCall, b: ExportCall, schedule: Schedule) -> Raced<Vec<String>> {
        exports::race(self, a, b, schedule)
    }

    fn race_additions(&mut self, a: i64, b: i64, schedule: Schedule) -> Raced<()> {
        self.meters.race_additions(a, b, schedule)
    }

    fn race_records(&mut self, a: f64, b: f64, schedule: Schedule) -> Raced<()> {
        self.meters.race_records(a, b, schedule)
    }

    fn race_percentile(&mut self, value: f64, schedule: Schedule) -> Raced<()> {
        self.meters.race_percentile(value, schedule)
    }

    fn layer_sees_child(&mut self) -> bool {
        layers::layer_sees_child()
    }
}
