//! Describes the first compiler error in the sources of an exercise. Later errors are left out,
//! because they often follow from the first.

use std::ops::Range;

use annotate_snippets::{AnnotationKind, Level, Renderer, Snippet};
use cargo_metadata::diagnostic::{Diagnostic, DiagnosticLevel, DiagnosticSpan};

use moulinette_course::Course;
use moulinette_course::checks::{self, Expansion};
use moulinette_model::ids::ExerciseId;

/// Returns the whole text of a compiler `error`. An error in code that was generated from
/// `checks.rs` is shown at the corresponding place in `checks.rs`.
pub(super) fn describe(error: &Diagnostic, course: &Course, id: &ExerciseId) -> String {
    let in_checks = render_in_checks(error, course, id);
    let text = in_checks.or_else(|| error.rendered.clone());
    text.as_ref()
        .unwrap_or(&error.message)
        .trim_end()
        .to_owned()
}

/// Renders `error` so that it quotes the author's lines of `checks.rs`. Returns `None` if the error's
/// primary place was not generated from that file.
fn render_in_checks(error: &Diagnostic, course: &Course, id: &ExerciseId) -> Option<String> {
    let path = checks::path(id);
    let text = course.text(&path)?;
    let expansion = checks::read(course, id).ok()??;

    let mut annotations = Vec::new();
    let mut primary_advice = None;
    for span in &error.spans {
        let Some((place, advice)) = find_origin(span, &expansion, id) else {
            continue;
        };

        let mut kind = AnnotationKind::Context;
        if span.is_primary {
            kind = AnnotationKind::Primary;
            primary_advice = Some(advice);
        }
        let label = span.label.as_deref().unwrap_or_default();
        annotations.push(kind.span(place).label(label));
    }
    let advice = primary_advice?;

    let mut title = Level::ERROR.primary_title(&error.message);
    if let Some(code) = &error.code {
        title = title.id(&code.code);
    }
    let snippet = Snippet::source(&*text).path(course.label(&path));
    let mut report = title.element(snippet.annotations(annotations));

    // The compiler's notes are about generated code, so our advice goes first.
    if !advice.is_empty() {
        report = report.element(Level::HELP.message(advice));
    }
    for child in &error.children {
        let level = match child.level {
            DiagnosticLevel::Help => Level::HELP,
            _ => Level::NOTE,
        };
        report = report.element(level.message(describe_child(child)));
    }
    Some(Renderer::plain().render(&[report]))
}

/// Returns the [origin](Expansion::origin) of the code that an error's `span` underlines.
fn find_origin<'e>(
    span: &DiagnosticSpan,
    generated: &'e Expansion,
    id: &ExerciseId,
) -> Option<(Range<usize>, &'e str)> {
    // An error inside a macro of another crate is shown at the macro's call.
    let mut place = span;
    while !place.file_name.starts_with("exercises/")
        && let Some(expansion) = &place.expansion
    {
        place = &expansion.span;
    }

    let (_, name) = place.file_name.rsplit_once(&format!("exercises/{id}/"))?;
    let bytes = place.byte_start as usize..place.byte_end as usize;
    generated.origin(name, &bytes)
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
