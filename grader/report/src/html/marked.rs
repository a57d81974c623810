//! The section with the markers' points, deductions and comments.

use maud::{Markup, html};

use moulinette_model::comment::Comment;
use moulinette_model::locale::tr;
use moulinette_score::scorecard::{CriterionScore, ExerciseScore, Scorecard};

use super::{listing, prose};
use crate::{Options, escape, hand_marks, markup, view};

/// Renders each criterion that is marked by hand, and then each exercise's other comments.
pub(super) fn render(card: &Scorecard, options: &Options) -> Markup {
    let mut sections = Vec::new();
    for exercise in &card.exercises {
        let comments_on = |criterion: Option<&CriterionScore>| {
            let id = criterion.map(|criterion| &criterion.id);
            let comments = exercise.comments.iter();
            Vec::from_iter(comments.filter(|comment| comment.criterion.as_ref() == id))
        };

        for criterion in exercise.criteria.iter().filter(|it| it.manual) {
            let total = view::points(criterion.points.possible);
            sections.push(html! {
                header {
                    span { (exercise.id) " " (prose(&criterion.title)) }
                    @if criterion.awaiting {
                        span.faint { (tr!("html-hand-awaited", points = total)) }
                    } @else {
                        span { (tr!("part-of", part = criterion.points.earned, total = total)) }
                    }
                }
                div.markdown { (markup::comment(&criterion.comment)) }
                @for comment in comments_on(Some(criterion)) { (row(exercise, comment, options)) }
            });
        }

        let others = comments_on(None);
        if !others.is_empty() {
            sections.push(html! {
                header { (tr!("html-comments", exercise = exercise.id)) }
                @for comment in others { (row(exercise, comment, options)) }
            });
        }
    }

    html! {
        @if !sections.is_empty() { h2 { (tr!("html-hand-marks")) } }
        @for section in sections { section.hand-mark { (section) } }
    }
}

/// Renders a comment with its place, which links to the listing if there is one, and its points.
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
        }
    }
}
