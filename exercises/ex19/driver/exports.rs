//! Providers, and exporters that keep what they get.

use super::{Driver, join_all, spans};
use ex19::{ExportError, JaegerExporter, OtlpExporter, Span, SpanExporter, TracerProvider, setup_tracing};
use ex19_protocol::{Record, name};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

/// What one exporter got, as plain data of some kind.
pub struct Kept<T>(Mutex<Vec<T>>);

impl<T> Default for Kept<T> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

/// The names of spans.
pub(super) type Recorder = Kept<String>;

impl<T: Clone + Ord> Kept<T> {
    /// In order: the contract fixes none.
    pub(super) fn names(&self) -> Vec<T> {
        let mut all = self.all();
        all.sort();
        all
    }
}

impl<T> Kept<T> {
    fn add(&self, told: impl Iterator<Item = T>) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).extend(told);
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
    tell: fn(&Span) -> T,
}

impl<T: Send + 'static> SpanExporter for Sink<T> {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        if !self.works {
            return Err(ExportError("told not to work".to_owned()));
        }
        self.kept.add(spans.iter().map(self.tell));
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
        tell: name_of,
    }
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

/// The provider of a script; one with one exporter, if none was asked for.
pub(super) fn provider(driver: &mut Driver) -> &TracerProvider {
    if driver.provider.is_none() {
        provide(driver, &[true]);
    }
    driver.provider.as_ref().expect("it was just made")
}

fn about(span: &Span) -> (Record, bool) {
    let record = Record {
        attributes: spans::attributes(span),
        events: spans::events(span),
        status: spans::status(span),
    };
    (record, span.duration().is_some())
}

pub(super) fn shipped(record: Record) -> Vec<(Record, bool)> {
    let kept = Arc::<Kept<(Record, bool)>>::default();
    let sink = Sink {
        kept: Arc::clone(&kept),
        works: true,
        tell: about,
    };
    let provider = TracerProvider::builder().with_exporter(sink).build();
    let mut span = provider.tracer("t").start("any");
    for (key, value) in &record.attributes {
        span.set_attribute(key, value);
    }
    record.events.iter().for_each(|event| span.add_event(event));
    span.set_status(spans::to_status(record.status));
    span.end();
    provider.force_flush();
    kept.all()
}

pub(super) fn together(threads: u8, spans: u8) -> Vec<String> {
    let sink = sink(true);
    let kept = Arc::clone(&sink.kept);
    let provider = TracerProvider::builder().with_exporter(sink).build();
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

pub(super) fn left_behind(spans: u8, flushed: u8) -> Vec<String> {
    let sink = sink(true);
    let kept = Arc::clone(&sink.kept);
    let provider = TracerProvider::builder().with_exporter(sink).build();
    for span in 0..spans {
        if span == flushed {
            provider.force_flush();
        }
        provider.tracer("t").start(&name(span)).end();
    }
    drop(provider);
    kept.names()
}

/// How long a slow exporter waits for a flush that must not return before it does. However slow the machine is, a right one is never blamed.
const HOLD: Duration = Duration::from_millis(10);

/// Says that it begins, and ends when somebody else's flush has returned, or after a while.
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
        // An exporter that is never called says nothing.
        while begun.recv_timeout(HOLD).is_err() && !other.is_finished() {}
        provider.force_flush();
        let has_arrived = !kept.names().is_empty();
        let _ = returns.send(());
        join_all(vec![other]);
        has_arrived
    })
}

fn some(count: u8) -> Vec<Span> {
    let some = (0..count).map(|_| {
        let mut span = spans::made("any \"thing\"\n");
        span.end();
        span
    });
    some.collect()
}

pub(super) fn otlp(count: u8) -> bool {
    OtlpExporter::new("http://localhost:4317").export(some(count)).is_ok()
}

pub(super) fn jaeger(count: u8) -> bool {
    JaegerExporter::new("localhost:6831").export(some(count)).is_ok()
}

pub(super) fn service(name: &str) -> Option<String> {
    let provider = setup_tracing(name, "http://localhost:4317");
    let span = provider.tracer("part").start("any");
    span.attributes.get("service.name").cloned()
}
