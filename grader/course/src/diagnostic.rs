//! Errors in course files, rendered with the source line and a remedy.

use std::fmt;
use std::ops::Range;

use annotate_snippets::{AnnotationKind, Level, Origin, Renderer, Snippet};

/// One problem of one file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Diagnostic {
    /// The file, relative to the course's root.
    pub file: String,
    /// The location, unless the problem concerns the whole file.
    pub(crate) location: Option<Location>,
    /// The problem, in lower case, with keys and values in backticks.
    pub message: String,
    /// A suggested fix.
    pub remedy: String,
}

/// A highlighted range within one line of a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Location {
    /// The line's number, from 1.
    pub(crate) line: usize,
    /// The line itself.
    text: String,
    /// The highlighted byte range of `text`.
    span: Range<usize>,
}

impl Diagnostic {
    /// Creates a problem that concerns a whole file, and so has no location.
    pub(crate) fn about(
        file: impl Into<String>,
        message: impl Into<String>,
        remedy: impl Into<String>,
    ) -> Self {
        Self {
            file: file.into(),
            location: None,
            message: message.into(),
            remedy: remedy.into(),
        }
    }

    /// Returns the number of the line, or 0 for a problem of the whole file.
    pub fn line(&self) -> usize {
        self.location.as_ref().map_or(0, |location| location.line)
    }

    /// Returns the text that `Display` writes, but without the leading `error:`.
    pub(crate) fn render_without_label(&self) -> String {
        self.render(Level::ERROR.no_name())
    }

    /// Returns the problem as text, with its source line and its remedy. The text starts with the
    /// name of `level`, such as `error:`.
    fn render(&self, level: Level<'_>) -> String {
        let title = level.primary_title(&self.message);
        let report = match &self.location {
            Some(location) => title.element(
                Snippet::source(&location.text)
                    .path(&self.file)
                    .line_start(location.line)
                    .annotation(AnnotationKind::Primary.span(location.span.clone())),
            ),
            None => title.element(Origin::path(&self.file)),
        };
        Renderer::plain().render(&[report.element(Level::HELP.message(&self.remedy))])
    }
}

impl Location {
    /// Locates a byte range in `text`. A range over several lines is cut to the first.
    pub(crate) fn of(text: &str, bytes: Range<usize>) -> Self {
        let start = text.floor_char_boundary(bytes.start);
        let end = text.floor_char_boundary(bytes.end.max(start));

        let line_start = text[..start].rfind('\n').map_or(0, |newline| newline + 1);
        let rest = &text[line_start..];
        let line = rest
            .split('\n')
            .next()
            .unwrap_or(rest)
            .trim_end_matches('\r');

        let span_start = (start - line_start).min(line.len());
        let span_end = (end - line_start).clamp(span_start, line.len());
        Self {
            line: text[..line_start].matches('\n').count() + 1,
            text: line.to_owned(),
            span: span_start..span_end,
        }
    }
}

impl fmt::Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.render(Level::ERROR))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_location_is_one_line_of_its_text() {
        let text = "a = 1\r\nété = [\n  2,\n]\n";
        let at = text.find("été").expect("there");
        let location = Location::of(text, at..text.len());

        assert_eq!(
            (location.line, location.text.as_str(), location.span),
            (2, "été = [", 0..9)
        );

        let location = Location::of(text, 4..5);
        assert_eq!(
            (location.line, location.text.as_str(), location.span),
            (1, "a = 1", 4..5)
        );
    }

    #[test]
    fn any_range_has_a_location() {
        let text = "é\n";
        for start in 0..6 {
            for end in 0..6 {
                let location = Location::of(text, start..end);
                assert!(location.text.get(location.span).is_some(), "{start}..{end}");
            }
        }
    }
}
