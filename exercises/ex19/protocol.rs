//! The protocol of EX19: spans, layers, exporters, headers and meters in numbered slots.
//!
//! What the contract leaves open cannot be said, or is not shown: identifiers that the submission draws are told by whose they are, attributes
//! only by the keys that scripts use, a `tracestate` by its members.

use serde::{Deserialize, Serialize};

/// The number of a span, an exporter, a layer or an instrument.
pub type Slot = u8;

/// The keys of the attributes that scripts use. A submission may add others of its own.
pub const KEYS: [&str; 3] = ["http.method", "http.url", "user"];

/// The trace and the span of a caller in another service.
pub const CALLER: (&str, &str) = ("0af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331");

/// How an operation went.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Status {
    /// Nobody said.
    Unset,
    /// Well.
    Ok,
    /// Not well.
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

/// Something that is done with spans that may be current.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Turn {
    /// A span of `info_span!`.
    Open(Slot),
    /// One of `info_span!` below the span in another slot, if there is one.
    Under(Slot, Slot),
    /// A span of a tracer.
    Start(Slot),
    /// A span of a tracer below the caller; whether that is sampled.
    Receive(Slot, bool),
    /// The span in the slot is entered. A guard of the slot is dropped before.
    Enter(Slot),
    /// The guard of the slot is dropped.
    Leave(Slot),
}

/// Somebody whom a script knows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Relative {
    /// The span that was made as number so, from 0.
    Span(u32),
    /// The caller in another service.
    Caller,
    /// Nobody that was ever seen.
    Stranger,
}

/// Where a span belongs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    /// The first of its trace.
    pub first: Relative,
    /// Its parent.
    pub parent: Option<Relative>,
}

/// A context as others know it. Of the flags it has the one that the standard defines.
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

/// What a layer was told.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum News {
    /// A span of this name began.
    New(String),
    /// It ended, and whether it was known how long it took.
    Close(String, bool),
}

/// What is known of a span.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// Its attributes, those of [`KEYS`], in order.
    pub attributes: Vec<(String, String)>,
    /// The names of its events.
    pub events: Vec<String>,
    /// How it went.
    pub status: Status,
}

/// The name of the span in a slot.
pub fn name(s: Slot) -> String {
    format!("span-{s}")
}

/// A turn as the student would write it.
fn line(turn: &Turn) -> String {
    match turn {
        Turn::Open(s) => format!("let s{s} = info_span!({:?});", name(*s)),
        Turn::Under(s, of) => format!("let s{s} = info_span!({:?}, s{of});", name(*s)),
        Turn::Start(s) => format!("let s{s} = tracer.start({:?});", name(*s)),
        Turn::Receive(s, sampled) => format!(
            "let s{s} = tracer.start_with_context({:?}, &caller /* trace_flags: {} */);",
            name(*s),
            u8::from(*sampled)
        ),
        Turn::Enter(s) => format!("let guard{s} = s{s}.enter();"),
        Turn::Leave(s) => format!("drop(guard{s});"),
    }
}

fn lines(turns: &[Turn]) -> String {
    turns.iter().map(line).collect::<Vec<_>>().join(" ")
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

runner::protocol! {
    /// Tracing of all kinds. A span that was not made is not there; a provider with one exporter is, until another is asked for.
    pub trait Telemetry {
        /// So many trace identifiers from each of some threads.
        fn trace_ids(threads: u8, count: u16) -> Vec<String> => "TraceId::generate() // {count} times on each of {threads} threads";
        /// So many span identifiers.
        fn span_ids(threads: u8, count: u16) -> Vec<String> => "SpanId::generate() // {count} times on each of {threads} threads";

        /// A span that belongs to nobody.
        fn make(s: Slot) => { format!("let mut s{s} = Span::new({:?}, TraceId::generate(), None);", name(*s)) };
        /// A span of `info_span!`.
        fn open(s: Slot) => { format!("let mut s{s} = info_span!({:?});", name(*s)) };
        /// Name, trace and parent of a span that was given them.
        fn given(name: String, trace: String, parent: Option<String>) -> (String, String, Option<String>) =>
            "Span::new({name:?}, TraceId({trace:?}.into()), {parent:?}.map(SpanId)) // (name, trace_id, parent_id)";
        /// Says something about a span.
        fn set_attribute(s: Slot, key: String, value: String) => "s{s}.set_attribute({key:?}, {value:?});";
        /// Something happens.
        fn add_event(s: Slot, event: String) => "s{s}.add_event({event:?});";
        /// Says how it went.
        fn set_status(s: Slot, to: Status) => { format!("s{s}.set_status({});", status(to)) };
        /// Ends a span.
        fn end(s: Slot) => "s{s}.end();";
        /// The attributes of a span.
        fn attributes(s: Slot) -> Vec<(String, String)> => "s{s}.attributes";
        /// The names of its events, each without attributes.
        fn events(s: Slot) -> Vec<String> => "s{s}.events";
        /// Its status.
        fn status_of(s: Slot) -> Option<Status> => "s{s}.status";
        /// Whether it is known how long it took.
        fn is_timed(s: Slot) -> bool => "s{s}.duration().is_some()";
        /// The times of a span that is made, has an event, and is ended twice.
        fn times() -> Times => "span.start_time, event.timestamp, span.end_time, span.duration() // are they when it happened?";

        /// Where each span belongs that is made on the way.
        fn places(turns: Vec<Turn>) -> Vec<Place> => { format!("{} // whose children are they?", lines(turns)) };
        /// Whether each of them is sampled, and its `tracestate`; the caller has `vendor=1`.
        fn decisions(turns: Vec<Turn>) -> Vec<(bool, Vec<String>)> => { format!("{} // SpanContext::from_span of each", lines(turns)) };
        /// The same as `places` where nothing of the crate is imported.
        fn unimported() -> Vec<Place> => "let a = ex19::info_span!(\"a\"); ex19::info_span!(\"b\", a); // without any `use`";
        /// Whether a span is a root that is made on another thread than the one that entered another span.
        fn elsewhere() -> bool => "let _guard = span.enter(); thread::spawn(|| info_span!(\"other\").parent_id.is_none()).join()";
        /// Which of some spans is the root, if one of them has no parent.
        fn root(spans: u8, orphan: Option<u8>) -> Option<u8> => "trace.root_span() // {spans} spans, without a parent: number {orphan:?}";

        /// Installs a subscriber with so many layers.
        fn watch(layers: u8) => "TracingSubscriber::new()/* {layers} times .with_layer(layer) */.init();";
        /// What a layer of the last subscriber was told so far.
        fn heard(layer: Slot) -> Vec<News> => "layer{layer}.heard()";
        /// What the layers of the subscriber before that were told.
        fn heard_before() -> Vec<News> => "old_layer.heard()";

        /// A provider with exporters, some of which do not work.
        fn provide(exporters: Vec<bool>) => "let provider = TracerProvider::builder()/* exporters that work: {exporters:?} */.build();";
        /// A span of the provider's.
        fn start(s: Slot) => { format!("let mut s{s} = provider.tracer(\"t\").start({:?});", name(*s)) };
        /// One whose caller is sampled, or not.
        fn receive(s: Slot, sampled: bool) => { line(&Turn::Receive(*s, *sampled)).replacen("let", "let mut", 1) };
        /// The names of all spans that an exporter got, in alphabetical order.
        fn exported(exporter: Slot) -> Vec<String> => "provider.force_flush(); exporter{exporter}.names()";
        /// What an exporter is told of a span.
        fn shipped(about: Record) -> Vec<(Record, bool)> => "span.end(); // with {about:?}; what `export` is given, and whether its duration is known";
        /// So many spans on each of some threads, some of which flush meanwhile; the names of all that are exported.
        fn together(threads: u8, spans: u8) -> Vec<String> => "tracer.start(\"t-n\").end(); // {spans} on each of {threads} threads that share the provider";
        /// So many spans that end, the first of them before a flush; the names of all that are exported when spans and provider are gone.
        fn left_behind(spans: u8, flushed: u8) -> Vec<String> =>
            "tracer.start(\"n\").end(); /* {spans} spans; force_flush after {flushed} */ drop(provider); exporter.names()";
        /// Whether a span has arrived when a flush returns that began while another thread's flush was exporting it.
        fn flush_meanwhile() -> bool => "span.end(); /* another thread flushes, and export takes its time */ provider.force_flush(); exporter.names().contains(&span.name)";
        /// Whether the exporter for OTLP takes so many spans.
        fn otlp(spans: u8) -> bool => "OtlpExporter::new(\"http://localhost:4317\").export(/* {spans} spans */).is_ok()";
        /// Whether the exporter for Jaeger does.
        fn jaeger(spans: u8) -> bool => "JaegerExporter::new(\"localhost:6831\").export(/* {spans} spans */).is_ok()";
        /// The service that a span names.
        fn service(service: String) -> Option<String> =>
            "setup_tracing({service:?}, \"http://localhost:4317\").tracer(\"part\").start(\"any\").attributes.get(\"service.name\")";

        /// A new context.
        fn context(trace: String, span: String) -> Context => "SpanContext::new(TraceId({trace:?}.into()), SpanId({span:?}.into()))";
        /// The headers of a context: `traceparent`, and the members of `tracestate`.
        fn inject(context: Context) -> (Option<String>, Vec<String>) => "propagator.inject(&{context:?}, &mut headers); headers";
        /// The context of headers.
        fn extract(traceparent: Option<String>, tracestate: Option<String>) -> Option<Context> => {
            format!("propagator.extract(&HashMap::from({}))", headers(traceparent.as_ref(), tracestate.as_ref()))
        };
        /// The context of the headers of a context.
        fn reread(context: Context) -> Option<Context> => "propagator.inject(&{context:?}, &mut headers); propagator.extract(&headers)";

        /// Counts.
        fn add(meter: Slot, counter: Slot, value: i64) => "meter{meter}.counter(\"c{counter}\").add({value}).await;";
        /// What was counted.
        fn count(meter: Slot, counter: Slot) -> i64 => "meter{meter}.counter(\"c{counter}\").get().await";
        /// What is counted when some threads count at the same time, at two places each.
        fn crowd(threads: u8, each: u16) -> i64 => "counter.add(1).await; // {each} times on both sides of a tokio::join!, on each of {threads} threads; then counter.get().await";
        /// Records a value.
        fn record(meter: Slot, histogram: Slot, value: i32) => "meter{meter}.histogram(\"h{histogram}\").record({value}.0).await;";
        /// Records what is not a number.
        fn record_nan(meter: Slot, histogram: Slot) => "meter{meter}.histogram(\"h{histogram}\").record(f64::NAN).await;";
        /// All values, the smallest first.
        fn values(meter: Slot, histogram: Slot) -> Vec<f64> => "meter{meter}.histogram(\"h{histogram}\").values().await // sorted";
        /// A percentile.
        fn percentile(meter: Slot, histogram: Slot, p: u8) -> Option<f64> => "meter{meter}.histogram(\"h{histogram}\").percentile({p}.0).await";
    }
}
