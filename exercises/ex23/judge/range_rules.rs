//! The rules of splitting and merging.
//!
//! New IDs, split points, the merged neighbour and the meaning of `range_end` are left to the
//! student, so each step is checked against the partitions before it.

use std::collections::BTreeSet;
use std::fmt::Display;

use ex23_protocol::{RangePartition, Ranges, Response, Script, Step, Thresholds, named};
use judge::{Case, Violation, ensure};

/// The number of keys from which an oversized range must split.
const WIDE_RANGE: i128 = 1 << 16;

/// A requirement on one step.
pub(super) type Rule = fn(&Change<'_>) -> Result<(), Violation>;

/// A step on a scheme, with the partitions before and after it in the order of their ranges.
pub(super) struct Change<'a> {
    at: usize,
    step: &'a Step,
    response: &'a Response,
    thresholds: Thresholds,
    before: &'a [RangePartition],
    after: &'a [RangePartition],
}

/// Applies `rule` to each step on a scheme.
pub(super) fn check_changes(case: &Case<'_, Script>, rule: Rule) -> Result<(), Violation> {
    let mut scheme_thresholds = None;
    let mut before: &[RangePartition] = &[];

    for (at, step, response) in case.steps() {
        let Some(Ranges { all: after, .. }) = ranges_in(response) else {
            continue;
        };
        if let Step::dynamic { thresholds } = step {
            scheme_thresholds = Some(thresholds.normalised());
            before = after;
        }
        let Some(thresholds) = scheme_thresholds else {
            continue;
        };

        ensure!(!after.is_empty(), Violation::new(at, "at least one partition", "[]"));
        rule(&Change {
            at,
            step,
            response,
            thresholds,
            before,
            after,
        })?;
        before = after;
    }
    Ok(())
}

/// Returns the partitions in the response to a step on a scheme.
fn ranges_in(response: &Response) -> Option<&Ranges> {
    match response {
        Response::dynamic(ranges)
        | Response::resize(ranges)
        | Response::relocate(ranges)
        | Response::split_and_merge(ranges)
        | Response::split_repeatedly(ranges)
        | Response::split((_, ranges))
        | Response::merge((_, ranges)) => Some(ranges),
        _ => None,
    }
}

fn total_size(partitions: &[RangePartition]) -> u128 {
    partitions.iter().map(|partition| u128::from(partition.size)).sum()
}

impl Change<'_> {
    /// Returns the index of the partition of `key` before the step.
    fn index_of(&self, key: i64) -> usize {
        self.before
            .iter()
            .rposition(|partition| partition.start <= key)
            .unwrap_or(0)
    }

    /// Returns the number of keys that the partition at `index` had before the step.
    fn width(&self, index: usize) -> i128 {
        let next_start = match self.before.get(index + 1) {
            Some(next) => i128::from(next.start),
            None => i128::from(i64::MAX) + 1,
        };
        next_start - i128::from(self.before[index].start)
    }

    /// Returns the partitions that the step replaced, and their replacements. These are the lists
    /// before and after the step, without their common beginning and end.
    fn difference(&self) -> (&[RangePartition], &[RangePartition]) {
        let mut old = self.before;
        let mut new = self.after;
        while !old.is_empty() && old.first() == new.first() {
            old = &old[1..];
            new = &new[1..];
        }
        while !old.is_empty() && old.last() == new.last() {
            old = &old[..old.len() - 1];
            new = &new[..new.len() - 1];
        }
        (old, new)
    }

    /// Returns a violation that contrasts `expected` with the result and the effect of the step.
    fn violation(&self, expected: impl Display) -> Violation {
        let result = match self.response {
            Response::split((new_id, _)) => format!("{new_id:?} "),
            Response::merge((has_merged, _)) => format!("{has_merged} "),
            _ => String::new(),
        };
        let actual = match self.difference() {
            ([], []) => format!("{result}/* no change */"),
            (_, new) => format!("{result}/* changed partitions: */ {new:?}"),
        };
        Violation::new(self.at, expected, actual)
    }
}

/// Requires that a wide, oversized partition splits, that the ranges cover all keys without gap or
/// overlap, and that IDs are unique.
pub(super) fn covers_every_key_once(change: &Change<'_>) -> Result<(), Violation> {
    if let Step::split { key } = change.step {
        let index = change.index_of(*key);
        let whole = &change.before[index];
        let must_split = whole.size > change.thresholds.split && change.width(index) >= WIDE_RANGE;
        let has_split = change.after.len() > change.before.len();
        ensure!(
            has_split || !must_split,
            change.violation(format!("a split of {whole:?}"))
        );
    }

    let first_key = change.after[0].start;
    let last_key = change.after[change.after.len() - 1].end;
    if first_key != i64::MIN || last_key != i64::MAX {
        let actual = format!("ranges from {} to {}", named(first_key), named(last_key));
        return Err(Violation::new(change.at, "ranges from i64::MIN to i64::MAX", actual));
    }

    for pair in without_empty_ranges(change.after).windows(2) {
        ensure!(
            are_adjacent(pair[0], pair[1]),
            Violation::new(change.at, "adjacent ranges", format!("{pair:?}"))
        );
    }

    let mut ids = BTreeSet::new();
    for RangePartition { id, .. } in change.after {
        let is_new = ids.insert(id);
        ensure!(
            is_new,
            Violation::new(change.at, "unique IDs", format!("two partitions with ID {id}"))
        );
    }
    Ok(())
}

/// Returns the sorted `partitions` without those that hold no key. An empty range loses no key.
fn without_empty_ranges(partitions: &[RangePartition]) -> Vec<&RangePartition> {
    let mut kept = Vec::new();
    for (index, partition) in partitions.iter().enumerate() {
        let next_start = partitions.get(index + 1).map(|next| next.start);
        let is_empty = next_start == Some(partition.start) && partition.end <= partition.start;
        if !is_empty {
            kept.push(partition);
        }
    }
    kept
}

/// Returns whether `right` starts where `left` ends, whether ends are inclusive or exclusive.
fn are_adjacent(left: &RangePartition, right: &RangePartition) -> bool {
    let follows_exclusive_end = left.end == right.start;
    let follows_inclusive_end = left.end.checked_add(1) == Some(right.start);
    left.start < right.start && (follows_exclusive_end || follows_inclusive_end)
}

/// Requires that a split or a merge leaves the sum of all sizes unchanged.
pub(super) fn keeps_the_total_size(change: &Change<'_>) -> Result<(), Violation> {
    if matches!(change.step, Step::split { .. } | Step::merge { .. }) {
        let total = total_size(change.before);
        let total_after = total_size(change.after);
        let (_, changed) = change.difference();
        ensure!(
            total_after == total,
            Violation::new(
                change.at,
                format!("a total size of {total}"),
                format!("a total size of {total_after}, with {changed:?}")
            )
        );
    }
    Ok(())
}

/// Requires the specified first partition, and the effects of `maybe_split`.
pub(super) fn splits_in_half(change: &Change<'_>) -> Result<(), Violation> {
    match (change.step, change.response) {
        (Step::dynamic { .. }, _) => {
            let is_initial = matches!(change.after, [only] if only.id == 0 && only.size == 0 && only.node == "node-0");
            let expected = r#"[{id: 0, size: 0, node: "node-0", ..}]"#;
            ensure!(
                is_initial,
                Violation::new(change.at, expected, format!("{:?}", change.after))
                    .rule("R7: `DynamicPartitionScheme::new` creates partition 0, with size 0, on `node-0`.")
            );
            Ok(())
        }
        (Step::split { key }, Response::split((None, _))) => check_declined_split(change, *key),
        (Step::split { key }, Response::split((Some(new_id), _))) => check_split(change, *key, *new_id),
        _ => Ok(()),
    }
}

/// Requires that the partition of `key` was too small or too narrow to split, and that nothing
/// changed.
fn check_declined_split(change: &Change<'_>, key: i64) -> Result<(), Violation> {
    let index = change.index_of(key);
    let whole = &change.before[index];

    let must_split = whole.size >= change.thresholds.split && change.width(index) >= WIDE_RANGE;

    let expected = format!(
        "a split, as size {} >= split_threshold {}",
        whole.size, change.thresholds.split
    );
    ensure!(!must_split, change.violation(expected));
    ensure!(
        change.after == change.before,
        change.violation("no change when `None` is returned")
    );
    Ok(())
}

/// Requires that the partition of `key` was allowed to split, and became two halves on the same
/// node, of which one has `new_id`.
fn check_split(change: &Change<'_>, key: i64, new_id: u32) -> Result<(), Violation> {
    let index = change.index_of(key);
    let whole = &change.before[index];
    let RangePartition { id, size, node, .. } = whole;

    let may_split = *size >= change.thresholds.split;
    let expected = format!("None, as size {size} < split_threshold {}", change.thresholds.split);
    ensure!(may_split, change.violation(expected));

    let ([replaced], [left, right]) = change.difference() else {
        return Err(change.violation("one partition becomes two, and the others are unchanged"));
    };
    ensure!(replaced == whole, change.violation(format!("a split of {whole:?}")));

    let is_halved = left.size.abs_diff(right.size) <= 1;
    ensure!(
        is_halved,
        change.violation(format!("sizes {} and {}", size / 2, size.div_ceil(2)))
    );

    let has_both_ids = [left.id, right.id] == [*id, new_id] || [left.id, right.id] == [new_id, *id];
    let expected = format!("one half keeps ID {id}, and the other has the returned ID");
    ensure!(has_both_ids, change.violation(expected));

    ensure!(
        left.node == *node && right.node == *node,
        change.violation(format!("both halves on {node:?}"))
    );
    Ok(())
}

/// Requires that `maybe_merge` joins a small partition with a neighbour, and otherwise changes
/// nothing.
pub(super) fn merges_small_partitions(change: &Change<'_>) -> Result<(), Violation> {
    let (Step::merge { key }, Response::merge((has_merged, _))) = (change.step, change.response) else {
        return Ok(());
    };

    let index = change.index_of(*key);
    let small = &change.before[index];
    let size = small.size;
    let threshold = change.thresholds.merge;
    let may_merge = size < threshold;

    if !has_merged {
        // A design may merge only if the result is small too, and may consider only one neighbour.
        let mut pairs_with_neighbour = change.before.windows(2).filter(|pair| pair.contains(small));
        let has_no_neighbour = change.before.len() == 1;
        let may_decline =
            has_no_neighbour || pairs_with_neighbour.any(|pair| total_size(pair) >= u128::from(threshold));

        ensure!(
            !may_merge || may_decline,
            change.violation(format!("a merge, as size {size} < merge_threshold {threshold}"))
        );
        ensure!(
            change.after == change.before,
            change.violation("no change when false is returned")
        );
        return Ok(());
    }

    ensure!(
        may_merge,
        change.violation(format!("false, as size {size} >= merge_threshold {threshold}"))
    );

    let is_joined = joins_pair_at(change, index) || joins_pair_at(change, index.saturating_sub(1));
    let id = small.id;
    let expected = format!("partition {id} and a neighbor become one, with both ranges");
    ensure!(is_joined, change.violation(expected));
    Ok(())
}

/// Returns whether the step has joined the partitions at `index` and `index + 1`, and has changed
/// no other.
fn joins_pair_at(change: &Change<'_>, index: usize) -> bool {
    let Some([left, right]) = change.before.get(index..index + 2) else {
        return false;
    };
    let Some(joined) = change.after.get(index) else {
        return false;
    };

    let others_are_unchanged =
        change.after[..index] == change.before[..index] && change.after[index + 1..] == change.before[index + 2..];
    let spans_both = joined.start == left.start && joined.end == right.end;

    others_are_unchanged && spans_both
}
