//! The providers of a script, and the spans that their exporters have received.

use super::exporters::{Hook, Inbox, Recorder};
use super::ledger::{Ledger, Snapshot};
use super::threads::{is_driver_thread, mark_driver_thread};
use ex19::TracerProvider;
use ex19_protocol::{ExportCall, Exported, Exporter};
use runner::collections::VecMap;
use runner::schedule::{self, Raced, Schedule};
use runner::sorting::sort;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::time::Duration;

/// The time that a slow exporter takes. A correct provider waits, whatever the load.
const SLOW_EXPORT: Duration = Duration::from_millis(250);

/// The providers of a script, by their number.
#[derive(Default)]
pub struct Providers {
    providers: VecMap<u8, Arc<TracerProvider>>,
    exporters: VecMap<u8, Vec<ExporterState>>,
}

/// The driver's side of an exporter.
struct ExporterState {
    inbox: Arc<Inbox<Snapshot>>,
    is_failing: Arc<AtomicBool>,
    /// The number of spans that the script had created when the exporter was repaired.
    spans_before_repair: usize,
}

impl ExporterState {
    fn new(behaviour: Exporter) -> Self {
        Self {
            inbox: Inbox::new(),
            is_failing: Arc::new(AtomicBool::new(behaviour == Exporter::Failing)),
            spans_before_repair: 0,
        }
    }

    /// Returns the hook that gives the exporter its `behaviour`.
    fn hook(&self, behaviour: Exporter) -> Hook {
        let is_failing = Arc::clone(&self.is_failing);
        let is_slow = AtomicBool::new(behaviour == Exporter::Slow);

        Box::new(move || {
            // On a thread of the driver, a delay would only make the check slower.
            if !is_driver_thread() && is_slow.swap(false, SeqCst) {
                std::thread::sleep(SLOW_EXPORT);
            }
            !is_failing.load(SeqCst)
        })
    }

    /// Returns the sorted names of the received spans.
    fn names(&self) -> Vec<String> {
        let mut names: Vec<String> = self.inbox.read().into_iter().map(|span| span.name).collect();
        sort(&mut names);
        names
    }
}

impl Providers {
    /// Creates the provider `number` with an exporter for each of `behaviours`, unless the provider
    /// exists.
    pub(super) fn provide(&mut self, number: u8, behaviours: &[Exporter]) {
        if self.providers.get(&number).is_some() {
            return;
        }
        mark_driver_thread();

        let mut builder = TracerProvider::builder();
        let mut states = Vec::new();
        for &behaviour in behaviours {
            let state = ExporterState::new(behaviour);
            let recorder = Recorder::new(&state.inbox, Snapshot::of).with_hook(state.hook(behaviour));
            builder = builder.with_exporter(recorder);
            states.push(state);
        }

        self.providers.insert(number, Arc::new(builder.build()));
        self.exporters.insert(number, states);
    }

    /// Returns the provider `number`. A provider that does not exist yet gets one working exporter.
    pub(super) fn share(&mut self, number: u8) -> Arc<TracerProvider> {
        self.provide(number, &[Exporter::Working]);
        Arc::clone(&self.providers[&number])
    }

    /// Makes the failing exporters of the provider `number` work.
    pub(super) fn repair(&mut self, number: u8, ledger: &Ledger) {
        for exporter in self.exporters.get_mut(&number).into_iter().flatten() {
            let was_failing = exporter.is_failing.swap(false, SeqCst);
            if was_failing {
                exporter.spans_before_repair = ledger.span_count();
            }
        }
    }

    /// Flushes the provider `number`, and returns the spans of each of its exporters.
    pub(super) fn flush(&mut self, number: u8, ledger: &Ledger) -> Vec<Vec<Exported>> {
        force_flush(&self.share(number));
        self.received(number, ledger)
    }

    /// Drops the provider `number`, and returns the spans of each of its exporters.
    pub(super) fn shut_down(&mut self, number: u8, ledger: &Ledger) -> Vec<Vec<Exported>> {
        self.providers.remove(&number);
        self.received(number, ledger)
    }

    fn received(&self, number: u8, ledger: &Ledger) -> Vec<Vec<Exported>> {
        let mut lists = Vec::new();
        for exporter in self.exporters.get(&number).into_iter().flatten() {
            lists.push(ledger.describe_exports(&exporter.inbox.read(), exporter.spans_before_repair));
        }
        lists
    }

    /// Makes two calls on provider 0 at once. A call that flushes returns the names that the first
    /// exporter then has.
    pub(super) fn race(&mut self, first: ExportCall, second: ExportCall, schedule: Schedule) -> Raced<Vec<String>> {
        let provider = self.share(0);
        let exporter = self.exporters[&0].first();

        let perform = |call: ExportCall| {
            if let Some(name) = call.span_name() {
                provider.tracer("t").start(&name).end();
            }
            if !call.flushes() {
                return Vec::new();
            }
            force_flush(&provider);
            exporter.map(ExporterState::names).unwrap_or_default()
        };
        schedule::race(schedule, || perform(first), || perform(second))
    }
}

/// Calls `force_flush`. This is a function of its own, so that spans can race in a submission that
/// lacks this extension.
fn force_flush(provider: &TracerProvider) {
    provider.force_flush();
}
