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
pub(crate) struct Marked {
    /// The earned and possible points of each check, in the criterion's order. These points are
    /// rounded, and only used for display.
    pub(crate) checks: Vec<(CheckId, Score)>,
    /// The points that the criterion earned, limited to the criterion's cap.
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

/// Returns the points that `criterion` earns, and the points of each of its checks. A manual
/// criterion earns its hand mark, and any other criterion earns the points of its passed checks.
///
/// `hand` has the exercise's hand marks, or is `None` while they are awaited. `findings` has the
/// number of findings of each failed lint.
pub(crate) fn mark(
    criterion: &Criterion,
    hand: Hand<'_>,
    verdict_of: impl Fn(&CheckId) -> Verdict,
    findings: &FindingCounts,
) -> Marked {
    // A criterion of lints can set a price for each finding.
    if let Some(each) = criterion.per_finding {
        return deduct_findings(criterion, each, verdict_of, findings);
    }

    // `earns(id)` says whether a check gets its points. Under the rule "all or nothing", no check
    // does unless all have passed.
    let earns = earns(criterion, verdict_of);

    // `shares` gives the rounded points that each check is worth.
    let mut checks = Vec::new();
    for ((id, _), possible) in criterion.checks.iter().zip(shares(criterion)) {
        let earned = if earns(id) { possible } else { Points::ZERO };
        checks.push((id.clone(), Score { earned, possible }));
    }

    // The rubric's points are multiplied by `factor`, so that they add up to 100 for the exercise.
    // `share` sums the exact points of the checks that earn.
    //
    // A criterion can have a `cap` of its own, below the sum of its checks, so that some checks may
    // fail without loss. `value` is that cap, or else the criterion's full points.
    let uncapped = match hand_mark(criterion, hand) {
        Some(mark) if criterion.manual => criterion.factor.times(&mark.points.into()),
        _ => share(criterion, earns),
    };
    Marked {
        checks,
        earned: uncapped.min(criterion.value()),
    }
}

/// Scores a criterion that consists of lints, where every finding costs `each` points. Returns the
/// points of the criterion and of each lint. `findings` has the number of findings of each failed
/// lint. A lint that could not examine the code loses its whole share of the criterion's points.
fn deduct_findings(
    criterion: &Criterion,
    each: Points,
    verdict_of: impl Fn(&CheckId) -> Verdict,
    findings: &FindingCounts,
) -> Marked {
    // A lint has examined the code if it passed (`earns`), or if it failed with findings.
    let was_checked = |id: &CheckId| match verdict_of(id) {
        Verdict::Failed => findings.contains_key(id),
        verdict => verdict.earns(),
    };

    // `each` is in the points of the rubric file. `Rubric::new` has set `factor`, which scales such
    // points so that the exercise is worth 100.
    let price = criterion.factor.times(&each.into());
    let cost_of = |id: &CheckId| match findings.get(id) {
        Some(&count) if verdict_of(id) != Verdict::NotRun => price.times(&count.into()),
        _ => Exact::ZERO,
    };

    // A lint's share is its part of the criterion's points, by weight. `share` returns the exact
    // sum of the shares of the lints that have examined the code. `less` subtracts, and stops at
    // zero.
    let lost: Exact = criterion.checks.iter().map(|(id, _)| cost_of(id)).sum();
    let uncapped = share(criterion, was_checked).less(&lost);

    // Work out the rounded points to show for each lint. The findings of one lint may cost more
    // than its share. The excess is taken from the other lints, so that the shown points add up to
    // at most `uncapped`. `shares` returns the rounded share of each lint.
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
        // `value` is the most that the criterion can earn: its `cap` if it has one, or else the sum
        // of its shares.
        earned: uncapped.min(criterion.value()),
    }
}

/// Returns the hand mark that was given for `criterion`, if any.
pub(crate) fn hand_mark<'a>(criterion: &Criterion, hand: Hand<'a>) -> Option<&'a HandMark> {
    hand?.get(&criterion.id)
}

/// Returns a function that tells whether a check of `criterion` earns its points. The check must
/// have passed, and under the rule "all or nothing" so must all other checks of the criterion.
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

/// Returns the points that the `selected` checks of `criterion` are worth together. The criterion's
/// own `cap`, an optional limit on what the criterion can earn, is not applied.
pub(crate) fn share(criterion: &Criterion, selected: impl Fn(&CheckId) -> bool) -> Exact {
    criterion
        .weight(selected)
        .times(&points_per_weight(criterion))
}

/// Returns the rounded points that each check of `criterion` is worth, in the criterion's order.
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
/// `findings` has the number of findings of each failed lint.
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
        .filter(|id| !rubric.voided().contains_key(id))
        .any(|id| triggers_cap(id, verdict_of(id), findings.contains_key(id)));
    if is_capped {
        total.min(critical.cap.into())
    } else {
        total
    }
}
