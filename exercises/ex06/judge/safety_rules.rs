//! The properties of the critical histories. They share one model, and differ in the requirement that
//! a failure names.
//!
//! A wrong delivery may come from any earlier call. Shrinking leaves only the calls that matter, so
//! those decide the requirement.

use ex06_protocol::{Semantics, Step};
use judge::Violation;

use crate::judge::Case;
use crate::judge::safety_model::is_safe;

fn has_step(case: &Case<'_>, is_wanted: fn(&Step) -> bool) -> bool {
    case.steps().any(|(_, step, _)| is_wanted(step))
}

pub fn delivery_is_safe(case: &Case<'_>) -> Result<(), Violation> {
    let rule = if has_step(case, |step| matches!(step, Step::delete { .. })) {
        "R1: deleting a topic erases the groups' progress in it, and in no other topic."
    } else if has_step(case, |step| matches!(step, Step::cleanup {})) {
        "R13: a cleanup deletes only expired messages, and the others keep their offsets."
    } else {
        "R4: a group receives each message of a partition once, in offset order."
    };
    is_safe(case, rule)
}

pub fn membership_is_safe(case: &Case<'_>) -> Result<(), Violation> {
    let rule = if has_step(case, |step| matches!(step, Step::nack { .. } | Step::nack_nth { .. })) {
        "R8: a rejected message is delivered again, before the messages that were never delivered."
    } else if has_step(case, |step| matches!(step, Step::commit { .. } | Step::cleanup {})) {
        "R9: committed offsets survive departures, and the next consumer starts there."
    } else {
        "R6: whoever owns a partition receives the messages that the group has not acknowledged, and no other."
    };
    is_safe(case, rule)
}

pub fn timeouts_are_safe(case: &Case<'_>) -> Result<(), Violation> {
    let joins_at_most_once =
        |step: &Step| matches!(step, Step::join { semantics, .. } if *semantics == Semantics::AtMostOnce);
    let rule = if has_step(case, joins_at_most_once) {
        "R7: a timeout makes `AtLeastOnce` deliver a message again, but never `AtMostOnce`."
    } else {
        "R8: a timeout brings back the unacknowledged messages, and no other."
    };
    is_safe(case, rule)
}

pub fn rejections_are_safe(case: &Case<'_>) -> Result<(), Violation> {
    is_safe(
        case,
        "R11: a message that is not acknowledged is delivered again or becomes a dead letter.",
    )
}
