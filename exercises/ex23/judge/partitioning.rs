//! Range partitioning.

use ex23_protocol::{Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

/// Generates mostly small numbers, and the limits of `i64`.
fn any_number() -> impl Strategy<Value = i64> {
    prop_oneof![
        8 => -5..=5_i64,
        1 => select(vec![i64::MIN, i64::MIN + 1, i64::MAX - 1, i64::MAX]),
        1 => any::<i64>(),
    ]
}

/// Generates small numbers that are not negative.
fn ordinary_number() -> impl Strategy<Value = i64> {
    prop_oneof![0..=10_i64, 0..=1000_i64]
}

/// Generates up to four boundaries, which the driver sorts, and asks for the partitions of some
/// keys that are not on a boundary.
fn inner_keys<S: Strategy<Value = i64>>(number: fn() -> S) -> impl Strategy<Value = Vec<Step>> {
    let arguments = (vec(number(), 1..5), vec(number(), 1..6));
    arguments.prop_map(|(boundaries, keys)| place_inner_keys(&boundaries, &keys))
}

/// Returns more boundaries than a byte can count: 0, 2, and so on up to 598.
fn many_boundaries() -> Vec<i64> {
    (0..600).step_by(2).collect()
}

/// Returns a script that asks for the partition of each of `keys` among the same `boundaries`.
fn place_each(boundaries: &[i64], keys: &[i64]) -> Vec<Step> {
    keys.iter().map(|&key| range(boundaries.to_vec(), key)).collect()
}

/// Returns [`place_each`] for the `keys` that are not on a boundary.
fn place_inner_keys(boundaries: &[i64], keys: &[i64]) -> Vec<Step> {
    let mut keys = keys.to_vec();
    keys.retain(|key| !boundaries.contains(key));
    place_each(boundaries, &keys)
}

/// R2: `partition_for_key` reads a key as an `i64`, and partition `i + 1` starts at
/// `boundaries[i]`.
pub fn boundary_key_belongs_to_the_next_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = vec(ordinary_number(), 1..5).prop_map(|boundaries| place_each(&boundaries, &boundaries));

    let single_range_is_mishandled = place_each(&[], &[0, 1]);
    let last_key_is_mishandled = place_each(&[0, i64::MAX], &[i64::MAX]);
    let fixed = [single_range_is_mishandled, last_key_is_mishandled];

    let verdict = property.cases(48).forall(generated, matches_reference);
    verdict.and_then(|| property.every(fixed, matches_reference))
}

/// R2: `partition_for_key` puts a key that is not a boundary in the partition of its range.
pub fn key_belongs_to_the_partition_of_its_range(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(64)
        .forall(inner_keys(ordinary_number), matches_reference)
}

/// R2: `partition_for_key` finds the range of a negative or very large key, and among many
/// boundaries.
pub fn extreme_key_belongs_to_the_partition_of_its_range(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = Vec::new();
    for magnitude in boundary_values(0..=i64::MAX as u64 - 1) {
        for boundary in [magnitude as i64, -(magnitude as i64)] {
            let key_loses_precision = place_each(&[boundary], &[boundary - 1, boundary + 1]);
            fixed.push(key_loses_precision);
        }
    }
    let long_search_goes_wrong = place_each(&many_boundaries(), &[-1, 1, 33, 35, 509, 511, 597, 599]);
    let extreme_boundaries_overflow = place_each(&[i64::MIN, i64::MAX], &[0]);
    fixed.extend([long_search_goes_wrong, extreme_boundaries_overflow]);

    property
        .cases(96)
        .forall(inner_keys(any_number), matches_reference)
        .and_then(|| property.every(fixed, matches_reference))
}
