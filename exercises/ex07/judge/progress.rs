//! Guards against vacuous passes by submissions that parse no header and sample no trace.

use ex07_protocol::{Response, Script, steps::*};
use judge::{Progress, PropertyRunner, Verdict};

const TRACE: &str = "4bf92f3577b34da6a3ce929d0e0e4736";
const SPAN: &str = "00f067aa0ba902b7";

/// A correct sampler with this ratio refuses all of [`TRACES`] traces with a probability of 1e-64.
const HIGH_PER_MILLE: i16 = 900;
const TRACES: u16 = 64;

/// Turns a passing `verdict` into a failure if no valid ID is accepted.
pub fn require_parsed_id(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let script = [trace_from_hex(TRACE.to_owned()), span_from_hex(SPAN.to_owned())];
    let progress = Progress::new(&script, "valid IDs are refused too", is_progress);
    property.require_progress(verdict, progress)
}

/// Turns a passing `verdict` into a failure if no valid `traceparent` is accepted.
pub fn require_parsed_header(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let script = ["00", "01"].map(|flags| parse_traceparent(format!("00-{TRACE}-{SPAN}-{flags}")));
    let progress = Progress::new(&script, "valid headers are refused too", is_progress);
    property.require_progress(verdict, progress)
}

/// Turns a passing `verdict` into a failure if a high ratio samples no trace.
pub fn require_sampled_trace(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    const SEED: u64 = 0;

    let script = [count_sampled(HIGH_PER_MILLE, SEED, TRACES)];
    let progress = Progress::new(&script, "a ratio of 0.9 samples none of 64 traces", is_progress);
    property.require_progress(verdict, progress)
}

/// Turns a passing `verdict` into a failure if a tracer with a high ratio exports no span.
pub fn require_exported_span(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let script = [count_exported_roots(HIGH_PER_MILLE, TRACES)];
    let progress = Progress::new(&script, "a ratio of 0.9 exports none of 64 traces", is_progress);
    property.require_progress(verdict, progress)
}

/// Returns whether a response shows that something was parsed, sampled or exported.
fn is_progress(response: &Response) -> bool {
    match response {
        Response::trace_from_hex(id) | Response::span_from_hex(id) => id.is_some(),
        Response::parse_traceparent(context) => context.is_some(),
        Response::count_sampled(count) | Response::count_exported_roots(count) => *count > 0,
        _ => false,
    }
}
