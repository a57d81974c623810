//! The workload of the budget: spans from start to export.

use ex07::{ExportError, Sampler, Span, SpanExporter, TraceContext, Tracer};
use runner::Work;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

runner::workloads! { spans }

/// A sampler that accepts every span, so that the budget does not need `AlwaysOnSampler`.
#[derive(Debug)]
struct SamplesAll;

impl Sampler for SamplesAll {
    fn should_sample(&self, _: &TraceContext, _: &str) -> bool {
        true
    }
}

/// An exporter that counts.
#[derive(Default)]
struct Counter(AtomicU64);

impl SpanExporter for Counter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        self.0.fetch_add(spans.len() as u64, Relaxed);
        Ok(())
    }
}

/// Ends a request and its `size` children, and flushes. Returns the number of exported spans.
fn spans(size: usize) -> Work {
    let counter = Arc::new(Counter::default());
    let tracer = Tracer::new("service", Arc::new(SamplesAll), counter.clone());
    runner::work(move || {
        let before = counter.0.load(Relaxed);
        let request = tracer.span("request").start();
        for _ in 0..size {
            drop(tracer.span_with_parent("call", request.context()).start());
        }
        drop(request);
        tracer.flush();
        counter.0.load(Relaxed) - before
    })
}
