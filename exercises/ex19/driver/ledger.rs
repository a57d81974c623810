//! Remembers every span of a script, in order to say whose a random ID is.

use super::contents;
use ex19::Span;
use ex19_protocol::{Attributes, CALLER_SPAN, CALLER_TRACE, Exported, Lineage, Slot, WITHOUT_TRACER};
use runner::sorting::sort;
use std::collections::{HashMap, HashSet};

/// The name, IDs and attributes of a span at some moment.
#[derive(Clone)]
pub struct Snapshot {
    pub(super) name: String,
    trace_id: String,
    pub(super) span_id: String,
    parent_id: Option<String>,
    attributes: Attributes,
}

impl Snapshot {
    pub(super) fn of(span: &Span) -> Self {
        Self {
            name: span.name.clone(),
            trace_id: span.trace_id.0.clone(),
            span_id: span.span_id.0.clone(),
            parent_id: span.parent_id.as_ref().map(|id| id.0.clone()),
            attributes: contents::attributes(span),
        }
    }

    /// Describes this exported copy of the span `original`. A copy with a span ID that the script
    /// never saw has no original.
    fn compare_with(&self, original: Option<&Self>, ledger: &Ledger) -> Exported {
        let has_same_ids = |original: &Self| original.trace_id == self.trace_id && original.parent_id == self.parent_id;
        Exported {
            name: self.name.clone(),
            same_ids: original.is_some_and(has_same_ids),
            same_attributes: original
                .is_some_and(|original| ledger.scripted(&original.attributes) == ledger.scripted(&self.attributes)),
        }
    }
}

/// A span that the script created.
struct Entry {
    slot: Slot,
    /// The span at its end, or else at its creation.
    snapshot: Snapshot,
    state: State,
}

#[derive(PartialEq)]
enum State {
    Running,
    Ended,
    DroppedWithoutEnd,
}

/// The spans of a script, in order of creation.
#[derive(Default)]
pub struct Ledger {
    entries: Vec<Entry>,
    /// The attribute keys that the script has set. A submission may add other keys.
    keys: HashSet<String>,
}

impl Ledger {
    pub(super) fn record_key(&mut self, key: String) {
        self.keys.insert(key);
    }

    /// Returns those of `attributes` whose keys the script has set.
    pub(super) fn scripted(&self, attributes: &Attributes) -> Attributes {
        let mut scripted = attributes.clone();
        scripted.retain(|(key, _)| self.keys.contains(key));
        scripted
    }

    pub(super) fn record_creation(&mut self, slot: Slot, snapshot: Snapshot) {
        let state = State::Running;
        self.entries.push(Entry { slot, snapshot, state });
    }

    /// Records that the latest span of `slot` has ended, and looked like `snapshot` then.
    pub(super) fn record_end(&mut self, slot: Slot, snapshot: Snapshot) {
        if let Some(entry) = self.entries.iter_mut().rfind(|entry| entry.slot == slot) {
            entry.snapshot = snapshot;
            entry.state = State::Ended;
        }
    }

    pub(super) fn record_drop_of_all_spans(&mut self) {
        for entry in &mut self.entries {
            if entry.state == State::Running {
                entry.state = State::DroppedWithoutEnd;
            }
        }
    }

    /// Returns the trace and the parent of the latest span of `slot`.
    pub(super) fn lineage(&self, slot: Slot) -> Option<Lineage> {
        let index = self.entries.iter().rposition(|entry| entry.slot == slot)?;
        let span = &self.entries[index].snapshot;
        let trace_of = self.owner_of_trace_id(&span.trace_id);

        Some(Lineage {
            starts_trace: trace_of == self.label(index),
            trace_of,
            parent: span.parent_id.as_ref().map(|id| self.owner_of_span_id(id)),
        })
    }

    /// Returns the label of the first span that had this trace ID.
    fn owner_of_trace_id(&self, id: &str) -> String {
        if id == CALLER_TRACE {
            return "caller".to_owned();
        }
        let owner = self.entries.iter().position(|entry| entry.snapshot.trace_id == id);
        owner.map_or("/* unknown span */".to_owned(), |index| self.label(index))
    }

    /// Returns the label of the first span that had this span ID.
    fn owner_of_span_id(&self, id: &str) -> String {
        match self.entries.iter().position(|entry| entry.snapshot.span_id == id) {
            Some(index) => self.label(index),
            None if id == CALLER_SPAN => "caller".to_owned(),
            None => "/* unknown span */".to_owned(),
        }
    }

    /// Returns the label of the entry at `index`: `s0` for the latest span in that slot. An earlier
    /// span also has the number of its definition, from 1.
    fn label(&self, index: usize) -> String {
        let slot = self.entries[index].slot;
        let generation = self.entries[..=index].iter().filter(|entry| entry.slot == slot).count();
        let is_shadowed = self.entries[index + 1..].iter().any(|entry| entry.slot == slot);

        if is_shadowed {
            format!("{slot} /* as in its definition {generation} */")
        } else {
            slot.to_string()
        }
    }

    /// Compares the `copies` that an exporter received with their originals, and sorts the results.
    ///
    /// Omits the spans whose export the statement leaves open: spans that no tracer started, and
    /// spans that were dropped without `end`.
    pub(super) fn describe_exports(&self, copies: &[Snapshot]) -> Vec<Exported> {
        let mut index_by_id = HashMap::new();
        for (index, entry) in self.entries.iter().enumerate() {
            index_by_id.insert(entry.snapshot.span_id.clone(), index);
        }

        let mut exports = Vec::new();
        for copy in copies {
            let index = index_by_id.get(&copy.span_id).copied();
            let original = index.map(|index| &self.entries[index]);

            let was_dropped = original.is_some_and(|entry| entry.state == State::DroppedWithoutEnd);
            if was_dropped || copy.name.starts_with(WITHOUT_TRACER) {
                continue;
            }
            exports.push(copy.compare_with(original.map(|entry| &entry.snapshot), self));
        }

        sort(&mut exports);
        exports
    }
}
