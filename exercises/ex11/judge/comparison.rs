//! Compares a submission's responses with the reference's, but lets its reads write back.

use ex11_protocol::{Response, Script, Step};
use judge::Violation;
use runner::Protocol;

use crate::judge::Case;
use crate::judge::model::Cluster;

/// Compares with the reference, but also accepts responses for which `tolerates(actual, expected)`.
/// The comparison ends without a violation at a difference that write-back can explain.
pub fn compare(case: &Case<'_>, tolerates: fn(&Response, &Response) -> bool) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        if actual == expected || tolerates(actual, expected) {
            continue;
        }
        if depends_on_write_back(case, at) {
            return Ok(());
        }
        return Err(describe_difference(at, actual, expected));
    }
    Ok(())
}

/// Returns the violation that the step `at` gave `actual`. The violation demands one exact value
/// only if the statement allows no other, which is not so for the error of a write.
fn describe_difference(at: usize, actual: &Response, expected: &Response) -> Violation {
    let actual_text = Script::show(actual);
    let expected_text = Script::show(expected);
    match expected {
        Response::write(Err(_)) => Violation::new(at, "an error", actual_text),
        Response::session_write(Err(_)) => Violation::new(at, expected_text, actual_text),
        _ => Violation::wrong_value(at, format_args!("{expected_text}"), format_args!("{actual_text}")),
    }
}

/// Returns whether the response at the index `at` may differ if reads write back. The reference's
/// reads do not write back.
fn depends_on_write_back(case: &Case<'_>, at: usize) -> bool {
    let mut steps = case.steps().take(at + 1);
    let Some(mut cluster) = steps.find_map(|(_, step, _)| Cluster::created_by(step)) else {
        return false;
    };

    for (index, step, response) in steps {
        // An earlier session read matters too: the session remembers the version that it has read,
        // even if the value looked the same.
        let matters = index == at || matches!(step, Step::session_read { .. });
        if matters && cluster.depends_on_write_back(step) {
            return true;
        }
        cluster.apply(step, response);
    }
    false
}

/// Compares whole responses with the reference's.
pub fn same_responses(case: &Case<'_>) -> Result<(), Violation> {
    compare(case, |_, _| false)
}

/// Compares with the reference, but ignores `acks` and the kind of error of a write.
pub fn same_outcomes(case: &Case<'_>) -> Result<(), Violation> {
    compare(case, |actual, expected| match (actual, expected) {
        (Response::write(actual), Response::write(expected))
        | (Response::session_write(actual), Response::session_write(expected)) => actual.is_ok() == expected.is_ok(),
        (Response::write_version(Err(_)), Response::write_version(Err(_))) => true,
        _ => false,
    })
}
