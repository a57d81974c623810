//! Guards against vacuous passes by rings that find no owner and move no key.

use ex01_protocol::{Response, Script, Step, node, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::{ONE_COPY, RING, ring};

/// With this many points, both halves of the circle have some under any labelling.
pub const MANY_POINTS: u16 = 64;

/// The only member of the ring on which a key must have an owner.
const SOLE_NODE: u16 = 0;

/// Checks a property of key ownership, then requires that some key has an owner.
pub fn forall_with_progress(
    property: &mut PropertyRunner<Script>,
    scripts: impl Strategy<Value = Vec<Step>>,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let verdict = property.forall(scripts, predicate);
    require_an_owner(property, verdict)
}

/// Fails a passing `verdict` if the only node of a ring owns no key.
pub fn require_an_owner(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let held = [ring(RING, MANY_POINTS, ONE_COPY, &[SOLE_NODE]), vec![owners(RING, 8)]].concat();
    require_result(property, verdict, &held, "no lookup returns the only node of the ring")
}

/// Fails a passing `verdict` unless a step of `script` returns the owner [`SOLE_NODE`], several
/// points or a non-zero number.
pub fn require_result(property: &mut PropertyRunner<Script>, verdict: Verdict, script: &[Step], text: &str) -> Verdict {
    let progress = Progress::new(script, text, |response| !is_trivial(response));
    property.require_progress(verdict, progress)
}

fn is_trivial(response: &Response) -> bool {
    match response {
        Response::owners(owners) => !owners.contains(&Some(node(SOLE_NODE).id)),
        Response::points(positions) => positions.len() < 2,
        Response::simulate_add(number)
        | Response::simulate_remove(number)
        | Response::standard_deviation(number)
        | Response::coefficient_of_variation(number) => *number == 0.0,
        _ => true,
    }
}
