//! Combines the percentages of the exercises into the overall mark and its letter.

use crate::scorecard::ExerciseScore;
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

/// Returns the weighted mean of the exercises, limited to 100 unless the course allows more.
pub(crate) fn mean(exercises: &[ExerciseScore], rules: &CourseRules) -> Mean {
    let mut lower_bounds = Vec::new();
    let mut upper_bounds = Vec::new();
    for exercise in exercises {
        let at_most = exercise.exact_at_most.as_ref().unwrap_or(&exercise.exact);
        lower_bounds.push((exercise.exact.clone(), exercise.weight));
        upper_bounds.push((at_most.clone(), exercise.weight));
    }

    Mean {
        lower: limit_bonus(Exact::mean(lower_bounds), rules),
        upper: limit_bonus(Exact::mean(upper_bounds), rules),
    }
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
