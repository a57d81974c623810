//! The checks of splitting and merging, and their scripts. `range_rules` has the rules.

use ex23_protocol::{OVERSIZED, Response, Script, Step, Thresholds, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::range_rules::{
    Rule, check_changes, covers_every_key_once, keeps_the_total_size, locates_keys, merges_small_partitions,
    splits_in_half,
};

/// The thresholds of most scripts.
const USUAL: Thresholds = Thresholds { split: 10, merge: 4 };
/// Thresholds that are very low, or close together.
const UNUSUAL: [Thresholds; 3] = [
    Thresholds { split: 1, merge: 0 },
    Thresholds { split: 2, merge: 1 },
    Thresholds { split: 10, merge: 9 },
];

/// Keys at the ends and in the middle of the key space.
const KEYS: [i64; 4] = [i64::MIN, -1, 0, i64::MAX];
/// A size at which a partition merges.
const SMALL: u64 = 1;
/// More splits than any sensible split point needs to reach a single key.
const ENOUGH_SPLITS: u8 = 120;

/// R7: an oversized partition splits. Through splits and merges, every key is in exactly one
/// partition and IDs stay unique.
pub fn ranges_cover_every_key_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [
        id_is_reused_after_merges(),
        narrow_range_is_mishandled(),
        vec![partitions_are_limited()],
    ];
    check_invariant(property, covers_every_key_once, fixed.concat(), &[])
}

/// R7: splits and merges preserve the total size.
pub fn split_and_merge_preserve_the_total_size(property: &mut PropertyRunner<Script>) -> Verdict {
    check_invariant(
        property,
        keeps_the_total_size,
        sizes_near_thresholds_are_mishandled(),
        &[],
    )
}

/// R7: starting from an empty partition 0 on `node-0`, a partition of several keys splits into two
/// halves once its size reaches the threshold.
pub fn large_partitions_split_in_half(property: &mut PropertyRunner<Script>) -> Verdict {
    let halving_overflows = vec![dynamic(USUAL), resize(0, u64::MAX), split(0)];
    let fixed = [
        sizes_near_thresholds_are_mishandled(),
        narrow_range_is_mishandled(),
        vec![halving_overflows],
    ];
    check(property, splits_in_half, fixed.concat(), &[])
}

/// R7: a partition below the merge threshold merges with one neighbour, joining their ranges and
/// sizes.
pub fn small_partitions_merge(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [
        sizes_near_thresholds_are_mishandled(),
        id_is_reused_after_merges(),
        narrow_range_is_mishandled(),
    ];
    check(property, merges_small_partitions, fixed.concat(), &[])
}

/// R7, R13: `partition_for` returns the partition whose range contains the key.
pub fn partition_for_returns_the_range_with_the_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = [id_is_reused_after_merges(), narrow_range_is_mishandled()].concat();
    for script in &mut fixed {
        script.push(locate_edges());
    }

    // The same key comes last and first, which exposes a cached result that outlives a change.
    let queries = [locate(0), locate_edges(), locate(0)];
    check_invariant(property, locates_keys, fixed, &queries)
}

/// Checks `rule` on the `fixed` scripts, and then on generated histories in which `queries` follow
/// each change. Most rules hold trivially for a single partition, so a split must also succeed.
fn check(property: &mut PropertyRunner<Script>, rule: Rule, fixed: Vec<Vec<Step>>, queries: &[Step]) -> Verdict {
    let obeys_rule = |case: &Case<'_, Script>| check_changes(case, rule);
    let verdict = property
        .every(fixed, obeys_rule)
        .and_then(|| property.cases(32).forall(histories(queries), obeys_rule));

    let oversized_split = [dynamic(USUAL), resize(0, OVERSIZED), split(0)];
    let has_split = |response: &Response| matches!(response, Response::split((_, ranges)) if ranges.all.len() > 1);
    let progress = Progress::new(&oversized_split, "an oversized partition does not split", has_split);
    property.require_progress(verdict, progress)
}

/// Runs [`check`] for a critical check. A panic is only a slip on a merge without a neighbour, a
/// split of a single key, or unusual thresholds. An ordinary split and merge must not panic.
fn check_invariant(
    property: &mut PropertyRunner<Script>,
    rule: Rule,
    fixed: Vec<Vec<Step>>,
    queries: &[Step],
) -> Verdict {
    let merge_without_neighbour = vec![dynamic(USUAL), merge(0)];
    let split_of_single_key = vec![dynamic(USUAL), split_repeatedly(0, ENOUGH_SPLITS)];
    let unusual_thresholds = Vec::from(UNUSUAL.map(dynamic));
    let edge_cases = [merge_without_neighbour, split_of_single_key, unusual_thresholds];

    let mut ordinary = vec![
        dynamic(USUAL),
        resize(0, OVERSIZED),
        split(0),
        resize(i64::MIN, SMALL),
        resize(i64::MAX, SMALL),
        merge(i64::MIN),
    ];
    ordinary.extend_from_slice(queries);

    property
        .tolerating_panics(&edge_cases, |property| check(property, rule, fixed, queries))
        .and_then(|| property.every(shrink::never([ordinary]), |case| check_changes(case, rule)))
}

/// Generates splits and merges of partitions with sizes around the usual thresholds. `queries`
/// follow each change.
fn histories(queries: &[Step]) -> impl Strategy<Value = Vec<Step>> {
    let key = || prop_oneof![select(&KEYS), any::<i64>()];
    let change = prop_oneof![
        4 => (key(), 8..25_u64).prop_map(|(key, size)| vec![resize(key, size), split(key)]),
        1 => (key(), 2..5_u8).prop_map(|(key, times)| vec![split_repeatedly(key, times)]),
        4 => (key(), 0..6_u64).prop_map(|(key, size)| vec![resize(key, size), merge(key)]),
        1 => (key(), 0..6_u64).prop_map(|(key, size)| vec![resize(key, size)]),
        1 => key().prop_map(|key| vec![split(key), merge(key)]),
    ];

    vec(change, 2..14).prop_map(move |changes| {
        let mut script = vec![dynamic(USUAL)];
        for change in changes {
            script.extend(change);
            script.extend_from_slice(queries);
        }
        script
    })
}

/// Returns scripts that split down to a single key, and then try to split and merge its partition.
fn narrow_range_is_mishandled() -> Vec<Vec<Step>> {
    const ODD_OVERSIZED: u64 = OVERSIZED + 1;

    let mut scripts = Vec::new();
    for key in KEYS {
        scripts.push(vec![
            dynamic(USUAL),
            split_repeatedly(key, ENOUGH_SPLITS),
            resize(key, ODD_OVERSIZED),
            split(key),
            resize(key, SMALL),
            merge(key),
            resize(key, ODD_OVERSIZED),
            split(key),
        ]);
    }
    scripts
}

/// Returns a script that splits around five distant keys, until there are more partitions than a
/// byte can number, and then asks for one more split.
fn partitions_are_limited() -> Vec<Step> {
    const SPLITS_PER_KEY: u8 = 54;
    const DISTANCE: i64 = 1 << 61;

    let mut script = vec![dynamic(USUAL)];
    for multiple in -2..=2 {
        script.push(split_repeatedly(multiple * DISTANCE, SPLITS_PER_KEY));
    }
    script.extend([resize(i64::MAX, OVERSIZED), split(i64::MAX)]);
    script
}

/// Returns scripts that split and merge at and around many thresholds, from either end of the key
/// space.
fn sizes_near_thresholds_are_mishandled() -> Vec<Vec<Step>> {
    let beyond_u32 = Thresholds {
        split: 1 << 33,
        merge: 1 << 32,
    };
    let beyond_f64 = Thresholds {
        split: (1 << 60) + 2,
        merge: (1 << 58) + 2,
    };

    let mut scripts = Vec::new();
    for thresholds in [USUAL].into_iter().chain(UNUSUAL).chain([beyond_u32, beyond_f64]) {
        scripts.push(cross_thresholds(thresholds, i64::MIN, i64::MAX));
        scripts.push(cross_thresholds(thresholds, i64::MAX, i64::MIN));
    }
    scripts
}

/// Returns a script in which the partition of `key` is asked to split and to merge, each time first
/// with a size that just forbids it. The partition of `neighbour_key` just has room for the merge.
fn cross_thresholds(thresholds: Thresholds, key: i64, neighbour_key: i64) -> Vec<Step> {
    let largest_fitting_neighbour = thresholds.split - thresholds.merge.max(1);

    let mut script = vec![dynamic(thresholds), merge(key)];
    for large in [thresholds.split, thresholds.split + 1] {
        script.extend([resize(key, thresholds.split - 1), split(key)]);
        script.extend([resize(key, large), split(key)]);

        script.push(resize(neighbour_key, largest_fitting_neighbour));
        script.extend([resize(key, thresholds.merge), merge(key)]);
        script.extend([resize(key, thresholds.merge.saturating_sub(1)), merge(key)]);
    }
    script
}

/// Returns scripts that split again after one merge, or after merges down to a single partition.
fn id_is_reused_after_merges() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for key in KEYS {
        scripts.push(merge_and_split_again(key, SMALL, 1));
        scripts.push(merge_and_split_again(key, 0, 4));
    }
    scripts
}

/// Returns a script that creates four partitions of this `size`, asks for a number of `merges` of
/// the partition of `key`, and splits that partition twice.
fn merge_and_split_again(key: i64, size: u64, merges: usize) -> Vec<Step> {
    let mut script = vec![dynamic(USUAL)];
    script.extend([0, i64::MAX, i64::MIN].map(|split_key| split_repeatedly(split_key, 1)));
    script.extend(KEYS.map(|resized_key| resize(resized_key, size)));

    script.extend(vec![merge(key); merges]);
    script.push(split_repeatedly(key, 2));
    script
}
