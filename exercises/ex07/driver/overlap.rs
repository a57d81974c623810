//! Forces a span to end on another thread while an export is running.

use ex07::{AlwaysOnSampler, ExportError, Span, SpanExporter, Tracer};
use ex07_protocol::Overlap;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::sync::{Arc, Barrier, Mutex};
use std::thread;
use std::time::Duration;

/// How many 1 ms polls the export waits for the other thread. A correct tracer may block that thread
/// until the export returns, so running out of polls is not a failure.
const POLLS: u32 = 15;

/// The name of the other thread's span.
const LATE: &str = "late";

/// An exporter whose first call lets the other thread run.
struct Pausing {
    names: Mutex<Vec<String>>,
    released: AtomicBool,
    start: Barrier,
    running: AtomicBool,
    done: AtomicBool,
}

impl Pausing {
    fn names(&self) -> Vec<String> {
        self.names.lock().expect("no holder panics").clone()
    }

    /// Starts the other thread and waits for it, on the first call only.
    fn release(&self) {
        if self.released.swap(true, SeqCst) {
            return;
        }
        self.start.wait();
        // Polls count only once the thread runs, however long a busy host takes to schedule it.
        while !self.running.load(SeqCst) {
            thread::sleep(Duration::from_micros(100));
        }
        for _ in 0..POLLS {
            if self.done.load(SeqCst) {
                break;
            }
            thread::sleep(Duration::from_millis(1));
        }
    }
}

impl SpanExporter for Pausing {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        for span in &spans {
            self.names.lock().expect("no holder panics").push(span.name.clone());
        }
        if !spans.is_empty() {
            self.release();
        }
        Ok(())
    }
}

pub(super) fn run(spans: u16, flushes: bool) -> Overlap {
    let exporter = Arc::new(Pausing {
        names: Mutex::default(),
        released: AtomicBool::new(false),
        start: Barrier::new(2),
        running: AtomicBool::new(false),
        done: AtomicBool::new(false),
    });
    let tracer = Arc::new(Tracer::new("service", Arc::new(AlwaysOnSampler), exporter.clone()));
    let other = thread::spawn({
        let (tracer, exporter) = (Arc::clone(&tracer), Arc::clone(&exporter));
        move || {
            exporter.start.wait();
            exporter.running.store(true, SeqCst);
            drop(tracer.span(LATE).start());
            if flushes {
                tracer.flush();
            }
            let early = flushes && !exporter.names().iter().any(|name| name == LATE);
            exporter.done.store(true, SeqCst);
            early
        }
    });
    for span in 0..spans {
        drop(tracer.span(span.to_string()).start());
    }
    tracer.flush();
    // The other thread must finish even if nothing was exported.
    exporter.release();
    let flush_returned_early = other.join().expect("a thread that traces panicked");
    tracer.flush();
    let mut names = exporter.names();
    let exported = names.len();
    names.sort();
    names.dedup();
    Overlap {
        lost: (u32::from(spans) + 1).saturating_sub(names.len() as u32),
        duplicated: (exported - names.len()) as u32,
        flush_returned_early,
    }
}
