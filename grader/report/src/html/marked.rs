//! The section with the markers' points, deductions and comments.

use maud::{Markup, html};

use moulinette_model::comment::Comment;
use moulinette_model::locale::tr;
use moulinette_score::scorecard::{CriterionScore, ExerciseScore, Scorecard};

use super::{listing, prose};
use crate::hand_marks::{self, Balance};
use crate::view::{self, Amount};
use crate::{Options, escape, markup};

/// Renders a section for each manual criterion, and a section for each exercise's comments that
/// belong to no criterion.
pub(super) fn render(card: &Scorecard, options: &Options) -> Markup {
    let mut sections = Vec::new();
    for exercise in &card.exercises {
        for criterion in &exercise.criteria {
            if criterion.manual {
                sections.push(render_criterion(card, exercise, criterion, options));
            }
        }

        let general_comments = comments_on(exercise, None);
        if !general_comments.is_empty() {
            sections.push(html! {
                section.hand-mark {
                    header { (tr!("html-comments", exercise = exercise.id)) }
                    @for comment in general_comments { (row(exercise, comment, options)) }
                }
            });
        }
    }

    html! {
        @if !sections.is_empty() { h2 { (tr!("html-hand-marks")) } }
        @for section in sections { (section) }
    }
}

/// Returns the ID of the HTML element with the comments on `criterion`, if the markers wrote any.
pub(super) fn anchor(exercise: &ExerciseScore, criterion: &CriterionScore) -> Option<String> {
    let has_comments =
        !criterion.comment.is_empty() || !comments_on(exercise, Some(criterion)).is_empty();
    has_comments.then(|| format!("{}:{}", exercise.id, criterion.id))
}

/// Renders the points of a manual criterion, followed by its comments and its [`Balance`].
fn render_criterion(
    card: &Scorecard,
    exercise: &ExerciseScore,
    criterion: &CriterionScore,
    options: &Options,
) -> Markup {
    let total = view::points(criterion.points.possible);
    html! {
        section.hand-mark id=[anchor(exercise, criterion)] {
            header {
                span { (exercise.id) " " (prose(&criterion.title)) }
                @if criterion.awaiting {
                    span.faint { (tr!("html-hand-awaited", points = total)) }
                } @else {
                    span { (tr!("part-of", part = criterion.points.earned, total = total)) }
                }
            }
            div.markdown { (markup::comment(&criterion.comment)) }
            @for comment in comments_on(exercise, Some(criterion)) { (row(exercise, comment, options)) }
            @if let Some(balance) = Balance::of(exercise, criterion, card.scale) {
                div.remark-row {
                    div { (balance.label) }
                    b.bad[balance.amount < Amount::ZERO] { (balance.points()) }
                }
            }
        }
    }
}

/// Returns the comments on `criterion`. For `None`, returns the comments without a criterion.
fn comments_on<'a>(
    exercise: &'a ExerciseScore,
    criterion: Option<&CriterionScore>,
) -> Vec<&'a Comment> {
    let id = criterion.map(|criterion| &criterion.id);
    let comments = exercise.comments.iter();
    comments
        .filter(|comment| comment.criterion.as_ref() == id)
        .collect()
}

/// Renders a marker's comment with its file and line, and the points that it deducts. The file and
/// line link to the student's code, if the report includes the code.
fn row(exercise: &ExerciseScore, comment: &Comment, options: &Options) -> Markup {
    let id = &exercise.id;
    html! {
        div.remark-row {
            div {
                @if let Some(place) = &comment.place {
                    @let target = escape::line(&listing::anchor(id, &place.file, place.line));
                    @let link = options.sources.contains_key(id).then(|| format!("#{target}"));
                    a href=[link] { code { (escape::line(&hand_marks::location(id, place))) } }
                }
                div.markdown { (markup::comment(&comment.text)) }
            }
            @if let Some(points) = comment.deducted { b.bad { "−" (view::points(points)) } }
            @if let Some(points) = comment.added { b.good { "+" (view::points(points)) } }
        }
    }
}
