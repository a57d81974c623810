//! How the points of a criterion are shared among its checks.

use std::collections::BTreeMap;

use moulinette_model::adjustment::HandMark;
use moulinette_model::exact::Exact;
use moulinette_model::ids::{CheckId, CriterionId};
use moulinette_model::points::Points;
use moulinette_model::rubric::{Criterion, Rubric, Rule};
use moulinette_model::scorecard::Score;
use moulinette_model::verdict::Verdict;

/// The points of a criterion and of each of its checks.
pub struct Marked {
    /// By check, in the criterion's order. These are rounded, and only shown.
    pub checks: Vec<(CheckId, Score)>,
    /// The total, after applying the cap.
    pub earned: Exact,
}

/// The hand marks of one exercise, or `None` while they are awaited.
pub type Hand<'a> = Option<&'a BTreeMap<CriterionId, HandMark>>;

/// Sums the points that each criterion `earned`. While hand marks are awaited, those of the checks are
/// rescaled to 100, apart from bonuses.
pub fn total(rubric: &Rubric, hand: Hand<'_>, earned: impl IntoIterator<Item = Exact>) -> Exact {
    let factor = hand.map_or_else(
        || Exact::full().over(&rubric.automatic_points()),
        |_| Exact::ONE,
    );
    let rescale = |(criterion, earned): (&Criterion, Exact)| {
        if criterion.bonus {
            earned
        } else {
            earned.times(&factor)
        }
    };
    rubric.criteria().iter().zip(earned).map(rescale).sum()
}

/// Marks one criterion.
pub fn mark(
    criterion: &Criterion,
    hand: Hand<'_>,
    verdict: impl Fn(&CheckId) -> Verdict,
) -> Marked {
    let earns = earns(criterion, verdict);
    let checks = shares(criterion)
        .zip(&criterion.checks)
        .map(|(possible, (id, _))| {
            let earned = if earns(id) { possible } else { Points::ZERO };
            (id.clone(), Score { earned, possible })
        });
    let checks = checks.collect();
    let by_hand = hand
        .and_then(|marks| marks.get(&criterion.id))
        .filter(|_| criterion.manual);
    Marked {
        checks,
        earned: by_hand
            .map_or_else(|| share(criterion, earns), |mark| mark.points.into())
            .min(criterion.value()),
    }
}

/// Returns a function that tells whether a check earns its share under the criterion's rule.
pub fn earns(
    criterion: &Criterion,
    verdict: impl Fn(&CheckId) -> Verdict,
) -> impl Fn(&CheckId) -> bool {
    let is_lost = criterion.rule == Rule::AllOrNothing
        && !criterion.checks.iter().all(|(id, _)| verdict(id).earns());
    move |id: &CheckId| !is_lost && verdict(id).earns()
}

/// Returns the points of the `selected` checks together, before the criterion's cap.
pub fn share(criterion: &Criterion, selected: impl Fn(&CheckId) -> bool) -> Exact {
    criterion.weight(selected).times(&unit(criterion))
}

/// Returns the rounded points of each check.
pub fn shares(criterion: &Criterion) -> impl Iterator<Item = Points> {
    let unit = unit(criterion);
    let runs = criterion.checks.chunk_by(|a, b| a.1 == b.1);
    runs.flat_map(move |run| std::iter::repeat_n(unit.times(&run[0].1.into()).round(), run.len()))
}

/// Returns the points of a check of weight 1.
fn unit(criterion: &Criterion) -> Exact {
    let points = criterion.factor.times(&criterion.points.into());
    points.over(&criterion.weight(|_| true))
}
