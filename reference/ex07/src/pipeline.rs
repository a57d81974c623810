//! Buffers finished spans and passes them to the exporter.
//!
//! Separate locks let threads buffer spans during an export: `pending` is held briefly, and
//! `exporting` for a whole export. The thread that fills a batch exports it, unless an export is
//! already running. A flush first waits for any running export to finish.

use std::mem;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, TryLockError};

use crate::{Sampler, Span, SpanExporter};

/// The number of buffered spans that triggers an export.
const BATCH: usize = 256;

/// State shared by a tracer and its spans. It is reference-counted, so a span may outlive its
/// tracer.
pub(crate) struct Pipeline {
    pub(crate) service_name: String,
    pub(crate) sampler: Arc<dyn Sampler>,
    exporter: Arc<dyn SpanExporter>,
    /// Finished spans awaiting export.
    pending: Mutex<Vec<Span>>,
    /// Held for the duration of an export.
    exporting: Mutex<()>,
}

impl Pipeline {
    pub(crate) fn new(service_name: String, sampler: Arc<dyn Sampler>, exporter: Arc<dyn SpanExporter>) -> Self {
        Self {
            service_name,
            sampler,
            exporter,
            pending: Mutex::default(),
            exporting: Mutex::default(),
        }
    }

    /// Buffers a finished span. Exports the buffer if it is full and no export is running.
    pub(crate) fn accept(&self, span: Span) {
        let waiting = {
            let mut pending = lock(&self.pending);
            pending.push(span);
            pending.len()
        };
        if waiting >= BATCH {
            match self.exporting.try_lock() {
                Ok(turn) => self.export(turn),
                Err(TryLockError::Poisoned(turn)) => self.export(turn.into_inner()),
                Err(TryLockError::WouldBlock) => {}
            }
        }
    }

    /// Waits for any running export, then exports all buffered spans.
    pub(crate) fn flush(&self) {
        self.export(lock(&self.exporting));
    }

    /// Exports the buffered spans. A failed batch is dropped, so a collector outage cannot stop the
    /// application or exhaust its memory.
    fn export(&self, _turn: MutexGuard<'_, ()>) {
        let batch = mem::take(&mut *lock(&self.pending));
        if !batch.is_empty() {
            let _ = self.exporter.export(batch);
        }
    }
}

/// Locks `mutex`, ignoring poisoning. An exporter panic cannot leave the buffer inconsistent.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
