//! Executes protocol steps on the API of the exercise.

mod bursts;
mod contents;
mod exporters;
mod headers;
mod ids;
mod layers;
mod ledger;
mod meters;
mod no_imports;
mod providers;
mod setup;
mod spans;
mod threads;

use ex19::{Span, TraceId, info_span};
use ex19_protocol::{
    Attributes, Contents, Context, ExportCall, Exported, ExportedCopy, Exporter, Headers, IdPair, Inherited, LayerCall,
    Lineage, Origin, ServiceNames, Slot, Status, Telemetry, Thread, Times,
};
use ledger::{Ledger, Snapshot};
use runner::schedule::{Raced, Schedule};
use spans::Spans;
use std::sync::Arc;

/// The state of one script. The spans come first, so that they are dropped before the providers.
#[derive(Default)]
pub struct Driver {
    threads: threads::Threads,
    providers: providers::Providers,
    ledger: Ledger,
    logs: Vec<Arc<layers::Log<LayerCall>>>,
    old_logs: Vec<Arc<layers::Log<LayerCall>>>,
    meters: meters::Meters,
}

impl Driver {
    /// Runs `create` on the thread of `slot`, and puts the returned span, if any, in the slot.
    fn create(&mut self, slot: Slot, create: impl FnOnce(&Spans) -> Option<Span> + Send + 'static) {
        let created = self.threads.run(slot.thread, move |spans| {
            let span = create(spans)?;
            let snapshot = Snapshot::of(&span);
            spans.insert(slot, span);
            Some(snapshot)
        });

        if let Some(snapshot) = created {
            self.ledger.record_creation(slot, snapshot);
        }
    }

    /// Applies `change` to the span in `slot`, if there is such a span and it has not ended.
    fn change(&mut self, slot: Slot, change: impl FnOnce(&mut Span) + Send + 'static) {
        self.threads.run(slot.thread, move |spans| {
            if let Some(span) = spans.unended(slot) {
                change(span);
            }
        });
    }

    /// Applies `read` to the span in `slot`, if there is such a span.
    fn read<T: Send + 'static>(&mut self, slot: Slot, read: fn(&Span) -> T) -> Option<T> {
        self.threads.run(slot.thread, move |spans| spans.get(slot).map(read))
    }
}

impl Telemetry for Driver {
    fn trace_ids(&mut self, threads: u8, count: u16) -> Vec<String> {
        ids::trace_ids(threads, count)
    }

    fn span_ids(&mut self, threads: u8, count: u16) -> Vec<String> {
        ids::span_ids(threads, count)
    }

    fn race_ids(&mut self, schedule: Schedule) -> Raced<IdPair> {
        ids::race(schedule)
    }

    fn new_span(&mut self, slot: Slot) {
        let name = slot.name_without_tracer();
        self.create(slot, move |_| Some(Span::new(&name, TraceId::generate(), None)));
    }

    fn open(&mut self, slot: Slot) {
        self.create(slot, move |_| Some(open_span(&slot.name_without_tracer())));
    }

    fn open_under(&mut self, slot: Slot, parent: Slot) {
        self.create(slot, move |spans| {
            let parent = spans.get(parent)?;
            Some(open_child(&slot.name_without_tracer(), parent))
        });
    }

    fn start(&mut self, provider: u8, slot: Slot) {
        let provider = self.providers.share(provider);
        let name = slot.to_string();
        self.create(slot, move |_| {
            let tracer = provider.tracer(&name);
            Some(tracer.start(&name))
        });
    }

    fn receive(&mut self, provider: u8, slot: Slot, flags: u8) {
        let provider = self.providers.share(provider);
        let name = slot.to_string();
        self.create(slot, move |_| {
            let tracer = provider.tracer(&name);
            Some(tracer.start_with_context(&name, &headers::caller(flags)))
        });
    }

    fn enter(&mut self, slot: Slot) {
        self.threads.run(slot.thread, move |spans| spans.enter(slot));
    }

    fn leave(&mut self, slot: Slot) {
        self.threads.run(slot.thread, move |spans| spans.leave(slot));
    }

    fn unwind(&mut self, slot: Slot) {
        self.threads.run(slot.thread, move |spans| spans.unwind(slot));
    }

    fn end(&mut self, slot: Slot) {
        let ended = self.threads.run(slot.thread, move |spans| spans.end(slot));
        if let Some(snapshot) = ended {
            self.ledger.record_end(slot, snapshot);
        }
    }

    fn set_attribute(&mut self, slot: Slot, key: String, value: String) {
        self.change(slot, move |span| {
            span.set_attribute(&key, &value);
        });
    }

    fn add_event(&mut self, slot: Slot, event: String) {
        self.change(slot, move |span| {
            span.add_event(&event);
        });
    }

    fn set_status(&mut self, slot: Slot, status: Status) {
        self.change(slot, move |span| {
            span.set_status(contents::to_span_status(status));
        });
    }

    fn attributes(&mut self, slot: Slot) -> Option<Attributes> {
        self.read(slot, contents::attributes)
    }

    fn events(&mut self, slot: Slot) -> Option<Vec<String>> {
        self.read(slot, contents::events)
    }

    fn status_of(&mut self, slot: Slot) -> Option<Status> {
        self.read(slot, contents::status)
    }

    fn has_duration(&mut self, slot: Slot) -> Option<bool> {
        self.read(slot, |span| span.duration().is_some())
    }

    fn lineage(&mut self, slot: Slot) -> Option<Lineage> {
        self.ledger.lineage(slot)
    }

    fn inherited(&mut self, slot: Slot) -> Option<Inherited> {
        self.read(slot, headers::inherited)
    }

    fn origin_of_new_span(&mut self, name: String, trace: String, parent: Option<String>) -> Origin {
        contents::origin_of_new_span(&name, trace, parent)
    }

    fn times(&mut self) -> Times {
        contents::times()
    }

    fn open_without_imports(&mut self) -> Vec<Lineage> {
        let mut ledger = Ledger::default();
        let mut lineages = Vec::new();
        for (number, span) in (0..).zip(&no_imports::parent_and_child()) {
            let thread = Thread::Main;
            let slot = Slot { thread, number };
            ledger.record_creation(slot, Snapshot::of(span));
            lineages.extend(ledger.lineage(slot));
        }
        lineages
    }

    fn count_nested(&mut self, depth: u16) -> usize {
        self.threads.run(Thread::First, move |_| bursts::count_nested(depth))
    }

    fn root(&mut self, spans: u8, orphan: Option<u8>) -> Option<u8> {
        contents::root(spans, orphan)
    }

    fn install(&mut self, layers: u8) {
        let logs = layers::install(layers);
        self.old_logs = std::mem::replace(&mut self.logs, logs);
    }

    fn layer_calls(&mut self, layer: u8) -> Vec<LayerCall> {
        let log = self.logs.get(usize::from(layer));
        log.map(|log| log.read()).unwrap_or_default()
    }

    fn old_layer_calls(&mut self) -> Vec<LayerCall> {
        self.old_logs.first().map(|log| log.read()).unwrap_or_default()
    }

    fn layer_sees_child(&mut self) -> bool {
        layers::layer_sees_child()
    }

    fn provide(&mut self, provider: u8, exporters: Vec<Exporter>) {
        self.providers.provide(provider, &exporters);
    }

    fn repair(&mut self, provider: u8) {
        self.providers.repair(provider, &self.ledger);
    }

    fn exported(&mut self, provider: u8) -> Vec<Vec<Exported>> {
        self.providers.flush(provider, &self.ledger)
    }

    fn exported_after_drop(&mut self, provider: u8) -> Vec<Vec<Exported>> {
        self.threads.drop_spans();
        self.ledger.record_drop_of_all_spans();
        self.providers.shut_down(provider, &self.ledger)
    }

    fn race_exports(&mut self, first: ExportCall, second: ExportCall, schedule: Schedule) -> Raced<Vec<String>> {
        self.providers.race(first, second, schedule)
    }

    fn exported_contents(&mut self, contents: Contents) -> Vec<ExportedCopy<Contents>> {
        exporters::exported_contents(contents)
    }

    fn exported_attributes(&mut self, user: String, others: u16) -> Vec<ExportedCopy<Attributes>> {
        exporters::exported_attributes(&user, others)
    }

    fn exported_burst(&mut self, spans: u32) -> usize {
        bursts::exported_burst(spans)
    }

    fn exported_overlapping(&mut self, spans: u16, flags: u8) -> usize {
        bursts::exported_overlapping(spans, flags)
    }

    fn exported_beside_failure(&mut self, spans: u16) -> [usize; 2] {
        bursts::exported_beside_failure(spans)
    }

    fn exported_from_threads(&mut self, threads: u8, spans: u8) -> Vec<String> {
        bursts::exported_from_threads(threads, spans)
    }

    fn flush_during_export(&mut self) -> bool {
        bursts::flush_during_export()
    }

    fn otlp(&mut self, spans: u16) -> bool {
        setup::otlp_accepts(spans)
    }

    fn jaeger(&mut self, spans: u16) -> bool {
        setup::jaeger_accepts(spans)
    }

    fn service_names(&mut self, service: String) -> ServiceNames {
        self.threads.run(Thread::First, move |_| setup::service_names(&service))
    }

    fn new_context(&mut self, trace: String, span: String) -> Context {
        headers::new_context(trace, span)
    }

    fn inject(&mut self, context: Context) -> Headers {
        headers::inject(context)
    }

    fn extract(&mut self, traceparent: Option<String>, tracestate: Option<String>) -> Option<Context> {
        headers::extract(traceparent, tracestate)
    }

    fn round_trip(&mut self, context: Context) -> Option<Context> {
        headers::round_trip(&headers::to_span_context(context))
    }

    fn round_trip_caller(&mut self, flags: u8) -> Option<Context> {
        headers::round_trip(&headers::caller(flags))
    }

    fn add(&mut self, meter: u8, counter: String, value: i64) {
        self.meters.add(meter, &counter, value);
    }

    fn count(&mut self, meter: u8, counter: String) -> i64 {
        self.meters.count(meter, &counter)
    }

    fn record(&mut self, meter: u8, histogram: String, value: f64) {
        self.meters.record(meter, &histogram, value);
    }

    fn record_nan(&mut self, meter: u8, histogram: String) {
        self.meters.record(meter, &histogram, f64::NAN);
    }

    fn record_many(&mut self, count: u16) {
        for value in (1..=count).rev() {
            self.meters.record(0, "a", value.into());
        }
    }

    fn values(&mut self, meter: u8, histogram: String) -> Vec<f64> {
        self.meters.values(meter, &histogram)
    }

    fn percentile(&mut self, meter: u8, histogram: String, percent: f64) -> Option<f64> {
        self.meters.percentile(meter, &histogram, percent)
    }

    fn drop_handles(&mut self) {
        self.meters.drop_handles();
    }

    fn count_counters(&mut self, count: u16) -> usize {
        self.meters.count_counters(count)
    }

    fn count_histograms(&mut self, count: u16) -> usize {
        self.meters.count_histograms(count)
    }

    fn count_recorded(&mut self, count: u32) -> usize {
        self.meters.count_recorded(count)
    }

    fn race_additions(&mut self, first: i64, second: i64, schedule: Schedule) -> Raced<()> {
        self.meters.race_additions(first, second, schedule)
    }

    fn race_count(&mut self, value: i64, schedule: Schedule) -> Raced<Option<i64>> {
        self.meters.race_count(value, schedule)
    }

    fn race_records(&mut self, first: f64, second: f64, schedule: Schedule) -> Raced<()> {
        self.meters.race_records(first, second, schedule)
    }

    fn race_values(&mut self, value: f64, schedule: Schedule) -> Raced<()> {
        self.meters.race_values(value, schedule)
    }

    fn race_percentile(&mut self, value: f64, schedule: Schedule) -> Raced<()> {
        self.meters.race_percentile(value, schedule)
    }
}

/// Calls `info_span!` without a parent.
fn open_span(name: &str) -> Span {
    info_span!(name)
}

/// Calls `info_span!` with an explicit parent.
fn open_child(name: &str, parent: &Span) -> Span {
    // As in the course, the parent is named by a variable that owns it.
    let parent = parent.clone();
    info_span!(name, parent)
}
