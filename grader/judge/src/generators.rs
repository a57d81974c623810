//! The *corners* of a check's inputs, which uniform sampling rarely produces: sizes, boundary
//! values, texts, orders of calls and schedules of faults.
//!
//! The lists are meant for [`PropertyRunner::every`](crate::PropertyRunner::every), so that no seed
//! misses them. Run them inside [`PropertyRunner::corners`](crate::PropertyRunner::corners).

mod numbers;
mod orders;
mod texts;

use std::fmt::Debug;
use std::ops::Range;

use proptest::strategy::{BoxedStrategy, Strategy, Union};
use proptest::{collection::vec, sample::subsequence};

pub use numbers::{Integer, boundary_durations, boundary_fractions, boundary_values, sizes};
pub use orders::{Outage, interleavings, outages, overtakings, repetitions};
pub use texts::{Alphabet, related_names, texts};

/// Pairs of IDs in which one decimal form is a prefix or suffix of the other, in both orders. Use
/// them where a driver derives names such as `n1` and `n10` from numbers.
pub const RELATED_IDS: [(u8, u8); 4] = [(1, 10), (10, 1), (2, 12), (12, 2)];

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
    fn a_swarm_reaches_every_subset_of_operations() {
        let scripts = swarm((0..3).map(|kind| (1, Just(kind).boxed())).collect(), 50..51);
        let mut runner = TestRunner::deterministic();
        let used = |_| BTreeSet::from_iter(scripts.new_tree(&mut runner).unwrap().current());
        assert_eq!((0..200).map(used).collect::<BTreeSet<_>>().len(), 7);
    }
}
