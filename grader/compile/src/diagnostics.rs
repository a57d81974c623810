//! Parses the output of `rustc --error-format=json`.
//!
//! The output is untrusted, because a submission controls much of it. All sizes are bounded,
//! invalid lines are skipped, and control characters are escaped before anything is shown.

use std::ops::Range;

pub(crate) use moulinette_model::text::plain;

mod excerpt;
mod present;
mod wire;

pub(crate) use excerpt::own_file;
pub use present::{MAX_SHOWN_ERRORS, errors, findings, own_location};
pub use wire::MAX_LINE_BYTES;

/// The most compiler messages that are read from one compiler call's output.
const MAX_MESSAGES: usize = 2000;

/// Maximum number of spans per message, and of macro expansions per span.
const MAX_SPANS: usize = 64;

/// Maximum length of a message or label, in characters.
const MAX_TEXT: usize = 1000;

/// One message of the compiler.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Message {
    /// The severity.
    pub(crate) level: Level,
    /// The error code, such as `E0599`, or the name of the lint for a warning. Empty if there is
    /// neither.
    pub(crate) code: String,
    /// The first line, free of control characters.
    pub text: String,
    /// The whole message with its source excerpts, as the compiler prints it on a terminal without
    /// colours. Control characters are not escaped.
    pub rendered: String,
    /// Primary and labelled spans, in the compiler's order.
    pub spans: Vec<Span>,
    /// Spans of the notes below the message.
    pub related: Vec<Span>,
    /// The texts of the message's `help:` lines.
    pub(crate) help: Vec<String>,
    /// The texts of the message's `note:` lines.
    pub(crate) notes: Vec<String>,
    /// The changes to the code that the compiler suggests.
    pub(crate) suggestions: Vec<Suggestion>,
}

/// A change to the code that the compiler suggests.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Suggestion {
    /// The text of the `help:` line that proposes the change.
    pub(crate) help: String,
    /// The spans to replace, each with its new text, which is not escaped.
    pub(crate) edits: Vec<(Span, String)>,
    /// Whether the compiler is sure that a tool can apply the change.
    pub(crate) is_machine_applicable: bool,
}

/// The severity of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// An error; also a crash of the compiler.
    Error,
    /// A warning.
    Warning,
    /// A message that is neither an error nor a warning.
    Note,
}

/// A range of source code.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Span {
    /// The file, as the compiler names it.
    pub(crate) file: String,
    /// The byte range in the file.
    pub bytes: Range<usize>,
    /// The first line, from 1.
    pub(crate) line: u32,
    /// The first column, in characters, from 1.
    pub(crate) column: u32,
    /// Whether this is the main location of the message.
    pub(crate) primary: bool,
    /// The code in the first line of the range, free of control characters.
    pub(crate) code: String,
    /// The label shown beside the span, or an empty string.
    pub(crate) label: String,
    /// The macro calls that produced this code, innermost first.
    pub expanded_at: Vec<CallSite>,
}

/// The location of a macro call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CallSite {
    /// The file, as the compiler names it.
    file: String,
    /// The byte range in the file.
    bytes: Range<usize>,
    /// The first line, from 1.
    line: u32,
    /// Whether the call has the form `name!(..)`. The others are attributes, derives, and code that
    /// the compiler rewrites, such as `for` and `?`.
    pub(crate) is_function_like: bool,
}

/// The location of a [`Span`] itself, or of one of its [`CallSite`]s.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Place<'a> {
    /// The file, as the compiler names it.
    pub(crate) file: &'a str,
    /// The byte range in the file.
    pub(crate) bytes: Range<usize>,
    /// The first line, from 1.
    line: u32,
}

impl Message {
    /// Returns whether the message is an error, which stops the build.
    pub(crate) fn is_error(&self) -> bool {
        self.level == Level::Error
    }

    /// Returns the spans by relevance: primary spans, secondary spans, then the spans of notes.
    pub(crate) fn spans_by_weight(&self) -> [Vec<&Span>; 3] {
        let (primary, mentioned) = self.spans.iter().partition(|span| span.primary);
        [primary, mentioned, self.related.iter().collect()]
    }
}

impl Span {
    /// Returns the location of this span, followed by the location of each macro call that produced
    /// the span.
    pub(crate) fn places(&self) -> impl Iterator<Item = Place<'_>> {
        let own = Place {
            file: &self.file,
            bytes: self.bytes.clone(),
            line: self.line,
        };
        let calls = self.expanded_at.iter().map(|call| Place {
            file: &call.file,
            bytes: call.bytes.clone(),
            line: call.line,
        });
        std::iter::once(own).chain(calls)
    }
}

/// Parses the compiler's standard error, skipping invalid lines and the final summary.
pub fn read(printed: &[u8]) -> Vec<Message> {
    printed
        .split(|byte| *byte == b'\n')
        .filter(|line| line.starts_with(b"{"))
        .filter_map(wire::parse_line)
        .filter(|message| !is_summary(message))
        .take(MAX_MESSAGES)
        .collect()
}

/// Returns whether [`read`] may have left out some messages of `printed`, the compiler's standard
/// error, because there are too many or a line is too long.
pub(crate) fn exceeds_limits(printed: &[u8]) -> bool {
    let lines = || printed.split(|byte| *byte == b'\n');
    lines().count() > MAX_MESSAGES || lines().any(|line| line.len() > MAX_LINE_BYTES)
}

/// Returns whether a message is the final count of errors or warnings.
fn is_summary(message: &Message) -> bool {
    let text = &message.text;
    let is_count = text.starts_with("aborting due to")
        || text.ends_with("warning emitted")
        || text.ends_with("warnings emitted");
    is_count && message.spans.is_empty()
}

#[cfg(test)]
mod tests;
