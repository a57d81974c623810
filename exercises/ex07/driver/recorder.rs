//! The tracer's exporter, which stores spans and can be made to fail.

use ex07::{ActiveSpan, ExportError, Span, SpanExporter};
use ex07_protocol::{Slot, Tally, given_name, name};
use runner::sorting::sort;
use std::collections::{HashMap, HashSet};
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::SeqCst};
use std::sync::{Mutex, MutexGuard, PoisonError};

use super::identity;

/// An exporter that stores the spans that it accepts.
#[derive(Default)]
pub(super) struct Recorder {
    spans: Mutex<Vec<Span>>,
    /// The slot of each span ID, or `None` if the spans of several slots have that ID.
    slots: Mutex<HashMap<u64, Option<Slot>>>,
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

    fn slots(&self) -> MutexGuard<'_, HashMap<u64, Option<Slot>>> {
        self.slots.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records that `active` is a span of `slot`.
    pub(super) fn note_start(&self, slot: Slot, active: &ActiveSpan) {
        let Some(id) = identity::span_id(active) else {
            return;
        };
        let mut slots = self.slots();
        let owner = slots.entry(id).or_insert(Some(slot));
        *owner = owner.filter(|earlier| *earlier == slot);
    }

    /// Returns the name that the script gave to an exported span. The submission may have changed
    /// the name, so the span's ID decides, unless that ID is unknown or ambiguous.
    pub(super) fn given_name_of(&self, span: &Span) -> String {
        let slot = self.slots().get(&span.context.span_id.0).copied().flatten();
        slot.map_or_else(|| given_name(&span.name), name)
    }

    /// Returns the names that the script gave to all stored spans, in alphabetical order.
    pub(super) fn given_names(&self) -> Vec<String> {
        let mut names: Vec<String> = self.spans().iter().map(|span| self.given_name_of(span)).collect();
        sort(&mut names);
        names
    }

    /// Counts the lost and duplicated spans, given that `ended` spans with distinct names ended.
    /// Either its name or its ID tells a span from the others.
    pub(super) fn tally(&self, ended: usize) -> Tally {
        let spans = self.spans();
        let names: HashSet<_> = spans.iter().map(|span| &span.name).collect();
        let ids: HashSet<_> = spans.iter().map(|span| span.context.span_id.0).collect();
        let distinct = names.len().max(ids.len()).min(ended);

        Tally {
            lost: ended - distinct,
            duplicated: spans.len() - distinct,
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
