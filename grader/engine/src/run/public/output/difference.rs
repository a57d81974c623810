//! Words the first difference between two outputs, and quotes the lines around that difference.

use super::Outputs;
use crate::run::public::printed::{MAX_LINE_CHARS, OMISSION};
use moulinette_model::comparison::Mode;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::reason::Reason;

/// The number of lines that are shown before the first difference.
const CONTEXT_LINES: usize = 2;

/// The most lines of the expected and of the actual output that a report shows.
const MAX_LINES: usize = 30;

/// The number of bytes that are shown before a difference that is far into a long line.
const CONTEXT_BYTES: usize = 20;

/// The first difference that counts between an output and the expected output.
#[derive(Debug, Default, PartialEq, Eq)]
pub(in crate::run::public) struct Difference {
    /// A one-line message for the student.
    pub(in crate::run::public) detail: String,
    /// The same message in parts.
    pub(in crate::run::public) reason: Option<Reason>,
    /// The lines that a diff shows as expected.
    pub(in crate::run::public) expected: String,
    /// The program's lines around the difference.
    pub(in crate::run::public) actual: String,
}

/// The place of a difference in the lines of an output.
#[derive(Clone, Copy)]
pub(super) struct Place<'a> {
    lines: &'a [&'a [u8]],
    /// The index of the line, which is past the end if the output lacks the line.
    pub(super) row: usize,
    /// The offset in the line, in bytes.
    column: usize,
}

impl<'a> Place<'a> {
    pub(super) fn new(lines: &'a [&'a [u8]], row: usize, column: usize) -> Self {
        Self { lines, row, column }
    }

    /// Says what the line at this place is.
    pub(super) fn describe_line(self, outputs: &Outputs<'_>) -> Message {
        let output = outputs.destination.name();
        let number = self.row.saturating_add(1).to_string();
        match self.lines.get(self.row) {
            Some(line) => {
                let text = quote(line, self.column);
                msg!("case-line", number = number, output = output, text = text)
            }
            None => msg!("case-no-line", number = number, output = output),
        }
    }

    /// Returns up to `count` lines from this place on, for a diff.
    fn show_lines(self, count: usize, mode: Mode) -> String {
        let rest = self.lines.get(self.row..).unwrap_or_default();

        let mut text = String::new();
        for (index, line) in rest.iter().take(count).enumerate() {
            let column = if index == 0 { self.column } else { 0 };
            text += &show_line(line, column, mode);
        }
        if count == MAX_LINES && rest.len() > count {
            text += &format!("{OMISSION}\n");
        }
        text
    }
}

impl Difference {
    /// Describes a difference between the lines at two places.
    ///
    /// A report shows the diff of the two excerpts, which must not mark a difference that does not
    /// count. So both excerpts start with the program's own lines. They go on past the difference
    /// only if every later difference counts too.
    pub(super) fn of_lines(outputs: &Outputs<'_>, expected: Place<'_>, actual: Place<'_>) -> Self {
        let comparison = outputs.comparison;
        let mode = comparison.mode;
        let is_literal = matches!(mode, Mode::Exact | Mode::Bytes)
            && comparison.tolerance.is_none()
            && !comparison.ignores_case;
        let count = if is_literal { MAX_LINES } else { 1 };

        let first_row = actual.row.saturating_sub(CONTEXT_LINES);
        let context_start = Place::new(actual.lines, first_row, 0);
        let context = context_start.show_lines(actual.row - first_row, mode);

        let mut wanted = expected.describe_line(outputs);
        let expected_line = expected.lines.get(expected.row);
        if expected_line.is_some_and(|line| line.iter().any(u8::is_ascii_digit)) {
            wanted = Self::add_tolerance(outputs, wanted);
        }

        let output = outputs.destination.name();
        Self {
            detail: format!("{output} differs in line {}", actual.row + 1),
            reason: Some(Reason::new(wanted, actual.describe_line(outputs))),
            expected: context.clone() + &expected.show_lines(count, mode),
            actual: context + &actual.show_lines(count, mode),
        }
    }

    /// Replaces the descriptions of the expected and the actual output.
    pub(super) fn with_reason(self, wanted: Message, found: Message) -> Self {
        Self {
            reason: Some(Reason::new(wanted, found)),
            ..self
        }
    }

    /// Appends the tolerance, if there is one, to the description of what was `wanted`.
    pub(super) fn add_tolerance(outputs: &Outputs<'_>, wanted: Message) -> Message {
        match outputs.comparison.tolerance {
            Some(tolerance) => msg!(
                "case-tolerance",
                expected = wanted,
                tolerance = tolerance.to_string()
            ),
            None => wanted,
        }
    }
}

/// Returns the first lines of an `output`, for a report.
pub(in crate::run::public) fn show_start(output: &[u8]) -> String {
    let lines = output.split_inclusive(|byte| *byte == b'\n');
    let lines = Vec::from_iter(lines.take(MAX_LINES + 1).map(<[u8]>::trim_ascii_end));
    Place::new(&lines, 0, 0).show_lines(MAX_LINES, Mode::Exact)
}

/// Returns `text` in the form of a string literal, shortened so that the byte `offset` is shown.
pub(super) fn quote(text: &[u8], offset: usize) -> String {
    format!("\"{}\"", escape(text, offset, &['\'']))
}

/// Returns a line for a diff, shortened so that the byte `column` is shown.
fn show_line(line: &[u8], column: usize, mode: Mode) -> String {
    // Only in the mode `Bytes` can a line lack its line break, or end with spaces.
    let (content, line_break) = match line.strip_suffix(b"\n") {
        Some(content) => (content, "\n"),
        None if mode == Mode::Bytes => (line, ""),
        None => (line, "\n"),
    };

    let shown = escape(content, column, &['\'', '"', '\\']);
    match shown.strip_suffix(' ') {
        Some(start) => format!("{start}\\x20{line_break}"),
        None => format!("{shown}{line_break}"),
    }
}

/// Returns the part of `text` around the byte `offset`. Invisible characters and bytes that are not
/// UTF-8 are written as in Rust's literals. The characters in `literal` are never escaped.
fn escape(text: &[u8], offset: usize, literal: &[char]) -> String {
    let is_inside_character = |byte: &u8| byte & 0xc0 == 0x80;

    let mut shown = String::new();
    let mut start = 0;
    if offset >= MAX_LINE_CHARS / 4 {
        shown += OMISSION;
        start = offset.min(text.len()).saturating_sub(CONTEXT_BYTES);
        // A character has at most three further bytes.
        let following = text[start..].iter().take(3);
        start += following.take_while(|it| is_inside_character(it)).count();
    }

    let mut pieces = text[start..].utf8_chunks().flat_map(|chunk| {
        let characters = chunk.valid().chars().map(|character| {
            if literal.contains(&character) {
                character.to_string()
            } else {
                character.escape_debug().to_string()
            }
        });
        characters.chain(chunk.invalid().iter().map(|byte| format!("\\x{byte:02x}")))
    });

    shown.extend(pieces.by_ref().take(MAX_LINE_CHARS));
    if pieces.next().is_some() {
        shown += OMISSION;
    }
    shown
}
