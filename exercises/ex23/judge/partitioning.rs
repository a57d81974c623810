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

/// Generates up to four boundaries, which the driver sorts.
fn any_boundaries() -> impl Strategy<Value = Vec<i64>> {
    vec(any_number(), 1..5)
}

/// Returns more boundaries than a byte can count: 0, 1, and so on up to 299.
fn many_boundaries() -> Vec<i64> {
    (0..300).collect()
}

/// Returns a script that asks for the partition of each of `keys` among the same `boundaries`.
fn place_each(boundaries: &[i64], keys: &[i64]) -> Vec<Step> {
    keys.iter().map(|&key| range(boundaries.to_vec(), key)).collect()
}

/// R2: `partition_for_key` reads a key as an `i64`, and partition `i + 1` starts at
/// `boundaries[i]`.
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
