//! Ways to compare a submission's responses with the reference's.

use ex10_protocol::{Response, Script, Sent, Step};
use judge::{PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use runner::Protocol;

use crate::judge::Case;

/// The time by which tokio's timers may round a sleep.
const TIMER_SLACK_MS: u64 = 5;

pub type Predicate = fn(&Case<'_>) -> Result<(), Violation>;

/// Checks each script without shrinking, which could make its results unspecified.
pub fn check_each(property: &mut PropertyRunner<Script>, scripts: &[Vec<Step>], predicate: Predicate) -> Verdict {
    property.every(shrink::never(scripts), predicate)
}

/// Compares each fixed script with the reference.
pub fn compare(property: &mut PropertyRunner<Script>, scripts: &[Vec<Step>]) -> Verdict {
    check_each(property, scripts, matches_reference)
}

/// Compares with the reference only the part of each response that `view` describes.
pub fn same_view(case: &Case<'_>, view: fn(&Response) -> String) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let agrees = actual == expected || view(actual) == view(expected);
        ensure!(agrees, Violation::new(at, view(expected), view(actual)));
    }
    Ok(())
}

/// Compares with the reference, but allows the rounding of timers in `time_check`.
pub fn same_delays(case: &Case<'_>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let agrees = match (actual, expected) {
            (Response::time_check(Some(actual_ms)), Response::time_check(Some(expected_ms))) => {
                actual_ms.abs_diff(*expected_ms) <= TIMER_SLACK_MS
            }
            _ => actual == expected,
        };
        ensure!(agrees, Violation::new(at, Script::show(expected), Script::show(actual)));
    }
    Ok(())
}

/// Compares with the reference, but ignores the error of a message that does not arrive.
pub fn same_arrivals(case: &Case<'_>) -> Result<(), Violation> {
    same_view(case, |response| {
        let Response::send(results) = response else {
            return Script::show(response);
        };
        let arrivals = results.iter().filter(|sent| **sent == Sent::Arrived).count();
        format!("{arrivals} of {} messages arrive", results.len())
    })
}

/// Requires that each search for a rare outcome succeeds.
pub fn finds_rare_outcomes(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::condition_has_both_outcomes(is_found)
        | Response::network_has_both_outcomes(is_found)
        | Response::run_until_injected(is_found) = response
        {
            ensure!(*is_found, Violation::wrong_value(at, true, is_found));
        }
    }
    Ok(())
}

/// Returns whether `whole` has the items of `part` in order, possibly among other items.
pub fn is_subsequence<T: PartialEq>(part: &[T], whole: &[T]) -> bool {
    let mut rest = whole.iter();
    part.iter().all(|item| rest.any(|candidate| candidate == item))
}
