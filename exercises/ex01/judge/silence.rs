//! Guards against vacuous passes by rings that find no owner and move no key.

use ex01_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::{RING, ring};

/// On so many points no half of the circle is empty, for whatever labels.
pub const CROWDED: u16 = 64;

/// Checks a property of key ownership, then requires that some key has an owner.
pub fn forall_held(
    property: &mut PropertyRunner<Script>,
    scripts: impl Strategy<Value = Vec<Step>>,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let verdict = property.forall(scripts, predicate);
    let held = [ring(RING, CROWDED, 1, &[0]), vec![owners(RING, 8)]].concat();
    unless_silent(property, verdict, &held, "the ring has a node, which holds the keys")
}

/// The verdict, if one of the questions in this script has an answer. They are about crowded rings, so that no mistake but
/// silence leaves all of them without: where the circle does not close, most keys are held all the same.
pub fn unless_silent(property: &mut PropertyRunner<Script>, verdict: Verdict, script: &[Step], text: &str) -> Verdict {
    property.require_progress(verdict, script, text, |seen| !is_silent(seen))
}

fn is_silent(seen: &Response) -> bool {
    match seen {
        Response::owners(owners) => owners.iter().all(Option::is_none),
        Response::simulate_add(number)
        | Response::simulate_remove(number)
        | Response::standard_deviation(number)
        | Response::coefficient_of_variation(number) => *number == 0.0,
        _ => true,
    }
}
