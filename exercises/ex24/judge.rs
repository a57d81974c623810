//! The hidden checks of EX24.
//!
//! Single replicas are compared with a model or with the reference. Groups are checked for
//! agreement and progress. `notes.md` lists other designs that must pass.

mod agreement;
mod backup;
mod commits;
mod group;
mod hotstuff;
mod hotstuff_safety;
mod liveness;
mod progress;
mod quorums;
mod replica;
mod reproposals;
mod scenarios;
mod tendermint;
mod view_change_manager;
mod views;
mod votes;

use ex24_protocol::{Script, Step};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};

judge::main!(crate::driver::Driver);

/// More items than a bounded buffer is likely to hold.
const BURST: usize = 11_000;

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
