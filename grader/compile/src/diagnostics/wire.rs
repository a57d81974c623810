//! Deserializes the compiler's JSON into messages of bounded size.

use std::ops::Range;

use serde::Deserialize;
use serde::de::{Deserializer, IgnoredAny};

use super::{CallSite, Level, MAX_SPANS, MAX_TEXT, Message, Span, Suggestion, plain};

/// The maximum length of a line of the compiler's JSON output, in bytes. Longer lines are skipped.
pub const MAX_LINE_BYTES: usize = 1 << 20;

/// Maximum length of the rendered text, in bytes.
const MAX_RENDERED_BYTES: usize = 64 << 10;

/// Maximum number of `help:` lines, and of `note:` lines, per message.
const MAX_HELPS: usize = 8;

/// Texts that identify the notes about the file to which rustc writes a long type, and about the
/// linker's command line.
const TEMPORARY_FILE_NOTES: [&str; 4] = [
    ".long-type-",
    "`--verbose` to print the full",
    "\"-Wl,",
    "`--verbose` to show all linker arguments",
];

/// Parses one line of the compiler's JSON output. Returns `None` if the line is too long or
/// invalid, or only points to `rustc --explain`.
pub(super) fn parse_line(line: &[u8]) -> Option<Message> {
    if line.len() > MAX_LINE_BYTES {
        return None;
    }

    let json = String::from_utf8_lossy(line);
    if let Ok(raw) = serde_json::from_str::<RawMessage<RawExpansion>>(&json) {
        return raw.build();
    }

    // A recursive macro can exceed serde_json's depth limit. Retry without the expansions.
    let raw: RawMessage<Skipped> = serde_json::from_str(&json).ok()?;
    raw.build()
}

/// A message as the compiler prints it. `E` is the [`Expansion`] that reads macro calls.
#[derive(Deserialize)]
#[serde(bound = "E: Deserialize<'de>")]
struct RawMessage<E> {
    message: String,
    level: String,
    code: Option<RawCode>,
    rendered: Option<String>,
    #[serde(default = "Vec::new")]
    spans: Vec<RawSpan<E>>,
    #[serde(default = "Vec::new")]
    children: Vec<RawChild<E>>,
}

#[derive(Deserialize)]
struct RawCode {
    code: String,
}

/// A `note:` or `help:` below a message.
#[derive(Deserialize)]
#[serde(bound = "E: Deserialize<'de>")]
struct RawChild<E> {
    message: String,
    level: String,
    #[serde(default = "Vec::new")]
    spans: Vec<RawSpan<E>>,
}

#[derive(Deserialize)]
#[serde(bound = "E: Deserialize<'de>")]
struct RawSpan<E> {
    file_name: String,
    byte_start: usize,
    byte_end: usize,
    line_start: u32,
    column_start: u32,
    is_primary: bool,
    #[serde(default)]
    text: Vec<RawLine>,
    label: Option<String>,
    suggested_replacement: Option<String>,
    suggestion_applicability: Option<String>,
    expansion: Option<E>,
}

/// A line of source that a span covers. The columns are in characters, from 1.
#[derive(Deserialize)]
struct RawLine {
    text: String,
    highlight_start: usize,
    highlight_end: usize,
}

/// The macro call that produced a span. The call may itself come from another macro call.
#[derive(Deserialize)]
struct RawExpansion {
    span: Box<RawSpan<RawExpansion>>,
    #[serde(default)]
    macro_decl_name: String,
}

/// A placeholder for the chain of macro calls that produced a span. Deserializing it skips the
/// chain in the JSON without recursion.
struct Skipped;

impl<'de> Deserialize<'de> for Skipped {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        IgnoredAny::deserialize(from).map(|_| Self)
    }
}

/// The macro calls that produced a span.
trait Expansion: Sized {
    /// Returns the call sites, innermost first.
    fn call_sites(self) -> Vec<CallSite>;
}

impl Expansion for Skipped {
    fn call_sites(self) -> Vec<CallSite> {
        Vec::new()
    }
}

impl Expansion for RawExpansion {
    fn call_sites(self) -> Vec<CallSite> {
        let mut calls = Vec::new();
        let mut next = Some(self);
        while let Some(RawExpansion {
            span,
            macro_decl_name,
        }) = next
            && calls.len() < MAX_SPANS
        {
            calls.push(CallSite {
                file: plain(&span.file_name, MAX_TEXT),
                bytes: span.bytes(),
                line: span.line_start,
                is_function_like: macro_decl_name.ends_with('!'),
            });
            next = span.expansion;
        }
        calls
    }
}

impl<E: Expansion> RawMessage<E> {
    /// Converts this message from the compiler's JSON into a `Message`. A submission controls much
    /// of the output, so each list is bounded, and `plain` shortens a text and makes it safe to
    /// show. Returns `None` for the note that only points to `rustc --explain`.
    fn build(self) -> Option<Message> {
        let level = match self.level.as_str() {
            "failure-note" => return None,
            "warning" => Level::Warning,
            // A crash has the level `error: internal compiler error`.
            level if level.starts_with("error") => Level::Error,
            _ => Level::Note,
        };
        let code = match self.code {
            Some(RawCode { code }) => plain(&code, MAX_TEXT),
            None => String::new(),
        };

        // The children are the `note:` and `help:` lines below the message.
        let mut help = Vec::new();
        let mut notes = Vec::new();
        let mut related = Vec::new();
        let mut suggestions = Vec::new();
        for mut child in self.children {
            if child.level == "help" && help.len() < MAX_HELPS {
                help.push(plain(&child.message, MAX_TEXT));
            }
            if child.level == "note" && notes.len() < MAX_HELPS {
                notes.push(plain(&child.message, MAX_TEXT));
            }

            let is_machine_applicable = child
                .spans
                .iter()
                .all(|span| span.suggestion_applicability.as_deref() == Some("MachineApplicable"));

            // A suggestion is a child that has a replacement for each of its spans.
            let replacements: Vec<String> = child
                .spans
                .iter_mut()
                .filter_map(|span| span.suggested_replacement.take())
                .collect();
            let spans = build_spans(child.spans, MAX_SPANS - related.len());
            if !spans.is_empty() && replacements.len() == spans.len() {
                suggestions.push(Suggestion {
                    is_machine_applicable,
                    help: plain(&child.message, MAX_TEXT),
                    edits: spans.iter().cloned().zip(replacements).collect(),
                });
            }
            related.extend(spans);
        }

        let rendered = without_temporary_files(&self.rendered.unwrap_or_default());
        Some(Message {
            level,
            code,
            text: plain(&self.message, MAX_TEXT),
            rendered: cut(rendered, MAX_RENDERED_BYTES),
            spans: build_spans(self.spans, MAX_SPANS),
            related,
            help,
            notes,
            suggestions,
        })
    }
}

/// Removes the notes from a `rendered` message that are about the compiler's temporary files. The
/// files no longer exist when the message is read, and their names differ in every call.
fn without_temporary_files(rendered: &str) -> String {
    let is_about_temporary_file = |line: &str| {
        let Some(note) = line.trim_start().strip_prefix("= note:") else {
            return false;
        };
        TEMPORARY_FILE_NOTES.iter().any(|text| note.contains(text))
    };

    let lines = rendered.split_inclusive('\n');
    lines
        .filter(|line| !is_about_temporary_file(line))
        .collect()
}

/// Converts the first `limit` of the `spans` in the compiler's JSON into `Span` values.
fn build_spans<E: Expansion>(spans: Vec<RawSpan<E>>, limit: usize) -> Vec<Span> {
    spans.into_iter().take(limit).map(RawSpan::build).collect()
}

impl<E: Expansion> RawSpan<E> {
    /// Returns the span's byte range. A range that ends before it starts becomes empty.
    fn bytes(&self) -> Range<usize> {
        self.byte_start..self.byte_end.max(self.byte_start)
    }

    fn build(self) -> Span {
        Span {
            file: plain(&self.file_name, MAX_TEXT),
            bytes: self.bytes(),
            line: self.line_start,
            column: self.column_start,
            primary: self.is_primary,
            code: self.text.first().map(RawLine::code).unwrap_or_default(),
            label: plain(&self.label.unwrap_or_default(), MAX_TEXT),
            expanded_at: self.expansion.map(E::call_sites).unwrap_or_default(),
        }
    }
}

impl RawLine {
    /// Returns the part of the line that is in the span.
    fn code(&self) -> String {
        let up_to_end = self.text.chars().take(self.highlight_end.saturating_sub(1));
        let code: String = up_to_end
            .skip(self.highlight_start.saturating_sub(1))
            .collect();
        plain(&code, MAX_TEXT)
    }
}

/// Truncates `text` to at most `limit` bytes, at a character boundary.
fn cut(mut text: String, limit: usize) -> String {
    if text.len() > limit {
        text.truncate(text.floor_char_boundary(limit));
    }
    text
}
