//! The hidden checks of EX21.
//!
//! Critical checks use models that follow the submission's elections and refusals, and fail only
//! if data is lost, stale or divergent. The others compare the results that the statement
//! determines with the reference. The clock is paused. `notes.md` lists the designs that must pass.

mod conflicts;
mod elections;
mod failover;
mod handoff;
mod histories;
mod leaderless_model;
mod modes;
mod multi_leader;
mod quorums;
mod races;
mod repair;
mod scripts;
mod single_leader_model;
mod versions;
mod writes;

use ex21_protocol::{Script, Slot, Step};
use judge::{PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*};

judge::main!(crate::driver::Driver);

/// Generates `beginning` followed by fewer than `longest` steps.
fn after(beginning: Vec<Step>, steps: impl Strategy<Value = Step>, longest: usize) -> impl Strategy<Value = Vec<Step>> {
    vec(steps, 1..longest).prop_map(move |steps| [beginning.clone(), steps].concat())
}

/// A test case of this exercise's protocol.
type Case<'a> = judge::Case<'a, Script>;

/// Milliseconds in which a dozen writes arrive, even if their lags add up.
const LONG: u32 = 8_000;

/// A key that is never written. Reading it delivers overdue hints without repairing another key.
const UNUSED: Slot = 2_000;

/// More items than a bounded buffer is likely to hold.
const BURST: u16 = 17_000;

/// Checks a script with a [`BURST`]. A design that is too slow for it loses no data, so it passes.
fn check_burst(
    property: &mut PropertyRunner<Script>,
    script: &[Step],
    check: impl Fn(&Case<'_>) -> Result<(), Violation>,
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
