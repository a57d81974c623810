//! Lets the exporter fail: for a while, or in single calls between others that succeed.

use std::collections::HashSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::SeqCst};

use ex07::{AlwaysOnSampler, ExportError, Span, SpanExporter, Tracer};
use ex07_protocol::Tally;

use super::exporting::{drop_spans, recording_tracer};
use super::recorder::Recorder;

/// An outage ends early when its failed batches add up to this many spans. Retrying the whole queue
/// whenever a span ends is correct, but takes quadratic time.
const MAX_REFUSED: usize = 1_000_000;

/// Lets the exporter fail during `flushes` flushes of `spans` spans each. Then repairs the
/// exporter, drops one more span, and returns how often that span is exported.
pub(super) fn export_after_outage(spans: u16, flushes: u8) -> usize {
    let (tracer, recorder) = recording_tracer();

    recorder.set_working(false);
    for _ in 0..flushes {
        for number in 0..spans {
            if recorder.refused() >= MAX_REFUSED {
                break;
            }
            drop(tracer.span(number.to_string()).start());
        }
        tracer.flush();
    }

    recorder.set_working(true);
    drop(tracer.span("later").start());
    tracer.flush();
    recorder.names().iter().filter(|name| *name == "later").count()
}

/// An exporter that fails in chosen calls, and also records the spans that it refuses.
#[derive(Default)]
struct UnreliableExporter {
    /// The numbers of the calls that fail, counting from 1.
    failures: Vec<u32>,
    calls: AtomicU32,
    accepted: Recorder,
    refused: Recorder,
}

impl SpanExporter for UnreliableExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        let call = self.calls.fetch_add(1, SeqCst) + 1;
        if !self.failures.contains(&call) {
            return self.accepted.export(spans);
        }

        self.refused.export(spans)?;
        Err(ExportError::Failed("told to fail this call".to_owned()))
    }
}

/// Drops `spans` spans while the calls of `export` with the numbers `failures` fail. A span in a
/// failed batch does not count as lost.
pub(super) fn export_with_failures(spans: u16, failures: Vec<u32>) -> Tally {
    let exporter = Arc::new(UnreliableExporter {
        failures,
        ..UnreliableExporter::default()
    });
    let tracer = Tracer::new("service", Arc::new(AlwaysOnSampler), exporter.clone());
    drop_spans(&tracer, spans);

    // A flush may stop at a failure, and leave the rest to the next flush.
    for _ in 0..=exporter.failures.len() {
        tracer.flush();
    }

    let mut passed_names = HashSet::new();
    let mut duplicated = 0;
    for span in exporter.accepted.spans().iter() {
        let is_new = passed_names.insert(span.name.clone());
        if !is_new {
            duplicated += 1;
        }
    }
    for span in exporter.refused.spans().iter() {
        passed_names.insert(span.name.clone());
    }

    let lost = usize::from(spans).saturating_sub(passed_names.len());
    Tally { lost, duplicated }
}
