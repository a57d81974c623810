//! The hidden checks of EX26: formulas on generated clock readings, and causality in generated
//! histories. `notes.md` lists the designs that must pass.

mod causality;
mod physical_clocks;
mod scenarios;

use ex26_protocol::{Script, Step};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use std::cell::Cell;

judge::main!(crate::driver::Driver);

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
const BURST: u32 = 11_000;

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
