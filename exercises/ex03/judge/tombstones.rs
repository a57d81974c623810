//! Checks that a removal is remembered, however many operations follow it.

use ex03_protocol::{Response, Script, Step};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};

/// The number of removals that must be remembered. With several, any order of eviction shows.
pub const REMOVED: u32 = 32;

/// More later removals than a bounded list of tombstones is likely to hold.
pub const CHURN: u32 = 17_000;

/// Requires that each count in `scripts` is 0. Code that is too slow for a script is not judged by
/// it, because slowness brings no value back.
pub fn require_none_restored(property: &mut PropertyRunner<Script>, scripts: &[Vec<Step>]) -> Verdict {
    scripts.iter().fold(Verdict::Passed, |verdict, script| {
        verdict.and_then(|| property.burst(script, restores_nothing))
    })
}

fn restores_nothing(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::set_count(count) | Response::map_count(count) = response {
            ensure!(
                *count == 0,
                Violation::new(at, "none of the removed values", "some have come back")
            );
        }
    }
    Ok(())
}
