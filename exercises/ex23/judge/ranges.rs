//! Splitting and merging.
//!
//! New IDs, split points, the merged neighbour and the meaning of `range_end` are left to the
//! student, so each step is checked against the partitions before it.

use crate::judge::Mismatch;
use ex23_protocol::{RangePartition, Response, Script, Step, THRESHOLDS, named, steps::*, thresholds};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

/// Keys at the ends and in the middle of the key space.
const KEYS: [i64; 4] = [i64::MIN, -1, 0, i64::MAX];

/// More splits than any sensible split point needs to reach a single key.
const ENOUGH_SPLITS: u8 = 120;

/// The number of keys from which a critical check demands that an oversized range splits.
const WIDE_RANGE: i128 = 1 << 16;

/// A step with the thresholds, and the partitions before and after it.
struct Change<'a> {
    step: &'a Step,
    response: &'a Response,
    split_from: u64,
    merge_below: u64,
    before: &'a [RangePartition],
    after: &'a [RangePartition],
}

impl Change<'_> {
    /// Returns the index of the partition of `key` before the step.
    fn index(&self, key: i64) -> usize {
        self.before.iter().rposition(|part| part.start <= key).unwrap_or(0)
    }

    /// Returns the number of keys in a partition before the step.
    fn width(&self, index: usize) -> i128 {
        let end = self
            .before
            .get(index + 1)
            .map_or(1 << 63, |next| i128::from(next.start));
        end - i128::from(self.before[index].start)
    }

    /// Returns the partitions that the step replaced, and their replacements.
    fn difference(&self) -> (&[RangePartition], &[RangePartition]) {
        let (mut old, mut new) = (self.before, self.after);
        while !old.is_empty() && old.first() == new.first() {
            (old, new) = (&old[1..], &new[1..]);
        }
        while !old.is_empty() && old.last() == new.last() {
            (old, new) = (&old[..old.len() - 1], &new[..new.len() - 1]);
        }
        (old, new)
    }

    /// Reports the effect of the step unless `holds`.
    fn require(&self, holds: bool, expected: impl std::fmt::Display) -> Result<(), Mismatch> {
        if holds {
            return Ok(());
        }
        let result = match self.response {
            Response::split((id, _)) => format!("{id:?}; "),
            Response::merge((merged, _)) => format!("{merged}; "),
            _ => String::new(),
        };
        let actual = match self.difference() {
            ([], []) => format!("{result}no change"),
            (old, new) => format!("{result}{old:?} became {new:?}"),
        };
        Err((expected.to_string(), actual))
    }
}

type Rule = fn(&Change<'_>) -> Result<(), Mismatch>;

/// Applies `rule` to each step on a scheme.
fn check_changes(case: &Case<'_, Script>, rule: Rule) -> Result<(), Violation> {
    let mut state = None;
    for (at, step, response) in case.steps() {
        let (Response::dynamic(ranges)
        | Response::resize(ranges)
        | Response::split_repeatedly(ranges)
        | Response::split((_, ranges))
        | Response::merge((_, ranges))
        | Response::locate((_, ranges))
        | Response::locate_edges((_, ranges))) = response
        else {
            continue;
        };
        let after = ranges.all.as_slice();
        if let Step::dynamic { split, merge } = step {
            state = Some((thresholds(*split, *merge), after));
        }
        let Some((limits @ (split_from, merge_below), before)) = state else {
            continue;
        };
        ensure!(!after.is_empty(), Violation::new(at, "at least one partition", "none"));
        rule(&Change {
            step,
            response,
            split_from,
            merge_below,
            before,
            after,
        })
        .map_err(|(expected, actual)| Violation::new(at, expected, actual))?;
        state = Some((limits, after));
    }
    Ok(())
}

/// Checks `rule` on fixed scripts, then on random splits and merges that are each followed by
/// `probe`.
fn check(property: &mut PropertyRunner<Script>, fixed: Vec<Vec<Step>>, probe: &[Step], rule: Rule) -> Verdict {
    let key = || prop_oneof![select(&KEYS[..]), any::<i64>()];
    let round = prop_oneof![
    4 => (key(), 8..25_u64).prop_map(|(key, size)| vec![resize(key, size), split(key)]),
    3 => (key(), 0..6_u64).prop_map(|(key, size)| vec![resize(key, size), merge(key)]),
    1 => (key(), 0..6_u64).prop_map(|(key, size)| vec![resize(key, size)]),
    1 => key().prop_map(|key| vec![split(key), merge(key)]),
    ];
    let scripts = vec(round, 2..14).prop_map(|rounds| {
        let rounds = rounds.into_iter().flat_map(|round| [&round, probe].concat());
        [start()].into_iter().chain(rounds).collect()
    });
    let predicate = |case: &Case<'_, Script>| check_changes(case, rule);
    let verdict = property
        .every(fixed, predicate)
        .and_then(|| property.cases(32).forall(scripts, predicate));
    property.require_progress(verdict, splits_an_oversized_partition())
}

/// Returns the requirement that an oversized partition splits. Most rules hold trivially for a
/// single partition.
fn splits_an_oversized_partition() -> Progress<'static, Script> {
    Progress::new(
        &[start(), resize(0, 2 * THRESHOLDS.0), split(0)],
        "an oversized partition does not split",
        |response| matches!(response, Response::split((_, ranges)) if ranges.all.len() > 1),
    )
}

/// Like [`check`], for a critical check. A panic is only a slip on a merge without a neighbour, a
/// split of a single key, or unusual thresholds.
fn check_invariant(
    property: &mut PropertyRunner<Script>,
    fixed: Vec<Vec<Step>>,
    probe: &[Step],
    rule: Rule,
) -> Verdict {
    let (split_from, _) = THRESHOLDS;
    let plain = [
        start(),
        resize(0, 2 * split_from),
        split(0),
        resize(i64::MIN, 1),
        resize(i64::MAX, 1),
        merge(i64::MIN),
    ];
    let plain = [&plain, probe].concat();

    let edge_cases = [
        vec![start(), merge(0)],
        vec![start(), split_repeatedly(0, ENOUGH_SPLITS)],
        vec![dynamic(1, 0), dynamic(2, 1), dynamic(10, 9)],
    ];
    let verdict = property.tolerating_panics(&edge_cases, |property| check(property, fixed, probe, rule));
    verdict.and_then(|| property.every(shrink::never([plain]), |case| check_changes(case, rule)))
}

fn start() -> Step {
    dynamic(THRESHOLDS.0, THRESHOLDS.1)
}

/// Splits down to a single key, then tries to split and merge it.
fn narrow_ranges() -> Vec<Vec<Step>> {
    let oversized = 21;
    KEYS.map(|key| {
        vec![
            start(),
            split_repeatedly(key, ENOUGH_SPLITS),
            resize(key, oversized),
            split(key),
            resize(key, 1),
            merge(key),
            resize(key, oversized),
            split(key),
        ]
    })
    .into()
}

/// Splits and merges at and around the thresholds, including sizes beyond `u32` and `f64`.
fn threshold_cases() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for (from, below) in [
        THRESHOLDS,
        (1, 0),
        (2, 1),
        (10, 9),
        (1 << 33, 1 << 32),
        ((1 << 60) + 2, (1 << 58) + 2),
    ] {
        for (one, other) in [(i64::MIN, i64::MAX), (i64::MAX, i64::MIN)] {
            let mut script = vec![dynamic(from, below), merge(one)];
            for large in [from, from + 1] {
                script.extend([
                    resize(one, from - 1),
                    split(one),
                    resize(one, large),
                    split(one),
                    resize(other, from - below.max(1)),
                    resize(one, below),
                    merge(one),
                    resize(one, below.saturating_sub(1)),
                    merge(one),
                ]);
            }
            scripts.push(script);
        }
    }
    scripts
}

/// Creates four small partitions, merges one of them repeatedly, and splits again.
fn regrowth() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for key in KEYS {
        for (size, merges) in [(1, 1), (0, 4)] {
            let cuts = [0, i64::MAX, i64::MIN].map(|key| split_repeatedly(key, 1));
            scripts.push(
                [
                    &[start()][..],
                    &cuts,
                    &KEYS.map(|key| resize(key, size)),
                    &vec![merge(key); merges],
                    &[split_repeatedly(key, 2)],
                ]
                .concat(),
            );
        }
    }
    scripts
}

/// R7: an oversized partition splits. Through splits and merges, every key is in exactly one
/// partition and IDs stay unique.
pub fn ranges_cover_every_key_once(property: &mut PropertyRunner<Script>) -> Verdict {
    // Splits around five distant keys give more partitions than a byte can number.
    let splits_per_key = 54;
    let many = [start()]
        .into_iter()
        .chain((-2..3).map(|key| split_repeatedly(key << 61, splits_per_key)))
        .chain([resize(i64::MAX, 2 * THRESHOLDS.0), split(i64::MAX)]);
    check_invariant(
        property,
        [regrowth(), narrow_ranges(), vec![many.collect()]].concat(),
        &[],
        |change| {
            if let Step::split { key } = change.step {
                let index = change.index(*key);
                let whole = &change.before[index];
                let must_split = whole.size > change.split_from && change.width(index) >= WIDE_RANGE;
                let has_split = change.after.len() > change.before.len();
                change.require(has_split || !must_split, format_args!("a split of {whole:?}"))?;
            }
            let (first, last) = (change.after[0].start, change.after[change.after.len() - 1].end);
            if (first, last) != (i64::MIN, i64::MAX) {
                return Err((
                    "ranges from i64::MIN to i64::MAX".into(),
                    format!("from {} to {}", named(first), named(last)),
                ));
            }
            // An empty range loses no key, so only `large_partitions_split_in_half` rejects it.
            let mut ranges: Vec<_> = change.after.iter().collect();
            ranges.dedup_by(|next, previous| {
                let is_empty = previous.start == next.start && previous.end <= previous.start;
                if is_empty {
                    *previous = *next;
                }
                is_empty
            });
            for two in ranges.windows(2) {
                let follows = two[1].start == two[0].end || two[0].end.checked_add(1) == Some(two[1].start);
                if !follows || two[1].start <= two[0].start {
                    return Err(("adjacent ranges".into(), format!("{two:?}")));
                }
            }
            let mut ids = std::collections::BTreeSet::new();
            match change.after.iter().find(|part| !ids.insert(part.id)) {
                Some(part) => Err(("unique IDs".into(), format!("two partitions with ID {}", part.id))),
                None => Ok(()),
            }
        },
    )
}

/// R7: splits and merges preserve the total size.
pub fn split_and_merge_preserve_the_total_size(property: &mut PropertyRunner<Script>) -> Verdict {
    check_invariant(property, threshold_cases(), &[], |change| {
        let [before, after] = [change.before, change.after].map(total_size);
        let applies = matches!(change.step, Step::split { .. } | Step::merge { .. });
        change.require(!applies || before == after, format_args!("a total size of {before}"))
    })
}

fn total_size(parts: &[RangePartition]) -> u128 {
    parts.iter().map(|part| u128::from(part.size)).sum()
}

/// R7: starting from an empty partition 0 on `node-0`, a partition of several keys splits into two
/// halves once its size reaches the threshold.
pub fn large_partitions_split_in_half(property: &mut PropertyRunner<Script>) -> Verdict {
    let largest = vec![start(), resize(0, u64::MAX), split(0)];
    check(
        property,
        [threshold_cases(), narrow_ranges(), vec![largest]].concat(),
        &[],
        |change| match (change.step, change.response) {
            (Step::dynamic { .. }, _) => match change.after {
                [
                    RangePartition {
                        id: 0, size: 0, node, ..
                    },
                ] if node == "node-0" => Ok(()),
                other => Err(("partition 0 on node-0, with size 0".into(), format!("{other:?}"))),
            },
            (Step::resize { key, size }, _) => {
                let mut expected = change.before.to_vec();
                expected[change.index(*key)].size = *size;
                change.require(
                    expected == change.after,
                    format_args!("size {size} for this partition, and no other change"),
                )
            }
            (Step::split_repeatedly { .. }, _) => check_no_empty_range(change),
            (Step::split { key }, Response::split((new, _))) => check_split(change, change.index(*key), *new),
            _ => Ok(()),
        },
    )
}

fn check_no_empty_range(change: &Change<'_>) -> Result<(), Mismatch> {
    match change.after.windows(2).find(|two| two[0].start == two[1].start) {
        Some(two) => Err(("ranges with different first keys".into(), format!("{two:?}"))),
        None => Ok(()),
    }
}

fn check_split(change: &Change<'_>, index: usize, new: Option<u32>) -> Result<(), Mismatch> {
    let whole = &change.before[index];
    let is_large = whole.size >= change.split_from;
    let Some(new) = new else {
        // With exclusive ends, the last range has one key more than its bounds suggest.
        let least = if index + 1 == change.before.len() { 4 } else { 2 };
        change.require(
            !is_large || change.width(index) < least,
            format_args!("a split of {whole:?}"),
        )?;
        return change.require(change.after == change.before, "no change when `None` is returned");
    };
    change.require(
        is_large && change.width(index) > 1,
        format_args!("no split of {whole:?}"),
    )?;
    let ([old], halves @ [left, right]) = change.difference() else {
        return change.require(false, "one partition becomes two, and the others are unchanged");
    };
    change.require(old == whole, format_args!("a split of {whole:?}"))?;
    check_no_empty_range(change)?;
    change.require(
        total_size(halves) == u128::from(whole.size) && left.size.abs_diff(right.size) <= 1,
        format_args!("sizes {} and {}", whole.size / 2, whole.size.div_ceil(2)),
    )?;
    let is_new = change.before.iter().all(|part| part.id != new);
    change.require(
        is_new && [(whole.id, new), (new, whole.id)].contains(&(left.id, right.id)),
        format_args!(
            "one half keeps ID {}, and the other has the returned, unused ID",
            whole.id
        ),
    )?;
    change.require(
        left.node == whole.node && right.node == whole.node,
        format_args!("both halves on {}", whole.node),
    )
}

/// R7: a partition below the merge threshold merges with one neighbour, joining their ranges and
/// sizes.
pub fn small_partitions_merge(property: &mut PropertyRunner<Script>) -> Verdict {
    check(
        property,
        [threshold_cases(), regrowth(), narrow_ranges()].concat(),
        &[],
        |change| {
            let (Step::merge { key }, Response::merge((merged, _))) = (change.step, change.response) else {
                return Ok(());
            };
            let index = change.index(*key);
            let own = &change.before[index];
            let may_merge = own.size < change.merge_below && change.before.len() > 1;
            if !merged {
                // A merge may be declined if the result would reach the split threshold.
                let mut pairs = change.before.windows(2).filter(|two| two.contains(own));
                let fits = pairs.all(|two| total_size(two) < u128::from(change.split_from));
                change.require(!(may_merge && fits), format_args!("a merge of {own:?}"))?;
                return change.require(change.after == change.before, "no change when false is returned");
            }
            change.require(may_merge, format_args!("false, and no merge of {own:?}"))?;
            let joins = |first: usize| {
                let (Some(two @ [left, right]), Some(one)) =
                    (change.before.get(first..first + 2), change.after.get(first))
                else {
                    return false;
                };
                change.after[..first] == change.before[..first]
                    && change.after[first + 1..] == change.before[first + 2..]
                    && (one.start, one.end) == (left.start, right.end)
                    && u128::from(one.size) == total_size(two)
                    && [left.id, right.id].contains(&one.id)
                    && [&left.node, &right.node].contains(&&one.node)
            };
            change.require(
                joins(index) || joins(index.saturating_sub(1)),
                format_args!(
                    "#{} and a neighbour become one, with both ranges and sizes and the ID and node of either",
                    own.id
                ),
            )
        },
    )
}

/// R7, R13: `partition_for` returns the partition whose range contains the key.
pub fn partition_for_returns_the_range_with_the_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [regrowth(), narrow_ranges()]
        .concat()
        .into_iter()
        .map(|script| [script, vec![locate_edges()]].concat());
    check_invariant(
        property,
        fixed.collect(),
        &[locate(0), locate_edges(), locate(0)],
        |change| {
            let found = match (change.step, change.response) {
                (Step::locate { key }, Response::locate((id, _))) => vec![(*key, *id)],
                (_, Response::locate_edges((found, _))) => found.clone(),
                _ => return Ok(()),
            };
            for (key, id) in found {
                let part = &change.before[change.index(key)];
                if part.id != id {
                    return Err((format!("key {} in {part:?}", named(key)), format!("#{id}")));
                }
            }
            Ok(())
        },
    )
}
