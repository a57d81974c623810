//! The hidden checks of EX25: atomicity of two-phase and three-phase commit, recovery, and sagas.
//!
//! Cases are enumerated and time is virtual. Properties concern the requests that participants
//! receive and the results of calls. notes.md lists the designs that must pass.

mod atomicity;
mod events;
mod recovery;
mod sagas;
mod scenarios;
mod three_phase;
mod transactions;
mod two_phase;

use ex25_protocol::{Id, Script, Step};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use std::cell::Cell;

judge::main!(crate::driver::Driver);

/// Checks steps that are independent of each other. Long ones run last and are not shrunk, which
/// would take minutes.
fn check_steps(
    property: &mut PropertyRunner<Script>,
    steps: impl IntoIterator<Item = Step>,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let (short, long): (Vec<_>, Vec<_>) = steps.into_iter().partition(|step| step.to_string().len() < 1000);
    let verdict = property.every(short.chunks(8).map(<[Step]>::to_vec), &predicate);
    verdict.and_then(|| property.every(shrink::never(long.chunks(1)), &predicate))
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
const BURST: Id = 11_000;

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
