//! The properties of the critical histories. They enforce the same rules, and differ in the
//! requirement that a failure names.
//!
//! A wrong delivery may come from any earlier call. Shrinking leaves only the calls that matter, so
//! the remaining calls decide the requirement.

use ex06_protocol::{Semantics, Step};
use judge::Violation;

use crate::judge::Case;
use crate::judge::model::{Rule, SAFE, first_broken_rule};

/// Enforces the invariants on `case`. A wrong delivery is reported as a breach of `requirement`.
fn is_safe(case: &Case<'_>, requirement: &str) -> Result<(), Violation> {
    let Some(broken) = first_broken_rule(case, SAFE) else {
        return Ok(());
    };

    let requirement = match broken.rule {
        Rule::Key | Rule::OffsetOrder => "R2: keys keep their partition, and offsets are not reused.",
        _ => requirement,
    };
    Err(broken.violation.rule(requirement))
}

fn has_step(case: &Case<'_>, is_wanted: fn(&Step) -> bool) -> bool {
    case.steps().any(|(_, step, _)| is_wanted(step))
}

fn is_cleanup(step: &Step) -> bool {
    matches!(step, Step::cleanup {} | Step::cleanup_at_once {})
}

fn is_nack(step: &Step) -> bool {
    matches!(
        step,
        Step::nack { .. } | Step::nack_nth { .. } | Step::nack_in_each_partition { .. }
    )
}

/// Enforces the invariants, and blames a wrong delivery on a cleanup or reading.
pub fn delivery_is_safe(case: &Case<'_>) -> Result<(), Violation> {
    let requirement = if has_step(case, is_cleanup) {
        "R12: a cleanup deletes only expired messages, and the others keep their offsets."
    } else {
        "R4: a group receives each message of a partition once, in offset order."
    };
    is_safe(case, requirement)
}

/// Enforces the invariants, and blames a wrong delivery on a rejection or a rebalance.
pub fn membership_is_safe(case: &Case<'_>) -> Result<(), Violation> {
    let requirement = if has_step(case, is_nack) {
        "R8: a rejected message is delivered again, before the messages that were never delivered."
    } else {
        "R6: whoever owns a partition receives the messages that the group has not acknowledged, and no other."
    };
    is_safe(case, requirement)
}

/// Enforces the invariants, and blames a wrong delivery on the guarantee or on a timeout.
pub fn timeouts_are_safe(case: &Case<'_>) -> Result<(), Violation> {
    let joins_at_most_once =
        |step: &Step| matches!(step, Step::join { semantics, .. } if *semantics == Semantics::AtMostOnce);

    let requirement = if has_step(case, joins_at_most_once) {
        "R7: a timeout makes `AtLeastOnce` deliver a message again, but never `AtMostOnce`."
    } else {
        "R8: a timeout brings back the unacknowledged messages and no other, before those never delivered."
    };
    is_safe(case, requirement)
}
