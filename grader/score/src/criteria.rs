//! Shares the points of each criterion among its checks, and adds the criteria up.

use std::collections::BTreeMap;

use crate::count;
use crate::scorecard::{CheckScore, Score};
use moulinette_model::adjustment::HandMark;
use moulinette_model::exact::Exact;
use moulinette_model::ids::{CheckId, CriterionId};
use moulinette_model::points::Points;
use moulinette_model::rubric::{Criterion, Rubric, Rule};
use moulinette_model::verdict::Verdict;

/// The points of a criterion and of each of its checks.
pub(crate) struct Marked {
    /// By check, in the criterion's order. These are rounded, and only shown.
    pub(crate) checks: Vec<(CheckId, Score)>,
    /// The total, after applying the cap.
    pub(crate) earned: Exact,
}

/// The hand marks of one exercise, or `None` while they are awaited.
pub(crate) type Hand<'a> = Option<&'a BTreeMap<CriterionId, HandMark>>;

/// The number of findings of each lint that has failed.
pub(crate) type FindingCounts = BTreeMap<CheckId, u32>;

/// Counts the findings of the lints among `checks`.
pub(crate) fn count_findings(checks: &[CheckScore]) -> FindingCounts {
    let mut counts = FindingCounts::new();
    for check in checks {
        // A lint with too many findings has kept the first ones.
        let was_run = matches!(check.verdict, Verdict::Failed | Verdict::Exhausted);
        if was_run && !check.findings.is_empty() {
            counts.insert(check.id.clone(), count(check.findings.iter()));
        }
    }
    counts
}

/// Sums the points that each criterion `earned`. While hand marks are awaited, those of the checks
/// are rescaled to 100, apart from bonuses.
pub(crate) fn total(rubric: &Rubric, hand: Hand<'_>, earned: Vec<Exact>) -> Exact {
    let factor = match hand {
        Some(_) => Exact::ONE,
        None => Exact::full().over(&rubric.automatic_points()),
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

/// Marks one criterion: by hand if it is manual and has a hand mark, and otherwise by its checks.
pub(crate) fn mark(
    criterion: &Criterion,
    hand: Hand<'_>,
    verdict_of: impl Fn(&CheckId) -> Verdict,
    findings: &FindingCounts,
) -> Marked {
    if let Some(each) = criterion.per_finding {
        return deduct_findings(criterion, each, verdict_of, findings);
    }

    let earns = earns(criterion, verdict_of);

    let mut checks = Vec::new();
    for ((id, _), possible) in criterion.checks.iter().zip(shares(criterion)) {
        let earned = if earns(id) { possible } else { Points::ZERO };
        checks.push((id.clone(), Score { earned, possible }));
    }

    let uncapped = match hand_mark(criterion, hand) {
        Some(mark) if criterion.manual => criterion.factor.times(&mark.points.into()),
        _ => share(criterion, earns),
    };
    Marked {
        checks,
        earned: uncapped.min(criterion.value()),
    }
}

/// Marks a criterion whose lints lose `each` points per finding. A lint that could not check the
/// code loses its whole share.
fn deduct_findings(
    criterion: &Criterion,
    each: Points,
    verdict_of: impl Fn(&CheckId) -> Verdict,
    findings: &FindingCounts,
) -> Marked {
    let was_checked = |id: &CheckId| match verdict_of(id) {
        Verdict::Failed => findings.contains_key(id),
        verdict => verdict.earns(),
    };
    let price = criterion.factor.times(&each.into());
    let cost_of = |id: &CheckId| price.times(&findings.get(id).copied().unwrap_or(0).into());

    let lost: Exact = criterion.checks.iter().map(|(id, _)| cost_of(id)).sum();
    let uncapped = share(criterion, was_checked).less(&lost);

    // Many findings of one lint also use up the shares of the others.
    let mut remaining = uncapped.round();
    let mut checks = Vec::new();
    for ((id, _), possible) in criterion.checks.iter().zip(shares(criterion)) {
        let mut earned = Points::ZERO;
        if was_checked(id) {
            earned = possible.less(cost_of(id).round()).min(remaining);
        }
        remaining = remaining.less(earned);
        checks.push((id.clone(), Score { earned, possible }));
    }

    Marked {
        checks,
        earned: uncapped.min(criterion.value()),
    }
}

/// Returns the hand mark that was given for `criterion`, if any.
pub(crate) fn hand_mark<'a>(criterion: &Criterion, hand: Hand<'a>) -> Option<&'a HandMark> {
    hand?.get(&criterion.id)
}

/// Returns a function that tells whether a check earns its share under the criterion's rule.
pub(crate) fn earns(
    criterion: &Criterion,
    verdict_of: impl Fn(&CheckId) -> Verdict,
) -> impl Fn(&CheckId) -> bool {
    let earns_nothing = criterion.rule == Rule::AllOrNothing
        && criterion
            .checks
            .iter()
            .any(|(id, _)| !verdict_of(id).earns());
    move |id: &CheckId| !earns_nothing && verdict_of(id).earns()
}

/// Returns the points of the `selected` checks together, before the criterion's cap.
pub(crate) fn share(criterion: &Criterion, selected: impl Fn(&CheckId) -> bool) -> Exact {
    criterion
        .weight(selected)
        .times(&points_per_weight(criterion))
}

/// Returns the rounded points of each check, in the criterion's order.
pub fn shares(criterion: &Criterion) -> impl Iterator<Item = Points> {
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
    let points = criterion.factor.times(&criterion.points.into());
    let total_weight = criterion.weight(|_| true);
    points.over(&total_weight)
}

/// Returns the exercise's points if each check has the verdict that `verdict_of` gives. The points
/// are limited to the rubric's cap if a critical check has not passed.
///
/// `hand` has the points that an instructor gave by hand, or is `None` while they are awaited.
pub(crate) fn points_before_penalties(
    rubric: &Rubric,
    hand: Hand<'_>,
    verdict_of: impl Fn(&CheckId) -> Verdict,
    findings: &FindingCounts,
) -> Exact {
    let mut earned = Vec::new();
    for criterion in rubric.criteria() {
        earned.push(mark(criterion, hand, &verdict_of, findings).earned);
    }
    let total = total(rubric, hand, earned);

    let critical = rubric.critical();
    let is_capped = critical
        .checks
        .iter()
        .any(|id| !rubric.voided().contains_key(id) && !verdict_of(id).earns());
    if is_capped {
        total.min(critical.cap.into())
    } else {
        total
    }
}
