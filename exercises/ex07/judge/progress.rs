//! Guards against vacuous passes by submissions that parse no header and sample no trace.

use ex07_protocol::{Response, Script, steps::*};
use judge::{Progress, PropertyRunner, Verdict};

const TRACE: &str = "4bf92f3577b34da6a3ce929d0e0e4736";
const SPAN: &str = "00f067aa0ba902b7";

/// Also requires that a valid ID is accepted.
pub fn require_parsed_id(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let script = [trace_from_hex(TRACE.to_owned()), span_from_hex(SPAN.to_owned())];
    let text = "valid IDs are refused too";
    let progress = Progress::new(&script, text, is_progress);
    property.require_progress(verdict, progress)
}

/// Also requires that a valid `traceparent` is accepted.
pub fn require_parsed_header(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let script = ["00", "01"].map(|flags| read(format!("00-{TRACE}-{SPAN}-{flags}")));
    let text = "valid headers are refused too";
    let progress = Progress::new(&script, text, is_progress);
    property.require_progress(verdict, progress)
}

/// Also requires that a trace is sampled. A correct sampler fails with probability 1e-64.
pub fn require_sampled_trace(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let text = "a ratio of 0.9 samples none of 64 traces";
    let progress = Progress::new(&[count_sampled(900, 0, 64)], text, is_progress);
    property.require_progress(verdict, progress)
}

/// Also requires that a tracer exports some span.
pub fn require_exported_span(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let text = "a ratio of 0.9 exports none of 64 traces";
    let progress = Progress::new(&[count_recorded(900, 64)], text, is_progress);
    property.require_progress(verdict, progress)
}

fn is_progress(seen: &Response) -> bool {
    match seen {
        Response::trace_from_hex(id) | Response::span_from_hex(id) => id.is_some(),
        Response::read(context) => context.is_some(),
        Response::count_sampled(count) | Response::count_recorded(count) => *count > 0,
        _ => false,
    }
}
