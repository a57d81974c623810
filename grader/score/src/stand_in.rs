//! Chooses the test that fails for a compile error in code that no test runs.
//!
//! Such an error costs one test, the *stand-in*, unless a test has failed anyway. If the stand-in
//! were worth more than another test, a student could raise the mark by breaking that other test.
//! The cheapest test is never worth more than a real failure, under any rubric.

use std::collections::BTreeMap;
use std::mem;

use crate::criteria::{self, Hand};
use crate::scorecard::CheckScore;
use moulinette_model::ids::CheckId;
use moulinette_model::result::ExerciseResult;
use moulinette_model::run_results::{RunResults, SECRET_DETAIL};
use moulinette_model::verdict::Verdict;

/// Moves the failure of the *stand-in*, if `checks` has one, to the public test whose failure costs
/// the fewest points. If several tests cost the same, the stand-in keeps the failure.
///
/// The stand-in is a test that passed, but was given a failing verdict because code that no test
/// runs does not compile. That verdict must not cost more than any real failure. Otherwise a
/// student could gain points by really breaking a cheaper test.
///
/// `hand` has the exercise's hand marks, or is `None` while they are awaited.
pub(crate) fn move_to_cheapest(
    result: &ExerciseResult<'_>,
    hand: Hand<'_>,
    checks: &mut [CheckScore],
) {
    let Some(stand_in) = find_stand_in(result, checks) else {
        return;
    };

    // The other failed checks keep their verdicts, whichever test is charged.
    let mut failed = BTreeMap::new();
    for (index, check) in checks.iter().enumerate() {
        if index != stand_in && !check.verdict.is_pass() {
            failed.insert(&check.id, check.verdict);
        }
    }
    let findings = criteria::count_findings(checks);

    // Returns the exercise's points if the compile error is counted against the test `charged`.
    let points_if_failed = |charged: &CheckId| {
        let verdict_of = |id: &CheckId| {
            if id == charged {
                Verdict::Failed
            } else {
                failed.get(id).copied().unwrap_or(Verdict::Passed)
            }
        };
        criteria::points_before_penalties(result.rubric, hand, verdict_of, &findings)
    };

    // The cheapest test is the test whose failure leaves the most points.
    let mut cheapest = stand_in;
    let mut most_points = points_if_failed(&checks[stand_in].id);
    for (index, check) in checks.iter().enumerate() {
        if !check.id.kind().is_test() || result.rubric.is_weightless(&check.id) {
            continue;
        }
        let points = points_if_failed(&check.id);
        if points > most_points {
            cheapest = index;
            most_points = points;
        }
    }

    let verdict = mem::replace(&mut checks[stand_in].verdict, Verdict::Passed);
    let mut detail = mem::take(&mut checks[stand_in].detail);
    if checks[stand_in].secret && !checks[cheapest].secret {
        detail = SECRET_DETAIL.to_owned();
    }
    checks[cheapest].verdict = verdict;
    checks[cheapest].detail = detail;

    // The cargo command for one test may not build the program that has the error.
    checks[stand_in].command = None;
}

/// Returns the index in `checks` of the *stand-in*: the test that passed, but was given a failing
/// verdict because code that no test runs does not compile.
fn find_stand_in(result: &ExerciseResult<'_>, checks: &[CheckScore]) -> Option<usize> {
    let RunResults::Graded {
        checks: records, ..
    } = &result.results
    else {
        return None;
    };

    let record = records
        .iter()
        .find(|record| record.is_stand_in && !result.rubric.is_weightless(&record.id))?;
    checks.iter().position(|check| check.id == record.id)
}
