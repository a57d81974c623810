//! Compares two versions of a file, line by line.

use std::time::Duration;

use similar::{DiffOp, DiffTag, TextDiff};

/// The time after which a comparison stops looking for the shortest diff, and returns a longer one.
const TIMEOUT: Duration = Duration::from_millis(500);

/// Returns, for each line of `new`, whether it is an unchanged line of `old`.
pub(super) fn find_unchanged(old: &str, new: &str) -> Vec<bool> {
    let mut is_unchanged = vec![false; new.lines().count()];
    for operation in compare(old, new) {
        if operation.tag() == DiffTag::Equal {
            is_unchanged[operation.new_range()].fill(true);
        }
    }
    is_unchanged
}

/// Returns the number that `line` of the text `old` has in the text `new`. If the line was changed
/// or deleted, returns the number of the line that took its place. Lines count from 1.
pub(super) fn follow(old: &str, new: &str, line: u32) -> u32 {
    let index = line.saturating_sub(1) as usize;
    let last = new.lines().count().saturating_sub(1);

    let mut moved = last;
    for operation in compare(old, new) {
        let (_, old_range, new_range) = operation.as_tag_tuple();
        if old_range.contains(&index) {
            let offset = (index - old_range.start).min(new_range.len().saturating_sub(1));
            moved = last.min(new_range.start + offset);
        }
    }
    moved as u32 + 1
}

/// Returns the changes from `old` to `new` as a unified diff without a header.
pub(super) fn unified_diff(old: &str, new: &str) -> String {
    let diff = TextDiff::configure().timeout(TIMEOUT).diff_lines(old, new);
    diff.unified_diff().missing_newline_hint(false).to_string()
}

fn compare(old: &str, new: &str) -> Vec<DiffOp> {
    let old: Vec<&str> = old.lines().collect();
    let new: Vec<&str> = new.lines().collect();
    let diff = TextDiff::configure()
        .timeout(TIMEOUT)
        .diff_slices(&old, &new);
    diff.ops().to_vec()
}
