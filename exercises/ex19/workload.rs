//! What could be timed: the life of a span, and the way of a context through headers. No budget rests on it.

use ex19::{SpanContext, TraceContextPropagator, TracerProvider};
use runner::Work;
use std::collections::HashMap;

runner::workloads! { live, propagate }

/// `size` spans that begin, are described, end and leave.
fn live(size: usize) -> Work {
    let provider = TracerProvider::builder().build();
    runner::work(move || {
        for _ in 0..size {
            let mut span = provider.tracer("shop").start("order");
            span.set_attribute("http.method", "GET");
            span.end();
        }
        provider.force_flush();
        size as u64
    })
}

/// `size` contexts that are written into headers and read from them.
fn propagate(size: usize) -> Work {
    let provider = TracerProvider::builder().build();
    let context = SpanContext::from_span(&provider.tracer("shop").start("order"));
    let propagator = TraceContextPropagator::new();
    runner::work(move || {
        let read = (0..size).filter(|_| {
            let mut headers = HashMap::new();
            propagator.inject(&context, &mut headers);
            propagator.extract(&headers).is_some()
        });
        read.count() as u64
    })
}
