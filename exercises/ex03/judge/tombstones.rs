//! Checks that a removal is remembered, however many others follow it.

use ex03_protocol::{Response, Script, Step};
use judge::{PropertyRunner, Verdict, Violation, ensure};

/// The number of removals that must be remembered. With several, any order of eviction shows.
pub const REMOVED: u32 = 32;

/// More later removals than a bounded list of tombstones is likely to hold.
pub const CHURN: u32 = 17_000;

/// Requires that each count in `script` is 0. Code that is too slow for the script is not judged,
/// because slowness brings no value back.
pub fn require_none_restored(property: &mut PropertyRunner<Script>, script: &[Step]) -> Verdict {
    property.burst(script, |case| {
        for (at, _, response) in case.steps() {
            if let Response::set_count(count) | Response::map_count(count) = response {
                ensure!(
                    *count == 0,
                    Violation::new(at, "none of the removed values", "some have come back")
                );
            }
        }
        Ok(())
    })
}
