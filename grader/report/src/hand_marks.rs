//! Wording about criteria that are marked by hand. Callers escape the text.

use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;
use moulinette_model::scorecard::{CriterionScore, Scorecard};

use super::view;

/// Gives the points and the comment of each such criterion, or says that they are still awaited.
pub(super) fn lines(card: &Scorecard) -> Vec<String> {
    let mut lines = Vec::new();
    for exercise in &card.exercises {
        for criterion in &exercise.criteria {
            if criterion.manual {
                lines.push(describe(&exercise.id, criterion));
            }
        }
    }

    if card.automatic_only {
        lines.push(tr!("hand-notice"));
    }
    lines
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
