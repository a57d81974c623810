//! Guards against vacuous passes by rings that find no owner and move no key.

use ex01_protocol::{NodeNumber, Response, Script, Step, node_id, steps::*};
use judge::{Progress, PropertyRunner, Verdict};

use crate::judge::{MANY_POINTS, ONE_COPY, RING, ring};

/// The only member of the ring on which a key must have an owner.
const SOLE_NODE: NodeNumber = 0;

/// Fails a passing `verdict` if the only node of a ring owns no key.
pub fn require_an_owner(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    const KEYS: u16 = 8;

    let mut script = ring(RING, MANY_POINTS, ONE_COPY, &[SOLE_NODE]);
    script.push(owners(RING, KEYS));
    require_result(
        property,
        verdict,
        &script,
        "no lookup returns the only node of the ring",
    )
}

/// Fails a passing `verdict` with `message`, unless a step of `script` has a real result.
pub fn require_result(
    property: &mut PropertyRunner<Script>,
    verdict: Verdict,
    script: &[Step],
    message: &str,
) -> Verdict {
    property.require_progress(verdict, Progress::new(script, message, is_real_result))
}

/// Returns whether `response` is more than a stub would return: the owner [`SOLE_NODE`], several
/// points, or a number other than zero.
fn is_real_result(response: &Response) -> bool {
    match response {
        Response::owners(owners) => owners.contains(&Some(node_id(SOLE_NODE))),
        Response::points(positions) => positions.len() >= 2,
        Response::simulate_add(number)
        | Response::simulate_remove(number)
        | Response::standard_deviation(number)
        | Response::coefficient_of_variation(number) => *number != 0.0,
        _ => false,
    }
}
