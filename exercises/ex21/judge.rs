//! The hidden checks of EX21.
//!
//! Critical checks use models that follow the submission's elections and refusals, and fail only
//! if data is lost, stale or divergent. The other checks compare the results that the statement
//! determines with the reference. The clock is paused. `notes.md` lists the designs that must pass.

mod catch_up;
mod conflicts;
mod elections;
mod failover;
mod failover_scripts;
mod generators;
mod handoff;
mod lags;
mod leaderless_model;
mod membership;
mod modes;
mod multi_leader;
mod multi_leader_model;
mod outages;
mod quorums;
mod races;
mod repair;
mod ring;
mod scripts;
mod single_leader_model;
mod versions;
mod writes;

use ex21_protocol::{Script, Step};
use judge::{Epilogue, PropertyRunner, Verdict, Violation, with_suffix};
use proptest::prelude::*;
use scripts::{LONG, number_values, numbered_list, wait};

judge::main!(crate::driver::Driver);

/// A script and the submission's responses.
type Case<'a> = judge::Case<'a, Script>;

/// A property of a script and its responses.
type Property = fn(&Case<'_>) -> Result<(), Violation>;

/// After each history, background tasks get time to finish. Then each observation is repeated.
const TIME_PASSES: Epilogue<Step> = Epilogue {
    pass_time: |_| vec![wait(2 * LONG)],
    is_query: |step| {
        matches!(
            step,
            Step::leaders {} | Step::get { .. } | Step::copies { .. } | Step::ring_copies { .. }
        )
    },
};

/// Checks that `holds` is true of generated scripts, each followed by `ending`. Shrinking keeps the
/// ending.
fn check_generated(
    property: &mut PropertyRunner<Script>,
    scripts: impl Strategy<Value = Vec<Step>> + 'static,
    ending: &[Step],
    holds: Property,
) -> Verdict {
    let numbered = scripts.prop_map(number_values).boxed();
    property.forall(with_suffix(numbered, ending), holds)
}

/// Checks that `holds` is true of each of the fixed `scripts`.
fn check_fixed(
    property: &mut PropertyRunner<Script>,
    scripts: impl IntoIterator<Item = Vec<Step>>,
    holds: Property,
) -> Verdict {
    property.every(numbered_list(Vec::from_iter(scripts)), holds)
}
