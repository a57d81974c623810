//! An exporter that keeps a snapshot of each span.

use super::ledger::Snapshot;
use ex19::{ExportError, Span, SpanExporter};
use ex19_protocol::Exporter;
use std::sync::{Arc, Mutex, PoisonError};

/// The spans that one exporter received.
#[derive(Default)]
pub struct Inbox(Mutex<Vec<Snapshot>>);

impl Inbox {
    /// Returns the spans in order of arrival.
    pub(super) fn read(&self) -> Vec<Snapshot> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

/// An exporter that puts the spans that it accepts in an inbox.
pub(super) struct Recorder {
    pub(super) inbox: Arc<Inbox>,
    pub(super) behaviour: Exporter,
}

impl SpanExporter for Recorder {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        if self.behaviour == Exporter::Failing {
            return Err(ExportError("simulated failure".to_owned()));
        }

        let mut received = self.inbox.0.lock().unwrap_or_else(PoisonError::into_inner);
        if self.behaviour == Exporter::Working {
            received.extend(spans.iter().map(Snapshot::of));
            return Ok(());
        }

        // A design may offer a failed batch again.
        for span in &spans {
            if !received.iter().any(|earlier| earlier.span_id == span.span_id.0) {
                received.push(Snapshot::of(span));
            }
        }
        Err(ExportError("simulated failure".to_owned()))
    }
}
