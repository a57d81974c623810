//! Lets single calls of the exporter fail between others that succeed.

use super::recorder::Recorder;
use ex07::{AlwaysOnSampler, ExportError, Span, SpanExporter, Tracer};
use std::collections::HashSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::SeqCst};

/// An exporter that records the spans that it refuses too.
#[derive(Default)]
struct Unreliable {
    /// The numbers of the calls that fail, counting from 1.
    failures: Vec<u32>,
    calls: AtomicU32,
    accepted: Recorder,
    refused: Recorder,
}

impl SpanExporter for Unreliable {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        let call = self.calls.fetch_add(1, SeqCst) + 1;
        if !self.failures.contains(&call) {
            return self.accepted.export(spans);
        }

        self.refused.export(spans)?;
        Err(ExportError::Failed("told to fail this call".to_owned()))
    }
}

pub(super) fn run(spans: u16, failures: Vec<u32>) -> (usize, usize) {
    let exporter = Arc::new(Unreliable {
        failures,
        ..Unreliable::default()
    });
    let tracer = Tracer::new("service", Arc::new(AlwaysOnSampler), exporter.clone());
    for n in 0..spans {
        drop(tracer.span(n.to_string()).start());
    }

    // A flush may stop at a failure, and leave the rest to the next one.
    for _ in 0..=exporter.failures.len() {
        tracer.flush();
    }

    let mut passed = HashSet::new();
    let mut duplicated = 0;
    for span in exporter.accepted.spans().iter() {
        duplicated += usize::from(!passed.insert(span.name.clone()));
    }
    passed.extend(exporter.refused.spans().iter().map(|span| span.name.clone()));
    (usize::from(spans).saturating_sub(passed.len()), duplicated)
}
