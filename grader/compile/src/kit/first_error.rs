//! Describes the first compiler error in the sources of an exercise. Later errors are left out,
//! because they often follow from the first.

use cargo_metadata::diagnostic::{Diagnostic, DiagnosticLevel, DiagnosticSpan};

use moulinette_course::Course;
use moulinette_course::checks::{CompilerError, Highlight};
use moulinette_model::ids::ExerciseId;

/// Returns the whole text of a compiler `error`. An error in code that was generated from
/// `checks.rs` is shown at the corresponding place in `checks.rs`.
pub(super) fn describe(error: &Diagnostic, course: &Course, id: &ExerciseId) -> String {
    let in_checks = convert(error).render_in_checks(course, id);
    let text = in_checks.or_else(|| error.rendered.clone());
    text.as_ref()
        .unwrap_or(&error.message)
        .trim_end()
        .to_owned()
}

/// Converts an error from cargo's type to a `CompilerError`, which can be shown at the
/// corresponding place in an exercise's `checks.rs`.
fn convert(error: &Diagnostic) -> CompilerError {
    let mut converted = CompilerError {
        message: error.message.clone(),
        code: error.code.as_ref().map(|code| code.code.clone()),
        highlights: error.spans.iter().map(highlight).collect(),
        ..CompilerError::default()
    };

    for child in &error.children {
        let text = describe_child(child);
        if child.level == DiagnosticLevel::Help {
            converted.help.push(text);
        } else {
            converted.notes.push(text);
        }
    }
    converted
}

/// Returns the code that an error's `span` underlines, with its label.
fn highlight(span: &DiagnosticSpan) -> Highlight {
    // An error inside a macro of another crate is shown at the macro's call.
    let mut place = span;
    while !place.file_name.starts_with("exercises/")
        && let Some(expansion) = &place.expansion
    {
        place = &expansion.span;
    }

    Highlight {
        file: place.file_name.clone(),
        bytes: place.byte_start as usize..place.byte_end as usize,
        label: span.label.clone().unwrap_or_default(),
        is_primary: span.is_primary,
    }
}

/// Returns the text of `child`, a note or a suggestion that belongs to a compiler error. Any
/// suggested code is appended. If the note points into the reference, its file and line are
/// appended.
fn describe_child(child: &Diagnostic) -> String {
    let mut details = Vec::new();
    for span in &child.spans {
        match span.suggested_replacement.as_deref().map(str::trim) {
            Some(code) if !code.is_empty() => details.push(format!("`{code}`")),
            _ if span.is_primary && span.file_name.starts_with("reference/") => {
                details.push(format!("{}:{}", span.file_name, span.line_start));
            }
            _ => {}
        }
    }

    if details.is_empty() {
        return child.message.clone();
    }
    format!("{}: {}", child.message, details.join(", "))
}
