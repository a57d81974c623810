//! The hidden checks of EX07: W3C Trace Context, spans, sampling and export.
//!
//! Determined results are compared with the reference. Random IDs are checked by their relations
//! (`lineage`), and sampled fractions by statistical bounds. `notes.md` lists the designs that must
//! pass.

mod baggage;
mod contexts;
mod exporting;
mod headers;
mod ids;
mod lifetimes;
mod lineage;
mod progress;
mod propagation;
mod recording;
mod sampling;

use ex07_protocol::steps::{context, header, receive};
use ex07_protocol::{SamplerKind, Script, Slot, Step};
use judge::{Case, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

judge::main!(crate::driver::Driver);

/// One character more than a key or a value of `tracestate` may have.
const TOO_LONG: usize = 257;

// The slots of fixed scripts. Spans, contexts, carriers and baggage are numbered separately.
const SPAN_A: Slot = 0;
const SPAN_B: Slot = 1;
const SPAN_C: Slot = 2;
const SPAN_D: Slot = 3;
const CTX_A: Slot = 0;
const CTX_B: Slot = 1;
const CTX_C: Slot = 2;
const CTX_D: Slot = 3;
const HEADERS: Slot = 0;
const HEADERS_B: Slot = 1;
const BAG: Slot = 0;

/// A context that is only the target of a link.
const LINKED: Slot = 9;

/// The span whose name is long.
const LONG_NAME: Slot = Slot::MAX;

/// Sets a context to fixed IDs, in a trace that is not sampled.
fn unsampled_context(c: Slot) -> Step {
    let (trace_high, trace_low, span) = (1, 2, 3);
    context(c, trace_high, trace_low, span, false)
}

/// Like `matches_reference`, but accepts scripts that shrinking has made unspecified.
fn matches_if_specified(case: &Case<'_, Script>) -> Result<(), Violation> {
    if case.steps().any(|(_, step, _)| is_unspecified(step)) {
        return Ok(());
    }
    matches_reference(case)
}

/// Like `matches_reference`, and reports a difference as a violation of `rule`.
fn matches_reference_under(rule: &'static str) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| matches_reference(case).map_err(|violation| violation.rule(rule))
}

/// Returns whether the statement leaves the result of a step unspecified.
fn is_unspecified(step: &Step) -> bool {
    // A trailing dash in a later version.
    let is_dangling = |header: &str| header.ends_with('-') && !header.starts_with("00");
    // An empty value.
    let is_unfinished = |list: &str| {
        list.split(',').any(|member| {
            member
                .trim_end_matches([' ', '\t'])
                .split_once('=')
                .is_some_and(|(_, value)| value.is_empty())
        })
    };
    match step {
        Step::read { header } => is_dangling(header),
        Step::header { key, value, .. } => is_dangling(value) || (key == "tracestate" && is_unfinished(value)),
        Step::set_state { state, .. } => !VALID_STATES.contains(&state.as_str()),
        // The answer depends on the hash function.
        Step::trace_with {
            decider: SamplerKind::Ratio(per_mille),
        }
        | Step::should_sample {
            decider: SamplerKind::Ratio(per_mille),
            ..
        } => (1..1000).contains(per_mille),
        _ => false,
    }
}

/// Picks from a small range, so that steps often reuse a slot.
fn slot() -> impl Strategy<Value = Slot> {
    0..3_u8
}

/// Generates scripts of fewer than `longest` steps.
fn script(steps: impl Strategy<Value = Step>, longest: usize) -> impl Strategy<Value = Vec<Step>> {
    vec(steps, 1..longest)
}

fn one_of(texts: &[&str]) -> impl Strategy<Value = String> + use<> {
    select(texts.iter().map(|text| (*text).to_owned()).collect::<Vec<_>>())
}

/// Generates a non-zero trace ID as two halves. Small ones have leading zeros.
fn trace() -> impl Strategy<Value = (u64, u64)> {
    prop_oneof![
        4 => (any::<u64>(), 1..=u64::MAX),
        1 => (Just(0), 1..256_u64),
        1 => (1..256_u64, Just(0)),
        1 => Just((u64::MAX, u64::MAX)),
    ]
}

/// Generates a non-zero span ID.
fn span() -> impl Strategy<Value = u64> {
    prop_oneof![4 => 1..=u64::MAX, 1 => 1..256_u64, 1 => Just(u64::MAX)]
}

/// `tracestate` values that are valid in both levels of the standard.
const VALID_STATES: [&str; 10] = [
    "foo=1",
    "foo=1,bar=2",
    "foo=1 \t , \t bar=2",
    "foo=1,,bar=2,",
    "rojo=00f067aa0ba902b7,congo=t61rcWkgMzE",
    "t3n@vendor=a b",
    "1ab@sys=x",
    "a_b-c*d/e=!~:;",
    "z=0123456789 abc",
    "foo=1,bar=2,rojo=1,congo=2,baz=3",
];

/// Returns a valid `tracestate` with the most members, the longest keys and the longest values.
fn longest_state() -> String {
    Vec::from_iter((0..32).map(|n| format!("k{n:0255}=V{n:0255}"))).join(",")
}

/// Returns a long text with padding, upper case and multi-byte characters.
fn long_text() -> String {
    " Aé%20;\n".repeat(1100)
}

/// Extracts context 0 from a header with these flags.
fn receive_flags(flags: u8) -> Vec<Step> {
    vec![
        header(
            HEADERS,
            "traceparent".into(),
            format!("00-{:032x}-{:016x}-{flags:02x}", 1, 2),
        ),
        receive(CTX_A, HEADERS),
    ]
}
