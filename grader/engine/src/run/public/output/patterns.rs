//! Matches an output against the patterns of trycmd, for the mode `pattern`.
//!
//! The crate snapbox, which trycmd is built on, would give wrong marks. In its version 1.2.2, `...`
//! ends at the first line that lets the next line match, the text between two `[..]` may match one
//! place twice, and adjacent `[..]` do not match an empty text.

use super::difference::{Difference, Place, quote};
use super::{Outputs, is_space};
use moulinette_model::locale::msg;

/// The line that stands for any number of lines.
const ANY_LINES: &[u8] = b"...";
/// The text that stands for any text within a line.
const ANY_TEXT: &str = "[..]";
/// The text that stands for the ending of a program's name, which is empty on Linux.
const PROGRAM_ENDING: &str = "[EXE]";

/// The result of matching a block, the lines between two `...`, at one row of the output.
#[derive(Clone, Copy)]
struct Attempt {
    /// The row of the output at which the block starts.
    start: usize,
    /// The number of lines of the block that match, up to the first line that does not.
    matched: usize,
}

pub(super) fn find_difference(outputs: &Outputs<'_>) -> Option<Difference> {
    let patterns = outputs.split_lines(outputs.expected);
    let lines = outputs.split_lines(outputs.actual);
    let blocks = Vec::from_iter(patterns.split(|line| *line == ANY_LINES));

    let mut pattern_row = 0;
    let mut first_unused_row = 0;
    for (index, block) in blocks.iter().enumerate() {
        // The first block starts the output, and the last block ends it. Any other block takes its
        // earliest place, which leaves the most lines for the later blocks.
        let last_lines_start = lines
            .len()
            .saturating_sub(block.len())
            .max(first_unused_row);
        let is_last = index + 1 == blocks.len();
        let starts = if index == 0 {
            0..=0
        } else if is_last {
            // The block may go on into empty lines, which were dropped from the end of the output.
            last_lines_start..=lines.len().max(first_unused_row)
        } else {
            first_unused_row..=lines.len().max(first_unused_row)
        };
        let is_searched = !is_last && starts.start() != starts.end();

        let best = find_best_attempt(outputs, block, &lines, starts);
        if best.matched < block.len() {
            let expected = Place::new(&patterns, pattern_row + best.matched, 0);
            let actual = Place::new(&lines, best.start + best.matched, 0);
            let is_nowhere = is_searched && best.matched == 0;
            let pattern = block[best.matched];
            return Some(describe(outputs, pattern, expected, actual, is_nowhere));
        }

        pattern_row += block.len() + 1;
        first_unused_row = best.start + block.len();
    }

    if first_unused_row >= lines.len() {
        return None;
    }
    let actual = Place::new(&lines, first_unused_row, 0);
    let expected = Place::new(&[], first_unused_row, 0);
    Some(Difference::of_lines(outputs, expected, actual))
}

/// Matches `block` at each of the rows `starts` of `lines`. Returns the first complete match, or
/// else the first attempt that got furthest.
fn find_best_attempt(
    outputs: &Outputs<'_>,
    block: &[&[u8]],
    lines: &[&[u8]],
    starts: std::ops::RangeInclusive<usize>,
) -> Attempt {
    let mut best = Attempt {
        start: *starts.start(),
        matched: 0,
    };

    for start in starts {
        let mut matched = 0;
        for pattern in block {
            // Empty lines at the end of the output were dropped.
            let line = lines.get(start + matched).copied().unwrap_or_default();
            if !matches_line(outputs, pattern, line) {
                break;
            }
            matched += 1;
        }

        if matched > best.matched {
            best = Attempt { start, matched };
        }
        if matched == block.len() {
            break;
        }
    }
    best
}

fn matches_line(outputs: &Outputs<'_>, pattern: &[u8], line: &[u8]) -> bool {
    let mut pattern = decode(pattern);
    let mut line = decode(line);

    // Where the pattern has this text, the reference may have printed the text literally.
    if pattern.contains(PROGRAM_ENDING) {
        pattern = pattern.replace(PROGRAM_ENDING, "");
        line = line.replace(PROGRAM_ENDING, "");
    }
    if outputs.comparison.ignores_case {
        pattern.make_ascii_lowercase();
        line.make_ascii_lowercase();
    }

    // The line has lost its trailing space, which a pattern such as `Name: [..]` may need.
    let mut pattern = pattern.as_str();
    while !matches_text(pattern, &line) {
        let Some(shortened) = pattern.strip_suffix(ANY_TEXT) else {
            return false;
        };
        pattern = shortened.trim_end_matches(|c| u8::try_from(c).is_ok_and(is_space));
    }
    true
}

/// Returns `line` as text. Bytes that are not UTF-8 become a line break, which no pattern spells.
fn decode(line: &[u8]) -> String {
    let mut text = String::with_capacity(line.len());
    for chunk in line.utf8_chunks() {
        text += chunk.valid();
        if !chunk.invalid().is_empty() {
            text.push('\n');
        }
    }
    text
}

/// Returns whether `line` has the literal parts of `pattern` in order, from its start to its end.
fn matches_text(pattern: &str, line: &str) -> bool {
    let parts = Vec::from_iter(pattern.split(ANY_TEXT));
    let [first, middle @ .., last] = parts.as_slice() else {
        return line == pattern;
    };

    let after_first = line.strip_prefix(first);
    let Some(mut rest) = after_first.and_then(|it| it.strip_suffix(last)) else {
        return false;
    };

    // Each part takes its earliest place, which leaves the most text for the later parts.
    for part in middle {
        match rest.split_once(part) {
            Some((_, after)) => rest = after,
            None => return false,
        }
    }
    true
}

/// Describes the mismatch of `pattern`. If `is_nowhere`, no line from `actual` on matches.
fn describe(
    outputs: &Outputs<'_>,
    pattern: &[u8],
    expected: Place<'_>,
    actual: Place<'_>,
    is_nowhere: bool,
) -> Difference {
    let output = outputs.destination.name();
    let wanted = msg!("case-pattern", output = output, text = quote(pattern, 0));
    let found = if is_nowhere {
        msg!("case-no-match", number = (actual.row + 1).to_string())
    } else {
        actual.describe_line(outputs)
    };
    Difference::of_lines(outputs, expected, actual).with_reason(wanted, found)
}
