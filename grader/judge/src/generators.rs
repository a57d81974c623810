//! Inputs that uniform sampling rarely produces: boundary values, related names, long scripts, and
//! scripts that omit some operations.
//!
//! The lists are meant for [`crate::PropertyRunner::every`], so that no seed misses them.

use std::fmt::Debug;
use std::iter::successors;
use std::ops::{Range, RangeInclusive};

use proptest::strategy::{BoxedStrategy, Strategy, Union};
use proptest::{collection::vec, sample::subsequence};

/// Pairs of IDs in which one decimal form is a prefix or suffix of the other, in both orders. Use
/// them where a driver derives names such as `n1` and `n10` from numbers.
pub const RELATED_IDS: [(u8, u8); 4] = [(1, 10), (10, 1), (2, 12), (12, 2)];

/// Returns `name` and names that an inexact comparison confuses with it: longer at either end,
/// padded, or in upper case. They are distinct if `name` has a lower-case letter.
pub fn related_names(name: &str) -> Vec<String> {
    vec![
        name.to_owned(),
        format!("{name}0"),
        format!("{name}.id"),
        format!("x{name}"),
        format!("{name} "),
        name.to_uppercase(),
    ]
}

/// Returns, in ascending order, the values in `range` that differ by at most 1 from a boundary. The
/// boundaries are the ends of `range`, the limits of the integer types and of `f64`'s precision,
/// and a second and a minute in milliseconds.
pub fn boundary_values(range: RangeInclusive<u64>) -> Vec<u64> {
    let mut boundaries = vec![*range.start(), *range.end(), 1000, 60_000];
    for bits in [8, 16, 31, 32, 53, 63] {
        boundaries.push(1 << bits);
    }

    let mut values = Vec::new();
    for boundary in boundaries {
        values.extend([
            boundary.saturating_sub(1),
            boundary,
            boundary.saturating_add(1),
        ]);
    }
    values.retain(|value| range.contains(value));
    values.sort_unstable();
    values.dedup();
    values
}

/// Returns the lengths up to `max` that just exceed common buffer and batch sizes: 17, 65, 257,
/// 1025 and so on. Short ones come first, which keeps counterexamples small.
pub fn long_lengths(max: usize) -> impl Iterator<Item = usize> {
    successors(Some(16_usize), |size| size.checked_mul(4))
        .map(|size| size + 1)
        .take_while(move |length| *length <= max)
}

/// Generates sequences of operations, each of which uses only a random, non-empty subset of
/// `operations` (Groce et al., *Swarm Testing*, 2012). Each element of `operations` is a weight and
/// a strategy. Omitting an operation such as `flush` lets state build up that the operation would
/// otherwise reset.
///
/// # Panics
///
/// Panics if `operations` is empty.
pub fn swarm<T: Debug + 'static>(
    operations: Vec<(u32, BoxedStrategy<T>)>,
    length: Range<usize>,
) -> impl Strategy<Value = Vec<T>> {
    let sizes = 1..=operations.len();
    subsequence(operations, sizes)
        .prop_flat_map(move |enabled| vec(Union::new_weighted(enabled), length.clone()))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::strategy::{Just, ValueTree};
    use proptest::test_runner::TestRunner;

    use super::*;

    #[test]
    fn boundary_values_stay_in_range() {
        assert_eq!(boundary_values(0..=1000), [0, 1, 255, 256, 257, 999, 1000]);
        assert_eq!(boundary_values(u64::MAX..=u64::MAX), [u64::MAX]);
    }

    #[test]
    fn long_lengths_include_the_maximum() {
        assert!(long_lengths(257).eq([17, 65, 257]));
    }

    #[test]
    fn a_swarm_reaches_every_subset_of_operations() {
        let scripts = swarm((0..3).map(|kind| (1, Just(kind).boxed())).collect(), 50..51);
        let mut runner = TestRunner::deterministic();
        let used = |_| BTreeSet::from_iter(scripts.new_tree(&mut runner).unwrap().current());
        assert_eq!((0..200).map(used).collect::<BTreeSet<_>>().len(), 7);
    }
}
