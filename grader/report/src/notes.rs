//! Finds the compiler errors, findings and panics at the lines of a student's file.
//!
//! The notes come from the scorecard, so they show nothing that was removed from it as secret.

use std::collections::BTreeMap;

use serde::Serialize;

use moulinette_model::locale::{tr, translate_stored};
use moulinette_model::run_results::CompileError;
use moulinette_score::scorecard::{CheckScore, ExerciseScore};

use super::{escape, lints};

/// An automatic result that belongs to one line of a student's file: a compiler error, a finding or
/// a panic.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Note {
    /// The line, from 1.
    pub line: u32,
    /// The origin of the note.
    pub kind: NoteKind,
    /// One line of unescaped text, in which backticks mark code.
    pub text: String,
    /// The escaped lines with which the compiler explains an error. Empty for other kinds.
    pub excerpt: String,
}

/// The origin of a [`Note`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum NoteKind {
    /// An error of the compiler.
    Error,
    /// A check panicked here.
    Panic,
    /// A finding of a lint.
    Lint,
    /// Any other finding.
    Warning,
}

/// Returns the *notes* on the graded file `path` of `exercise`: the compiler errors, findings and
/// panics that belong to one of its lines. The notes are sorted by line, and their text is in the
/// current language.
pub fn find(exercise: &ExerciseScore, path: &str) -> Vec<Note> {
    let mut notes = Vec::new();
    for error in &exercise.errors {
        if error.file == path {
            let mut note = Note::new(NoteKind::Error, error.line, error.message.clone());
            note.excerpt = excerpt(error);
            notes.push(note);
        }
    }

    for finding in &exercise.findings {
        if finding.file == path {
            let text = translate_stored(&finding.message);
            notes.push(Note::new(NoteKind::Warning, finding.line, text));
        }
    }

    // Only lints have findings.
    for finding in exercise.open().flat_map(|check| &check.findings) {
        if finding.file == path {
            let text = lints::problem(finding);
            notes.push(Note::new(NoteKind::Lint, finding.line, text));
        }
    }
    notes.extend(find_panics(exercise, path));

    // Line 0 stands for the whole file.
    notes.retain(|note| note.line > 0);
    notes.sort();
    notes.dedup();
    notes
}

impl Note {
    fn new(kind: NoteKind, line: u32, text: String) -> Self {
        Self {
            line,
            kind,
            text,
            excerpt: String::new(),
        }
    }
}

/// Returns a note for each line of the file `path` at which a check panicked. The note names the
/// first such check and counts the others.
fn find_panics(exercise: &ExerciseScore, path: &str) -> Vec<Note> {
    // A `todo!()` makes many checks panic at the same line, which needs only one note.
    let mut checks_by_line: BTreeMap<u32, Vec<&CheckScore>> = BTreeMap::new();
    for check in exercise.open() {
        if let Some(line) = find_panic(check, path) {
            checks_by_line.entry(line).or_default().push(check);
        }
    }

    let mut notes = Vec::new();
    for (line, checks) in checks_by_line {
        let first = checks[0];
        let others = checks.len() - 1;
        let panic = first.reason.as_ref().and_then(|it| it.actual.as_ref());
        let text = tr!(
            "note-panic",
            check = first.id,
            count = others,
            text = panic.map(translate_stored).unwrap_or_default()
        );
        notes.push(Note::new(NoteKind::Panic, line, text));
    }
    notes
}

/// Returns the source lines and annotations in the compiler's message for `error`, without the
/// message's heading, its location and any suggestions.
fn excerpt(error: &CompileError) -> String {
    let is_margin = |line: &String| line.trim() == "|" || line.trim_start().starts_with("-->");
    let lines = escape::lines(&error.rendered)
        .skip(1)
        .take_while(|line| !line.starts_with(char::is_alphabetic))
        .filter(|line| !is_margin(line));
    Vec::from_iter(lines).join("\n")
}

/// Returns the line of the file `path` at which `check` panicked, if it did.
fn find_panic(check: &CheckScore, path: &str) -> Option<u32> {
    let location = check.reason.as_ref()?.location.as_ref()?;
    (location.file == path).then_some(location.line)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn excerpt_keeps_the_labels_of_an_error() {
        let error = CompileError {
            file: "a.rs".to_owned(),
            line: 4,
            code: String::new(),
            message: "wrong".to_owned(),
            rendered: "error: wrong\n --> a.rs:4:1\n  |\n4 | n\n  | ^ why\n  |\nhelp: try\n4 | m"
                .to_owned(),
            ..CompileError::default()
        };
        assert_eq!(excerpt(&error), "4 | n\n  | ^ why");
    }
}
