//! Wording about criteria that are marked by hand, and about comments. Callers escape the text.

use moulinette_model::comment::{Comment, Place};
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;
use moulinette_model::scorecard::{CriterionScore, ExerciseScore, Scorecard};

use super::view;

/// Gives the points of each such criterion, or says that they are still awaited. Then gives each
/// comment with its place.
pub(super) fn lines(card: &Scorecard) -> Vec<String> {
    let mut lines = Vec::new();
    for exercise in &card.exercises {
        for criterion in &exercise.criteria {
            if criterion.manual {
                lines.push(describe(&exercise.id, criterion));
            }
        }
        for comment in &exercise.comments {
            lines.push(describe_comment(exercise, comment));
        }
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

fn describe_comment(exercise: &ExerciseScore, comment: &Comment) -> String {
    let place = match &comment.place {
        Some(place) => location(&exercise.id, place),
        None => exercise.id.to_string(),
    };
    let text = view::on_one_line(&comment.text);

    let line = tr!("hand-comment", place = place, text = text);
    match cost(exercise, comment) {
        Some(cost) => format!("{line} ({cost})"),
        None => line,
    }
}

/// Names the criterion and the points of a deduction.
pub(super) fn cost(exercise: &ExerciseScore, comment: &Comment) -> Option<String> {
    let points = view::points(comment.deducted?);
    let id = comment.criterion.as_ref()?;
    let criterion = exercise.criteria.iter().find(|it| it.id == *id)?;
    Some(tr!("hand-cost", title = criterion.title, points = points))
}

/// Returns `ex00/src/lib.rs:3`, or `ex00/src/lib.rs:3-5` for several lines.
pub(super) fn location(id: &ExerciseId, place: &Place) -> String {
    let file = file_name(id, &place.file);
    if place.end_line > place.line {
        format!("{file}:{}-{}", place.line, place.end_line)
    } else {
        format!("{file}:{}", place.line)
    }
}

/// Returns `path` with the exercise before it, unless the file belongs to none.
pub(super) fn file_name(id: &ExerciseId, path: &str) -> String {
    match path.strip_prefix("../") {
        Some(outside) => outside.to_owned(),
        None => format!("{id}/{path}"),
    }
}
