//! Compares two versions of a file, line by line.

use std::time::Duration;

use similar::{DiffOp, DiffTag, TextDiff};

/// After this time, a comparison settles for a longer diff than necessary.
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

/// Returns the line of `new` that `line` of `old` has become, or else the one that took its place.
/// Lines count from 1.
pub(super) fn follow(old: &str, new: &str, line: u32) -> u32 {
    let index = line.saturating_sub(1) as usize;
    let last = new.lines().count().saturating_sub(1);

    let mut moved = last;
    for operation in compare(old, new) {
        let (_, before, after) = operation.as_tag_tuple();
        if before.contains(&index) {
            let offset = (index - before.start).min(after.len().saturating_sub(1));
            moved = last.min(after.start + offset);
        }
    }
    moved as u32 + 1
}

/// Returns a unified diff without a header.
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
