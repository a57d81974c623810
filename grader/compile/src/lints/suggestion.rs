//! Turns the change that a tool suggests into a few lines of a diff.

use std::ops::Range;

use super::text::Text;
use moulinette_model::text::plain;

/// The most lines that a suggestion shows.
const MAX_LINES: usize = 16;

/// The most characters that a suggestion shows of each line.
const MAX_LINE_CHARS: usize = 200;

/// Returns the lines of a diff that shows a tool's suggested `edits` of `file`. Each edit is a byte
/// range and its replacement. The diff is shortened for display. Without edits, the diff has no
/// lines.
pub(super) fn of_edits(file: &Text<'_>, mut edits: Vec<(Range<usize>, &str)>) -> Vec<String> {
    edits.sort_by_key(|(bytes, _)| bytes.start);
    let Some(last_byte) = edits.iter().map(|(bytes, _)| bytes.end).max() else {
        return Vec::new();
    };
    // The diff covers whole lines, from the first edit to the last.
    let line_at = |offset| file.line(file.position(offset).0 as usize);
    let old_lines = line_at(edits[0].0.start).start..line_at(last_byte).end;

    // Apply the edits to these lines.
    let mut new = String::new();
    let mut copied = old_lines.start;
    for (bytes, replacement) in edits {
        // Skip an edit that overlaps an earlier edit, since the two are alternatives. The range is
        // then reversed.
        if let Some(unchanged) = file.contents.get(copied..bytes.start) {
            new += unchanged;
            new += replacement;
            copied = bytes.end;
        }
    }
    new += file.contents.get(copied..old_lines.end).unwrap_or_default();

    // Show the old lines, then the new lines. The old lines get at most half of the room.
    let old = &file.contents[old_lines];
    let removed = old
        .lines()
        .take(MAX_LINES / 2)
        .map(|line| format!("-{line}"));
    let mut lines: Vec<String> = removed.collect();
    if old.lines().count() > lines.len() {
        lines.push("-...".to_owned());
    }
    lines.extend(new.lines().map(|line| format!("+{line}")));
    shorten(lines.iter().map(String::as_str))
}

/// Returns the first lines of a diff, each shortened and without control characters.
pub(super) fn shorten<'l>(lines: impl Iterator<Item = &'l str>) -> Vec<String> {
    let mut shortened = Vec::new();
    for line in lines {
        if shortened.len() == MAX_LINES {
            shortened.push(" ...".to_owned());
            break;
        }
        shortened.push(plain(&line.replace('\t', "    "), MAX_LINE_CHARS));
    }
    shortened
}
