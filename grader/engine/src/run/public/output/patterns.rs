//! Matches an output against the patterns of trycmd, for the mode `pattern`.
//!
//! The crate snapbox, which trycmd is built on, matches each line. Two faults of snapbox 1.2.2
//! would give wrong marks, and are avoided here:
//!
//! - Its `...` ends at the first line that matches the next line of the pattern, even if only a
//!   later line lets the rest match. So this module places the lines itself.
//! - If the text between two `[..]` is repeated, it may match one place of the line twice.

use snapbox::Data;
use snapbox::filter::NormalizeToExpected;

use super::Outputs;
use super::difference::{Difference, Place, quote};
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
    let to_text = |bytes| {
        let mut text = String::from_utf8_lossy(bytes).replace(PROGRAM_ENDING, "");
        if outputs.comparison.ignores_case {
            text.make_ascii_lowercase();
        }
        text
    };
    let pattern = to_text(pattern);
    let line = to_text(line);

    // The line has lost its trailing space, which a pattern such as `Name: [..]` may need.
    let shortened = pattern.strip_suffix(ANY_TEXT).map(str::trim_end);
    matches_text(&pattern, &line) || shortened.is_some_and(|it| matches_text(it, &line))
}

fn matches_text(pattern: &str, line: &str) -> bool {
    // The line break ties the end of the pattern to the end of the line. The space keeps snapbox
    // from taking a shortened pattern for `...`.
    let pattern = format!(" {pattern}\n");
    let line = format!(" {line}\n");
    if !has_room_for_each_part(&pattern, &line) {
        return false;
    }

    let expected = Data::text(pattern);
    let normalizer = NormalizeToExpected::new().redact();
    normalizer.normalize(Data::text(line), &expected) == expected
}

/// Returns whether the literal parts of `pattern` occur in `line` in order and without overlapping.
/// Snapbox does not check for overlaps.
fn has_room_for_each_part(pattern: &str, line: &str) -> bool {
    let mut rest = line;
    for part in pattern.split(ANY_TEXT) {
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
