//! Deserializes the compiler's JSON into messages of bounded size.

use serde::Deserialize;
use serde::de::{Deserializer, IgnoredAny};

use super::{CallSite, Level, MAX_SPANS, MAX_TEXT, Message, Span, plain};

/// Maximum length of a line, in bytes. Longer lines are skipped.
pub const MAX_LINE_BYTES: usize = 1 << 20;

/// Maximum length of the rendered text, in bytes.
const MAX_RENDERED_BYTES: usize = 64 << 10;

/// Maximum number of `help:` lines per message.
const MAX_HELPS: usize = 8;

/// Parses one line of output.
pub(super) fn message(line: &[u8]) -> Option<Message> {
    if line.len() > MAX_LINE_BYTES {
        return None;
    }
    let line = String::from_utf8_lossy(line);
    let raw = serde_json::from_str::<RawMessage<RawExpansion>>(&line).map(RawMessage::build);
    // A recursive macro can exceed serde_json's depth limit. Retry without the expansions.
    raw.or_else(|_| serde_json::from_str::<RawMessage<Skipped>>(&line).map(RawMessage::build))
        .ok()
        .flatten()
}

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
    label: Option<String>,
    expansion: Option<E>,
}

#[derive(Deserialize)]
struct RawExpansion {
    span: Box<RawSpan<RawExpansion>>,
}

/// An expansion chain that is skipped without recursion.
struct Skipped;

impl<'de> Deserialize<'de> for Skipped {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        IgnoredAny::deserialize(from).map(|_| Self)
    }
}

/// The macro calls that produced a span.
trait Expansion: Sized {
    /// Returns the call sites, innermost first.
    fn places(self) -> Vec<CallSite>;
}

impl Expansion for Skipped {
    fn places(self) -> Vec<CallSite> {
        Vec::new()
    }
}

impl Expansion for RawExpansion {
    fn places(self) -> Vec<CallSite> {
        let mut places = Vec::new();
        let mut next = Some(self);
        while let Some(RawExpansion { span }) = next {
            if places.len() == MAX_SPANS {
                break;
            }
            places.push(CallSite {
                file: plain(&span.file_name, MAX_TEXT),
                bytes: span.byte_start..span.byte_end.max(span.byte_start),
                line: span.line_start,
            });
            next = span.expansion;
        }
        places
    }
}

impl<E: Expansion> RawMessage<E> {
    fn build(self) -> Option<Message> {
        // This level only points to `rustc --explain`.
        if self.level == "failure-note" {
            return None;
        }
        let (mut related, mut help) = (Vec::new(), Vec::new());
        for child in self.children {
            if child.level == "help" && help.len() < MAX_HELPS {
                help.push(plain(&child.message, MAX_TEXT));
            }
            related.extend(
                child
                    .spans
                    .into_iter()
                    .take(MAX_SPANS - related.len())
                    .map(RawSpan::build),
            );
        }
        Some(Message {
            level: match self.level.as_str() {
                "warning" => Level::Warning,
                level if level.starts_with("error") => Level::Error,
                _ => Level::Note,
            },
            code: self
                .code
                .map(|code| plain(&code.code, MAX_TEXT))
                .unwrap_or_default(),
            text: plain(&self.message, MAX_TEXT),
            rendered: cut(self.rendered.unwrap_or_default(), MAX_RENDERED_BYTES),
            spans: self
                .spans
                .into_iter()
                .take(MAX_SPANS)
                .map(RawSpan::build)
                .collect(),
            related,
            help,
        })
    }
}

impl<E: Expansion> RawSpan<E> {
    fn build(self) -> Span {
        Span {
            file: plain(&self.file_name, MAX_TEXT),
            bytes: self.byte_start..self.byte_end.max(self.byte_start),
            line: self.line_start,
            column: self.column_start,
            primary: self.is_primary,
            label: self
                .label
                .map(|label| plain(&label, MAX_TEXT))
                .unwrap_or_default(),
            expanded_at: self.expansion.map(Expansion::places).unwrap_or_default(),
        }
    }
}

/// Truncates `text` to at most `limit` bytes, at a character boundary.
fn cut(mut text: String, limit: usize) -> String {
    if text.len() > limit {
        text.truncate(text.floor_char_boundary(limit));
    }
    text
}
