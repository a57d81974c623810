//! The protocol of EX19: spans, layers, exporters, headers and meters in numbered slots.
//!
//! Responses omit unspecified details. Random IDs are replaced by the number of their span,
//! attributes are limited to the keys that scripts use, and a `tracestate` is a list of members.

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fmt;

/// The number of a span, an exporter, a layer or an instrument.
pub type Slot = u8;

/// The attribute keys of scripts, besides those that start with `key-`. A submission may add
/// others.
pub const KEYS: [&str; 6] = ["http.method", "http.url", "user", "User", "user.id", " usér "];

/// The trace and the span of a caller in another service.
pub const CALLER: (&str, &str) = ("0af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331");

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

/// Whether the times of a span are those at which things happened.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Times {
    /// `start_time` lies within the call that made the span.
    pub start: bool,
    /// The `timestamp` of an event lies within `add_event`.
    pub event: bool,
    /// `end_time` lies within `end`.
    pub end: bool,
    /// There is a `duration` from then on, and it is the time between start and end.
    pub duration: bool,
    /// Ending it again changes nothing.
    pub once: bool,
}

/// An operation that creates, enters or leaves a span.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Operation {
    /// A span of `info_span!`.
    Open(Slot),
    /// One of `info_span!` below the span in another slot, if there is one.
    Under(Slot, Slot),
    /// A span of a tracer.
    Start(Slot),
    /// A span from `start_with_context`, with the caller's flags.
    Receive(Slot, u8),
    /// The span in the slot is entered. A guard of the slot is dropped before.
    Enter(Slot),
    /// The guard of the slot is dropped.
    Leave(Slot),
    /// The guard of the slot is dropped by a panic that is then caught.
    Unwind(Slot),
    /// The span ends, after its guard is dropped. It is not entered again.
    End(Slot),
    /// A span from `Span::new`, in a new trace and without a parent.
    New(Slot),
}

/// Calls on the script's provider that may overlap with others.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ExportCall {
    /// Starts and ends the span with the name of this slot.
    Finish(Slot),
    /// Calls `force_flush`.
    Flush,
    /// Does both, in this order.
    FinishAndFlush(Slot),
}

impl fmt::Display for ExportCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Finish(s) => write!(f, "provider.tracer(\"t\").start({:?}).end()", name(s)),
            Self::Flush => write!(f, "provider.force_flush()"),
            Self::FinishAndFlush(s) => write!(f, "{{ {}; {} }}", Self::Finish(s), Self::Flush),
        }
    }
}

/// The owner of an ID.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum IdOwner {
    /// The span with this number, in order of creation from 0.
    Span(u32),
    /// The caller in another service.
    Caller,
    /// No known span.
    Unknown,
}

/// The position of a span in its trace.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lineage {
    /// The first of its trace.
    pub trace_of: IdOwner,
    /// Its parent.
    pub parent: Option<IdOwner>,
}

/// A span context. Only the sampled flag is compared.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Context {
    /// The trace.
    pub trace: String,
    /// The span.
    pub span: String,
    /// Whether the trace is sampled.
    pub sampled: bool,
    /// The members of `tracestate`.
    pub state: Vec<String>,
}

/// A call that a layer received.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum LayerCall {
    /// A span of this name began.
    New(String),
    /// The span ended; the flag says whether it had a duration.
    Close(String, bool),
}

/// The contents of a span.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// Its attributes, those of [`KEYS`], in order.
    pub attributes: Vec<(String, String)>,
    /// The names of its events.
    pub events: Vec<String>,
    /// Its status.
    pub status: Status,
}

/// The result of `SpanContext::from_span`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Inherited {
    /// Whether the context has the span's own trace and span IDs.
    pub has_own_ids: bool,
    /// The lowest bit of the flags.
    pub sampled: bool,
    /// The members of `trace_state`.
    pub state: Vec<String>,
}

/// Returns the `trace_state` of the caller with these flags, so that callers differ.
pub fn caller_state(flags: u8) -> String {
    match flags {
        3 => String::new(),
        255 => Vec::from_iter((0..32).map(|n| format!("vendor{n}=Value{n:012}"))).join(","),
        _ => format!("vendor={flags}"),
    }
}

/// The name of the span in a slot.
pub fn name(s: Slot) -> String {
    format!("span-{s}")
}

/// Renders an operation as Rust code.
fn line(operation: &Operation) -> String {
    match operation {
        Operation::Open(s) => format!("let s{s} = info_span!(\"work\");"),
        Operation::Under(s, of) => format!("let s{s} = info_span!({:?}, s{of});", name(*s)),
        Operation::Start(s) => format!("let s{s} = provider.tracer(\"t\").start({:?});", name(*s)),
        Operation::Receive(s, flags) => format!(
            "let s{s} = provider.tracer(\"t\").start_with_context({:?}, &caller /* trace_flags: {flags}, trace_state: {:?} */);",
            name(*s),
            caller_state(*flags)
        ),
        Operation::Unwind(s) => format!("catch_unwind(|| {{ let _guard = guard{s}; panic!() }});"),
        Operation::End(s) => format!("s{s}.end();"),
        Operation::New(s) => format!("let s{s} = Span::new({:?}, TraceId::generate(), None);", name(*s)),
        Operation::Enter(s) => format!("let guard{s} = s{s}.enter();"),
        Operation::Leave(s) => format!("drop(guard{s});"),
    }
}

/// Renders the operations that the driver performs, and the guards that it drops on the way.
fn lines(operations: &[Operation]) -> String {
    use Operation::{End, Enter, Leave, New, Open, Receive, Start, Under, Unwind};
    let (mut made, mut open, mut guards) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
    let mut lines = Vec::new();
    for operation in operations {
        if let Enter(s) | Leave(s) | End(s) = *operation
            && guards.remove(&s)
        {
            lines.push(line(&Leave(s)));
        }
        let is_performed = match *operation {
            Under(_, parent) if !made.contains(&parent) => false,
            Open(s) | Under(s, _) | Start(s) | Receive(s, _) | New(s) => {
                made.insert(s);
                open.insert(s);
                true
            }
            Enter(s) => open.contains(&s) && guards.insert(s),
            Leave(_) => false,
            Unwind(s) => guards.remove(&s),
            End(s) => {
                open.remove(&s);
                made.contains(&s)
            }
        };
        lines.extend(is_performed.then(|| line(operation)));
    }
    lines.join(" ")
}

/// A status as the student would write it.
fn status(status: &Status) -> String {
    match status {
        Status::Error(message) => format!("SpanStatus::Error({message:?}.into())"),
        plain => format!("SpanStatus::{plain:?}"),
    }
}

/// Headers as the student would write them.
fn headers(traceparent: Option<&String>, tracestate: Option<&String>) -> String {
    let header = |name: &str, value: Option<&String>| value.map(|value| format!("({name:?}, {value:?})"));
    let all = [header("traceparent", traceparent), header("tracestate", tracestate)];
    format!("[{}]", all.into_iter().flatten().collect::<Vec<_>>().join(", "))
}

/// Declares the objects that the driver creates when a script first mentions them.
fn implicit_setup(script: &[Step]) -> Vec<String> {
    let lines = [
        "let provider = TracerProvider::builder().with_exporter(exporter0).build();",
        "let propagator = TraceContextPropagator::new();",
        "let meter0 = Meter::new(\"meter0\");",
        "let meter1 = Meter::new(\"meter1\");",
    ];
    runner::default_setup(script, &lines)
}

runner::protocol! {
    /// Steps on a missing span do nothing. The default provider has one exporter.
    pub trait Telemetry {
        /// So many trace identifiers from each of some threads.
        fn trace_ids(threads: u8, count: u16) -> Vec<String> => "TraceId::generate() // {count} times on each of {threads} threads";
        /// So many span identifiers.
        fn span_ids(threads: u8, count: u16) -> Vec<String> => "SpanId::generate() // {count} times on each of {threads} threads";
        /// Generates a trace ID and a span ID on each of two threads.
        fn race_ids(schedule: Schedule) -> Raced<(String, String)> => "race(|| (TraceId::generate(), SpanId::generate()), || /* the same */)";

        /// Creates a span with `Span::new`.
        fn make(s: Slot) => { format!("let mut s{s} = Span::new({:?}, TraceId::generate(), None);", name(*s)) };
        /// A span of `info_span!`.
        fn open(s: Slot) => { format!("let mut s{s} = info_span!({:?});", name(*s)) };
        /// Name, trace and parent of a span that was given them.
        fn given(name: String, trace: String, parent: Option<String>) -> (String, String, Option<String>) =>
            "Span::new({name:?}, TraceId({trace:?}.into()), {parent:?}.map(SpanId)) // (name, trace_id, parent_id)";
        /// Sets an attribute.
        fn set_attribute(s: Slot, key: String, value: String) => "s{s}.set_attribute({key:?}, {value:?});";
        /// Adds an event.
        fn add_event(s: Slot, event: String) => "s{s}.add_event({event:?});";
        /// Sets the status.
        fn set_status(s: Slot, to: Status) => { format!("s{s}.set_status({});", status(to)) };
        /// Ends a span.
        fn end(s: Slot) => "s{s}.end();";
        /// The attributes of a span.
        fn attributes(s: Slot) -> Vec<(String, String)> => "s{s}.attributes";
        /// The names of its events, each without attributes.
        fn events(s: Slot) -> Vec<String> => "s{s}.events";
        /// Its status.
        fn status_of(s: Slot) -> Option<Status> => "s{s}.status";
        /// Whether the span has a duration.
        fn is_timed(s: Slot) -> bool => "s{s}.duration().is_some()";
        /// The times of a span that is made, has an event, and is ended twice.
        fn times() -> Times => "span.start_time, event.timestamp, span.end_time, span.duration() // true where the time is right";

        /// Returns the trace and parent of each created span.
        fn lineages(operations: Vec<Operation>) -> Vec<Lineage> => { format!("{} // the trace and parent of each span", lines(operations)) };
        /// Returns the context of each created span.
        fn decisions(operations: Vec<Operation>) -> Vec<Inherited> => { format!("{} // SpanContext::from_span of each", lines(operations)) };
        /// The same as `places` where nothing of the crate is imported.
        fn unimported() -> Vec<Lineage> => "let a = ex19::info_span!(\"a\"); ex19::info_span!(\"b\", a); // without any `use`";
        /// Whether a span is a root that is made on another thread than the one that entered
        /// another span.
        fn elsewhere() -> bool => "let _guard = span.enter(); thread::spawn(|| info_span!(\"other\").parent_id.is_none()).join()";
        /// Nests spans, then leaves them one by one. Returns how many were current again just before
        /// they were left.
        fn count_nested(depth: u16) -> usize => "/* enter {depth} nested spans; then, from the innermost: */ info_span!(\"child\"); drop(guard); // how many children have the right parent";
        /// Which of some spans is the root, if one of them has no parent.
        fn root(spans: u8, orphan: Option<u8>) -> Option<u8> => "trace.root_span() // {spans} spans, without a parent: number {orphan:?}";

        /// Installs a subscriber with so many layers.
        fn watch(layers: u8) => "TracingSubscriber::new()/* {layers} times .with_layer(layer) */.init();";
        /// Returns the calls that a layer of the current subscriber received.
        fn layer_calls(layer: Slot) -> Vec<LayerCall> => "layer{layer}.calls()";
        /// Returns the calls that a layer of the previous subscriber received.
        fn old_layer_calls() -> Vec<LayerCall> => "old_layer.calls()";

        /// A provider with exporters, some of which do not work.
        fn provide(exporters: Vec<bool>) => "let provider = TracerProvider::builder()/* exporters that work: {exporters:?} */.build();";
        /// A span of the provider's.
        fn start(s: Slot) => { format!("let mut s{s} = provider.tracer(\"t\").start({:?});", name(*s)) };
        /// Starts a span under a remote caller with these flags.
        fn receive(s: Slot, flags: u8) => { line(&Operation::Receive(*s, *flags)).replacen("let", "let mut", 1) };
        /// The names of all spans that an exporter got, in alphabetical order.
        fn exported(exporter: Slot) -> Vec<String> => "provider.force_flush(); exporter{exporter}.names()";
        /// Returns the exported contents, and whether the exported name, IDs and times match the
        /// span.
        fn exported_contents(about: Record) -> Vec<(Record, bool)> => "span.end(); // with {about:?}; (exported contents, name, IDs and times are intact)";
        /// For each export of one span, returns whether it has the span's name and IDs, and its
        /// attributes.
        fn exported_copies(user: String, others: u16) -> Vec<(bool, Vec<(String, String)>)> => "span.set_attribute(\"user\", {user:?}); /* and {others} others */ span.end(); provider.force_flush(); // each export: (has the same name and IDs, attributes)";
        /// Ends many spans while an exporter that runs on another thread lags. Returns how many it
        /// has after a flush.
        fn exported_burst(spans: u32) -> usize => "tracer.start(\"n\").end(); /* {spans} spans, while the exporter lags */ provider.force_flush(); exporter.names().len()";
        /// Starts spans under a caller with these flags, and only then ends them. Returns how many
        /// the exporter has after a flush.
        fn exported_overlapping(spans: u16, flags: u8) -> usize => "tracer.start_with_context(\"n\", &caller /* trace_flags: {flags} */); /* {spans} spans, then end them all */ provider.force_flush(); exporter.names().len()";
        /// Ends spans and drops the provider. Returns how many spans the two exporters have, between
        /// which a third one fails.
        fn exported_beside_failure(spans: u16) -> [usize; 2] => "/* exporters that work: [true, false, true] */ tracer.start(\"n\").end(); /* {spans} spans */ drop(provider); [exporter0.names().len(), exporter2.names().len()]";
        /// Makes calls on two threads. A thread that flushes returns the names that the first
        /// exporter then has.
        fn race_exports(a: ExportCall, b: ExportCall, schedule: Schedule) -> Raced<Vec<String>> => "race(|| {a}, || {b}) // exporter0.names() after each flush";
        /// So many spans on each of some threads, some of which flush meanwhile; the names of all
        /// that are exported.
        fn together(threads: u8, spans: u8) -> Vec<String> => "tracer.start(\"t-n\").end(); // {spans} on each of {threads} threads that share the provider";
        /// So many spans that end, the first of them before a flush; the names of all that are
        /// exported when spans and provider are gone.
        fn exported_on_drop(spans: u16, flushed: u16) -> Vec<String> =>
            "tracer.start(\"n\").end(); /* {spans} spans; force_flush after {flushed} */ drop(provider); exporter.names()";
        /// Whether a span has arrived when a flush returns that began while another thread's flush
        /// was exporting it.
        fn flush_meanwhile() -> bool => "span.end(); /* another thread flushes, and export takes its time */ provider.force_flush(); exporter.names().contains(&span.name)";
        /// Whether the exporter for OTLP takes so many spans.
        fn otlp(spans: u16) -> bool => "OtlpExporter::new(\"http://localhost:4317\").export(/* {spans} spans */).is_ok()";
        /// Whether the exporter for Jaeger does.
        fn jaeger(spans: u16) -> bool => "JaegerExporter::new(\"localhost:6831\").export(/* {spans} spans */).is_ok()";
        /// The service that a span names.
        fn service(service: String) -> [Option<String>; 3] =>
            "setup_tracing({service:?}, \"http://localhost:4317\").tracer(\"part\").start(\"any\").attributes.get(\"service.name\") // as a root, under a context, under a current span";

        /// A new context.
        fn context(trace: String, span: String) -> Context => "SpanContext::new(TraceId({trace:?}.into()), SpanId({span:?}.into()))";
        /// The headers of a context: `traceparent`, and the members of `tracestate`.
        fn inject(context: Context) -> (Option<String>, Option<Vec<String>>) => "propagator.inject(&{context:?}, &mut headers); headers";
        /// The context of headers.
        fn extract(traceparent: Option<String>, tracestate: Option<String>) -> Option<Context> => {
            format!("propagator.extract(&HashMap::from({}))", headers(traceparent.as_ref(), tracestate.as_ref()))
        };
        /// The context of the headers of a context.
        fn reread(context: Context) -> Option<Context> => "propagator.inject(&{context:?}, &mut headers); propagator.extract(&headers)";
        /// The same for the context of a caller, whose flags may have unknown bits.
        fn reread_caller(flags: u8) -> Option<Context> => "propagator.inject(&caller /* trace_flags: {flags} */, &mut headers); propagator.extract(&headers)";

        /// Adds to a counter.
        fn add(meter: Slot, counter: String, value: i64) => "meter{meter}.counter({counter:?}).add({value}).await;";
        /// Reads a counter.
        fn count(meter: Slot, counter: String) -> i64 => "meter{meter}.counter({counter:?}).get().await";
        /// Adds 1 to many counters, and returns how many of them are then 1.
        fn count_counters(count: u16) -> usize => "for n in 0..{count} {{ meter0.counter(&format!(\"c{{n}}\")).add(1).await; }} // how many of these counters are 1";
        /// Adds to one counter on two threads.
        fn race_additions(a: i64, b: i64, schedule: Schedule) -> Raced<()> => "race(|| meter0.counter(\"a\").add({a}), || meter0.counter(\"a\").add({b}));";
        /// Records a value.
        fn record(meter: Slot, histogram: String, value: f64) => "meter{meter}.histogram({histogram:?}).record({value:?}).await;";
        /// Records `NaN`.
        fn record_nan(meter: Slot, histogram: String) => "meter{meter}.histogram({histogram:?}).record(f64::NAN).await;";
        /// All values, the smallest first.
        fn values(meter: Slot, histogram: String) -> Vec<f64> => "meter{meter}.histogram({histogram:?}).values().await // sorted";
        /// A percentile.
        fn percentile(meter: Slot, histogram: String, p: f64) -> Option<f64> => "meter{meter}.histogram({histogram:?}).percentile({p:?}).await";
        /// Records the values from `count` down to 1.
        fn record_many(count: u16) => "for n in (1..={count}).rev() {{ meter0.histogram(\"a\").record(n as f64).await; }}";
        /// Records many rising values, and returns how many the histogram has.
        fn count_recorded(count: u32) -> usize => "let h = meter0.histogram(\"a\"); for n in 0..{count} {{ h.record(n as f64).await; }} h.values().await.len()";
        /// Records a value in many histograms, and returns how many of them then have one value.
        fn count_histograms(count: u16) -> usize => "for n in 0..{count} {{ meter0.histogram(&format!(\"h{{n}}\")).record(1.0).await; }} // how many of these histograms have one value";
        /// Records in one histogram on two threads.
        fn race_records(a: f64, b: f64, schedule: Schedule) -> Raced<()> => "race(|| meter0.histogram(\"a\").record({a:?}), || meter0.histogram(\"a\").record({b:?}));";
        /// Records a value while another thread computes a percentile.
        fn race_percentile(value: f64, schedule: Schedule) -> Raced<()> => "race(|| meter0.histogram(\"a\").record({value:?}), || meter0.histogram(\"a\").percentile(50.0));";
        /// Drops all handles to instruments.
        fn drop_handles() => "drop(all_counter_and_histogram_handles);";

        /// Runs the operations, and returns the sorted names of the exported spans of tracers.
        fn exported_after(operations: Vec<Operation>) -> Vec<String> => { format!("{} provider.force_flush(); exporter0.names() // without the spans of info_span!", lines(operations)) };
        /// Returns the exports of two providers when a span of one is the parent of a span of the
        /// other.
        fn two_providers() -> [Vec<String>; 2] => "let a = tracer_a.start(\"a\"); let guard = a.enter(); tracer_b.start(\"b\").end(); drop(guard); a.end(); /* flush both */ [exporter_a.names(), exporter_b.names()]";
        /// Whether an exporter still receives spans after returning errors.
        fn export_after_errors(errors: u8) -> bool => "/* {errors} flushes get an export error */ tracer.start(\"later\").end(); provider.force_flush(); exporter.names().contains(\"later\")";
        /// Whether both callbacks receive a child span as its creator sees it.
        fn layer_sees_child() -> bool => "let mut child = info_span!(\"child\", parent); /* set contents */ child.end(); // the layer saw the same IDs and contents";
    }
    setup = implicit_setup;
}
