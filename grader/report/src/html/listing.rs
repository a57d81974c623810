//! Lists a student's code, with comments and automatic results at their lines.

use std::collections::BTreeMap;

use maud::{Markup, html};

use moulinette_model::comment::Comment;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;
use moulinette_score::scorecard::{ExerciseScore, Scorecard};

use super::prose;
use crate::notes::{self, NoteKind};
use crate::{Options, escape, hand_marks, markup};

/// The maximum number of lines that are listed of one file, which bounds the size of the page.
const MAX_LINES: u32 = 5000;

/// Renders a listing of each source file in `options`. Renders nothing if `options` has no sources.
pub(super) fn render(card: &Scorecard, options: &Options) -> Markup {
    let no_files = BTreeMap::new();
    html! {
        @if options.sources.values().any(|files| !files.is_empty()) { h2 { (tr!("html-code")) } }
        @for exercise in &card.exercises {
            @for (path, source) in options.sources.get(&exercise.id).unwrap_or(&no_files) {
                (file(exercise, path, source))
            }
        }
    }
}

/// Returns the ID of the HTML element that shows `line` of the file `path` in the code listing.
pub(super) fn anchor(exercise: &ExerciseId, path: &str, line: u32) -> String {
    format!("{exercise}/{path}:{line}")
}

/// Renders the code of one file, with each note and comment below its line. A *note* is an
/// automatic result, such as a compiler error, a finding or a panic, and a *comment* is a marker's.
/// The listing starts unfolded if the file has a note or a comment.
fn file(exercise: &ExerciseScore, path: &str, source: &str) -> Markup {
    let lines = markup::highlight(path, source);
    let notes = notes::find(exercise, path);
    let omitted = lines.len().saturating_sub(MAX_LINES as usize);

    let mut comments = Vec::new();
    for comment in &exercise.comments {
        if let Some(place) = comment.place.as_ref().filter(|place| place.file == path) {
            comments.push((place.line..=place.end_line, comment));
        }
    }

    html! {
        details.listing open[!notes.is_empty() || !comments.is_empty()] {
            summary { code { (escape::line(&hand_marks::file_name(&exercise.id, path))) } }
            @for (number, line) in (1..=MAX_LINES).zip(&lines) {
                @let is_commented = comments.iter().any(|(range, _)| range.contains(&number));
                @let is_linked = is_commented || notes.iter().any(|note| note.line == number);
                @let id = is_linked.then(|| escape::line(&anchor(&exercise.id, path, number)));
                div.line.commented[is_commented] id=[id] data-number=(number) { code { (line) } }

                @for note in notes.iter().filter(|note| note.line == number) {
                    // Compiler errors and panics, the first kinds in `NoteKind`, are severe.
                    p.finding.severe[note.kind <= NoteKind::Panic] { (prose(&note.text)) }
                    @if !note.excerpt.is_empty() { pre.finding.severe { (note.excerpt) } }
                }
                @for (_, comment) in comments.iter().filter(|(range, _)| *range.end() == number) {
                    (inline(exercise, comment))
                }
            }
            @if omitted > 0 { p.faint { (tr!("html-more-lines", count = omitted)) } }
        }
    }
}

/// Renders a marker's comment for display between the lines of the student's code.
fn inline(exercise: &ExerciseScore, comment: &Comment) -> Markup {
    let is_bonus = comment.added.is_some();
    let colour = if is_bonus { "good" } else { "bad" };
    html! {
        aside.comment {
            @if let Some(cost) = hand_marks::cost(exercise, comment) {
                b class=(colour) { (prose(&cost)) }
            }
            div.markdown { (markup::comment(&comment.text)) }
        }
    }
}
