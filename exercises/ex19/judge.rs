//! The hidden checks of EX19: spans, parents, layers, export, W3C Trace Context and metrics.
//!
//! Most results are compared with the reference. Header checks use only cases on which levels 1 and
//! 2 of the standard agree. Each fixed script is named after the mistake that it catches.
//! `notes.md` lists the designs that must pass.

mod contexts;
mod counters;
mod exported_contents;
mod exports;
mod flushes;
mod generators;
mod header_cases;
mod header_safety;
mod headers;
mod histogram_steps;
mod histograms;
mod histories;
mod ids;
mod instruments;
mod layers;
mod parents;
mod percentiles;
mod spans;

use ex19_protocol::{Response, Script, Step, steps};
use generators::main_slot;
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use runner::Protocol;

judge::main!(crate::driver::Driver);

/// More attributes, events or spans than a limit of 1,024 allows.
const PAST_1024: u16 = 1100;
/// More spans, instruments or values than a limit of 2,048 allows.
const PAST_2048: u16 = 2100;

/// Compares the responses to a fixed `script` with the reference. Shrinking only removes steps.
fn compare(property: &mut PropertyRunner<Script>, script: Vec<Step>) -> Verdict {
    property.every(shrink::by_steps([script]), matches_reference)
}

/// Like [`compare`], for a script that is too long to shrink.
fn compare_unshrunk(property: &mut PropertyRunner<Script>, script: Vec<Step>) -> Verdict {
    property.every(shrink::never([script]), matches_reference)
}

/// Returns the property that exactly `count` spans, instruments or values of a burst are kept.
fn keeps_all(count: u32) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| {
        for (at, _, response) in case.steps() {
            for &kept in counts_in(response) {
                // How many are lost may depend on the schedule, so the message does not say.
                let actual = if kept < count as usize { "fewer" } else { "more" };
                ensure!(kept == count as usize, Violation::new(at, count, actual));
            }
        }
        Ok(())
    }
}

/// Returns the counts in the response to a burst. Other responses have none.
fn counts_in(response: &Response) -> &[usize] {
    match response {
        Response::exported_burst(count)
        | Response::exported_overlapping(count)
        | Response::count_nested(count)
        | Response::count_counters(count)
        | Response::count_histograms(count)
        | Response::count_recorded(count) => std::slice::from_ref(count),
        Response::exported_beside_failure(counts) => counts,
        _ => &[],
    }
}

/// Returns the property `holds`, whose violations name `rule`.
fn naming(
    rule: &'static str,
    holds: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| holds(case).map_err(|violation| violation.rule(rule))
}

/// Returns the property that the last response of a script is `expected`.
fn ends_with(expected: Response) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| {
        if let Some((at, _, actual)) = case.steps().next_back() {
            let violation = Violation::new(at, Script::show(&expected), Script::show(actual));
            ensure!(*actual == expected, violation);
        }
        Ok(())
    }
}

/// Runs `check`, whose scripts may end a span twice. A panic on the second `end` loses nothing.
fn tolerate_second_end(
    property: &mut PropertyRunner<Script>,
    check: impl FnOnce(&mut PropertyRunner<Script>) -> Verdict,
) -> Verdict {
    let slot = main_slot(0);
    let probes = [
        [steps::start(0, slot), steps::end(slot), steps::end(slot)],
        [steps::open(slot), steps::end(slot), steps::end(slot)],
    ];
    property.tolerating_panics(&probes, check)
}
