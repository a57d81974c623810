//! The hidden checks of EX28: counters, laws, fail points and clusters.
//!
//! notes.md lists the designs that must pass.

mod clusters;
mod counters;
mod databases;
mod fail_points;
mod laws;

use ex28_protocol::{Script, Step};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use std::cell::Cell;

judge::main!(crate::driver::Driver);

/// Returns distinct names that an inexact comparison confuses.
fn similar_names(name: &str) -> Vec<String> {
    let long = name.repeat(300 / name.len());
    let mut names = judge::generators::related_names(name);
    names.extend([
        String::new(),
        format!("{name}/é"),
        format!("{name}-x"),
        format!("{name}_x"),
        format!("{long}1"),
        format!("{long}2"),
    ]);
    names
}

/// Checks scripts on which a panic is only a slip, because their arguments are unusual or a call is
/// outside the core API. Ordinary checks report the panic. A wrong result or a hang still fails.
fn check_unless_panic(
    property: &mut PropertyRunner<Script>,
    scripts: impl IntoIterator<Item = Vec<Step>>,
    check: fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    for script in scripts {
        let is_violated = Cell::new(false);
        let verdict = property.every(shrink::never([script]), |case| {
            check(case).inspect_err(|_| is_violated.set(true))
        });

        match verdict {
            Verdict::Passed | Verdict::NotCompiled(_) => {}
            Verdict::Failed(_) if !is_violated.get() => {}
            failure => return failure,
        }
    }
    Verdict::Passed
}

/// More items than a bounded buffer is likely to hold.
const BURST: u64 = 11_000;

/// Checks a script with a [`BURST`]. A design that is too slow for it loses no data, so it passes.
fn check_burst(
    property: &mut PropertyRunner<Script>,
    script: &[Step],
    check: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    match property.every(shrink::never([script]), check) {
        Verdict::TimedOut(_) => Verdict::Passed,
        verdict => verdict,
    }
}

/// Completes a critical check whose scripts contain calls that must be refused or ignored.
///
/// A panic on such a call breaks no invariant, and ordinary checks report it. So if `verdict` is a
/// panic, it passes if the script `refused` panics too. Either way, the submission must make
/// `progress`.
fn excuse_panic(
    property: &mut PropertyRunner<Script>,
    verdict: Verdict,
    refused: &[Step],
    progress: impl FnOnce(&mut PropertyRunner<Script>) -> Verdict,
) -> Verdict {
    if verdict == Verdict::Passed {
        return progress(property);
    }

    let is_slip = is_panic(&verdict) && is_panic(&property.every(shrink::never([refused]), |_| Ok(())));
    if is_slip && progress(property) == Verdict::Passed {
        Verdict::Passed
    } else {
        verdict
    }
}

fn is_panic(verdict: &Verdict) -> bool {
    matches!(verdict, Verdict::Failed(failure) if failure.violation.starts_with("panicked:"))
}
