//! The properties of the critical checks. They differ in the requirement that a failure names.
//!
//! A wrong delivery may come from any earlier call. Shrinking leaves only the calls that matter, so
//! the remaining calls decide the requirement.

use ex06_protocol::Step;
use judge::Violation;

use crate::judge::Case;
use crate::judge::model::{DRAINED_SAFELY, Rule, SAFE, first_broken_rule};

/// Enforces the invariants on `case`. A wrong delivery is reported as a breach of `requirement`.
///
/// Silence counts only in a script that waits for its messages.
fn is_safe(case: &Case<'_>, requirement: &str) -> Result<(), Violation> {
    let is_patient = has_step(case, |step| matches!(step, Step::allow_pauses {}));
    let rules = if is_patient { DRAINED_SAFELY } else { SAFE };
    let Some(broken) = first_broken_rule(case, rules) else {
        return Ok(());
    };

    match broken.rule {
        Rule::Delivery | Rule::Drain => Err(broken.violation.rule(requirement)),
        _ => Err(broken.violation),
    }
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
        "R12: `cleanup_expired` deletes only expired messages, and the others are delivered once, in order."
    } else {
        "R4: `poll` gives a group each message of its topics in order, and repeats none without cause."
    };
    is_safe(case, requirement)
}

/// Enforces the invariants, and blames a wrong delivery on a rejection or a rebalance.
pub fn membership_is_safe(case: &Case<'_>) -> Result<(), Violation> {
    let requirement = if has_step(case, is_nack) {
        "R8: after `nack`, a message comes again before new messages, and no acknowledged message does."
    } else {
        "R6: whoever owns a partition receives the messages that the group has not acknowledged, and no other."
    };
    is_safe(case, requirement)
}

/// Enforces the invariants, and blames a wrong delivery on a timeout.
pub fn timeouts_are_safe(case: &Case<'_>) -> Result<(), Violation> {
    let requirement =
        "R8: a timeout brings back the unacknowledged messages and no other, before those never delivered.";
    is_safe(case, requirement)
}
