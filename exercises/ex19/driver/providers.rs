//! The providers of a script, and the spans that their exporters have received.

use super::exporters::{Inbox, Recorder};
use super::ledger::Ledger;
use ex19::TracerProvider;
use ex19_protocol::{Exported, Exporter};
use runner::collections::VecMap;
use std::sync::Arc;

/// The providers of a script, by their number.
#[derive(Default)]
pub struct Providers {
    providers: VecMap<u8, Arc<TracerProvider>>,
    exporters: VecMap<u8, Vec<Arc<Inbox>>>,
}

impl Providers {
    /// Creates the provider `number` with an exporter for each of `behaviours`, unless the provider
    /// exists.
    pub(super) fn provide(&mut self, number: u8, behaviours: &[Exporter]) {
        if self.providers.get(&number).is_some() {
            return;
        }

        let mut builder = TracerProvider::builder();
        let mut inboxes = Vec::new();
        for &behaviour in behaviours {
            let inbox = Arc::new(Inbox::default());
            inboxes.push(Arc::clone(&inbox));
            builder = builder.with_exporter(Recorder { inbox, behaviour });
        }

        self.providers.insert(number, Arc::new(builder.build()));
        self.exporters.insert(number, inboxes);
    }

    /// Returns the provider `number`. A provider that does not exist yet gets no exporter.
    pub(super) fn share(&mut self, number: u8) -> Arc<TracerProvider> {
        let without_exporters = || Arc::new(TracerProvider::builder().build());
        Arc::clone(self.providers.entry(number).or_insert_with(without_exporters))
    }

    /// Flushes the provider `number`, and returns the spans of each of its exporters.
    pub(super) fn flush(&mut self, number: u8, ledger: &Ledger) -> Vec<Vec<Exported>> {
        self.share(number).force_flush();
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
            lists.push(ledger.describe_exports(&exporter.read()));
        }
        lists
    }
}
