//! Shares the points of each criterion among its checks, and adds the criteria up.

use std::collections::BTreeMap;

use crate::count;
use crate::scorecard::{CheckScore, Score, triggers_cap};
use moulinette_model::adjustment::HandMark;
use moulinette_model::exact::Exact;
use moulinette_model::ids::{CheckId, CriterionId};
use moulinette_model::points::Points;
use moulinette_model::rubric::{Criterion, Rubric, Rule};
use moulinette_model::verdict::Verdict;

/// The points of a criterion and of each of its checks.
pub(crate) struct CriterionPoints {
    /// The earned and possible points of each check, in the criterion's order. These points are
    /// rounded, and only used for display.
    pub(crate) checks: Vec<(CheckId, Score)>,
    /// The points that the criterion earned.
    pub(crate) earned: Exact,
}

/// The hand marks of one exercise, or `None` while they are awaited.
pub(crate) type Hand<'a> = Option<&'a BTreeMap<CriterionId, HandMark>>;

/// The number of findings of each lint that has any.
pub(crate) type FindingCounts = BTreeMap<CheckId, u32>;

/// Counts the findings of the lints among `checks`.
pub(crate) fn count_findings(checks: &[CheckScore]) -> FindingCounts {
    let mut counts = FindingCounts::new();
    for check in checks {
        // A lint with too many findings has kept the first ones.
        if check.has_findings() {
            counts.insert(check.id.clone(), count(check.findings.iter()));
        }
    }
    counts
}

/// Returns the sum of `earned`, which holds the points of each criterion of `rubric`, in order.
/// While hand marks are awaited (`hand` is `None`), the automatic points are rescaled to 100, apart
/// from bonuses.
pub(crate) fn rescaled_total(rubric: &Rubric, hand: Hand<'_>, earned: Vec<Exact>) -> Exact {
    let factor = match hand {
        Some(_) => Exact::ONE,
        None => Exact::hundred().over(&rubric.automatic_points()),
    };

    let mut total = Exact::ZERO;
    for (criterion, points) in rubric.criteria().iter().zip(earned) {
        let rescaled = if criterion.bonus {
            points
        } else {
            points.times(&factor)
        };
        total = total.plus(&rescaled);
    }
    total
}

/// Returns the points that `criterion` earns, and the points of each of its checks. A manual
/// criterion earns its hand mark, and any other criterion earns the points of its passed checks.
///
/// `hand` has the exercise's hand marks, or is `None` while they are awaited. `findings` has the
/// number of findings of each failed lint.
pub(crate) fn score(
    criterion: &Criterion,
    hand: Hand<'_>,
    verdict_of: impl Fn(&CheckId) -> Verdict,
    findings: &FindingCounts,
) -> CriterionPoints {
    if let Some(cost) = criterion.per_finding {
        return deduct_findings(criterion, &criterion.scale(cost), verdict_of, findings);
    }

    let earns_points = earning_rule(criterion, verdict_of);

    let mut checks = Vec::new();
    for ((id, _), possible) in criterion.checks.iter().zip(rounded_check_points(criterion)) {
        let earned = if earns_points(id) {
            possible
        } else {
            Points::ZERO
        };
        checks.push((id.clone(), Score { earned, possible }));
    }

    let earned = match hand_mark(criterion, hand) {
        Some(mark) if criterion.manual => criterion.scale(mark.points),
        _ => points_of(criterion, earns_points),
    };
    CriterionPoints { checks, earned }
}

/// Scores a criterion of lints, in which each finding costs `cost_per_finding` out of the
/// exercise's 100 points. A lint that could not examine the code loses all its points.
fn deduct_findings(
    criterion: &Criterion,
    cost_per_finding: &Exact,
    verdict_of: impl Fn(&CheckId) -> Verdict,
    findings: &FindingCounts,
) -> CriterionPoints {
    let has_examined_code = |id: &CheckId| match verdict_of(id) {
        Verdict::Failed => findings.contains_key(id),
        verdict => verdict.is_pass(),
    };

    let cost_of_findings = |id: &CheckId| match findings.get(id) {
        Some(&count) if verdict_of(id) != Verdict::NotRun => cost_per_finding.times(&count.into()),
        _ => Exact::ZERO,
    };

    let total_cost: Exact = criterion
        .checks
        .iter()
        .map(|(id, _)| cost_of_findings(id))
        .sum();
    let total = points_of(criterion, has_examined_code).saturating_sub(&total_cost);

    // The findings of one lint may cost more than the lint is worth. The excess is taken from the
    // other lints, so that the points shown add up to at most `total`.
    let mut remaining = total.round();
    let mut checks = Vec::new();
    for ((id, _), possible) in criterion.checks.iter().zip(rounded_check_points(criterion)) {
        let mut earned = Points::ZERO;
        if has_examined_code(id) {
            earned = possible
                .saturating_sub(cost_of_findings(id).round())
                .min(remaining);
        }
        remaining = remaining.saturating_sub(earned);
        checks.push((id.clone(), Score { earned, possible }));
    }

    CriterionPoints {
        checks,
        earned: total,
    }
}

/// Returns the hand mark that was given for `criterion`, if any.
pub(crate) fn hand_mark<'a>(criterion: &Criterion, hand: Hand<'a>) -> Option<&'a HandMark> {
    hand?.get(&criterion.id)
}

/// Returns a function that tells whether a check of `criterion` earns its points. The check must
/// have passed, and under the rule "all or nothing" so must all other checks of the criterion.
pub(crate) fn earning_rule(
    criterion: &Criterion,
    verdict_of: impl Fn(&CheckId) -> Verdict,
) -> impl Fn(&CheckId) -> bool {
    let earns_nothing = criterion.rule == Rule::AllOrNothing
        && criterion
            .checks
            .iter()
            .any(|(id, _)| !verdict_of(id).is_pass());
    move |id: &CheckId| !earns_nothing && verdict_of(id).is_pass()
}

/// Returns the points that the `selected` checks of `criterion` are worth together.
pub(crate) fn points_of(criterion: &Criterion, selected: impl Fn(&CheckId) -> bool) -> Exact {
    criterion
        .weight(selected)
        .times(&points_per_weight(criterion))
}

/// Returns the rounded points that each check of `criterion` is worth, in the criterion's order.
pub fn rounded_check_points(criterion: &Criterion) -> impl Iterator<Item = Points> {
    let unit = points_per_weight(criterion);

    // Exact arithmetic is slow, so neighbours of equal weight share one computation.
    let mut shares = Vec::with_capacity(criterion.checks.len());
    for run in criterion
        .checks
        .chunk_by(|(_, weight), (_, next_weight)| weight == next_weight)
    {
        let (_, weight) = run[0];
        let share = unit.times(&weight.into()).round();
        shares.extend(std::iter::repeat_n(share, run.len()));
    }
    shares.into_iter()
}

/// Returns the points of a check of weight 1.
fn points_per_weight(criterion: &Criterion) -> Exact {
    let points = criterion.max_points();
    let total_weight = criterion.weight(|_| true);
    points.over(&total_weight)
}

/// Returns the exercise's points if each check has the verdict that `verdict_of` gives. The points
/// are scaled to the rubric's cap if a critical check has not passed.
///
/// `hand` has the points that an instructor gave by hand, or is `None` while they are awaited.
/// `findings` has the number of findings of each failed lint.
pub(crate) fn points_before_penalties(
    rubric: &Rubric,
    hand: Hand<'_>,
    verdict_of: impl Fn(&CheckId) -> Verdict,
    findings: &FindingCounts,
) -> Exact {
    let mut earned = Vec::new();
    for criterion in rubric.criteria() {
        earned.push(score(criterion, hand, &verdict_of, findings).earned);
    }
    let total = rescaled_total(rubric, hand, earned);

    let critical = rubric.critical();
    let is_capped = critical
        .checks
        .iter()
        .filter(|id| !rubric.voided().contains_key(id))
        .any(|id| triggers_cap(id, verdict_of(id), findings.contains_key(id)));
    if is_capped {
        critical.apply_cap(&total)
    } else {
        total
    }
}
