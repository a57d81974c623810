//! Shows an error in generated code at its place in `checks.rs`.

use std::ops::Range;

use annotate_snippets::{AnnotationKind, Level, Renderer, Snippet};

use crate::Course;
use moulinette_model::ids::ExerciseId;

/// An error of the compiler.
#[derive(Debug, Clone, Default)]
pub struct CompilerError {
    /// Its first line.
    pub message: String,
    /// Its code, such as `E0308`.
    pub code: Option<String>,
    /// The code that it points at.
    pub highlights: Vec<Highlight>,
    /// Its notes.
    pub notes: Vec<String>,
    /// Its suggestions.
    pub help: Vec<String>,
}

/// A piece of code that an error points at.
#[derive(Debug, Clone)]
pub struct Highlight {
    /// The file's path, as the compiler gives it.
    pub file: String,
    /// The range in that file.
    pub bytes: Range<usize>,
    /// The text beside it. May be empty.
    pub label: String,
    /// Whether it is the place of the error, rather than its context.
    pub is_primary: bool,
}

impl CompilerError {
    /// Renders the error with the lines of the exercise's `checks.rs`. Returns `None` if it is not
    /// about code that was generated from them.
    pub fn render_in_checks(&self, course: &Course, id: &ExerciseId) -> Option<String> {
        let path = super::path(id);
        let text = course.text(&path)?;
        let expansion = super::expand(course, id, &text).ok()?;

        let mut annotations = Vec::new();
        let mut advice = None;
        for highlight in &self.highlights {
            let mut files = expansion.files.iter();
            let file =
                files.find(|(name, _)| highlight.file.ends_with(&format!("exercises/{id}/{name}")));
            let Some((place, own_advice)) =
                file.and_then(|(_, code)| code.origin(&highlight.bytes))
            else {
                continue;
            };

            let mut kind = AnnotationKind::Context;
            if highlight.is_primary {
                kind = AnnotationKind::Primary;
                advice = Some(own_advice);
            }
            annotations.push(kind.span(place).label(&highlight.label));
        }
        let advice = advice?;

        let mut title = Level::ERROR.primary_title(&self.message);
        if let Some(code) = &self.code {
            title = title.id(code);
        }
        let snippet = Snippet::source(&*text).path(course.label(&path));
        let mut report = title.element(snippet.annotations(annotations));

        // The compiler's notes are about generated code, so the advice goes first.
        if !advice.is_empty() {
            report = report.element(Level::HELP.message(advice));
        }
        for note in &self.notes {
            report = report.element(Level::NOTE.message(note));
        }
        for help in &self.help {
            report = report.element(Level::HELP.message(help));
        }
        Some(Renderer::plain().render(&[report]))
    }
}
