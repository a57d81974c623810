//! The choice that a log has when it refuses a request whose previous entry conflicts.
//!
//! The reference keeps the conflicting entries until a later request replaces them. A log may also
//! remove those entries with the refusal, and then rightly differs from the reference.

use ex27_protocol::{History, Response, Step};

use crate::judge::{Case, append_response};

/// Returns the `prev_log_index` of the request that `step` delivers, if any.
pub fn prev_index(step: &Step) -> Option<u64> {
    match step {
        Step::replicate { slot, part } => Some(History::of(*slot).request(*part).prev.index),
        Step::deliver { request, .. } => Some(request.prev.index),
        _ => None,
    }
}

/// Returns whether the reference's response `expected` refuses a mismatch of the previous entry.
pub fn is_mismatch(expected: &Response) -> bool {
    // The reference gives a hint only after a mismatch.
    append_response(expected).is_some_and(|answer| !answer.success && answer.match_index.is_some())
}

/// Returns the number of steps before the first response which shows that a refusal has removed
/// conflicting entries. The script must use only one log.
pub fn count_comparable_steps(case: &Case<'_>) -> usize {
    // The lowest index from which a refusal may have removed entries since `entries` was last read.
    let mut removable_from: Option<u64> = None;

    for (at, step, actual) in case.steps() {
        let expected = &case.expected()[at];

        if let (Response::entries(actual), Response::entries(expected)) = (actual, expected)
            && let Some(index) = removable_from.take()
        {
            let kept = expected.0.partition_point(|entry| entry.index < index);
            let has_removed = kept < expected.0.len() && actual.0 == expected.0[..kept];
            if has_removed {
                return at;
            }
        }

        let Some(prev_index) = prev_index(step) else { continue };
        let is_refused = append_response(actual).is_some_and(|answer| !answer.success);
        let matches_the_reference_log = append_response(expected).is_some_and(|answer| answer.success);
        let may_lack_prev = removable_from.is_some_and(|index| index <= prev_index);

        if is_refused && matches_the_reference_log && may_lack_prev {
            return at;
        }
        if is_mismatch(expected) && !may_lack_prev {
            removable_from = Some(prev_index);
        }
    }
    case.steps().count()
}
