//! The hidden checks of EX24.
//!
//! Critical checks of a single replica follow its answers with a model, and accept every refusal.
//! Other checks compare a replica with the reference. Groups are checked for agreement and
//! progress. `notes.md` lists other designs that must pass.

mod agreement;
mod backup;
mod certificates;
mod commits;
mod conformance;
mod forged_views;
mod group;
mod histories;
mod hotstuff;
mod hotstuff_model;
mod hotstuff_safety;
mod liveness;
mod long_history;
mod messages;
mod model;
mod progress;
mod quorums;
mod refusals;
mod replica;
mod reproposals;
mod scenarios;
mod tendermint;
mod tendermint_safety;
mod traitors;
mod view_change_manager;
mod views;

use ex24_protocol::{Script, Step};
use judge::{Case, Violation, ensure};

judge::main!(crate::driver::Driver);

/// A number that becomes 0 in 32 bits.
const PAST_U32: u64 = 1 << 32;

/// Compares with the reference only the steps that `is_selected` accepts, given each step and its
/// index. Other checks cover the rest.
fn matches_on_steps(case: &Case<'_, Script>, is_selected: impl Fn(usize, &Step) -> bool) -> Result<(), Violation> {
    let expected = case.expected();
    for (at, step, response) in case.steps() {
        if is_selected(at, step) {
            ensure!(*response == expected[at], case.wrong_response(at));
        }
    }
    Ok(())
}

/// Returns `steps` with the `queries` after each step.
fn observe(steps: Vec<Step>, queries: &[Step]) -> Vec<Step> {
    let mut script = Vec::new();
    for step in steps {
        script.push(step);
        script.extend_from_slice(queries);
    }
    script
}
