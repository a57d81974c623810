//! Tells the points that are decided inside the submission's process from those decided outside it.

use crate::criteria::{self, FindingCounts};
use crate::scorecard::{Score, Trust, TrustScore};
use moulinette_model::exact::Exact;
use moulinette_model::exercise::{BudgetUnit, Exercise};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::rubric::Rubric;
use moulinette_model::verdict::Verdict;

/// Returns where the verdict of a check is decided.
pub(crate) fn level(id: &CheckId, exercise: &Exercise) -> Trust {
    match id.kind() {
        CheckKind::Spec => Trust::Inside,
        CheckKind::Budget if is_counted_by_submission(id, exercise) => Trust::Inside,
        CheckKind::Case | CheckKind::Hidden | CheckKind::Budget | CheckKind::Lint => Trust::Outside,
    }
}

/// Returns whether the budget `id` limits allocations, or a count such as a number of messages. The
/// submission's own process reports these numbers, so they are trusted no more than the result of a
/// public check.
fn is_counted_by_submission(id: &CheckId, exercise: &Exercise) -> bool {
    exercise.budgets.iter().any(|budget| {
        budget.id == id.name() && matches!(budget.kind, BudgetUnit::Allocations | BudgetUnit::Count)
    })
}

/// Sums the earned and the possible points separately for the checks that are decided inside the
/// submission's process, and for the checks that are decided outside. `findings` has the number of
/// findings of each failed lint.
pub(crate) fn sum_by_level(
    rubric: &Rubric,
    exercise: &Exercise,
    verdict_of: impl Fn(&CheckId) -> Verdict,
    findings: &FindingCounts,
) -> TrustScore {
    TrustScore {
        inside: sum_at_level(Trust::Inside, rubric, exercise, &verdict_of, findings),
        outside: sum_at_level(Trust::Outside, rubric, exercise, &verdict_of, findings),
    }
}

/// Sums the earned and the possible points of the checks with the level `trust`. The level says
/// where a verdict is decided: inside the submission's process, which could forge the verdict, or
/// outside that process. `findings` has the number of findings of each failed lint.
fn sum_at_level(
    trust: Trust,
    rubric: &Rubric,
    exercise: &Exercise,
    verdict_of: impl Fn(&CheckId) -> Verdict,
    findings: &FindingCounts,
) -> Score {
    let has_level = |id: &CheckId| level(id, exercise) == trust;

    let mut earned = Exact::ZERO;
    let mut possible = Exact::ZERO;
    for criterion in rubric.criteria() {
        let earns_points = criteria::earning_rule(criterion, &verdict_of);
        // A criterion that deducts per finding has only lints, which are all decided outside.
        let points = if criterion.per_finding.is_some() && trust == Trust::Outside {
            criteria::score(criterion, None, &verdict_of, findings).earned
        } else {
            criteria::points_of(criterion, |id| has_level(id) && earns_points(id))
        };
        earned = earned.plus(&points);
        possible = possible.plus(&criteria::points_of(criterion, has_level));
    }

    Score {
        earned: earned.round(),
        possible: possible.round(),
    }
}
