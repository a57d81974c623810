//! The hidden checks of EX25: atomicity of two-phase and three-phase commit, recovery, and sagas.
//!
//! Small cases are enumerated, and critical checks also generate larger cases. Time is virtual.
//! Properties concern the requests that participants receive and the results of calls. `notes.md`
//! lists the designs that must pass.

mod atomicity;
mod behaviors;
mod crashes;
mod durability;
mod event_model;
mod events;
mod execution;
mod lists;
mod logging;
mod logs;
mod long_log;
mod recovery;
mod saga_model;
mod saga_plans;
mod sagas;
mod scenarios;
mod termination;
mod three_phase;
mod transactions;
mod two_phase;

use ex25_protocol::{Script, Step};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};

judge::main!(crate::driver::Driver);

/// Checks `predicate` on `steps` that are independent of each other. Short steps run first, several
/// in each script. Long steps run alone and are not shrunk, which would take minutes.
fn check_steps(
    property: &mut PropertyRunner<Script>,
    steps: impl IntoIterator<Item = Step>,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    const LONG_STEP_BYTES: usize = 1000;
    const STEPS_PER_SCRIPT: usize = 8;

    let is_short = |step: &Step| step.to_string().len() < LONG_STEP_BYTES;
    let (short_steps, long_steps): (Vec<_>, Vec<_>) = steps.into_iter().partition(is_short);
    let short_scripts = short_steps.chunks(STEPS_PER_SCRIPT).map(<[Step]>::to_vec);
    let long_scripts = long_steps.chunks(1);

    let verdict = property.every(short_scripts, &predicate);
    verdict.and_then(|| property.every(shrink::never(long_scripts), &predicate))
}
