//! Providers, and exporters that keep what they get.

use super::{Driver, headers, join_all, spans};
use ex19::{ExportError, JaegerExporter, OtlpExporter, Span, SpanExporter, TracerProvider, setup_tracing};
use ex19_protocol::{ExportCall, Record, name};
use runner::schedule::{self, Raced, Schedule};
use runner::sorting::sort;
use std::mem;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::SeqCst};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

/// The data that one exporter received.
pub struct Kept<T>(Mutex<Vec<T>>);

impl<T> Default for Kept<T> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

/// The names of spans.
pub(super) type Recorder = Kept<String>;

impl<T: Clone + Ord> Kept<T> {
    /// Returns the items sorted, since the export order is unspecified.
    pub(super) fn names(&self) -> Vec<T> {
        let mut all = self.all();
        sort(&mut all);
        all
    }
}

impl<T> Kept<T> {
    fn add(&self, described: impl Iterator<Item = T>) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).extend(described);
    }
}

impl<T: Clone> Kept<T> {
    fn all(&self) -> Vec<T> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

/// The exporter that a provider gets.
struct Sink<T: 'static> {
    kept: Arc<Kept<T>>,
    works: bool,
    describe: fn(&Span) -> T,
}

impl<T: Send + 'static> SpanExporter for Sink<T> {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        if !self.works {
            return Err(ExportError("simulated failure".to_owned()));
        }
        self.kept.add(spans.iter().map(self.describe));
        Ok(())
    }
}

fn name_of(span: &Span) -> String {
    span.name.clone()
}

fn sink(works: bool) -> Sink<String> {
    Sink {
        kept: Arc::default(),
        works,
        describe: name_of,
    }
}

/// Returns a provider with one exporter, and the names that it receives.
pub(super) fn recording() -> (TracerProvider, Arc<Recorder>) {
    hooked(|| true)
}

/// An exporter that first calls a hook, and fails if that returns `false`.
struct Hooked(Box<dyn Fn() -> bool + Send + Sync>, Arc<Recorder>);

impl SpanExporter for Hooked {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        if !self.0() {
            return Err(ExportError("simulated failure".to_owned()));
        }
        self.1.add(spans.iter().map(name_of));
        Ok(())
    }
}

fn hooked(hook: impl Fn() -> bool + Send + Sync + 'static) -> (TracerProvider, Arc<Recorder>) {
    let kept = Arc::<Recorder>::default();
    let exporter = Hooked(Box::new(hook), Arc::clone(&kept));
    (TracerProvider::builder().with_exporter(exporter).build(), kept)
}

pub(super) fn provide(driver: &mut Driver, exporters: &[bool]) {
    let mut builder = TracerProvider::builder();
    driver.recorders.clear();
    for works in exporters {
        let sink = sink(*works);
        driver.recorders.push(Arc::clone(&sink.kept));
        builder = builder.with_exporter(sink);
    }
    driver.provider = Some(builder.build());
}

/// Returns the script's provider, creating one with a single exporter if there is none.
pub(super) fn provider(driver: &mut Driver) -> &TracerProvider {
    if driver.provider.is_none() {
        provide(driver, &[true]);
    }
    driver.provider.as_ref().expect("it was just made")
}

fn about(span: &Span) -> (Record, String) {
    let record = Record {
        attributes: spans::attributes(span),
        events: spans::events(span),
        status: spans::status(span),
    };
    (record, spans::identity(span))
}

pub(super) fn exported_contents(record: Record) -> Vec<(Record, bool)> {
    let kept = Arc::<Kept<(Record, String)>>::default();
    let sink = Sink {
        kept: Arc::clone(&kept),
        works: true,
        describe: about,
    };
    let provider = TracerProvider::builder().with_exporter(sink).build();
    let mut span = provider.tracer("t").start_with_context("GET /é", &headers::caller(1));
    for (key, value) in &record.attributes {
        span.set_attribute(key, value);
    }
    record.events.iter().for_each(|event| span.add_event(event));
    span.set_status(spans::to_status(record.status));
    span.end();
    provider.force_flush();
    let identity = spans::identity(&span);
    kept.all()
        .into_iter()
        .map(|(record, exported)| (record, exported == identity))
        .collect()
}

/// Returns the name and IDs of a span as one text, and its attributes.
fn essentials(span: &Span) -> (String, Vec<(String, String)>) {
    let ids = (&span.name, &span.trace_id, &span.span_id, &span.parent_id);
    (format!("{ids:?}"), spans::attributes(span))
}

pub(super) fn exported_copies(user: &str, others: u16) -> Vec<(bool, Vec<(String, String)>)> {
    let kept = Arc::new(Kept::default());
    let sink = Sink {
        kept: Arc::clone(&kept),
        works: true,
        describe: essentials,
    };
    let provider = TracerProvider::builder().with_exporter(sink).build();
    let mut span = provider.tracer("t").start_with_context("work", &headers::caller(1));
    span.set_attribute("user", user);
    for number in 0..others {
        span.set_attribute(&format!("key-{number}"), "x");
    }
    span.end();
    provider.force_flush();
    let (expected, _) = essentials(&span);
    kept.all()
        .into_iter()
        .map(|(ids, attributes)| (ids == expected, attributes))
        .collect()
}

pub(super) fn race(driver: &mut Driver, a: ExportCall, b: ExportCall, schedule: Schedule) -> Raced<Vec<String>> {
    provider(driver);
    let provider = driver.provider.as_ref().expect("it was just made");
    let recorder = driver.recorders.first();
    let perform = |call| {
        if let ExportCall::Finish(s) | ExportCall::FinishAndFlush(s) = call {
            provider.tracer("t").start(&name(s)).end();
        }
        if matches!(call, ExportCall::Finish(_)) {
            return Vec::new();
        }
        flush(provider);
        recorder.map(|recorder| recorder.names()).unwrap_or_default()
    };
    schedule::race(schedule, || perform(a), || perform(b))
}

/// Separate from `race`, so that spans can race without this extension.
fn flush(provider: &TracerProvider) {
    provider.force_flush();
}

pub(super) fn together(threads: u8, spans: u8) -> Vec<String> {
    let (provider, kept) = recording();
    thread::scope(|scope| {
        let threads = (0..threads).map(|thread| {
            let provider = &provider;
            scope.spawn(move || {
                let tracer = provider.tracer("t");
                for span in 0..spans {
                    tracer.start(&format!("{thread}-{span}")).end();
                    // Every other thread flushes now and then, among the spans of the others.
                    if thread % 2 == 1 && span % 8 == 7 {
                        provider.force_flush();
                    }
                }
            })
        });
        join_all(threads.collect());
    });
    provider.force_flush();
    kept.names()
}

pub(super) fn exported_on_drop(spans: u16, flushed: u16) -> Vec<String> {
    let (provider, kept) = recording();
    for span in 0..spans {
        if span == flushed {
            provider.force_flush();
        }
        provider.tracer("t").start(&format!("span-{span}")).end();
    }
    drop(provider);
    kept.names()
}

pub(super) fn exported_beside_failure(spans: u16) -> [usize; 2] {
    let [first, failing, last] = [true, false, true].map(sink);
    let kept = [&first, &last].map(|sink| Arc::clone(&sink.kept));
    let provider = TracerProvider::builder()
        .with_exporter(first)
        .with_exporter(failing)
        .with_exporter(last)
        .build();

    for _ in 0..spans {
        provider.tracer("t").start("n").end();
    }
    drop(provider);
    kept.map(|kept| kept.all().len())
}

pub(super) fn exported_overlapping(spans: u16, flags: u8) -> usize {
    let (provider, kept) = recording();
    let tracer = provider.tracer("t");
    let caller = headers::caller(flags);

    let mut open = Vec::new();
    for _ in 0..spans {
        open.push(tracer.start_with_context("n", &caller));
    }
    for span in &mut open {
        span.end();
    }

    provider.force_flush();
    kept.all().len()
}

/// How often a lagging exporter gives way to a thread that waits for it, before it stops lagging.
const STALLS: u32 = 16;

pub(super) fn exported_burst(spans: u32) -> usize {
    let ending_thread = thread::current().id();
    let ended = Arc::new(AtomicU32::new(0));
    let progress = Arc::clone(&ended);
    let stalls = AtomicU32::new(0);

    // The exporter waits while spans keep ending, so that a queue in front of it fills up. If they
    // stop, `end` may be waiting for room in that queue, which is correct.
    let (provider, kept) = hooked(move || {
        let mut seen = progress.load(SeqCst);
        while thread::current().id() != ending_thread && seen < spans && stalls.load(SeqCst) < STALLS {
            thread::sleep(HOLD);
            let before = mem::replace(&mut seen, progress.load(SeqCst));
            if seen == before {
                stalls.fetch_add(1, SeqCst);
                break;
            }
        }
        true
    });

    let tracer = provider.tracer("t");
    for _ in 0..spans {
        tracer.start("n").end();
        ended.fetch_add(1, SeqCst);
    }
    provider.force_flush();
    kept.all().len()
}

/// How long the slow exporter blocks. A correct flush waits for it, whatever the load.
const HOLD: Duration = Duration::from_millis(10);

/// An exporter that blocks until a second flush returns or the time is up. Unlike a schedule, it
/// also holds up a thread that the submission started.
struct Slow {
    kept: Arc<Recorder>,
    begins: Sender<()>,
    returned: Mutex<Receiver<()>>,
}

impl SpanExporter for Slow {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        let _ = self.begins.send(());
        let returned = self.returned.lock().unwrap_or_else(PoisonError::into_inner);
        let _ = returned.recv_timeout(HOLD);
        self.kept.add(spans.iter().map(name_of));
        Ok(())
    }
}

pub(super) fn flush_meanwhile() -> bool {
    let ((begins, begun), (returns, returned)) = (channel(), channel());
    let kept = Arc::<Recorder>::default();
    let slow = Slow {
        kept: Arc::clone(&kept),
        begins,
        returned: Mutex::new(returned),
    };
    let provider = TracerProvider::builder().with_exporter(slow).build();
    provider.tracer("t").start("any").end();
    thread::scope(|scope| {
        let other = scope.spawn(|| provider.force_flush());
        // A faulty provider may never call the exporter.
        while begun.recv_timeout(HOLD).is_err() && !other.is_finished() {}
        provider.force_flush();
        let has_arrived = !kept.names().is_empty();
        let _ = returns.send(());
        join_all(vec![other]);
        has_arrived
    })
}

fn some(count: u16) -> Vec<Span> {
    let some = (0..count).map(|n| {
        let mut span = spans::made(&"é\"\n".repeat(if n < 3 { usize::from(n) * 70 } else { 1 }));
        if n != 2 {
            span.end();
        }
        span
    });
    some.collect()
}

pub(super) fn otlp(count: u16) -> bool {
    OtlpExporter::new("http://localhost:4317").export(some(count)).is_ok()
}

pub(super) fn jaeger(count: u16) -> bool {
    JaegerExporter::new("localhost:6831").export(some(count)).is_ok()
}

pub(super) fn service(name: &str) -> [Option<String>; 3] {
    let provider = setup_tracing(name, "http://localhost:4317");
    let _other = setup_tracing("other", "http://localhost:4317");
    let tracer = provider.tracer("part");
    let (root, remote) = (
        tracer.start("any"),
        tracer.start_with_context("any", &headers::caller(0)),
    );
    let _guard = root.enter();
    let child = provider.tracer("another part").start("any");
    [&root, &remote, &child].map(|span| span.attributes.get("service.name").cloned())
}

pub(super) fn two_providers() -> [Vec<String>; 2] {
    let both = [recording(), recording()];
    let mut parent = both[0].0.tracer("t").start("a");
    let guard = parent.enter();
    both[1].0.tracer("t").start("b").end();
    drop(guard);
    parent.end();
    both.each_ref().map(|(provider, kept)| {
        provider.force_flush();
        kept.names()
    })
}

pub(super) fn export_after_errors(errors: u8) -> bool {
    let works = Arc::new(AtomicBool::new(false));
    let flag = Arc::clone(&works);
    let (provider, kept) = hooked(move || flag.load(SeqCst));
    for _ in 0..errors {
        provider.tracer("t").start("refused").end();
        provider.force_flush();
    }
    works.store(true, SeqCst);
    provider.tracer("t").start("later").end();
    provider.force_flush();
    kept.names().contains(&"later".to_owned())
}
