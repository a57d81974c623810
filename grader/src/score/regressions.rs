//! Compares a scorecard with an earlier one.

use crate::model::ids::{CheckId, ExerciseId};
use crate::model::scorecard::{Scorecard, State};
use crate::model::verdict::Verdict;

/// Returns the checks that passed in `baseline` and fail in `current`.
///
/// An exercise that is no longer submitted fails all its checks. Inconclusive checks, and checks
/// or exercises that were not graded this time, are not regressions.
pub fn regressions<'a>(baseline: &'a Scorecard, current: &Scorecard) -> Vec<(&'a ExerciseId, &'a CheckId)> {
    let mut found = Vec::new();
    for before in &baseline.exercises {
        let Some(now) = current
            .exercise(&before.id)
            .filter(|now| now.state != State::Unfinished)
        else {
            continue;
        };
        for passed in before.checks.iter().filter(|check| check.verdict == Verdict::Passed) {
            let fails = match now.checks.iter().find(|check| check.id == passed.id) {
                Some(check) => !matches!(check.verdict, Verdict::Passed | Verdict::Inconclusive),
                None => now.state == State::Missing,
            };
            if fails {
                found.push((&before.id, &passed.id));
            }
        }
    }
    found
}
