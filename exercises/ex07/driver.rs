//! Executes protocol steps on the API of the exercise.

mod contexts;
mod conversions;
mod exporting;
mod identity;
mod overlap;
mod propagation;
mod recorder;
mod sampling;
mod slots;
mod timestamps;

use std::collections::HashSet;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;

use ex07::{
    ActiveSpan, AttributeValue, Baggage, Span, SpanBuilder, SpanExporter, SpanId, StdoutExporter, TraceContext,
    TraceId, Tracer,
};
use ex07_protocol::{
    Attributes, Event, ExportCall, Family, FixedContext, Ids, Kind, Overlap, PropagatorKind, Remote, SamplerKind, Slot,
    Status, Tally, TraceBits, Tracing, Value, WrongTime, name,
};
use propagation::{Headers, members};
use recorder::Recorder;
use runner::collections::VecMap;
use runner::schedule::{Raced, Schedule};
use runner::sorting::sort;
use sampling::ScriptedSampler;

/// The state of one script.
#[derive(Default)]
pub struct Driver {
    contexts: VecMap<Slot, TraceContext>,
    carriers: VecMap<Slot, Headers>,
    baggage: VecMap<Slot, Baggage>,
    builders: VecMap<Slot, SpanBuilder>,
    active: VecMap<Slot, ActiveSpan>,
    /// The data that `end` returned.
    ended: VecMap<Slot, Span>,
    /// The attribute keys that the script has used. A submission may add others.
    keys: HashSet<String>,
    tracer: Option<Tracer>,
    scripted_sampler: Arc<ScriptedSampler>,
    recorder: Arc<Recorder>,
}

impl Tracing for Driver {
    fn trace_to_hex(&mut self, trace: TraceBits) -> String {
        TraceId(trace.id()).to_hex()
    }

    fn span_to_hex(&mut self, id: u64) -> String {
        SpanId(id).to_hex()
    }

    fn trace_from_hex(&mut self, text: String) -> Option<String> {
        let id = TraceId::from_hex(&text)?;
        Some(contexts::trace_text(&id))
    }

    fn span_from_hex(&mut self, text: String) -> Option<String> {
        let id = SpanId::from_hex(&text)?;
        Some(contexts::span_text(&id))
    }

    fn generate_traces(&mut self, threads: u16, count: u16) -> Vec<TraceBits> {
        contexts::generate_on_threads(threads, count, || TraceBits::of(TraceId::generate().0))
    }

    fn generate_spans(&mut self, threads: u16, count: u16) -> Vec<u64> {
        contexts::generate_on_threads(threads, count, || SpanId::generate().0)
    }

    fn count_repeated_ids(&mut self, count: u32) -> usize {
        contexts::count_repeated_ids(count)
    }

    fn race_ids(&mut self, schedule: Schedule) -> Raced<Ids> {
        contexts::race_ids(schedule)
    }

    fn new_root(&mut self, context: Slot) {
        self.contexts.insert(context, TraceContext::new_root());
    }

    fn child(&mut self, context: Slot, parent: Slot) {
        let child = slots::context(self, parent).child();
        self.contexts.insert(context, child);
    }

    fn set_context(&mut self, context: Slot, fields: FixedContext) {
        self.contexts.insert(context, contexts::with_fields(fields));
    }

    fn ids(&mut self, context: Slot) -> Ids {
        contexts::ids(slots::context(self, context))
    }

    fn sampled(&mut self, context: Slot) -> bool {
        slots::context(self, context).flags.is_sampled()
    }

    fn state(&mut self, context: Slot) -> Vec<String> {
        members(&slots::context(self, context).trace_state)
    }

    fn format_traceparent(&mut self, context: Slot) -> String {
        slots::context(self, context).to_traceparent()
    }

    fn parse_traceparent(&mut self, header: String) -> Option<Remote> {
        contexts::parse(&header)
    }

    fn forward_traceparent(&mut self, header: String) -> Option<String> {
        let context = TraceContext::from_traceparent(&header)?;
        Some(context.to_traceparent())
    }

    fn set_header(&mut self, carrier: Slot, key: String, value: String) {
        slots::carrier(self, carrier).put(&key, value);
    }

    fn get_header(&mut self, carrier: Slot, key: String) -> Option<String> {
        slots::carrier(self, carrier).find(&key)
    }

    fn header_state(&mut self, carrier: Slot) -> Vec<String> {
        let header = slots::carrier(self, carrier).find("tracestate");
        members(&header.unwrap_or_default())
    }

    fn inject(&mut self, carrier: Slot, context: Slot) {
        let context = slots::context(self, context).clone();
        propagation::inject(&context, slots::carrier(self, carrier));
    }

    fn extract(&mut self, carrier: Slot) -> Option<Remote> {
        let context = propagation::extract(slots::carrier(self, carrier))?;
        Some(contexts::remote(&context))
    }

    fn extract_state(&mut self, carrier: Slot) -> Option<Vec<String>> {
        let context = propagation::extract(slots::carrier(self, carrier))?;
        Some(members(&context.trace_state))
    }

    fn receive(&mut self, context: Slot, carrier: Slot) {
        if let Some(extracted) = propagation::extract(slots::carrier(self, carrier)) {
            self.contexts.insert(context, extracted);
        }
    }

    fn composite_inject(&mut self, carrier: Slot, context: Slot, kinds: Vec<PropagatorKind>) {
        let context = slots::context(self, context).clone();
        propagation::composite_inject(&kinds, &context, slots::carrier(self, carrier));
    }

    fn composite_extract(&mut self, carrier: Slot, kinds: Vec<PropagatorKind>) -> Option<(Remote, Vec<String>)> {
        let context = propagation::composite_extract(&kinds, slots::carrier(self, carrier))?;
        Some((contexts::remote(&context), members(&context.trace_state)))
    }

    fn set_item(&mut self, bag: Slot, key: String, value: String) {
        slots::baggage(self, bag).set(key, value);
    }

    fn get_item(&mut self, bag: Slot, key: String) -> Option<String> {
        let value: Option<&str> = slots::baggage(self, bag).get(&key);
        value.map(str::to_owned)
    }

    fn remove_item(&mut self, bag: Slot, key: String) {
        slots::baggage(self, bag).remove(&key);
    }

    fn items(&mut self, bag: Slot) -> Vec<(String, String)> {
        let mut items: Vec<(String, String)> = Vec::new();
        for (key, value) in slots::baggage(self, bag).iter() {
            items.push((str::to_owned(key), str::to_owned(value)));
        }
        sort(&mut items);
        items
    }

    fn new_tracer(&mut self, sampler: SamplerKind) {
        self.active.clear();
        self.builders.clear();
        self.ended.clear();

        self.recorder = Arc::new(Recorder::default());
        let sampler = sampling::sampler(self, sampler);
        self.tracer = Some(Tracer::new("service", sampler, self.recorder.clone()));
    }

    fn drop_tracer(&mut self) {
        self.tracer = None;
    }

    fn build(&mut self, span: Slot) {
        let builder = slots::tracer(self).span(name(span));
        self.builders.insert(span, builder);
    }

    fn build_alone(&mut self, span: Slot) {
        self.builders.insert(span, SpanBuilder::new(name(span)));
    }

    fn build_under(&mut self, span: Slot, parent: Slot) {
        let parent = slots::context(self, parent).clone();
        let builder = slots::tracer(self).span_with_parent(name(span), &parent);
        self.builders.insert(span, builder);
    }

    fn with_kind(&mut self, span: Slot, kind: Kind) {
        let builder = slots::take_builder(self, span).with_kind(conversions::to_kind(kind));
        self.builders.insert(span, builder);
    }

    fn with_attribute(&mut self, span: Slot, key: String, value: Value) {
        self.keys.insert(key.clone());
        let builder = slots::take_builder(self, span).with_attribute(key, conversions::to_value(value));
        self.builders.insert(span, builder);
    }

    fn with_link(&mut self, span: Slot, context: Slot) {
        let context = slots::context(self, context).clone();
        let builder = slots::take_builder(self, span).with_link(context);
        self.builders.insert(span, builder);
    }

    fn with_parent(&mut self, span: Slot, parent: Slot) {
        let parent = slots::context(self, parent).clone();
        let builder = slots::take_builder(self, span).with_parent(&parent);
        self.builders.insert(span, builder);
    }

    fn start(&mut self, span: Slot) {
        drop(self.active.remove(&span));

        let started = slots::take_builder(self, span).start();
        self.recorder.note_start(span, &started);
        self.active.insert(span, started);
    }

    fn keep_context(&mut self, context: Slot, span: Slot) {
        if let Some(active) = self.active.get(&span) {
            let of_span: &TraceContext = active.context();
            self.contexts.insert(context, of_span.clone());
        }
    }

    fn set_attribute(&mut self, span: Slot, key: String, value: Value) {
        self.keys.insert(key.clone());
        if let Some(active) = self.active.get_mut(&span) {
            active.set_attribute(key, conversions::to_value(value));
        }
    }

    fn value_from(&mut self, text: String) -> Option<Value> {
        conversions::from_value(&AttributeValue::from(text.as_str()))
    }

    fn add_event(&mut self, span: Slot, event: String) {
        if let Some(active) = self.active.get_mut(&span) {
            active.add_event(event);
        }
    }

    fn add_event_with(&mut self, span: Slot, event: String, attributes: Attributes) {
        self.keys.extend(attributes.keys().cloned());
        if let Some(active) = self.active.get_mut(&span) {
            active.add_event_with_attrs(event, conversions::to_attributes(attributes));
        }
    }

    fn set_status(&mut self, span: Slot, status: Status) {
        if let Some(active) = self.active.get_mut(&span) {
            active.set_status(conversions::to_status(status));
        }
    }

    fn set_error(&mut self, span: Slot, message: String) {
        if let Some(active) = self.active.get_mut(&span) {
            active.set_error(message);
        }
    }

    fn drop_span(&mut self, span: Slot) {
        drop(self.active.remove(&span));
    }

    fn end(&mut self, span: Slot) {
        if let Some(active) = self.active.remove(&span) {
            let data: Span = active.end();
            self.ended.insert(span, data);
        }
    }

    fn panic_with(&mut self, span: Slot) {
        let active = self.active.remove(&span);

        // Unlike `panic!`, `resume_unwind` does not run the hook that reports panics to the judge.
        let unwind = move || {
            let _dropped_while_unwinding = active;
            resume_unwind(Box::new("a panic of the script"))
        };
        let _: Result<(), _> = catch_unwind(AssertUnwindSafe(unwind));
    }

    fn flush(&mut self) -> Vec<String> {
        slots::tracer(self).flush();
        self.recorder.given_names()
    }

    fn kind(&mut self, span: Slot) -> Option<Kind> {
        let data = slots::span_data(self, span)?;
        conversions::kind_of(&data)
    }

    fn attributes(&mut self, span: Slot) -> Option<Attributes> {
        let data = slots::span_data(self, span)?;
        Some(conversions::from_attributes(&data.attributes, &self.keys))
    }

    fn events(&mut self, span: Slot) -> Option<Vec<Event>> {
        let data = slots::span_data(self, span)?;
        Some(conversions::events_of(&data, &self.keys))
    }

    fn status(&mut self, span: Slot) -> Option<Status> {
        let data = slots::span_data(self, span)?;
        conversions::status_of(&data)
    }

    fn links(&mut self, span: Slot) -> Option<Vec<(Remote, String)>> {
        let data = slots::span_data(self, span)?;
        Some(conversions::links_of(&data))
    }

    fn span_ids(&mut self, span: Slot) -> Option<Ids> {
        let data = slots::span_data(self, span)?;
        Some(contexts::ids(&data.context))
    }

    fn ended_attributes(&mut self, span: Slot) -> Option<Attributes> {
        let data = self.ended.get(&span)?;
        Some(conversions::from_attributes(&data.attributes, &self.keys))
    }

    fn ended_events(&mut self, span: Slot) -> Option<Vec<Event>> {
        let data = self.ended.get(&span)?;
        Some(conversions::events_of(data, &self.keys))
    }

    fn ended_status(&mut self, span: Slot) -> Option<Status> {
        let data = self.ended.get(&span)?;
        conversions::status_of(data)
    }

    fn ended_links(&mut self, span: Slot) -> Option<Vec<(Remote, String)>> {
        let data = self.ended.get(&span)?;
        Some(conversions::links_of(data))
    }

    fn ended_ids(&mut self, span: Slot) -> Option<Ids> {
        let data = self.ended.get(&span)?;
        Some(contexts::ids(&data.context))
    }

    fn find_wrong_time(&mut self, is_dropped: bool) -> Option<WrongTime> {
        timestamps::find_wrong_time(is_dropped)
    }

    fn should_sample(&mut self, sampler: SamplerKind, context: FixedContext, name: String) -> bool {
        let context = contexts::with_fields(context);
        sampling::sampler(self, sampler).should_sample(&context, &name)
    }

    fn count_sampled(&mut self, per_mille: i16, seed: u64, count: u16) -> u32 {
        sampling::count_sampled(per_mille, seed, count)
    }

    fn set_decision(&mut self, decision: bool) {
        self.scripted_sampler.answer_with(decision);
    }

    fn exporter_works(&mut self, works: bool) {
        self.recorder.set_working(works);
    }

    fn exporter_works_once(&mut self) {
        self.recorder.work_once();
    }

    fn print_exported(&mut self) -> bool {
        let spans = self.recorder.spans().clone();
        StdoutExporter.export(spans).is_ok()
    }

    fn race_exports(&mut self, first: ExportCall, second: ExportCall, schedule: Schedule) -> Raced<Vec<String>> {
        exporting::race(self, first, second, schedule)
    }

    fn count_exports(&mut self, spans: u16) -> u32 {
        exporting::count_exports(spans)
    }

    fn overlap(&mut self, spans: u16, flushes: bool) -> Overlap {
        overlap::use_tracer_during_export(spans, flushes)
    }

    fn export_many(&mut self, spans: u16) -> Tally {
        exporting::export_many(spans)
    }

    fn export_from_threads(&mut self, threads: u16) -> Tally {
        exporting::export_from_threads(threads)
    }

    fn open_spans(&mut self, descendants: u16, is_chain: bool) -> Family {
        exporting::open_spans(descendants, is_chain)
    }

    fn export_named(&mut self, name: String) -> Vec<String> {
        let (tracer, recorder) = exporting::recording_tracer();
        drop(tracer.span(name).start());
        tracer.flush();
        recorder.names()
    }

    fn sampler_gets_the_span(&mut self, name: String) -> bool {
        sampling::sampler_gets_the_span(name)
    }

    fn two_tracers(&mut self) -> [Vec<String>; 2] {
        exporting::two_tracers()
    }
}
