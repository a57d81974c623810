//! The hidden checks of EX25: atomicity of two-phase and three-phase commit, recovery, and sagas.
//!
//! Cases are enumerated and time is virtual. Properties concern the requests that participants
//! receive and the results of calls. notes.md lists the designs that must pass.

mod atomicity;
mod events;
mod long_log;
mod recovery;
mod sagas;
mod scenarios;
mod three_phase;
mod transactions;
mod two_phase;

use ex25_protocol::{Script, Step};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};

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
