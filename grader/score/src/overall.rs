//! Combines the percentages of the exercises into the overall mark and its letter.

use crate::scorecard::ExerciseScore;
use moulinette_model::exact::Exact;
use moulinette_model::points::Points;
use moulinette_model::rounding::Rounding;
use moulinette_model::rules::{BonusLimit, CourseRules};
use moulinette_model::scale::Scale;

/// The overall percentage. The bounds are equal unless a check was inconclusive.
pub(crate) struct Mean {
    /// The percentage if every inconclusive check failed.
    pub(crate) lower: Exact,
    /// The percentage if every inconclusive check passed.
    pub(crate) upper: Exact,
}

/// Returns the weighted mean of the exercises, limited to 100 unless the course allows more, and
/// rounded if the course has a step.
pub(crate) fn mean(exercises: &[ExerciseScore], rules: &CourseRules) -> Mean {
    let apply_rules = |mean| round(limit_bonus(mean, rules), rules.rounding, rules.scale);
    Mean {
        lower: apply_rules(mean_of(exercises, |it| &it.exact)),
        upper: apply_rules(mean_of(exercises, upper_bound)),
    }
}

/// Applies the course's `rounding`, if any, to a `mean` in percent.
pub(crate) fn round(mean: Exact, rounding: Option<Rounding>, scale: Scale) -> Exact {
    match rounding {
        Some(rounding) => rounding.apply(&mean, scale),
        None => mean,
    }
}

/// Returns the weighted mean of one `percentage` of each exercise.
pub(crate) fn mean_of(
    exercises: &[ExerciseScore],
    percentage: fn(&ExerciseScore) -> &Exact,
) -> Exact {
    let weigh = |it| (percentage(it).clone(), it.weight);
    Exact::mean(exercises.iter().map(weigh))
}

/// Returns the unrounded percentage of `exercise` if every undecided check passed.
pub(crate) fn upper_bound(exercise: &ExerciseScore) -> &Exact {
    exercise.exact_at_most.as_ref().unwrap_or(&exercise.exact)
}

fn limit_bonus(mean: Exact, rules: &CourseRules) -> Exact {
    match rules.bonus_limit {
        BonusLimit::None => mean,
        BonusLimit::Exercise | BonusLimit::Mark => mean.min(Exact::hundred()),
    }
}

/// Returns the letter that all marks from `low` to `high` share, if they share one.
pub(crate) fn letter(rules: &CourseRules, low: Points, high: Points) -> Option<String> {
    let letter = rules.letter(low)?;
    if letter != rules.letter(high)? {
        return None;
    }
    Some(letter.to_owned())
}
