//! Calls to predicates outside the core operations. A missing or unfinished one gives no answer.

use ex00::{TimestampedEvent, VectorClock};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

/// Stands in for the predicates that the submission lacks: the submission's own methods take
/// precedence. Each stand-in unwinds without a message, so [`attempt`] gives no answer.
#[allow(dead_code, reason = "it is used only if a method is missing")]
trait Missing {
    fn happened_before(&self, _: &Self) -> bool {
        resume_unwind(Box::new(()))
    }

    fn is_concurrent_with(&self, _: &Self) -> bool {
        resume_unwind(Box::new(()))
    }

    fn caused(&self, _: &Self) -> bool {
        resume_unwind(Box::new(()))
    }
}

impl Missing for VectorClock {}
impl Missing for TimestampedEvent<u32> {}

/// Returns the answer of `predicate`, or `None` if the predicate panics or is missing.
fn attempt(predicate: impl FnOnce() -> bool) -> Option<bool> {
    catch_unwind(AssertUnwindSafe(predicate)).ok()
}

pub(super) fn happened_before(left: &VectorClock, right: &VectorClock) -> Option<bool> {
    attempt(|| left.happened_before(right))
}

pub(super) fn is_concurrent_with(left: &VectorClock, right: &VectorClock) -> Option<bool> {
    attempt(|| left.is_concurrent_with(right))
}

pub(super) fn caused(left: &TimestampedEvent<u32>, right: &TimestampedEvent<u32>) -> Option<bool> {
    attempt(|| left.caused(right))
}
