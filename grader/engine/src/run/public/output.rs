//! Compares one output of a program with the expected output, in the way that its case chooses.
//!
//! Each submodule finds the first difference that counts in its mode. [`difference`] words that
//! difference for a report.

use moulinette_model::comparison::{Comparison, Mode};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

mod difference;
mod lines;
mod numbers;
mod patterns;
#[cfg(test)]
mod properties;
#[cfg(test)]
mod tests;
mod tokens;
mod unordered;

pub(super) use difference::{Difference, show_start};

/// The place to which a program has written an output.
#[derive(Debug, Clone, Copy)]
pub(super) enum Destination<'a> {
    Stdout,
    Stderr,
    /// A file, with its path in the working directory.
    File(&'a str),
}

impl Destination<'_> {
    /// Returns the phrase by which messages refer to the output.
    pub(super) fn name(self) -> Message {
        match self {
            Self::Stdout => msg!("case-output"),
            Self::Stderr => msg!("case-error-output"),
            Self::File(path) => format!("`{path}`").into(),
        }
    }
}

/// An output of a program, with the output that was expected.
#[derive(Clone, Copy)]
pub(super) struct Outputs<'a> {
    pub(super) destination: Destination<'a>,
    pub(super) expected: &'a [u8],
    pub(super) actual: &'a [u8],
    pub(super) comparison: Comparison,
}

impl Outputs<'_> {
    /// Returns the first difference that counts, or `None` if the actual output is right.
    pub(super) fn find_difference(&self) -> Option<Difference> {
        if self.expected == self.actual {
            return None;
        }

        match self.comparison.mode {
            Mode::Exact | Mode::Bytes => lines::find_difference(self),
            Mode::Tokens => tokens::find_difference(self),
            Mode::Unordered => unordered::find_difference(self),
            Mode::Pattern => patterns::find_difference(self),
        }
    }

    /// Returns whether two pieces of text are equal, apart from their case if that is ignored.
    fn is_same_text(&self, expected: &[u8], actual: &[u8]) -> bool {
        if self.comparison.ignores_case {
            expected.eq_ignore_ascii_case(actual)
        } else {
            expected == actual
        }
    }

    /// Returns whether two tokens are the same text, or numbers within the tolerance.
    fn is_same_token(&self, expected: &[u8], actual: &[u8]) -> bool {
        if self.is_same_text(expected, actual) {
            return true;
        }

        if let Some(tolerance) = self.comparison.tolerance
            && let Some(expected) = numbers::parse(expected)
            && let Some(actual) = numbers::parse(actual)
        {
            return tolerance.allows(expected, actual);
        }
        false
    }

    /// Returns the number of bytes with which two pieces of text begin alike.
    fn count_same_bytes(&self, expected: &[u8], actual: &[u8]) -> usize {
        let pairs = expected.chunks(1).zip(actual.chunks(1));
        pairs
            .take_while(|(expected, actual)| self.is_same_text(expected, actual))
            .count()
    }

    /// Splits `output` into the lines that are compared.
    ///
    /// In the mode `Bytes`, each line has its line break. The other modes drop the white space at
    /// the end of a line and of the output, since a student cannot see that space.
    fn split_lines<'o>(&self, output: &'o [u8]) -> Vec<&'o [u8]> {
        let is_break = |byte: &u8| *byte == b'\n';
        if self.comparison.mode == Mode::Bytes {
            return output.split_inclusive(is_break).collect();
        }

        let lines = trim_end(output).split_inclusive(is_break);
        lines.map(trim_end).collect()
    }
}

/// Returns whether two runs of the reference have printed the same, as far as `comparison` tells.
pub(in crate::run) fn is_same_output(first: &str, second: &str, comparison: Comparison) -> bool {
    let outputs = Outputs {
        destination: Destination::Stdout,
        expected: first.as_bytes(),
        actual: second.as_bytes(),
        comparison,
    };
    outputs.find_difference().is_none()
}

/// Returns `text` without the white space at its end.
fn trim_end(text: &[u8]) -> &[u8] {
    let spaces = text.iter().rev().take_while(|byte| is_space(**byte));
    &text[..text.len() - spaces.count()]
}

/// Returns whether `byte` is white space. These are the bytes of C's `isspace`, which include
/// the vertical tab.
fn is_space(byte: u8) -> bool {
    byte.is_ascii_whitespace() || byte == 0x0b
}
