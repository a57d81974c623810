//! Range partitioning.

use ex23_protocol::{Response, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::hashing::require_spread;
use crate::judge::{WRAPS_U8, WRAPS_U16, ZERO_IN_U8};

/// Generates mostly small numbers, and the limits of `i64`.
pub(super) fn any_number() -> impl Strategy<Value = i64> {
    prop_oneof![
        8 => -5..=5_i64,
        1 => select(vec![i64::MIN, i64::MIN + 1, i64::MAX - 1, i64::MAX]),
        1 => any::<i64>(),
    ]
}

/// Generates up to four boundaries, which the driver sorts.
pub(super) fn any_boundaries() -> impl Strategy<Value = Vec<i64>> {
    vec(any_number(), 0..5)
}

/// Returns more boundaries than a byte can count: 0, 1, and so on up to 299.
fn many_boundaries() -> Vec<i64> {
    (0..300).collect()
}

/// Returns a script that asks for the partition of each of `keys` among the same `boundaries`.
fn place_each(boundaries: &[i64], keys: &[i64]) -> Vec<Step> {
    keys.iter().map(|&key| range(boundaries.to_vec(), key)).collect()
}

/// R2: a boundary is the first key of the next partition, for negative numbers as for others.
pub fn boundary_key_belongs_to_the_next_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let arguments = (any_boundaries(), vec(any_number(), 1..6));
    let generated = arguments.prop_map(|(boundaries, keys)| place_each(&boundaries, &keys));

    let mut fixed = Vec::new();
    for magnitude in boundary_values(0..=i64::MAX as u64 - 1) {
        for boundary in [magnitude as i64, -(magnitude as i64)] {
            let key_loses_precision = place_each(&[boundary], &[boundary - 1, boundary, boundary + 1]);
            fixed.push(key_loses_precision);
        }
    }
    let long_search_goes_wrong = place_each(&many_boundaries(), &[-1, 0, 16, 17, 255, 256, 299, 300]);
    let extreme_boundaries_overflow = place_each(&[i64::MIN, i64::MAX], &[i64::MIN, 0, i64::MAX]);
    fixed.extend([long_search_goes_wrong, extreme_boundaries_overflow]);

    property
        .cases(96)
        .forall(generated, matches_reference)
        .and_then(|| property.every(fixed, matches_reference))
}

/// R2: a key is the signed big-endian integer in its first eight bytes, or in all of them if it is
/// shorter.
pub fn range_keys_decode_as_signed_big_endian(property: &mut PropertyRunner<Script>) -> Verdict {
    let value = prop_oneof![-3..=3_i16, any::<i16>()];
    let generated = (-3..=3_i64, value).prop_map(|(boundary, value)| {
        let keys = [2, 4, 10].map(|length| encode(value.into(), length));
        Vec::from(keys.map(|key| range_of_bytes(boundary, key)))
    });

    let mut some_length_is_misread = Vec::new();
    for length in [1, 2, 3, 4, 5, 6, 7, 8, 9, 16, 257] {
        for value in telling_values(length) {
            // Only `value` itself is at or above the first boundary, and below the second.
            let boundaries = [value, value.saturating_add(1)];
            let steps = boundaries.map(|boundary| range_of_bytes(boundary, encode(value, length)));
            some_length_is_misread.push(Vec::from(steps));
        }
    }

    property
        .cases(16)
        .forall(generated, matches_reference)
        .and_then(|| property.every(some_length_is_misread, matches_reference))
}

/// Returns `value` as a big-endian key of `length` bytes. Bytes beyond the eighth are padding that
/// a partitioner must ignore.
fn encode(value: i64, length: usize) -> Vec<u8> {
    const PADDING: u8 = 0x81;

    let dropped_bytes = size_of::<i64>().saturating_sub(length);
    let mut key = value.to_be_bytes()[dropped_bytes..].to_vec();
    key.resize(length, PADDING);
    key
}

/// Returns values that fit in a key of `length` bytes, and that a wrong sign or byte order changes.
fn telling_values(length: usize) -> [i64; 7] {
    let unused_bits = 8 * size_of::<i64>().saturating_sub(length);
    let smallest = i64::MIN >> unused_bits;
    let largest = i64::MAX >> unused_bits;
    let with_high_bit_in_inner_bytes = largest / 255;

    [
        -1,
        0,
        1,
        smallest,
        largest,
        smallest / 2 + 1,
        with_high_bit_in_inner_bytes,
    ]
}

/// R2: a partition number is below `num_partitions`: if there are too many boundaries, the
/// remaining keys go to the last partition.
pub fn extra_boundaries_map_to_the_last_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let arguments = (vec(-5..=5_i64, 1..6), 1..8_u32, -6..=6_i64);
    let generated = arguments.prop_map(|(boundaries, partitions, key)| vec![range_of(boundaries, partitions, key)]);

    let counts = [1, ZERO_IN_U8, WRAPS_U8, WRAPS_U16];
    let count_is_truncated = counts.map(|partitions| range_of(many_boundaries(), partitions, i64::MAX));

    property
        .cases(96)
        .forall(generated, matches_unless_zero_partitions)
        .and_then(|| property.every([count_is_truncated.into()], matches_reference))
}

/// Compares with the reference, unless shrinking has produced a count of zero partitions. That case
/// belongs to `zero_partitions_are_treated_as_one`.
fn matches_unless_zero_partitions(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (_, step, _) in case.steps() {
        if matches!(step, Step::range_of { partitions: 0, .. }) {
            return Ok(());
        }
    }
    matches_reference(case)
}

/// R2: by range, a key of any width goes to a partition below `num_partitions`, and keys far from a
/// boundary go to different ones.
pub fn range_partitioner_returns_a_valid_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let number_key = (any_boundaries(), 1..6_u32, any_number())
        .prop_map(|(boundaries, partitions, key)| range_of(boundaries, partitions, key));
    let byte_key = (any_number(), vec(any::<u8>(), 1..12)).prop_map(|(boundary, key)| range_of_bytes(boundary, key));
    let scripts = vec(prop_oneof![number_key, byte_key], 1..8);

    let short_key = range_of_bytes(0, vec![1]);
    let long_key = range_of_bytes(0, vec![1; 9]);
    let too_few_boundaries = range_of(vec![], 2, 0);
    let too_many_boundaries = range_of(vec![1, 2], 2, 0);
    let edge_cases = [short_key, long_key, too_few_boundaries, too_many_boundaries];
    let verdict = property.tolerating_panics(&[edge_cases], |property| {
        property.cases(32).forall(scripts, partition_exists)
    });

    let boundary = 10;
    let keys_on_both_sides = [5, 50].map(|key| range_of(vec![boundary], 2, key));
    require_spread(property, verdict, &keys_on_both_sides)
}

/// Requires that each returned partition is below the partitioner's count.
fn partition_exists(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (count, found) = match (step, response) {
            (Step::range_of { partitions, .. }, Response::range_of(found)) => ((*partitions).max(1), *found),
            // This step has one boundary.
            (_, Response::range_of_bytes(found)) => (2, *found),
            _ => continue,
        };
        ensure!(
            found < count,
            Violation::new(at, format!("a partition below {count}"), found)
        );
    }
    Ok(())
}
