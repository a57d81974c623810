//! Guards against vacuous passes by rings that give every key to one node or to none, or whose
//! nodes all have the same points.

use ex01_protocol::{Keys, Response, Script, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure};

use crate::judge::{EQUAL_NODES, MANY_POINTS, ONE_COPY, RING, ring};

/// Fails a passing `verdict` unless each of two equal nodes is the primary of some key.
pub fn require_spread(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    const KEYS: Keys = Keys::First(200);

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

/// Fails a passing `verdict` if `ring_debug` lists the same points for two nodes. The walk over a
/// ring with colliding points is not checked.
pub fn require_distinct_points(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    const ONE_POINT: u16 = 1;

    let mut script = Vec::new();
    for number in EQUAL_NODES {
        script.extend(ring(RING, ONE_POINT, ONE_COPY, &[number]));
        script.push(points(RING));
    }

    property.require_progress(verdict, Progress::checked_by(&script, lists_distinct_points))
}

/// Requires that no two calls of `ring_debug` list the same positions.
fn lists_distinct_points(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut earlier_lists = Vec::new();
    for (at, _, response) in case.steps() {
        if let Response::points(positions) = response {
            ensure!(
                !earlier_lists.contains(&positions),
                Violation::new(at, "distinct positions", format!("{positions:?}"))
                    .rule("`ring_debug` lists the points of every member.")
            );
            earlier_lists.push(positions);
        }
    }
    Ok(())
}
