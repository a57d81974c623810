//! The workload of the budget: a trace with many spans.

use ex19::{Span, TraceId};
use runner::Work;

runner::workloads! { spans }

/// Creates a root with `size` children, and returns the number of spans that have a parent.
fn spans(size: usize) -> Work {
    runner::work(move || {
        let root = Span::new("request", TraceId::generate(), None);

        let mut children = Vec::new();
        for _ in 0..size {
            children.push(Span::new("call", root.trace_id.clone(), Some(root.span_id.clone())));
        }
        children.iter().filter(|span| span.parent_id.is_some()).count() as u64
    })
}
