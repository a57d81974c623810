//! Compares the exit status of a program with the status that its case expects, and chooses the
//! fault that a report shows.

use runner::panics::is_consequence;

use super::execution::{is_own_message, is_placeholder};
use super::output::Difference;
use super::printed::clip;
use crate::run::reasons::{self, OwnFiles};
use moulinette_course::cases::{Case, Status};
use moulinette_model::locale::msg;
use moulinette_model::reason::Reason;
use moulinette_submission::load::Sources;

/// The exit status of a Rust program that panics.
pub(super) const PANIC_STATUS: i32 = 101;

/// Returns the fault of a program that has exited with `status`, or `None` if the program passes
/// `case`. `difference` is the first difference in its outputs, and `stderr` is searched for the
/// message of a panic.
pub(super) fn find_failure(
    case: &Case,
    status: i32,
    difference: Option<Difference>,
    stderr: &str,
    own_files: &OwnFiles,
    sources: &Sources,
) -> Option<Difference> {
    let is_status_right = case.status.is_some_and(|expected| expected.accepts(status));

    let panics = find_panics(stderr);
    let panic = panics.last().copied().filter(|_| status == PANIC_STATUS);

    // Report the first of these faults that applies: a panic, a wrong status, a wrong output.
    //
    // A panic with the right status is no fault, unless it comes from a placeholder such as
    // `todo!()`. Without that exception, an unwritten program would pass every case that expects an
    // error.
    let (detail, reason) = if let Some((message, place)) = panic
        && (!is_status_right || (is_placeholder(message) && !is_own_message(place, sources)))
    {
        // After `handle.join().unwrap()`, the cause is the panic of the other thread.
        let (message, place) = if is_consequence(message) {
            panics[0]
        } else {
            (message, place)
        };
        let detail = format!("panicked: {} ({})", clip(message), clip(place));
        (detail, reasons::of_panic(&clip(message), place, own_files))
    } else if let Some(expected) = case.status
        && !is_status_right
    {
        (
            describe_status(status, expected),
            explain_status(status, expected),
        )
    } else {
        return difference;
    };

    Some(Difference {
        detail,
        reason: Some(reason),
        ..difference.unwrap_or_default()
    })
}

fn describe_status(status: i32, expected: Status) -> String {
    let expected = match expected {
        Status::Success => "0".to_owned(),
        Status::Failed => "that of an error".to_owned(),
        Status::Code(code) => code.to_string(),
    };
    format!("the program exited with status {status} instead of {expected}")
}

fn explain_status(status: i32, expected: Status) -> Reason {
    let expected = match expected {
        Status::Success => msg!("case-status", status = "0"),
        Status::Failed => msg!("case-error-status"),
        Status::Code(code) => msg!("case-status", status = code.to_string()),
    };
    Reason::new(expected, msg!("case-status", status = status.to_string()))
}

/// Returns the panics in `stderr`, in order. Each has the first line of its message, and its place
/// in the form `src/main.rs:7`.
fn find_panics(stderr: &str) -> Vec<(&str, &str)> {
    let reports = stderr.split(" panicked at ").skip(1);
    reports.filter_map(parse_panic).collect()
}

fn parse_panic(report: &str) -> Option<(&str, &str)> {
    let (with_column, message) = report.split_once(":\n")?;
    let (place, _) = with_column.rsplit_once(':')?;
    Some((message.lines().next()?, place))
}
