//! The counter: counts, equality and merging.

use ex28_protocol::{NODES, Response, Script, Slot, Step, steps::*};
use judge::generators::boundary_values;
use judge::replicas::{self, Replicas};
use judge::{BURST, Progress, PropertyRunner, Verdict, matches_reference, with_suffix};
use proptest::{collection::vec, prelude::*};

/// More increments than 16 bits count.
const PAST_16_BITS: u32 = 65_537;

/// A number of nodes that exceeds common batch sizes.
const MANY_NODES: u64 = 1025;

/// How many of the first [`fixed_merges`] have only a few nodes and increments.
const SMALL_MERGES: usize = 4;

/// Checks random increments, merges and clones of three counters, observed with `query`.
fn check_random(property: &mut PropertyRunner<Script>, query: fn(Slot) -> Vec<Step>) -> Verdict {
    let slot = || 0..3_u8;
    let step = prop_oneof![
        5 => (slot(), 0..NODES).prop_map(|(c, node)| vec![count(c, node)]),
        3 => (slot(), slot()).prop_map(|(c, other)| vec![merge(c, other)]),
        1 => (slot(), slot()).prop_map(|(from, to)| vec![copy(from, to)]),
        2 => slot().prop_map(query),
    ];
    let queries: Vec<Step> = (0..3).flat_map(query).collect();
    property.cases(64).forall(
        with_suffix(vec(step, 4..20).prop_map(|steps| steps.concat()), &queries),
        matches_reference,
    )
}

/// R2: a counter counts the increments of each node, and its value is their sum.
pub fn counter_sums_the_increments_of_each_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let round = (0..NODES).prop_map(|node| [count(0, node), value(0), counts(0)]);
    let verdict = property
        .cases(16)
        .forall(vec(round, 1..12).prop_map(|rounds| rounds.concat()), matches_reference);
    let ids = boundary_values(0..=u64::MAX);
    let extreme = ids
        .iter()
        .chain(ids.iter().rev())
        .flat_map(|node| [count_of(0, *node), count(0, *node), value(0)]);
    let fixed = vec![
        extreme.collect(),
        vec![count_many(0, 1, PAST_16_BITS), value(0), counts(0)],
        vec![count_many(0, MANY_NODES, 1), value(0), count_of(0, MANY_NODES - 1)],
    ];
    verdict.and_then(|| property.every(fixed, matches_reference))
}

/// R2: two counters are equal exactly if they have the same count for every node.
pub fn counter_equality_compares_every_node_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let compare = |step| [step, equal(0, 1), equal(1, 0)];
    let fixed = boundary_values(1..=u64::MAX).into_iter().map(|node| {
        [
            count(0, 0),
            count(1, node),
            count(0, node),
            count(1, 0),
            count(0, 0),
            count(1, node),
            merge(0, 1),
            merge(1, 0),
        ]
        .map(compare)
        .concat()
    });
    check_random(property, |c| vec![equal(c, (c + 1) % 3)]).and_then(|| property.every(fixed, matches_reference))
}

/// Returns merges in both directions of counters with equal, overlapping and large states.
fn fixed_merges(merge: fn(Slot, Slot) -> Step, read: fn(Slot) -> Step) -> Vec<Vec<Step>> {
    let script = |((nodes, times), (other_nodes, other_times))| {
        vec![
            count_many(0, nodes, times),
            count_many(1, other_nodes, other_times),
            merge(0, 1),
            read(0),
            count(0, 0),
            merge(1, 0),
            read(1),
        ]
    };
    [
        ((1, 1), (1, 1)),
        ((1, 2), (2, 1)),
        ((2, 1), (1, 2)),
        ((0, 0), (3, 1)),
        ((17, 2), (MANY_NODES, 1)),
        ((2, 300), (1, PAST_16_BITS)),
    ]
    .map(script)
    .into()
}

/// R3: `merge` keeps the larger count of each node, so the value counts each increment once.
pub fn merging_keeps_the_larger_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    // Two nodes that share a count lose an increment in the merge.
    let neighbours = boundary_values(1..=u64::MAX).into_iter().map(|node| {
        let others = [
            count(1, node - 1),
            merge(0, 1),
            value(0),
            count(2, 0),
            merge(0, 2),
            value(0),
        ];
        [&[count(0, node)][..], &others].concat()
    });
    let fixed = fixed_merges(merge, value).into_iter().chain(neighbours);
    let burst = [count_many(1, BURST.into(), 1), merge(0, 1), value(0)];
    check_random(property, |c| vec![value(c)])
        .and_then(|| property.every(fixed, matches_reference))
        .and_then(|| property.burst(&burst, matches_reference))
}

/// R3: after a merge, `count` returns the larger count of each node.
pub fn count_reflects_merges(property: &mut PropertyRunner<Script>) -> Verdict {
    check_random(property, |c| vec![counts(c)])
        .and_then(|| property.every(fixed_merges(merge, counts)[..SMALL_MERGES].to_vec(), matches_reference))
}

/// R3, R4: `Mergeable::merge` on counters keeps the larger count of each node.
pub fn mergeable_trait_merges_counters(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(fixed_merges(merge_by_trait, value), |case| {
        matches_reference(case).map_err(|violation| violation.rule("R3: a merge keeps the greater count of each node."))
    })
}

/// R3: merging is commutative, associative and idempotent, and an old state changes nothing.
pub fn merge_is_commutative_associative_and_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let replicas = Replicas {
        copy,
        merge,
        look: |c| vec![value(c)],
    };
    let growth = vec((0..3_u8, 0..NODES).prop_map(|(c, node)| count(c, node)), 1..12);
    let verdict = replicas::laws(property.cases(16), &replicas, growth);
    let counts_both = |seen: &Response| matches!(seen, Response::value(2..));
    let text = "the value is below 2 after two increments";
    let progress = Progress::new(&[count(0, 1), count(0, 1), value(0)], text, counts_both);
    property.require_progress(verdict, progress)
}
