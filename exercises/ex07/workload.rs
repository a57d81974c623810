//! The workload of the budget: spans from start to export.

use ex07::{AlwaysOnSampler, AttributeValue, ExportError, Span, SpanExporter, Tracer};
use runner::Work;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

runner::workloads! { spans }

/// An exporter that counts.
#[derive(Default)]
struct Counter(AtomicU64);

impl SpanExporter for Counter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        self.0.fetch_add(spans.len() as u64, Relaxed);
        Ok(())
    }
}

/// A request and `size` calls that it makes, each a span with an attribute and an event, then a
/// flush; counts the spans that are exported.
fn spans(size: usize) -> Work {
    let counter = Arc::new(Counter::default());
    let tracer = Tracer::new("service", Arc::new(AlwaysOnSampler), counter.clone());
    runner::work(move || {
        let before = counter.0.load(Relaxed);
        let request = tracer.span("request").start();
        for number in 0..size {
            let call = tracer.span_with_parent("call", request.context());
            let mut call = call
                .with_attribute("number", AttributeValue::Int(number as i64))
                .start();
            call.add_event("answered");
        }
        drop(request);
        tracer.flush();
        counter.0.load(Relaxed) - before
    })
}
