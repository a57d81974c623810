//! Wording about criteria that are marked by hand. Callers escape the text.

use moulinette_model::locale::tr;
use moulinette_model::scorecard::Scorecard;

use super::view;

/// Gives the points and the comment of each such criterion, or says that they are still awaited.
pub(super) fn lines(card: &Scorecard) -> Vec<String> {
    let mut lines = Vec::new();
    for exercise in &card.exercises {
        for criterion in exercise
            .criteria
            .iter()
            .filter(|criterion| criterion.manual)
        {
            let (id, title, total) = (
                &exercise.id,
                &criterion.title,
                view::points(criterion.points.possible),
            );
            let line = if criterion.awaiting {
                tr!("hand-awaited", exercise = id, title = title, points = total)
            } else {
                let points = tr!("part-of", part = criterion.points.earned, total = total);
                tr!("hand-marked", exercise = id, title = title, points = points)
            };
            lines.push(
                match Vec::from_iter(criterion.comment.split_whitespace()).join(" ") {
                    comment if comment.is_empty() => line,
                    comment => format!("{line}. {comment}"),
                },
            );
        }
    }
    lines.extend(card.automatic_only.then(|| tr!("hand-notice")));
    lines
}
