//! Combines the percentages of the exercises into the overall mark and its letter.

use crate::late;
use crate::scorecard::{ExerciseScore, LateDeduction};
use moulinette_model::exact::Exact;
use moulinette_model::points::Points;
use moulinette_model::rules::{BonusLimit, CourseRules};

/// The overall percentage. The bounds are equal unless a check was inconclusive.
pub(crate) struct Mean {
    /// The percentage if every inconclusive check failed.
    pub(crate) lower: Exact,
    /// The percentage if every inconclusive check passed.
    pub(crate) upper: Exact,
}

/// Selects one unrounded percentage of an exercise, such as its [`upper_bound`].
pub(crate) type Bound = fn(&ExerciseScore) -> &Exact;

/// Returns both bounds of the [`unrounded_mean`], rounded if the course has a step.
pub(crate) fn mean(exercises: &[ExerciseScore], rules: &CourseRules) -> Mean {
    Mean {
        lower: round(unrounded_mean(exercises, lower_bound, rules), rules),
        upper: round(unrounded_mean(exercises, upper_bound, rules), rules),
    }
}

/// Applies the course's rounding, if any, to a `mean` in percent.
pub(crate) fn round(mean: Exact, rules: &CourseRules) -> Exact {
    match rules.rounding {
        Some(rounding) => rounding.apply(&mean, rules.scale),
        None => mean,
    }
}

/// Returns the overall percentage for one `bound` of the exercises: their weighted mean, minus any
/// late points that the course takes from the overall mark.
pub(crate) fn unrounded_mean(
    exercises: &[ExerciseScore],
    bound: Bound,
    rules: &CourseRules,
) -> Exact {
    let mean = weighted_mean(exercises, bound, rules);
    let Some(days) = late::days_of_mark(&rules.late, exercises) else {
        return mean;
    };

    let kept_fraction = late::fraction_after_penalty(&rules.late, days, &mean);
    mean.times(&kept_fraction)
}

/// Returns the deduction from the overall mark, if the work is late and that mark pays for it.
pub(crate) fn describe_late_deduction(
    exercises: &[ExerciseScore],
    rules: &CourseRules,
) -> Option<LateDeduction> {
    let days = late::days_of_mark(&rules.late, exercises)?;
    let before = weighted_mean(exercises, lower_bound, rules);
    let after = unrounded_mean(exercises, lower_bound, rules);

    Some(LateDeduction {
        days,
        before: rules.scale.mark(&before),
        after: rules.scale.mark(&after),
    })
}

/// Returns the weighted mean of one `bound` of the exercises, limited to 100 unless the course
/// allows more.
fn weighted_mean(exercises: &[ExerciseScore], bound: Bound, rules: &CourseRules) -> Exact {
    let weigh = |it| (bound(it).clone(), it.weight);
    let mean = Exact::mean(exercises.iter().map(weigh));
    limit_bonus(mean, rules)
}

/// Returns the unrounded percentage of `exercise` if every undecided check failed.
pub(crate) fn lower_bound(exercise: &ExerciseScore) -> &Exact {
    &exercise.exact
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
