//! Batches ended spans and passes them to the exporters.
//!
//! The `ended` lock is held briefly to access the queue, and `exporting` while exporters run.
//! Ending a span waits for exporters only when it fills a batch. A flush also waits for any export
//! in progress, so all earlier spans are exported by the time it returns.

use crate::{Span, SpanExporter};
use std::fmt;
use std::mem;
use std::sync::{Mutex, MutexGuard, PoisonError, TryLockError};

/// The number of queued spans that triggers an export.
const BATCH: usize = 256;

/// The export queue of a provider. Spans hold an `Arc` to it, so they can outlive the provider.
pub(crate) struct Pipeline {
    exporters: Vec<Box<dyn SpanExporter>>,
    /// Ended spans that are not yet exported.
    ended: Mutex<Vec<Span>>,
    /// Held for the duration of an export.
    exporting: Mutex<()>,
}

impl Pipeline {
    pub(crate) fn new(exporters: Vec<Box<dyn SpanExporter>>) -> Self {
        Self {
            exporters,
            ended: Mutex::default(),
            exporting: Mutex::default(),
        }
    }

    /// Queues an ended span, and exports the batch if it is full.
    pub(crate) fn accept(&self, span: Span) {
        let waiting = {
            let mut ended = lock(&self.ended);
            ended.push(span);
            ended.len()
        };
        if waiting >= BATCH {
            match self.exporting.try_lock() {
                Ok(turn) => self.export(turn),
                Err(TryLockError::Poisoned(turn)) => self.export(turn.into_inner()),
                // An export is in progress. Either it or the next one will include this span.
                Err(TryLockError::WouldBlock) => {}
            }
        }
    }

    /// Exports all queued spans.
    pub(crate) fn flush(&self) {
        self.export(lock(&self.exporting));
    }

    /// Passes the queued spans to each exporter. Failures are ignored and not retried, so that a
    /// collector outage cannot stall the application or exhaust its memory.
    fn export(&self, _turn: MutexGuard<'_, ()>) {
        let batch = mem::take(&mut *lock(&self.ended));
        if batch.is_empty() {
            return;
        }
        for exporter in &self.exporters {
            let _ = exporter.export(batch.clone());
        }
    }
}

impl Drop for Pipeline {
    /// Exports the remaining spans once the provider and all its open spans are dropped.
    fn drop(&mut self) {
        self.flush();
    }
}

impl fmt::Debug for Pipeline {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Pipeline").finish_non_exhaustive()
    }
}

/// Locks `mutex`, ignoring poisoning: an exporter panic cannot leave the queue inconsistent.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
