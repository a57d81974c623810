//! Guards against vacuous passes by rings that give every key to one node, or to none.

use ex01_protocol::{Response, Script, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure};

use crate::judge::{EQUAL_NODES, MANY_POINTS, ONE_COPY, RING, ring};

/// Fails a passing `verdict` unless each of two equal nodes is the primary of some key.
pub fn require_spread(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    const KEYS: u16 = 200;

    let mut script = ring(RING, MANY_POINTS, ONE_COPY, &EQUAL_NODES);
    script.push(count_owners(RING, KEYS));

    property.require_progress(verdict, Progress::checked_by(&script, has_two_primaries))
}

/// Requires that each count of the keys finds at least two primaries.
fn has_two_primaries(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::count_owners(counts) = response {
            ensure!(
                counts.len() > 1,
                Violation::new(at, "some keys on each of the two nodes", format!("{counts:?}"))
                    .rule("`lookup` shares the keys among the members.")
            );
        }
    }
    Ok(())
}
