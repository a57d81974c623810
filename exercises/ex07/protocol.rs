//! The protocol of EX07: one tracer with a recording exporter, and contexts, carriers, baggage,
//! builders and spans in numbered slots.
//!
//! Responses omit unspecified details. Attributes are limited to the keys that scripts use,
//! exported spans are sorted by name, and a `tracestate` is a list of members.

use std::collections::BTreeMap;
use std::fmt;

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The number of a context, a carrier, a baggage, or a builder and the span that comes of it.
pub type Slot = u8;

/// The attribute keys of scripts, besides those that start with `key-`. A submission may add
/// others.
pub const KEYS: [&str; 5] = ["cart", "user", "User", "user.id", " usér "];

/// Attributes by key.
pub type Attributes = BTreeMap<String, Value>;

/// The value of an attribute.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Value {
    /// A text.
    String(String),
    /// A whole number.
    Int(i64),
    /// A number.
    Float(f64),
    /// Yes or no.
    Bool(bool),
    /// Several texts.
    StringArray(Vec<String>),
    /// Several whole numbers.
    IntArray(Vec<i64>),
}

/// The kind of a span.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Kind {
    /// An operation within a service.
    Internal,
    /// Answers a request.
    Server,
    /// Makes one.
    Client,
    /// Sends a message.
    Producer,
    /// Receives one.
    Consumer,
}

/// The status of a span.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Status {
    /// No status was set.
    Unset,
    /// The operation succeeded.
    Ok,
    /// The operation failed.
    Error(String),
}

/// An event of a span.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Event {
    /// The event's name.
    pub name: String,
    /// The event's attributes.
    pub attributes: Attributes,
}

/// The identifiers of a context, in hexadecimal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ids {
    /// The trace.
    pub trace: String,
    /// The span.
    pub span: String,
    /// The span that caused it.
    pub parent: Option<String>,
}

/// A context as another service knows it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Remote {
    /// The trace, in hexadecimal.
    pub trace: String,
    /// The span, in hexadecimal.
    pub span: String,
    /// Whether the trace is sampled.
    pub sampled: bool,
}

/// A sampler.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum SamplerKind {
    /// Always.
    On,
    /// Never.
    Off,
    /// A share, in thousandths; it may lie beyond none and all.
    Ratio(i16),
    /// A sampler whose answer the script sets, and which records its calls.
    Scripted,
}

/// A propagator.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum PropagatorKind {
    /// That of the standard.
    W3C,
    /// A test propagator that writes the `traceparent` text to a numbered header.
    Own(u8),
}

/// The properties of a span's timestamps.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Times {
    /// Whether it has an end.
    pub ended: bool,
    /// Whether start, event and end are moments of this run, give or take a minute.
    pub present: bool,
    /// Whether it began with `start`, and not with its builder.
    pub started: bool,
    /// Whether the timestamps reflect the time that passed between the calls.
    pub lasting: bool,
    /// Whether the end time was read when the span ended, rather than at the export.
    pub punctual: bool,
}

/// Calls on the script's tracer that may overlap with others.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ExportCall {
    /// Starts and drops the span with the name of this slot.
    Finish(Slot),
    /// Calls `flush`.
    Flush,
    /// Does both, in this order.
    FinishAndFlush(Slot),
}

impl fmt::Display for ExportCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Finish(s) => write!(f, "drop(tracer.span({:?}).start())", name(s)),
            Self::Flush => write!(f, "tracer.flush()"),
            Self::FinishAndFlush(s) => write!(f, "{{ {}; {} }}", Self::Finish(s), Self::Flush),
        }
    }
}

/// The result of ending a span during an export.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Overlap {
    /// The number of spans that were never exported.
    pub lost: u32,
    /// The number of surplus copies that were exported.
    pub duplicated: u32,
    /// Whether the second `flush` returned while the export was still running.
    pub flush_returned_early: bool,
}

/// The name of the span in a slot.
pub fn name(s: Slot) -> String {
    if s == Slot::MAX {
        " GET /é?a=1\n".repeat(100)
    } else {
        format!("span-{s}")
    }
}

/// The header of a propagator of the checks' own.
pub fn own_header(number: u8) -> String {
    format!("x-way-{number}")
}

/// Returns the fixed IDs of a context slot that the script has not set.
pub fn external(c: Slot) -> (u128, u64) {
    (0x5_0000_0000_0000_0000_0000 + u128::from(c), 0x5000 + u64::from(c))
}

/// Two halves of an identifier as one; zero, which is no identifier, becomes one.
pub fn trace_id(high: u64, low: u64) -> u128 {
    (u128::from(high) << 64 | u128::from(low)).max(1)
}

/// Trace identifiers as a service draws them: uniform, and the same for the same seed (splitmix64,
/// Steele et al. 2014).
pub fn drawn_traces(seed: u64, count: u16) -> impl Iterator<Item = u128> {
    let mut state = seed;
    let mut next = move || {
        state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut bits = state;
        bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        bits ^ (bits >> 31)
    };
    (0..count).map(move |_| trace_id(next(), next()))
}

/// The ratio of so many thousandths.
pub fn ratio(per_mille: i16) -> f64 {
    f64::from(per_mille) / 1000.0
}

/// A sampler as the student would write it.
fn sampler(decider: SamplerKind) -> String {
    match decider {
        SamplerKind::On => "AlwaysOnSampler".to_owned(),
        SamplerKind::Off => "AlwaysOffSampler".to_owned(),
        SamplerKind::Ratio(per_mille) => format!("RatioSampler::new({:?})", ratio(per_mille)),
        SamplerKind::Scripted => "switch".to_owned(),
    }
}

/// Propagators as the student would write them.
fn composite(kinds: &[PropagatorKind]) -> String {
    let kinds = kinds.iter().map(|way| match way {
        PropagatorKind::W3C => "Arc::new(W3CTraceContextPropagator)".to_owned(),
        PropagatorKind::Own(number) => format!("by({:?})", own_header(*number)),
    });
    format!(
        "CompositePropagator::new(vec![{}])",
        kinds.collect::<Vec<_>>().join(", ")
    )
}

/// A status as the student would write it.
fn status(status: &Status) -> String {
    match status {
        Status::Unset => "SpanStatus::Unset".to_owned(),
        Status::Ok => "SpanStatus::Ok".to_owned(),
        Status::Error(message) => format!("SpanStatus::Error {{ message: {message:?}.into() }}"),
    }
}

/// Declares the contexts, builders and tracer that the driver creates when a script first mentions
/// them.
fn implicit_setup(script: &[Step]) -> Vec<String> {
    let context = |c| {
        let (trace, span) = external(c);
        steps::context(c, (trace >> 64) as u64, trace as u64, span, true).to_string()
    };
    let lines: Vec<String> = (0..10)
        .map(context)
        .chain((0..10).map(|s| steps::build(s).to_string()))
        .collect();
    // `let build0 = build0.with_kind(..)` uses a builder before it declares one.
    let uses = |step: &Step| {
        let text = step.to_string();
        text.split_once(" = build")
            .map_or_else(|| text.clone(), |(_, call)| format!("build{call}"))
    };
    let calls: Vec<String> = script.iter().map(uses).collect();
    let objects = runner::default_setup(&calls, &Vec::from_iter(lines.iter().map(String::as_str)));
    // An implicit builder comes from the tracer, unless the script creates one first.
    let tracer = steps::trace_with(SamplerKind::On).to_string();
    [
        runner::default_setup(&[calls, objects.clone()].concat(), &[&tracer]),
        objects,
    ]
    .concat()
}

runner::protocol! {
    /// By default the tracer samples everything, a context has fixed IDs and a builder comes from
    /// the tracer. Steps on a span that was not started do nothing.
    pub trait Tracing {
        /// A trace identifier in hexadecimal.
        fn trace_to_hex(high: u64, low: u64) -> String => {
            format!("TraceId(0x{:x}).to_hex()", u128::from(*high) << 64 | u128::from(*low))
        };
        /// A span identifier in hexadecimal.
        fn span_to_hex(id: u64) -> String => "SpanId(0x{id:x}).to_hex()";
        /// The trace identifier of a text.
        fn trace_from_hex(text: String) -> Option<String> => "TraceId::from_hex({text:?})";
        /// The span identifier of a text.
        fn span_from_hex(text: String) -> Option<String> => "SpanId::from_hex({text:?})";
        /// So many new trace identifiers from each of some threads, as two halves.
        fn generate_traces(threads: u8, count: u16) -> Vec<(u64, u64)> =>
            "TraceId::generate() // {count} times on each of {threads} threads";
        /// So many new span identifiers from each of some threads.
        fn generate_spans(threads: u8, count: u16) -> Vec<u64> =>
            "SpanId::generate() // {count} times on each of {threads} threads";
        /// Generates `count` IDs of each kind, and counts those that are equal to an earlier one.
        fn count_repeated_ids(count: u32) -> usize =>
            "(TraceId::generate(), SpanId::generate()) // {count} times; how many IDs are repeats";
        /// Generates a trace ID and a span ID on each of two threads.
        fn race_ids(schedule: Schedule) -> Raced<(String, u64)> => "race(|| (TraceId::generate(), SpanId::generate()), || /* the same */)";

        /// The root of a new trace.
        fn new_root(c: Slot) => "let mut ctx{c} = TraceContext::new_root();";
        /// A child of a context.
        fn child(c: Slot, of: Slot) => "let mut ctx{c} = ctx{of}.child();";
        /// The context with these fields.
        fn context(c: Slot, high: u64, low: u64, span: u64, sampled: bool) => {
            format!(
                "let mut ctx{c} = TraceContext {{ trace_id: TraceId(0x{:x}), span_id: SpanId(0x{:x}), \
                 parent_span_id: None, flags: TraceFlags::with_sampled({sampled}), trace_state: String::new() }};",
                trace_id(*high, *low), (*span).max(1)
            )
        };
        /// Gives a context a `tracestate`.
        fn set_state(c: Slot, state: String) => "ctx{c}.trace_state = {state:?}.into();";
        /// The identifiers of a context.
        fn ids(c: Slot) -> Ids => "(ctx{c}.trace_id, ctx{c}.span_id, ctx{c}.parent_span_id)";
        /// Whether a context is sampled.
        fn sampled(c: Slot) -> bool => "ctx{c}.flags.is_sampled()";
        /// The members of a context's `tracestate`.
        fn state(c: Slot) -> Vec<String> => "ctx{c}.trace_state";
        /// The header of a context.
        fn traceparent(c: Slot) -> String => "ctx{c}.to_traceparent()";
        /// The context of a header.
        fn read(header: String) -> Option<Remote> => "TraceContext::from_traceparent({header:?})";
        /// The context of the header of a context.
        fn reread(c: Slot) -> Option<Remote> => "TraceContext::from_traceparent(&ctx{c}.to_traceparent())";

        /// Writes a header.
        fn header(k: Slot, key: String, value: String) => "headers{k}.set({key:?}, {value:?}.into());";
        /// Returns a header.
        fn sent(k: Slot, key: String) -> Option<String> => "headers{k}.get({key:?})";
        /// The members of the header `tracestate`.
        fn sent_state(k: Slot) -> Vec<String> => "headers{k}.get(\"tracestate\") // members";
        /// Writes a context into a carrier.
        fn inject(k: Slot, c: Slot) => "W3CTraceContextPropagator.inject(&ctx{c}, &mut headers{k});";
        /// Reads the context of a carrier.
        fn extract(k: Slot) -> Option<Remote> => "W3CTraceContextPropagator.extract(&headers{k})";
        /// The members of its `tracestate`.
        fn extract_state(k: Slot) -> Option<Vec<String>> =>
            "W3CTraceContextPropagator.extract(&headers{k}).map(|ctx| ctx.trace_state) // members";
        /// Reads the context of a carrier, and keeps it if there is one.
        fn receive(c: Slot, k: Slot) => "let ctx{c} = W3CTraceContextPropagator.extract(&headers{k}).unwrap();";
        /// Writes a context in several ways.
        fn inject_all(k: Slot, c: Slot, kinds: Vec<PropagatorKind>) => {
            format!("{}.inject(&ctx{c}, &mut headers{k});", composite(kinds))
        };
        /// Reads the context of a carrier in one of several ways.
        fn extract_any(k: Slot, kinds: Vec<PropagatorKind>) -> Option<(Remote, Vec<String>)> => {
            format!("{}.extract(&headers{k})", composite(kinds))
        };

        /// Adds an item.
        fn set_item(b: Slot, key: String, value: String) => "bag{b}.set({key:?}, {value:?});";
        /// The value of an item.
        fn item(b: Slot, key: String) -> Option<String> => "bag{b}.get({key:?})";
        /// Takes an item away.
        fn remove_item(b: Slot, key: String) => "bag{b}.remove({key:?});";
        /// All items. Sorted: the contract fixes no order.
        fn items(b: Slot) -> Vec<(String, String)> => "bag{b}.iter()";
        /// A copy.
        fn copy_baggage(b: Slot, copy: Slot) => "let mut bag{copy} = bag{b}.clone();";

        /// A new tracer and exporter in place of those before; spans are forgotten.
        fn trace_with(decider: SamplerKind) => {
            format!("let tracer = Tracer::new(\"service\", Arc::new({}), exporter.clone());", sampler(*decider))
        };
        /// A builder of the tracer's.
        fn build(s: Slot) => { format!("let build{s} = tracer.span({:?});", name(*s)) };
        /// Creates a builder without a tracer.
        fn build_alone(s: Slot) => { format!("let build{s} = SpanBuilder::new({:?});", name(*s)) };
        /// A builder of the tracer's for a child.
        fn build_under(s: Slot, c: Slot) => {
            format!("let build{s} = tracer.span_with_parent({:?}, &ctx{c});", name(*s))
        };
        /// Sets the kind.
        fn with_kind(s: Slot, kind: Kind) => "let build{s} = build{s}.with_kind(SpanKind::{kind:?});";
        /// Adds an attribute to a builder.
        fn with_attribute(s: Slot, key: String, value: Value) =>
            "let build{s} = build{s}.with_attribute({key:?}, AttributeValue::{value:?});";
        /// Gives it a link.
        fn with_link(s: Slot, c: Slot) => "let build{s} = build{s}.with_link(ctx{c}.clone());";
        /// Gives it a parent.
        fn with_parent(s: Slot, c: Slot) => "let build{s} = build{s}.with_parent(&ctx{c});";
        /// Starts a span; one that is active in the slot ends before.
        fn start(s: Slot) => "let mut span{s} = build{s}.start();";
        /// Keeps the context of a span.
        fn note(c: Slot, s: Slot) => "let ctx{c} = span{s}.context().clone();";
        /// Gives a span an attribute.
        fn set_attribute(s: Slot, key: String, value: Value) =>
            "span{s}.set_attribute({key:?}, AttributeValue::{value:?});";
        /// Notes an event.
        fn add_event(s: Slot, event: String) => "span{s}.add_event({event:?});";
        /// Notes an event with attributes.
        fn add_event_with(s: Slot, event: String, attributes: Attributes) =>
            "span{s}.add_event_with_attrs({event:?}, HashMap::from({attributes:?}));";
        /// Sets the status.
        fn set_status(s: Slot, to: Status) => { format!("span{s}.set_status({});", status(to)) };
        /// Says that it failed.
        fn set_error(s: Slot, message: String) => "span{s}.set_error({message:?});";
        /// Drops a span.
        fn finish(s: Slot) => "drop(span{s});";
        /// Ends a span and keeps its data.
        fn end(s: Slot) => "let data{s} = span{s}.end();";
        /// Panics while a span is there.
        fn panic_with(s: Slot) => "catch_unwind(move || {{ let _span = span{s}; panic!() }});";

        /// Flushes; the names of all spans that were ever exported, in alphabetical order.
        fn flush() -> Vec<String> => "tracer.flush(); exported.names()";
        /// The name of a span whose data was kept.
        fn span_name(s: Slot) -> Option<String> => "data{s}.name";
        /// The kind of a span whose data was kept or, after a flush, exported.
        fn kind(s: Slot) -> Option<Kind> => "data{s}.kind // or that of the exported span";
        /// Its attributes.
        fn attributes(s: Slot) -> Option<Attributes> => "data{s}.attributes // or those of the exported span";
        /// Its events.
        fn events(s: Slot) -> Option<Vec<Event>> => "data{s}.events // or those of the exported span";
        /// Its status.
        fn status(s: Slot) -> Option<Status> => "data{s}.status // or that of the exported span";
        /// The context and `trace_state` of each link.
        fn links(s: Slot) -> Option<Vec<(Remote, String)>> => "data{s}.links // or those of the exported span";
        /// Its identifiers.
        fn span_ids(s: Slot) -> Option<Ids> => "data{s}.context // or that of the exported span";
        /// The times of a span that lasted for a while: dropped, or ended by `end`.
        fn times(by_drop: bool) -> Times => "span.start_time, event.timestamp, span.end_time // by_drop: {by_drop}";

        /// Calls a sampler. The two lowest bits of `span` set the sampled flag and give it a
        /// parent.
        fn should_sample(decider: SamplerKind, high: u64, low: u64, span: u64, called: String) -> bool => {
            format!(
                "{}.should_sample(&ctx, {called:?}) // trace 0x{:x}, span 0x{span:x}, sampled: {}, has a parent: {}",
                sampler(*decider), trace_id(*high, *low), span & 1 == 1, span & 2 == 2
            )
        };
        /// How many of these traces a ratio samples.
        fn count_sampled(per_mille: i16, seed: u64, count: u16) -> u32 => {
            format!(
                "RatioSampler::new({:?}).should_sample(&ctx, \"any\") // on {count} random traces, number {seed}",
                ratio(*per_mille)
            )
        };
        /// How many of so many roots a tracer with a ratio exports.
        fn count_recorded(per_mille: i16, count: u16) -> u32 => {
            format!(
                "tracer.span(\"any\").start(); // {count} times, with RatioSampler::new({:?})",
                ratio(*per_mille)
            )
        };
        /// Sets the answer of the scripted sampler.
        fn set_decision(sample: bool) => "switch.set({sample});";
        /// Takes the scripted sampler's calls: the trace ID and the span name.
        fn asked() -> Vec<(String, String)> => "switch.asked()";

        /// Whether exports succeed from now on.
        fn exporter_works(works: bool) => "exporter.works({works});";
        /// How many calls of `export` it takes for so many spans that are dropped one after
        /// another.
        fn count_exports(spans: u16) -> u32 => "tracer.span(\"any\").start(); // {spans} times, then tracer.flush(); the most export calls in any of 3 rounds";
        /// Drops the tracer before the active spans.
        fn outlive() => "drop(tracer); span0.end(); drop(other_spans);";
        /// Whether the exporter to standard output takes a span.
        fn print_span() -> bool => "StdoutExporter.export(spans).is_ok() && StdoutExporter.export(vec![]).is_ok()";
        /// Exports a span to where there is no Jaeger.
        fn send_span(endpoint: String) => "let _ = JaegerExporter::new({endpoint:?}).export(vec![span]);";
        /// Makes calls on two threads. A thread that flushes returns the names exported by then.
        fn race_exports(a: ExportCall, b: ExportCall, schedule: Schedule) -> Raced<Vec<String>> => "race(|| {a}, || {b}) // exported.names() after each flush";
        /// Ends `spans` spans and flushes. During the first export, another thread flushes if
        /// `flushes`, and ends one more span.
        fn overlap(spans: u16, flushes: bool) -> Overlap => {
            let other = if *flushes { "flushes and drops a span" } else { "drops a span" };
            format!("/* {spans} spans end */ tracer.flush(); /* during the first `export`, another thread {other} */ tracer.flush();")
        };
        /// Drops `spans` spans while an export is held up, then flushes. Returns the number of
        /// exports of those spans.
        fn export_backlog(spans: u32) -> u32 => "/* while one `export` is slow, {spans} spans end */ tracer.flush(); // how many of them were exported";
        /// Drops `spans` spans, then flushes. Returns the number of exports and of distinct spans.
        fn export_burst(spans: u16) -> (usize, usize) => "for n in 0..{spans} {{ tracer.span(n.to_string()).start(); }} tracer.flush(); // (exported, distinct)";
        /// Counts the exports of a span that ends after an outage of the exporter.
        fn export_after_outage(spans: u16, flushes: u8) -> usize => "/* export fails for {flushes} flushes of {spans} spans, then works */ tracer.span(\"later\").start(); tracer.flush(); exported.count(\"later\")";
        /// Drops `spans` spans while the calls of `export` with these numbers fail, counting from 1.
        /// Returns how many spans were never passed to it, and how many it accepted more than once.
        fn export_with_failures(spans: u16, failures: Vec<u32>) -> (usize, usize) =>
            "/* only the calls {failures:?} of `export` fail; {spans} spans end */ tracer.flush(); /* again after each failure */ // (never passed to `export`, accepted twice)";
        /// Starts `traces` chains of `depth` spans, and only then drops them. Returns the number of
        /// exported spans.
        fn export_active_spans(traces: u16, depth: u16) -> usize =>
            "/* start {traces} traces of {depth} nested spans, then drop them all */ tracer.flush(); // how many were exported";
        /// Returns how many of `count` attributes of a dropped span reach the exporter.
        fn export_attributes(count: u16) -> usize =>
            "for n in 0..{count} {{ span.set_attribute(format!(\"key-{{n}}\"), AttributeValue::Int(n)); }} drop(span); tracer.flush(); // how many attributes were exported";
        /// Returns the names that each of two tracers exports.
        fn two_tracers() -> [Vec<String>; 2] => "tracer_a.span(\"a\").start(); tracer_b.span(\"b\").start(); /* flush both */ [exported_a.names(), exported_b.names()]";
        /// Gives a context a parent.
        fn set_parent(c: Slot) => "ctx{c}.parent_span_id = Some(SpanId(7));";
        /// Returns the flag and `trace_state` of a span that was ended or exported.
        fn span_state(s: Slot) -> Option<(bool, Vec<String>)> => "(data{s}.context.flags.is_sampled(), data{s}.context.trace_state)";
    }
    setup = implicit_setup;
}
