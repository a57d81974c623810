//! Wording about criteria that are marked by hand. Callers escape the text.

use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;
use moulinette_model::scorecard::{CriterionScore, Scorecard};

use super::view;

/// Returns each such criterion, with the ID of its exercise.
pub(super) fn criteria(card: &Scorecard) -> Vec<(&ExerciseId, &CriterionScore)> {
    let mut criteria = Vec::new();
    for exercise in &card.exercises {
        for criterion in &exercise.criteria {
            if criterion.manual {
                criteria.push((&exercise.id, criterion));
            }
        }
    }
    criteria
}

/// Gives the points and the comment of each such criterion, or says that they are still awaited.
pub(super) fn lines(card: &Scorecard) -> Vec<String> {
    criteria(card)
        .into_iter()
        .map(|(id, criterion)| describe(id, criterion))
        .collect()
}

/// Describes one criterion of the exercise `id`, with the marker's comment on the same line.
fn describe(id: &ExerciseId, criterion: &CriterionScore) -> String {
    let title = &criterion.title;
    let total = view::points(criterion.points.possible);
    let line = if criterion.awaiting {
        tr!("hand-awaited", exercise = id, title = title, points = total)
    } else {
        let points = tr!("part-of", part = criterion.points.earned, total = total);
        tr!("hand-marked", exercise = id, title = title, points = points)
    };

    let comment = view::on_one_line(&criterion.comment);
    if comment.is_empty() {
        line
    } else {
        format!("{line}. {comment}")
    }
}
