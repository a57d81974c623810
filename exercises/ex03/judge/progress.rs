//! Rejects replicas that ignore writes, which satisfy the merge laws trivially.

use ex03_protocol::{Response, Script, Step};
use judge::{Progress, PropertyRunner, Verdict, Violation};

use crate::judge::Case;

/// Fails a passing `verdict` if, after `write`, the step `read` still finds nothing in a register,
/// set or map.
pub fn require_content(property: &mut PropertyRunner<Script>, verdict: Verdict, write: Step, read: Step) -> Verdict {
    let progress = Progress::new(
        &[write, read],
        "the replica is still empty after a write",
        shows_content,
    );
    property.require_progress(verdict, progress)
}

fn shows_content(response: &Response) -> bool {
    match response {
        Response::register_get(value) | Response::map_get(value) => value.is_some(),
        Response::set_contains(is_present) => *is_present,
        _ => false,
    }
}

/// Fails a passing `verdict` if none of the `writes` changes the counter's value, which the step
/// `read` returns.
pub fn require_a_new_value(
    property: &mut PropertyRunner<Script>,
    verdict: Verdict,
    writes: &[Step],
    read: &Step,
) -> Verdict {
    let mut script = vec![read.clone()];
    for write in writes {
        script.extend([write.clone(), read.clone()]);
    }
    property.require_progress(verdict, Progress::checked_by(&script, value_changes))
}

/// Checks that a script reads at least two different values of a counter.
fn value_changes(case: &Case<'_>) -> Result<(), Violation> {
    let mut first_value = None;
    let mut last_read = 0;

    for (at, _, response) in case.steps() {
        if matches!(response, Response::gcounter_value(_) | Response::pncounter_value(_)) {
            if *first_value.get_or_insert(response) != response {
                return Ok(());
            }
            last_read = at;
        }
    }
    Err(Violation::new(
        last_read,
        "a write is visible on its own replica",
        "the value never changes",
    ))
}
