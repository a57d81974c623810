//! The hidden checks of EX19: spans, parents, layers, export, W3C Trace Context and metrics.
//!
//! Most results are compared with the reference. Header checks use only cases on which levels 1 and
//! 2 of the standard agree. `notes.md` lists the designs that must pass.

mod contexts;
mod exports;
mod headers;
mod ids;
mod layers;
mod meters;
mod parents;
mod spans;

use ex19_protocol::{Response, Script, Slot, steps};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{prelude::*, sample::select};

judge::main!(crate::driver::Driver);

/// Picks from a small range, so that steps often reuse a slot.
fn slot() -> impl Strategy<Value = Slot> {
    0..3_u8
}

fn one_of(texts: &[&str]) -> impl Strategy<Value = String> + use<> {
    select(texts.iter().map(|text| (*text).to_owned()).collect::<Vec<_>>())
}

/// Generates a non-zero trace ID. Some have leading zeros.
fn trace() -> impl Strategy<Value = String> {
    let digits = |(high, low): (u64, u64)| format!("{high:016x}{low:016x}");
    prop_oneof![
        4 => (any::<u64>(), 1..=u64::MAX).prop_map(digits),
        1 => (Just(0), 1..256_u64).prop_map(digits),
        1 => (1..256_u64, Just(0)).prop_map(digits),
    ]
}

/// Generates a non-zero span ID.
fn span() -> impl Strategy<Value = String> {
    prop_oneof![4 => 1..=u64::MAX, 1 => 1..256_u64].prop_map(|id| format!("{id:016x}"))
}

/// Generates trace flags, also with unknown bits set.
fn flags() -> impl Strategy<Value = u8> {
    select(FLAGS.to_vec())
}

const FLAGS: [u8; 6] = [0, 1, 2, 3, 254, 255];

/// Returns a long text with padding, upper case and multi-byte characters.
fn long_text() -> String {
    " Aé\n".repeat(PAST_1024.into())
}

/// More attributes, events or spans than a limit of 1,024 allows.
const PAST_1024: u16 = 1100;
/// More spans, instruments or values than a limit of 2,048 allows.
const PAST_2048: u16 = 2100;

/// Returns the property that exactly `count` spans, instruments or values of a burst are kept.
fn keeps_all(count: u32) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| {
        for (at, _, response) in case.steps() {
            let counts = match response {
                Response::exported_burst(kept)
                | Response::exported_overlapping(kept)
                | Response::count_nested(kept)
                | Response::count_counters(kept)
                | Response::count_histograms(kept)
                | Response::count_recorded(kept) => std::slice::from_ref(kept),
                Response::exported_beside_failure(kept) => kept.as_slice(),
                _ => continue,
            };

            for kept in counts {
                // How many are lost may depend on the schedule, so the message does not say.
                let actual = if *kept < count as usize { "fewer" } else { "more" };
                ensure!(*kept == count as usize, Violation::new(at, count, actual));
            }
        }
        Ok(())
    }
}

/// Returns the property `matches_reference`, whose violations name `rule`.
fn matches_reference_for(rule: &'static str) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| matches_reference(case).map_err(|violation| violation.rule(rule))
}

/// Runs `check`, whose scripts may end a span twice. A panic on the second `end` loses nothing.
fn tolerate_second_end(
    property: &mut PropertyRunner<Script>,
    check: impl FnOnce(&mut PropertyRunner<Script>) -> Verdict,
) -> Verdict {
    let probes = [steps::start(0), steps::open(0)].map(|create| [create, steps::end(0), steps::end(0)]);
    property.tolerating_panics(&probes, check)
}
