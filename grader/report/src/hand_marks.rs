//! Renders hand marks and markers' comments for the terminal, Markdown and plain text.

use moulinette_model::comment::{Comment, Place};
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;
use moulinette_model::scale::Scale;
use moulinette_score::scorecard::{CriterionScore, ExerciseScore, Scorecard};

use super::page::{BOLD, PLAIN, Page};
use super::view::{self, Amount};
use super::{escape, markup};

/// One hand mark or one comment, ready to be rendered.
struct Item<'a> {
    /// One line with the points of the criterion, or with the file and line of the comment. Not
    /// escaped.
    heading: String,
    /// The marker's text in Markdown, which may be empty.
    text: &'a str,
}

/// The points of a manual criterion that its deductions and bonuses do not explain.
pub(super) struct Balance {
    /// The cause. Not escaped.
    pub(super) label: String,
    pub(super) amount: Amount,
}

impl Balance {
    /// Returns the balance of `criterion`, so that its maximum, its deductions, its bonuses and the
    /// balance add up to its points. Returns `None` if they add up without one, or if no comment has
    /// points. All points are on `scale`.
    pub(super) fn of(
        exercise: &ExerciseScore,
        criterion: &CriterionScore,
        scale: Scale,
    ) -> Option<Self> {
        let mut changes = Vec::new();
        for comment in &exercise.comments {
            if comment.criterion.as_ref() == Some(&criterion.id) {
                changes.extend(comment.added.map(Amount::from));
                changes.extend(comment.deducted.map(|it| Amount::ZERO - it.into()));
            }
        }

        let earned = criterion.points.earned;
        let explained = Amount::from(criterion.points.possible) + changes.iter().copied().sum();
        let amount = Amount::from(earned) - explained;
        if criterion.awaiting || changes.is_empty() || amount == Amount::ZERO {
            return None;
        }

        let is_above_maximum = explained > criterion.points.possible.into();
        let label = if amount.may_be_rounding(changes.len() + 1, scale) {
            tr!("breakdown-rounding")
        } else if amount > Amount::ZERO {
            tr!("hand-floor")
        } else if is_above_maximum && earned == criterion.points.possible {
            tr!("hand-ceiling")
        } else {
            tr!("hand-assessment")
        };
        Some(Self { label, amount })
    }

    /// Formats the amount with its sign and its unit.
    pub(super) fn points(&self) -> String {
        format!("{}{}", self.amount.sign(), view::points(self.amount.size()))
    }
}

/// Returns an item for each manual criterion of `exercise` and for its [`Balance`], followed by an
/// item for each comment.
fn items(exercise: &ExerciseScore, scale: Scale) -> Vec<Item<'_>> {
    let mut items = Vec::new();
    for criterion in exercise.criteria.iter().filter(|it| it.manual) {
        items.push(Item {
            heading: describe(&exercise.id, criterion),
            text: &criterion.comment,
        });
        if let Some(balance) = Balance::of(exercise, criterion, scale) {
            items.push(Item {
                heading: tr!("labelled", label = balance.label, text = balance.points()),
                text: "",
            });
        }
    }
    for comment in &exercise.comments {
        items.push(Item {
            heading: describe_comment(exercise, comment),
            text: &comment.text,
        });
    }
    items
}

/// Returns the hand marks and the markers' comments of `card` as lines of text, which the caller
/// escapes.
pub(super) fn lines(card: &Scorecard) -> Vec<String> {
    let mut lines = Vec::new();
    for item in card.exercises.iter().flat_map(|it| items(it, card.scale)) {
        lines.push(item.heading);
        lines.extend(item.text.lines().map(|line| format!("  {line}")));
    }
    lines
}

/// Writes the hand marks and the markers' comments of `exercise` as a paragraph, if there are any.
pub(super) fn write(page: &mut Page, card: &Scorecard, exercise: &ExerciseScore) {
    let items = items(exercise, card.scale);
    for item in &items {
        page.text(0, BOLD, &item.heading);
        for line in escape::lines(item.text) {
            if line.trim().is_empty() {
                page.blank();
            } else {
                page.text(2, PLAIN, &line);
            }
        }
    }
    if !items.is_empty() {
        page.blank();
    }
}

/// Returns the hand marks of `card` as Markdown, with an empty line before each block.
pub(super) fn markdown(card: &Scorecard) -> String {
    let mut text = String::new();
    for item in card.exercises.iter().flat_map(|it| items(it, card.scale)) {
        text += &format!("\n{}\n", escape::markdown_prose(&item.heading));
        if !item.text.is_empty() {
            text += &format!("\n{}", markup::quote(item.text));
        }
    }
    text
}

/// Returns a line with the points of a manual criterion of the exercise `id`, or a line that says
/// that the points are awaited.
fn describe(id: &ExerciseId, criterion: &CriterionScore) -> String {
    let title = &criterion.title;
    let total = view::points(criterion.points.possible);
    if criterion.awaiting {
        return tr!("hand-awaited", exercise = id, title = title, points = total);
    }

    let points = tr!("part-of", part = criterion.points.earned, total = total);
    tr!("hand-marked", exercise = id, title = title, points = points)
}

/// Returns the heading of a marker's comment: the file and lines that the comment is about, or else
/// the exercise. For a deduction, the heading also has the points that were lost.
fn describe_comment(exercise: &ExerciseScore, comment: &Comment) -> String {
    let place = match &comment.place {
        Some(place) => location(&exercise.id, place),
        None => exercise.id.to_string(),
    };
    let cost = cost(exercise, comment).unwrap_or_default();
    let heading = tr!("hand-comment", place = place, text = cost);
    heading.trim_end().to_owned()
}

/// Returns a phrase with the criterion and the points that a comment deducts or adds. Returns
/// `None` if the comment changes no points.
pub(super) fn cost(exercise: &ExerciseScore, comment: &Comment) -> Option<String> {
    let id = comment.criterion.as_ref()?;
    let criterion = exercise.criteria.iter().find(|it| it.id == *id)?;

    if let Some(added) = comment.added {
        let points = view::points(added);
        return Some(tr!("hand-bonus", title = criterion.title, points = points));
    }
    let points = view::points(comment.deducted?);
    Some(tr!("hand-cost", title = criterion.title, points = points))
}

/// Formats the lines that a comment on the exercise `id` is about, as `ex00/src/lib.rs:3`, or as
/// `ex00/src/lib.rs:3-5` for several lines.
pub(super) fn location(id: &ExerciseId, place: &Place) -> String {
    let file = file_name(id, &place.file);
    if place.end_line > place.line {
        format!("{file}:{}-{}", place.line, place.end_line)
    } else {
        format!("{file}:{}", place.line)
    }
}

/// Returns the name under which reports show the file `path` of the exercise `id`, such as
/// `ex00/src/lib.rs`. A path that starts with `../` is outside the exercise, and is shown without
/// the exercise's ID.
pub(super) fn file_name(id: &ExerciseId, path: &str) -> String {
    match path.strip_prefix("../") {
        Some(outside) => outside.to_owned(),
        None => format!("{id}/{path}"),
    }
}
