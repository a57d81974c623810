//! The hidden checks of EX07: W3C Trace Context, spans, sampling and export.
//!
//! Determined results are compared with the reference. Random IDs, and exports that the statement
//! leaves partly open, are checked against `model`. Sampled fractions have statistical bounds.
//! `notes.md` lists the designs that must pass.

mod baggage;
mod concurrency;
mod contexts;
mod corners;
mod exporting;
mod flags;
mod fractions;
mod generators;
mod headers;
mod histories;
mod ids;
mod lifetimes;
mod model;
mod parents;
mod propagation;
mod recording;
mod sampling;
mod status_and_times;
mod tracestate;
mod unusual_contents;

use ex07_protocol::{Script, Slot, Step};
use judge::{Case, Violation, matches_reference};

judge::main!(crate::driver::Driver);

// The slots of fixed scripts. Spans, contexts, carriers and baggage are numbered separately.
const SPAN_A: Slot = 0;
const SPAN_B: Slot = 1;
const SPAN_C: Slot = 2;
const CTX_A: Slot = 0;
const CTX_B: Slot = 1;
const HEADERS: Slot = 0;
const HEADERS_B: Slot = 1;

/// A context that is only the target of a link.
const LINKED: Slot = 9;

/// The largest size at which a naive solution is quick. More spans than a batch is likely to hold.
const MANY: u16 = 1025;

/// The most threads that take turns in one step.
const MANY_THREADS: u16 = 65;

/// The length of the longest text, in bytes.
const LONGEST_TEXT: usize = 1025;

/// Like `matches_reference`, and reports a difference as a violation of `rule`.
fn matches_reference_under(rule: &'static str) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| matches_reference(case).map_err(|violation| violation.rule(rule))
}

/// Like `matches_reference`, but accepts scripts that shrinking has made unspecified.
fn matches_if_specified(case: &Case<'_, Script>) -> Result<(), Violation> {
    if case.steps().any(|(_, step, _)| is_unspecified(step)) {
        return Ok(());
    }
    matches_reference(case)
}

/// Returns whether the statement leaves the result of a step unspecified.
fn is_unspecified(step: &Step) -> bool {
    match step {
        Step::parse_traceparent { header } => is_later_version_with_final_dash(header),
        Step::set_header { key, value, .. } if key == "tracestate" => {
            !generators::VALID_STATES.contains(&value.as_str())
        }
        _ => false,
    }
}

fn is_later_version_with_final_dash(traceparent: &str) -> bool {
    !traceparent.starts_with("00") && traceparent.ends_with('-')
}
