//! Renders a student's files and marks for the page.
//!
//! The page parses as HTML only `lines`, `results` and `html`, and shows all else as text.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use moulinette_cohort::marking::{Deduction, ExerciseFiles, File, Marks, Work};
use moulinette_model::scorecard::Scorecard;
use moulinette_report::{escape, markup, results};

/// Describes the files and the automatic results of the student with this `key`.
pub(crate) fn work(key: &str, work: &Work) -> Value {
    let card = work.card.as_ref();
    let exercises = work.exercises.iter().map(|files| exercise(files, card));
    json!({
        "student": key,
        "upload": work.upload,
        "attempt": work.attempt,
        "exercises": Vec::from_iter(exercises),
    })
}

fn exercise(files: &ExerciseFiles, card: Option<&Scorecard>) -> Value {
    let score = card.and_then(|card| card.exercise(&files.exercise));
    let results = card
        .zip(score)
        .map(|(card, score)| results::render(card, score).into_string());

    let mut left_out = Vec::new();
    for file in &files.left_out {
        left_out.push(json!({ "path": escape::line(&file.path), "reason": file.reason }));
    }

    json!({
        "id": files.exercise,
        "title": score.map_or(files.exercise.as_str(), |score| score.title.as_str()),
        "results": results,
        "files": Vec::from_iter(files.files.iter().map(file)),
        "left_out": left_out,
    })
}

fn file(file: &File) -> Value {
    let lines = markup::highlight(&file.path, &file.text).into_iter();

    let mut notes = file.notes.clone();
    for note in &mut notes {
        note.text = escape_lines(&note.text);
    }

    json!({
        "path": file.path,
        "label": escape::line(&file.path),
        "is_graded": file.is_graded,
        "is_starter": file.is_starter,
        "lines": Vec::from_iter(lines.map(|line| line.into_string())),
        "notes": notes,
    })
}

/// Describes the marks of the student with this `key`. `html` has each text of Markdown, rendered.
pub(crate) fn review(key: &str, version: u64, mut marks: Marks, deductions: &[Deduction]) -> Value {
    for earlier in &mut marks.earlier {
        for change in &mut earlier.changes {
            change.path = escape::line(&change.path);
            change.diff = escape_lines(&change.diff);
        }
    }

    let earlier_comments = marks.earlier.iter().flat_map(|earlier| &earlier.comments);
    let comments = marks.comments.iter().chain(earlier_comments);
    let mut texts = Vec::from_iter(comments.map(|comment| &comment.text));
    texts.extend(deductions.iter().map(|deduction| &deduction.text));

    let mut html = BTreeMap::new();
    for text in texts {
        html.insert(text, markup::comment(text).into_string());
    }

    json!({
        "student": key,
        "version": version,
        "marks": marks,
        "deductions": deductions,
        "html": html,
    })
}

/// Makes invisible and bidirectional characters visible.
fn escape_lines(text: &str) -> String {
    Vec::from_iter(escape::lines(text)).join("\n")
}
