//! Lists a student's code, with compiler errors, findings and panics at their lines.
//!
//! The notes come from the scorecard, so the listing shows nothing that redaction has removed.

use std::collections::{BTreeMap, BTreeSet};

use maud::{Markup, html};

use moulinette_model::locale::{tr, translate_stored};
use moulinette_model::scorecard::{CheckScore, ExerciseScore};

use super::prose;
use crate::{escape, lints, markup};

/// The lines of a file that are listed, which bounds the size of the page.
const MAX_LINES: usize = 5000;

/// The notes on one file, by line.
type Notes = BTreeMap<usize, BTreeSet<String>>;

/// Renders the `files` of `exercise`, which are texts by path. Those with notes are unfolded.
pub(super) fn render(exercise: &ExerciseScore, files: &BTreeMap<String, String>) -> Markup {
    html! {
        @for (path, source) in files {
            @let notes = find_notes(exercise, path);
            @let lines = markup::highlight(path, source);
            details.listing open[!notes.is_empty()] {
                summary { code { (exercise.id) "/" (escape::line(path)) } }
                @for (number, line) in (1..=MAX_LINES).zip(&lines) {
                    div.line data-number=(number) { code { (line) } }
                    @for note in notes.get(&number).into_iter().flatten() { p.note { (prose(note)) } }
                }
                @if lines.len() > MAX_LINES {
                    p.faint { (tr!("html-more-lines", count = lines.len() - MAX_LINES)) }
                }
            }
        }
    }
}

fn find_notes(exercise: &ExerciseScore, path: &str) -> Notes {
    let mut notes = Notes::new();
    let mut add = |file: &str, line: u32, text: String| {
        if file == path && line > 0 {
            notes.entry(line as usize).or_default().insert(text);
        }
    };

    for error in &exercise.errors {
        add(&error.file, error.line, error.message.clone());
    }
    for finding in &exercise.findings {
        add(
            &finding.file,
            finding.line,
            translate_stored(&finding.message),
        );
    }
    for check in exercise.open() {
        for finding in &check.findings {
            add(&finding.file, finding.line, lints::problem(finding));
        }
        if let Some(line) = find_panic(check, path) {
            add(path, line, format!("`{}`: {}", check.id, check.detail));
        }
    }
    notes
}

/// Returns the line of the file `path` at which `check` panicked, if it did.
fn find_panic(check: &CheckScore, path: &str) -> Option<u32> {
    // The tests that ran are the course's, even if the student has a file of the same name.
    if path.starts_with("tests/") {
        return None;
    }

    let (_, place) = check.detail.split_once(&format!(" at {path}:"))?;
    place
        .split(|c: char| !c.is_ascii_digit())
        .next()?
        .parse()
        .ok()
}
