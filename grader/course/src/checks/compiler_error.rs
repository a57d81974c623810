//! Shows an error in generated code at its place in `checks.rs`.

use std::ops::Range;

use annotate_snippets::{AnnotationKind, Level, Renderer, Snippet};

use super::Expansion;
use crate::Course;
use moulinette_model::ids::ExerciseId;

/// An error that rustc reported while compiling a judge.
#[derive(Debug, Clone, Default)]
pub struct CompilerError {
    /// The headline of the error.
    pub message: String,
    /// The error code, such as `E0308`.
    pub code: Option<String>,
    /// The pieces of source code that the error points at.
    pub highlights: Vec<Highlight>,
    /// The compiler's `note:` lines.
    pub notes: Vec<String>,
    /// The compiler's `help:` lines.
    pub help: Vec<String>,
}

/// A piece of code that an error points at.
#[derive(Debug, Clone)]
pub struct Highlight {
    /// The file's path, as the compiler gives it.
    pub file: String,
    /// The byte range in that file.
    pub bytes: Range<usize>,
    /// The text that the compiler prints beside the code. May be empty.
    pub label: String,
    /// Whether this code is the place of the error, rather than context for it.
    pub is_primary: bool,
}

impl CompilerError {
    /// Renders a compiler error in code that was generated from the exercise's `checks.rs`, so that
    /// the error quotes the author's lines of `checks.rs`. Returns `None` if the error's primary
    /// place was not generated from `checks.rs`.
    pub fn render_in_checks(&self, course: &Course, id: &ExerciseId) -> Option<String> {
        let path = super::path(id);
        let text = course.text(&path)?;

        // Generate the code again, to get the map from the generated code to `checks.rs`.
        let expansion = super::expand(course, id, &text).ok()?;

        // Move each highlight to its origin in `checks.rs`, and drop highlights without an origin.
        let mut annotations = Vec::new();
        let mut primary_advice = None;
        for highlight in &self.highlights {
            let Some((place, advice)) = highlight.origin(&expansion, id) else {
                continue;
            };

            let mut kind = AnnotationKind::Context;
            if highlight.is_primary {
                kind = AnnotationKind::Primary;
                primary_advice = Some(advice);
            }
            annotations.push(kind.span(place).label(&highlight.label));
        }
        let advice = primary_advice?;

        let mut title = Level::ERROR.primary_title(&self.message);
        if let Some(code) = &self.code {
            title = title.id(code);
        }
        let snippet = Snippet::source(&*text).path(course.label(&path));
        let mut report = title.element(snippet.annotations(annotations));

        // The compiler's notes are about generated code, so our advice goes first.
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

impl Highlight {
    /// Returns the bytes of `checks.rs` that the highlighted code was generated from, and the
    /// advice for an error there. Returns `None` if the code has no origin in `checks.rs`.
    fn origin<'a>(
        &self,
        expansion: &'a Expansion,
        id: &ExerciseId,
    ) -> Option<(Range<usize>, &'a str)> {
        for (name, code) in &expansion.files {
            if self.file.ends_with(&format!("exercises/{id}/{name}")) {
                return code.origin(&self.bytes);
            }
        }
        None
    }
}
