//! The tracer's exporter, which stores spans and can be made to fail.

use ex07::{ExportError, Span, SpanExporter};
use ex07_protocol::{Tally, given_name};
use runner::sorting::sort;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::SeqCst};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// An exporter that stores the spans that it accepts.
#[derive(Default)]
pub(super) struct Recorder {
    spans: Mutex<Vec<Span>>,
    /// The number of successful calls with at least one span.
    calls: AtomicU32,
    broken: AtomicBool,
    /// Whether the exporter breaks after its next call.
    is_breaking: AtomicBool,
}

impl Recorder {
    pub(super) fn spans(&self) -> MutexGuard<'_, Vec<Span>> {
        self.spans.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the names of all stored spans, in alphabetical order.
    pub(super) fn names(&self) -> Vec<String> {
        let mut names: Vec<String> = self.spans().iter().map(|span| span.name.clone()).collect();
        sort(&mut names);
        names
    }

    /// Like `names`, but without any text that the submission has put around the name of a slot.
    pub(super) fn given_names(&self) -> Vec<String> {
        let mut names: Vec<String> = self.spans().iter().map(|span| given_name(&span.name)).collect();
        sort(&mut names);
        names
    }

    /// Counts the lost and duplicated spans, given that `ended` spans with distinct names ended.
    pub(super) fn tally(&self, ended: usize) -> Tally {
        let mut names = self.names();
        let exported = names.len();
        names.dedup();
        let distinct = names.len();

        Tally {
            lost: ended.saturating_sub(distinct),
            duplicated: exported - distinct,
        }
    }

    /// Returns the number of successful calls of `export` with at least one span.
    pub(super) fn calls(&self) -> u32 {
        self.calls.load(SeqCst)
    }

    pub(super) fn set_working(&self, works: bool) {
        self.is_breaking.store(false, SeqCst);
        self.broken.store(!works, SeqCst);
    }

    /// Lets the next call of `export` succeed, and the later calls fail.
    pub(super) fn work_once(&self) {
        self.is_breaking.store(true, SeqCst);
        self.broken.store(false, SeqCst);
    }
}

impl SpanExporter for Recorder {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        if self.broken.load(SeqCst) {
            return Err(ExportError::Failed("told not to work".to_owned()));
        }
        if self.is_breaking.load(SeqCst) {
            self.broken.store(true, SeqCst);
        }
        if !spans.is_empty() {
            self.calls.fetch_add(1, SeqCst);
        }
        self.spans().extend(spans);
        Ok(())
    }
}
