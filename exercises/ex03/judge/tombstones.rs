//! Checks that a removal is remembered, however many operations follow the removal.

use ex03_protocol::{Response, Script, Step};
use judge::{PropertyRunner, Verdict, Violation};

use crate::judge::Case;

/// The number of removals that must be remembered. With several, any order of eviction shows.
pub const REMOVED: u32 = 32;

/// More later removals than a bounded list of tombstones is likely to hold.
pub const CHURN: u32 = 17_000;

/// Runs `scripts` as bursts, and requires that they count none of the removed values. Code that is
/// too slow for a script passes that script, because slowness brings no value back.
pub fn require_none_restored(property: &mut PropertyRunner<Script>, scripts: &[Vec<Step>]) -> Verdict {
    let mut verdict = Verdict::Passed;
    for script in scripts {
        verdict = verdict.and_then(|| property.burst(script, restores_nothing));
    }
    verdict
}

/// Checks that each count of numbered values or keys is 0.
fn restores_nothing(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if matches!(response, Response::set_count(1..) | Response::map_count(1..)) {
            return Err(Violation::new(at, "none of the removed values", "some have come back"));
        }
    }
    Ok(())
}
