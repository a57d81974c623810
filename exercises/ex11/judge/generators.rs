//! Generates systems, calls and histories.

use std::ops::Range;

use ex11_protocol::{Kind, Level, Step, steps::*};
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, prelude::*};

use crate::judge::calls::barely_overlapping;

/// The most nodes that a generated system has.
pub const MAX_NODES: u32 = 6;
/// The keys of generated calls.
pub const KEYS: [&str; 2] = ["x", "y"];

/// Generates mostly the same key, so that calls conflict.
pub fn any_key() -> impl Strategy<Value = String> {
    let [frequent, rare] = KEYS;
    prop_oneof![3 => Just(frequent.to_owned()), 1 => Just(rare.to_owned())]
}

/// Generates few distinct values, so that some writes repeat the stored value.
pub fn any_value() -> impl Strategy<Value = Vec<u8>> {
    (0..6_u8).prop_map(|byte| vec![byte])
}

pub fn any_write() -> BoxedStrategy<Step> {
    (any_key(), any_value())
        .prop_map(|(key, value)| write(key, value))
        .boxed()
}

/// Generates a read at one of the `levels`.
pub fn read_at(levels: &'static [Level]) -> BoxedStrategy<Step> {
    (any_key(), select(levels))
        .prop_map(|(key, level)| read(key, level))
        .boxed()
}

/// Generates a partition, a move of the client, or a healing. [`history`] fits the node numbers to
/// the system.
pub fn network_change() -> BoxedStrategy<Step> {
    prop_oneof![
        3 => vec(1..=MAX_NODES, 1..5).prop_map(partition),
        2 => (1..=MAX_NODES).prop_map(connect),
        1 => Just(heal()),
    ]
    .boxed()
}

/// Returns the systems of each of `kinds` and of each size, whose quorums exceed the number of
/// nodes by an amount within `excess`. Quorums overlap if `w + r - n` is positive.
fn systems_with_excess(kinds: &[Kind], excess: Range<i64>) -> Vec<Step> {
    let mut systems = Vec::new();
    for n in 2..=MAX_NODES {
        for w in 1..=n {
            for r in 1..=n {
                if excess.contains(&(i64::from(w + r) - i64::from(n))) {
                    systems.extend(kinds.iter().map(|kind| simulate(*kind, n, w, r)));
                }
            }
        }
    }
    systems
}

/// Generates a system of one of `kinds` whose quorums overlap in one or two nodes. Larger quorums
/// would refuse most calls.
pub fn overlapping_system(kinds: &[Kind]) -> BoxedStrategy<Step> {
    select(systems_with_excess(kinds, 1..3)).boxed()
}

/// Generates a system of this `kind` whose read and write quorums can miss each other.
pub fn disjoint_system(kind: Kind) -> BoxedStrategy<Step> {
    select(systems_with_excess(&[kind], i64::MIN..1)).boxed()
}

/// Like [`overlapping_system`], but some systems keep their default quorums. The sizes of the
/// default quorums are unspecified, so results may differ from the reference's.
pub fn overlapping_or_default_system(kinds: &'static [Kind]) -> BoxedStrategy<Step> {
    let with_defaults = (select(kinds), 2..=MAX_NODES).prop_map(|(kind, n)| simulate_plain(kind, n));
    prop_oneof![4 => overlapping_system(kinds), 1 => with_defaults].boxed()
}

/// Generates a script that creates a `system`, and then takes a number of `step`s.
pub fn history(system: BoxedStrategy<Step>, step: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    (system, vec(step, 2..24)).prop_map(|(system, steps)| {
        let (Step::simulate { n, .. } | Step::simulate_plain { n, .. }) = system else {
            unreachable!("a history starts with the creation of a system");
        };

        let mut script = vec![system];
        script.extend(steps.into_iter().map(|step| fit_to_cluster(step, n)));
        script
    })
}

/// Maps the node numbers of `step` to `1..=size`, and leaves a node on each side of a partition.
fn fit_to_cluster(step: Step, size: u32) -> Step {
    let fit = |node: u32| (node - 1) % size + 1;
    match step {
        Step::partition { nodes } => {
            let most_listed = size as usize - 1;
            partition(nodes.into_iter().take(most_listed).map(fit).collect())
        }
        Step::connect { node } => connect(fit(node)),
        other => other,
    }
}

/// Generates histories in which each partition replaces the previous one without healing, so that
/// the nodes of one side hold different versions. A few `step`s follow each partition.
pub fn shifting_sides(kind: Kind, step: BoxedStrategy<Step>) -> impl Strategy<Value = Vec<Step>> {
    (3..=5_u32).prop_flat_map(move |n| {
        let at_least_half = n as usize / 2..n as usize;
        let side = subsequence(Vec::from_iter(1..=n), at_least_half).prop_shuffle();
        let round = (side, vec(step.clone(), 1..4)).prop_map(partition_and_continue);

        let system = (2..n).prop_map(move |w| barely_overlapping(kind, n, w));
        (system, vec(round, 3..9)).prop_map(|(system, rounds)| [vec![system], rounds.concat()].concat())
    })
}

/// Returns the partition that splits off `side`, followed by `steps`.
fn partition_and_continue((side, steps): (Vec<u32>, Vec<Step>)) -> Vec<Step> {
    [vec![partition(side)], steps].concat()
}
