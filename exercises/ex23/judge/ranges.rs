//! Partitions that split and merge.
//!
//! Free are the numbers of new partitions, where a range is cut, which half gets the new number, which neighbour absorbs a merge, and whether
//! `range_end` is the last key of a partition or the one behind it. A partition is known by its first key.

use ex23_protocol::{Part, Response, Script, Step, THRESHOLDS, named, steps::*, thresholds};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};

/// What a step did: the thresholds, the partitions before it and after it.
struct Change<'a> {
    split_from: u64,
    merge_below: u64,
    before: &'a [Part],
    after: &'a [Part],
}

impl Change<'_> {
    /// The partition of a key before the step: its place, if it can be told.
    fn place(&self, key: i64) -> Option<usize> {
        self.before.iter().rposition(|part| part.start <= key)
    }
}

fn parts(seen: &Response) -> Option<&[Part]> {
    match seen {
        Response::dynamic(parts)
        | Response::resize(parts)
        | Response::split((_, parts))
        | Response::merge((_, parts))
        | Response::locate((_, parts)) => Some(parts),
        _ => None,
    }
}

/// Judges each step whose partitions before it are known. There is one at least: without any, most
/// properties would hold.
fn changes(
    case: &Case<'_, Script>,
    predicate: impl Fn(&Step, &Response, &Change<'_>) -> Result<(), String>,
) -> Result<(), Violation> {
    let mut limits = None;
    let mut before: Option<&[Part]> = None;
    for (at, step, seen) in case.steps() {
        let Some(after) = parts(seen) else { continue };
        if let Step::dynamic { split, merge } = step {
            limits = Some(thresholds(*split, *merge));
            before = None;
        }
        // Without a scheme nothing happens.
        let Some((split_from, merge_below)) = limits else {
            continue;
        };
        if after.is_empty() {
            return Err(Violation::at(
                at,
                "there is no partition: from the beginning on, one has all keys",
            ));
        }
        let change = Change {
            split_from: u64::from(split_from),
            merge_below: u64::from(merge_below),
            before: before.unwrap_or(after),
            after,
        };
        predicate(step, seen, &change).map_err(|text| Violation::at(at, text))?;
        before = Some(after);
    }
    Ok(())
}

/// All keys are in one partition, and each partition has a number of its own.
fn cover_all(parts: &[Part]) -> Result<(), String> {
    let (Some(first), Some(last)) = (parts.first(), parts.last()) else {
        return Err("there is no partition".to_owned());
    };
    if first.start != i64::MIN || last.end != i64::MAX {
        return Err(format!(
            "the ranges go from {} to {}, not over all keys",
            named(first.start),
            named(last.end)
        ));
    }
    for two in parts.windows(2) {
        let (left, right) = (&two[0], &two[1]);
        let follows = right.start == left.end || left.end.checked_add(1) == Some(right.start);
        if !follows || right.start <= left.start {
            return Err(format!("{left:?}, and then {right:?}: that is a gap, or a key in both"));
        }
    }
    let twice = |(at, part): (usize, &Part)| parts[..at].iter().any(|other| other.id == part.id);
    match parts.iter().enumerate().find(|part| twice(*part)) {
        Some((_, part)) => Err(format!("two partitions have the number {}", part.id)),
        None => Ok(()),
    }
}

/// How many keys the partition at a place has.
fn width(parts: &[Part], at: usize) -> i128 {
    let end = parts
        .get(at + 1)
        .map_or(i128::from(i64::MAX) + 1, |next| i128::from(next.start));
    end - i128::from(parts[at].start)
}

/// Splits until a partition has a single key, at several places.
fn splits_at(key: i64) -> Vec<Step> {
    let twice = (0..66).flat_map(|_| [resize(key, 2), split(key)]);
    [dynamic(2, 1)].into_iter().chain(twice).collect()
}

/// R7: whatever splits and merges, every key is in exactly one range, the least and the greatest too.
pub fn ranges_cover_every_key_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = |case: &Case<'_, Script>| {
        changes(case, |step, seen, change| {
            // A few keys more than two: who excludes the end of a range may not be able to cut the last two.
            if let (Step::split { key }, Response::split((None, _))) = (step, seen)
                && let Some(at) = change.place(*key)
                && u64::from(change.before[at].size) >= change.split_from
                && width(change.before, at) >= 4
            {
                return Err("the partition is large enough, and did not split".to_owned());
            }
            cover_all(change.after)
        })
    };
    let ends = [i64::MAX, i64::MIN, 0, -1].map(splits_at);
    match property.every(ends.to_vec(), predicate) {
        Verdict::Passed => {}
        other => return other,
    }
    let key = || prop_oneof![select(vec![i64::MIN, -1, 0, i64::MAX]), any::<i64>()];
    let growth = (key(), 10..30_u32).prop_map(|(key, size)| vec![resize(key, size), split(key)]);
    let decline = (key(), 0..4_u32).prop_map(|(key, size)| vec![resize(key, size), merge(key)]);
    let script = vec(prop_oneof![3 => growth, 2 => decline], 2..14);
    let script = script.prop_map(|steps| [of_sizes(&[], &[]), steps.concat()].concat());
    property.cases(48).forall(script, predicate)
}

/// A few partitions, cut where nothing overflows, and of these sizes.
fn of_sizes(splits: &[i64], sizes: &[(i64, u32)]) -> Vec<Step> {
    let (from, below) = THRESHOLDS;
    let cuts = splits.iter().flat_map(|key| [resize(*key, 20), split(*key)]);
    let sizes = sizes.iter().map(|(key, size)| resize(*key, *size));
    [dynamic(from, below)].into_iter().chain(cuts).chain(sizes).collect()
}

/// One cut or three, so that there are partitions with two neighbours.
fn cuts() -> impl Strategy<Value = Vec<i64>> {
    select(vec![vec![], vec![0], vec![0, 0], vec![0, 0, -1]])
}

/// R7: a partition splits from its threshold on, into two halves that have a number each and stay where they are; nothing is lost.
pub fn splits_lose_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (select(vec![vec![], vec![0]]), select(vec![0, -1]), 5..25_u32);
    let script = script.prop_map(|(cuts, key, size)| {
        let mut script = of_sizes(&cuts, &[(key, size)]);
        script.push(split(key));
        script
    });
    property.cases(64).forall(script, |case| {
        changes(case, |step, seen, change| {
            let (Step::split { key }, Response::split((new, _))) = (step, seen) else {
                return Ok(());
            };
            let Some(at) = change.place(*key) else { return Ok(()) };
            let whole = &change.before[at];
            let splits = u64::from(whole.size) >= change.split_from;
            let Some(new) = new else {
                return match () {
                    () if splits && width(change.before, at) >= 4 => {
                        Err(format!("with {} entries it must split", whole.size))
                    }
                    () if change.after != change.before => Err("it did not split, and something changed".to_owned()),
                    () => Ok(()),
                };
            };
            if !splits {
                return Err(format!("with {} entries it must not split yet", whole.size));
            }
            are_halves(
                whole,
                *new,
                &change.before[..at],
                &change.before[at + 1..],
                change.after,
            )
        })
    })
}

/// Whether the partitions after a split are those before and behind the one that split, with two halves of it between them.
fn are_halves(whole: &Part, new: u32, left: &[Part], right: &[Part], after: &[Part]) -> Result<(), String> {
    let others_stay = after.len() == left.len() + 2 + right.len() && after.starts_with(left) && after.ends_with(right);
    if !others_stay {
        return Err("one partition must become two, and the others stay as they are".to_owned());
    }
    let (one, two) = (&after[left.len()], &after[left.len() + 1]);
    if one.size + two.size != whole.size || one.size.abs_diff(two.size) > 1 {
        return Err(format!("{} entries become {} and {}", whole.size, one.size, two.size));
    }
    let numbers = [one.id, two.id];
    let is_known = left.iter().chain(right).any(|part| part.id == new) || whole.id == new;
    if is_known || (numbers != [whole.id, new] && numbers != [new, whole.id]) {
        return Err(format!(
            "the new partition is said to be {new}, {} has become {numbers:?}",
            whole.id
        ));
    }
    if one.node != whole.node || two.node != whole.node {
        return Err(format!("both halves stay on {}", whole.node));
    }
    Ok(())
}

/// R7: a partition below its threshold is merged with a neighbour, and both are one partition then.
pub fn small_partitions_merge(property: &mut PropertyRunner<Script>) -> Verdict {
    let half = 1_i64 << 62;
    let sizes = (0..8_u32, 0..8_u32, 0..8_u32, 0..8_u32);
    let script = (cuts(), sizes, select(vec![-half - 1, -1, 0, half])).prop_map(move |(cuts, sizes, key)| {
        let keys = [i64::MIN, -1, 0, i64::MAX];
        let sizes = [sizes.0, sizes.1, sizes.2, sizes.3];
        let sizes: Vec<(i64, u32)> = keys.into_iter().zip(sizes).collect();
        let mut script = of_sizes(&cuts, &sizes);
        script.push(merge(key));
        script
    });
    property.cases(96).forall(script, |case| {
        changes(case, |step, seen, change| {
            let (Step::merge { key }, Response::merge((merged, _))) = (step, seen) else {
                return Ok(());
            };
            let Some(at) = change.place(*key) else { return Ok(()) };
            let size = u64::from(change.before[at].size);
            let neighbours = [at.checked_sub(1), Some(at + 1)].into_iter().flatten();
            let neighbours: Vec<usize> = neighbours.filter(|next| *next < change.before.len()).collect();
            let is_small = size < change.merge_below;
            // Two that would split again at once may stay apart.
            let fits = |next: &usize| u64::from(change.before[*next].size) + size < change.split_from;
            if !merged {
                let must = is_small && !neighbours.is_empty() && neighbours.iter().all(fits);
                return match () {
                    () if must => Err(format!("with {size} entries it must merge")),
                    () if change.after != change.before => Err("it did not merge, and something changed".to_owned()),
                    () => Ok(()),
                };
            }
            if !is_small {
                return Err(format!("with {size} entries it must not merge"));
            }
            if neighbours.is_empty() {
                return Err("there is no other partition to merge with".to_owned());
            }
            if neighbours.iter().any(|next| are_one(change, at.min(*next))) {
                return Ok(());
            }
            Err("it and a neighbour must become one, with the range and the entries of both, the number and the node of one; the others stay as they are".to_owned())
        })
    })
}

/// Whether the partitions at a place and behind it have become one, and nothing else changed.
fn are_one(change: &Change<'_>, at: usize) -> bool {
    let (left, right) = (&change.before[at], &change.before[at + 1]);
    let (before, behind) = (&change.before[..at], &change.before[at + 2..]);
    change.after.len() + 1 == change.before.len()
        && change.after.starts_with(before)
        && change.after.ends_with(behind)
        && change.after.get(at).is_some_and(|one| {
            (one.start, one.end) == (left.start, right.end)
                && one.size == left.size + right.size
                && [left.id, right.id].contains(&one.id)
                && [&left.node, &right.node].contains(&&one.node)
        })
}

/// R7, R13: `partition_for` finds every key in the range where it is, the ends of ranges too.
pub fn every_key_is_found_in_its_range(property: &mut PropertyRunner<Script>) -> Verdict {
    let half = 1_i64 << 62;
    let keys = vec![
        i64::MIN,
        -half - 1,
        -half,
        -half + 1,
        -1,
        0,
        1,
        half - 1,
        half,
        half + 1,
        i64::MAX,
    ];
    let keys = prop_oneof![4 => select(keys), 1 => any::<i64>()];
    let script = (cuts(), vec(keys, 1..6)).prop_map(|(cuts, keys)| {
        let found = keys.into_iter().map(locate);
        of_sizes(&cuts, &[]).into_iter().chain(found).collect::<Vec<Step>>()
    });
    property.cases(64).forall(script, |case| {
        changes(case, |step, seen, change| {
            let (Step::locate { key }, Response::locate((found, _))) = (step, seen) else {
                return Ok(());
            };
            match change.place(*key).map(|at| &change.before[at]) {
                Some(part) if part.id != *found => Err(format!("{} is in {part:?}, not in #{found}", named(*key))),
                _ => Ok(()),
            }
        })
    })
}
