//! From keys to nodes, and from other values to entries.

use ex23_protocol::{Script, Step, ascending, steps::*};
use judge::generators::{RELATED_IDS, long_lengths};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::subsequence};

/// A router of four ranges, and changes of where these are, among questions.
fn asking(question: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let change = (0..4_u8, 0..3_u8).prop_map(|(partition, n)| routing(partition, n));
    let steps = vec(prop_oneof![2 => change, 1 => question], 1..14);
    let boundaries = subsequence((-9..=9_i64).collect::<Vec<i64>>(), 3);
    (boundaries, steps).prop_map(|(boundaries, steps)| [vec![router(boundaries)], steps].concat())
}

/// As the reference answers, if all partitions that were given a node exist: what becomes of others is left open.
fn as_routed(case: &Case<'_, Script>) -> Result<(), Violation> {
    // Without a router nothing has a place.
    let mut partitions = usize::MAX;
    for (_, step, _) in case.steps() {
        match step {
            Step::router { boundaries } => partitions = ascending(boundaries).len() + 1,
            Step::routing { partition, .. } if usize::from(*partition) >= partitions => return Ok(()),
            _ => {}
        }
    }
    matches_reference(case)
}

/// R10: a key is on the node of its partition, as it was said last; before that it is on none.
pub fn keys_are_routed_to_their_node(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(64)
        .forall(asking((-10..=10_i64).prop_map(lookup)), as_routed)
}

/// R10: each node that has a partition is named, once, however many it has.
pub fn nodes_are_named_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.cases(64).forall(asking(Just(all_nodes())), as_routed);
    let related = RELATED_IDS.map(|(one, other)| {
        vec![
            router(vec![0, 5]),
            routing(0, one),
            routing(1, other),
            routing(2, one),
            all_nodes(),
        ]
    });
    verdict.and_then(|| property.every(related.into(), as_routed))
}

fn entry() -> impl Strategy<Value = (u8, u8, u8)> {
    (0..4_u8, 0..3_u8, 0..4_u8)
}

fn local(question: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let add = entry().prop_map(|(partition, key, value)| local_add(partition, key, value));
    vec(prop_oneof![3 => add, 2 => question], 1..16)
}

/// Returns scripts that index one key in many partitions, then query it.
fn large_indexes(add: fn(u8, u8, u8) -> Step, query: fn(u8) -> Step) -> Vec<Vec<Step>> {
    let entry = |at: usize| add((at / 2) as u8, 0, (at % 2) as u8);
    long_lengths(257)
        .map(|length| (0..length).map(entry).chain([query(0)]).collect())
        .collect()
}

/// R11: a local index is asked for the entries of all partitions.
pub fn local_indexes_answer_for_all_partitions(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property
        .cases(48)
        .forall(local((0..3_u8).prop_map(local_query)), matches_reference);
    verdict.and_then(|| property.every(large_indexes(local_add, local_query), matches_reference))
}

/// R11, R13: one partition tells its own entries, and no others.
pub fn each_partition_answers_for_itself(property: &mut PropertyRunner<Script>) -> Verdict {
    let question = entry().prop_map(|(partition, key, _)| local_part(partition, key));
    property.cases(48).forall(local(question), matches_reference)
}

/// R11: a global index tells the partition of each entry.
pub fn global_indexes_know_the_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let add = entry().prop_map(|(partition, key, value)| global_add(partition, key, value));
    let step = prop_oneof![3 => add, 2 => (0..3_u8).prop_map(global_query)];
    let verdict = property.cases(48).forall(vec(step, 1..16), matches_reference);
    verdict.and_then(|| property.every(large_indexes(global_add, global_query), matches_reference))
}

/// R11, R13: an entry that is taken out is found no more, and all others are; both indexes agree.
pub fn entries_can_be_taken_out(property: &mut PropertyRunner<Script>) -> Verdict {
    // Few entries, so that what is taken out is often there.
    let few = || (0..2_u8, 0..2_u8, 0..2_u8);
    let both = |step: fn(u8, u8, u8) -> Step, other: fn(u8, u8, u8) -> Step| {
        few().prop_map(move |(partition, key, value)| vec![step(partition, key, value), other(partition, key, value)])
    };
    let look = (0..2_u8).prop_map(|key| vec![local_query(key), global_query(key)]);
    let steps = prop_oneof![4 => both(local_add, global_add), 3 => both(local_remove, global_remove), 2 => look];
    let script = vec(steps, 2..16).prop_map(|steps| steps.concat());
    property.cases(64).forall(script, matches_reference)
}
