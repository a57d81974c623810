//! Checks of the counter: counts, equality and merging.

use ex28_protocol::{NODES, Response, Script, Slot, Step, steps::*};
use judge::generators::boundary_values;
use judge::replicas::{self, Replicas};
use judge::{BURST, Case, Progress, PropertyRunner, Verdict, Violation, matches_reference, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};

/// The number of counters in a generated script.
const COUNTERS: Slot = 3;

// The counters of fixed scripts.
const FIRST: Slot = 0;
const SECOND: Slot = 1;
const THIRD: Slot = 2;

/// More increments than 16 bits count.
const PAST_16_BITS: u32 = 65_537;

/// A number of nodes that exceeds common batch sizes.
const MANY_NODES: u64 = 1025;

/// The nodes whose counts the step `counts` reads.
const SMALL_IDS: &[u64] = &[0, 1, 2, 3];
/// IDs with gaps between them. Several are equal in their low bits or as an `f64`.
const SCATTERED_IDS: &[u64] = &[0, 1, 2, 7, 64, 256, 1 << 32, 1 << 63, u64::MAX - 1, u64::MAX];

/// Makes a step that merges the second counter into the first.
type MergeStep = fn(Slot, Slot) -> Step;
/// Makes a step that observes a counter.
type Query = fn(Slot) -> Step;

/// Checks random increments of `nodes`, merges and clones of three counters, observed with `query`.
fn check_histories(
    property: &mut PropertyRunner<Script>,
    nodes: &'static [u64],
    merge: MergeStep,
    query: Query,
) -> Verdict {
    let slot = || 0..COUNTERS;
    let step = prop_oneof![
        5 => (slot(), select(nodes)).prop_map(|(counter, node)| increment(counter, node)),
        3 => (slot(), slot()).prop_map(move |(counter, other)| merge(counter, other)),
        1 => (slot(), slot()).prop_map(|(from, to)| copy(from, to)),
        2 => slot().prop_map(query),
    ];
    let longest = 5 * nodes.len();
    let final_queries: Vec<Step> = slot().map(query).collect();

    property.forall(
        with_suffix(vec(step, 4..longest), &final_queries),
        counts_like_the_reference,
    )
}

/// Like `matches_reference`, and reports a wrong value after a merge through the trait under R3.
fn counts_like_the_reference(case: &Case<'_, Script>) -> Result<(), Violation> {
    let uses_trait = case
        .steps()
        .any(|(_, step, _)| matches!(step, Step::merge_by_trait { .. }));
    match matches_reference(case) {
        Err(violation) if uses_trait => Err(violation.rule("R3: a merge keeps the greater count of each node.")),
        result => result,
    }
}

/// R2: a counter counts the increments of each node, and its value is their sum.
pub fn counter_sums_the_increments_of_each_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let round = (0..NODES).prop_map(|node| [increment(FIRST, node), value(FIRST), counts(FIRST)]);
    let scripts = vec(round, 1..12).prop_map(|rounds| rounds.concat());

    let ids = boundary_values(0..=u64::MAX);
    let mut extreme_ids_are_confused = Vec::new();
    for &node in ids.iter().chain(ids.iter().rev()) {
        extreme_ids_are_confused.extend([count(FIRST, node), increment(FIRST, node), value(FIRST)]);
    }
    let count_overflows = vec![increment_many(FIRST, 1, PAST_16_BITS), value(FIRST), counts(FIRST)];
    let nodes_are_limited = vec![
        increment_many(FIRST, MANY_NODES, 1),
        value(FIRST),
        count(FIRST, MANY_NODES - 1),
    ];
    let fixed = [extreme_ids_are_confused, count_overflows, nodes_are_limited];

    property
        .cases(16)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(fixed, matches_reference))
}

/// Returns a script that compares two counters after each change. The counters have equal totals
/// with different counts of the nodes 0 and `node`, and equal counts that arose in different
/// orders.
fn compare_after_each_change(node: u64) -> Vec<Step> {
    let changes = [
        increment(FIRST, 0),
        increment(SECOND, node),
        increment(FIRST, node),
        increment(SECOND, 0),
        increment(FIRST, 0),
        increment(SECOND, node),
        merge(FIRST, SECOND),
        merge(SECOND, FIRST),
    ];

    let mut script = Vec::new();
    for change in changes {
        script.extend([change, equal(FIRST, SECOND), equal(SECOND, FIRST)]);
    }
    script
}

/// R2: two counters are equal exactly if they have the same count for every node.
pub fn counter_equality_compares_every_node_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let compare_with_next = |counter| equal(counter, (counter + 1) % COUNTERS);
    let totals_or_orders_are_compared = boundary_values(1..=u64::MAX).into_iter().map(compare_after_each_change);

    check_histories(property.cases(64), SMALL_IDS, merge, compare_with_next)
        .and_then(|| property.every(totals_or_orders_are_compared, matches_reference))
}

/// The state of a counter in which each of the first `nodes` nodes has the same `count`.
#[derive(Clone, Copy)]
struct State {
    nodes: u64,
    count: u32,
}

/// Returns a script that creates two counters with these states, and merges in both directions.
fn merge_both_ways(first: State, second: State, merge: MergeStep, query: Query) -> Vec<Step> {
    vec![
        increment_many(FIRST, first.nodes, first.count),
        increment_many(SECOND, second.nodes, second.count),
        merge(FIRST, SECOND),
        query(FIRST),
        increment(FIRST, 0),
        merge(SECOND, FIRST),
        query(SECOND),
    ]
}

/// Returns merges of equal states, of states with equal totals, and into an empty state.
fn small_merges(merge: MergeStep, query: Query) -> Vec<Vec<Step>> {
    let empty = State { nodes: 0, count: 0 };
    let single = State { nodes: 1, count: 1 };
    let tall = State { nodes: 1, count: 2 };
    let wide = State { nodes: 2, count: 1 };
    let wider = State { nodes: 3, count: 1 };

    vec![
        merge_both_ways(single, single, merge, query),
        merge_both_ways(tall, wide, merge, query),
        merge_both_ways(wide, tall, merge, query),
        merge_both_ways(empty, wider, merge, query),
    ]
}

/// Returns merges of states with many nodes and with large counts, observed with `value`.
fn large_merges(merge: MergeStep) -> Vec<Vec<Step>> {
    let some_nodes = State { nodes: 17, count: 2 };
    let many_nodes = State {
        nodes: MANY_NODES,
        count: 1,
    };
    let nodes_are_limited = merge_both_ways(some_nodes, many_nodes, merge, value);

    let past_8_bits = State { nodes: 2, count: 300 };
    let past_16_bits = State {
        nodes: 1,
        count: PAST_16_BITS,
    };
    let counts_are_truncated = merge_both_ways(past_8_bits, past_16_bits, merge, value);

    vec![nodes_are_limited, counts_are_truncated]
}

/// Returns a script that merges increments of `node`, of its predecessor and of the node 0. If two
/// of these nodes share a count, a merge loses an increment.
fn merge_neighbours(node: u64) -> Vec<Step> {
    vec![
        increment(FIRST, node),
        increment(SECOND, node - 1),
        merge(FIRST, SECOND),
        value(FIRST),
        increment(THIRD, 0),
        merge(FIRST, THIRD),
        value(FIRST),
    ]
}

/// R3: `merge` keeps the larger count of each node, so the value counts each increment once.
pub fn merging_keeps_the_larger_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    let nodes_share_a_count = boundary_values(1..=u64::MAX).into_iter().map(merge_neighbours);
    let fixed = large_merges(merge).into_iter().chain(nodes_share_a_count);
    let large_state_is_truncated = [
        increment_many(SECOND, BURST.into(), 1),
        merge(FIRST, SECOND),
        value(FIRST),
    ];

    check_histories(property.cases(64), SMALL_IDS, merge, value)
        .and_then(|| check_histories(property.cases(16), SCATTERED_IDS, merge, value))
        .and_then(|| property.every(fixed, matches_reference))
        .and_then(|| property.burst(&large_state_is_truncated, matches_reference))
}

/// R3: after a merge, `count` returns the larger count of each node.
pub fn count_reflects_merges(property: &mut PropertyRunner<Script>) -> Verdict {
    check_histories(property.cases(64), SMALL_IDS, merge, counts)
        .and_then(|| property.every(small_merges(merge, counts), matches_reference))
}

/// R3, R4: `Mergeable::merge` on counters keeps the larger count of each node.
pub fn mergeable_trait_merges_counters(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [small_merges(merge_by_trait, value), large_merges(merge_by_trait)].concat();

    check_histories(property.cases(24), SMALL_IDS, merge_by_trait, value)
        .and_then(|| property.every(fixed, counts_like_the_reference))
}

/// R3: merging is commutative, associative and idempotent, and an old state changes nothing.
pub fn merge_is_commutative_associative_and_idempotent(property: &mut PropertyRunner<Script>) -> Verdict {
    let replicas = Replicas {
        copy,
        merge,
        look: |counter| vec![value(counter)],
    };
    let growth_step = (0..COUNTERS, 0..NODES).prop_map(|(counter, node)| increment(counter, node));
    let verdict = replicas::laws(property.cases(16), &replicas, vec(growth_step, 1..12));

    let script = [increment(FIRST, 1), increment(FIRST, 1), value(FIRST)];
    let counts_both = |response: &Response| matches!(response, Response::value(2..));
    let progress = Progress::new(&script, "the value is below 2 after two increments", counts_both);
    property.require_progress(verdict, progress)
}
