//! Lets spans pile up behind a slow export. This fills a queue whether it waits for a full batch,
//! for `flush` or for an export thread.

use ex07::{AlwaysOnSampler, ExportError, Span, SpanExporter, Tracer};
use std::panic::resume_unwind;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::SeqCst};
use std::thread;
use std::time::Duration;

/// The time between two looks at the other thread.
const PAUSE: Duration = Duration::from_millis(5);

/// The export goes on after this many pauses in which no span ended, because a correct design may
/// block the other thread until then.
const IDLE_PAUSES: u32 = 20;

/// An exporter that counts spans. Its first batch waits for as long as other spans end.
#[derive(Default)]
struct SlowExporter {
    has_begun: AtomicBool,
    is_released: AtomicBool,
    ended: AtomicU32,
    exported: AtomicU32,
}

impl SlowExporter {
    /// Blocks until the export is released, or until spans have stopped ending.
    fn wait_for_backlog(&self) {
        let mut idle_pauses = 0;
        while idle_pauses < IDLE_PAUSES && !self.is_released.load(SeqCst) {
            let ended_before = self.ended.load(SeqCst);
            thread::sleep(PAUSE);

            if self.ended.load(SeqCst) == ended_before {
                idle_pauses += 1;
            } else {
                idle_pauses = 0;
            }
        }
    }
}

impl SpanExporter for SlowExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        let is_first_batch = !spans.is_empty() && !self.has_begun.swap(true, SeqCst);
        if is_first_batch {
            self.wait_for_backlog();
        }

        let queued = spans.iter().filter(|span| span.name == "queued").count();
        self.exported.fetch_add(queued as u32, SeqCst);
        Ok(())
    }
}

/// Lets a worker thread start a slow export, drops `spans` spans meanwhile, and flushes. Returns
/// the number of exports of those spans.
pub(super) fn export_backlog(spans: u32) -> u32 {
    let exporter = Arc::new(SlowExporter::default());
    let tracer = Tracer::new("service", Arc::new(AlwaysOnSampler), exporter.clone());
    thread::scope(|scope| {
        let worker = scope.spawn(|| {
            drop(tracer.span("first").start());
            tracer.flush();
        });
        // A faulty tracer may never call the exporter.
        while !exporter.has_begun.load(SeqCst) && !worker.is_finished() {
            thread::sleep(PAUSE);
        }

        for _ in 0..spans {
            drop(tracer.span("queued").start());
            exporter.ended.fetch_add(1, SeqCst);
        }
        exporter.is_released.store(true, SeqCst);
        worker.join().unwrap_or_else(|panic| resume_unwind(panic));
    });

    tracer.flush();
    exporter.exported.load(SeqCst)
}
