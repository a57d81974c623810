//! Checks of the counter: counts, equality and merging.

use ex28_protocol::{Script, Slot, Step, steps::*};
use judge::generators::boundary_values;
use judge::{BURST, PropertyRunner, Verdict, matches_reference, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};

/// The number of counters in a generated script.
const COUNTERS: Slot = 3;

// The counters of fixed scripts.
const FIRST: Slot = 0;
const SECOND: Slot = 1;

/// More increments than 16 bits count.
const PAST_16_BITS: u32 = 65_537;

/// So few nodes that counters often share a node.
const SMALL_IDS: &[u64] = &[0, 1, 2, 3];
/// IDs with gaps between them.
const SCATTERED_IDS: &[u64] = &[0, 1, 2, 7, 64, 256, 1000];
/// IDs that are equal in their low bits or as an `f64`.
const LARGE_IDS: &[u64] = &[0, 1 << 32, 1 << 63, u64::MAX - 1, u64::MAX];

/// Checks random increments of `nodes`, merges and clones of three counters, observed with `value`.
fn check_histories(property: &mut PropertyRunner<Script>, nodes: &'static [u64]) -> Verdict {
    let slot = || 0..COUNTERS;
    let step = prop_oneof![
        5 => (slot(), select(nodes)).prop_map(|(counter, node)| increment(counter, node)),
        3 => (slot(), slot()).prop_map(|(counter, other)| merge(counter, other)),
        1 => (slot(), slot()).prop_map(|(from, to)| copy(from, to)),
        2 => slot().prop_map(value),
    ];
    let longest = 5 * nodes.len();
    let final_queries: Vec<Step> = slot().map(value).collect();

    property.forall(with_suffix(vec(step, 4..longest), &final_queries), matches_reference)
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
    ];

    let mut script = Vec::new();
    for change in changes {
        script.extend([change, equal(FIRST, SECOND), equal(SECOND, FIRST)]);
    }
    script
}

/// R2: two counters are equal exactly if they have the same count for every node.
pub fn counter_equality_compares_every_node_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let totals_or_orders_are_compared = boundary_values(1..=u64::MAX).into_iter().map(compare_after_each_change);

    let round = (FIRST..=SECOND, 0..2_u64).prop_map(|(counter, node)| [increment(counter, node), equal(FIRST, SECOND)]);
    let scripts = vec(round, 1..12).prop_map(|rounds| rounds.concat());

    property
        .cases(64)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(totals_or_orders_are_compared, matches_reference))
}

/// R2: without merges, `value` is the number of calls to `increment`.
pub fn value_counts_each_increment(property: &mut PropertyRunner<Script>) -> Verdict {
    let round =
        (0..COUNTERS, select(SCATTERED_IDS)).prop_map(|(counter, node)| [increment(counter, node), value(counter)]);
    let scripts = vec(round, 1..24).prop_map(|rounds| rounds.concat());
    let count_is_truncated = vec![increment_many(FIRST, 1, PAST_16_BITS), value(FIRST)];

    let verdict = property.cases(32).forall(scripts, matches_reference);
    verdict.and_then(|| property.every([count_is_truncated], matches_reference))
}

/// R3: `value` counts each `increment` once, and `merge` keeps the larger count of each node.
pub fn merging_keeps_the_larger_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    let counts_are_truncated = vec![
        increment_many(FIRST, 2, 300),
        increment_many(SECOND, 1, PAST_16_BITS),
        merge(FIRST, SECOND),
        value(FIRST),
    ];
    let large_state_is_truncated = [
        increment_many(SECOND, BURST.into(), 1),
        merge(FIRST, SECOND),
        value(FIRST),
    ];

    check_histories(property.cases(128), SMALL_IDS)
        .and_then(|| check_histories(property.cases(96), SCATTERED_IDS))
        .and_then(|| property.every([counts_are_truncated], matches_reference))
        .and_then(|| property.burst(&large_state_is_truncated, matches_reference))
}

/// R3: `merge` keeps a count for each node, even if the node's ID needs 64 bits.
pub fn merge_keeps_large_node_ids_apart(property: &mut PropertyRunner<Script>) -> Verdict {
    // The two counters share no node, so a wrong rule for shared nodes fails only its own check.
    let mut scripts = Vec::new();
    for &own_node in LARGE_IDS {
        for &other_node in LARGE_IDS.iter().filter(|&&node| node != own_node) {
            scripts.push(vec![
                increment(FIRST, own_node),
                increment(SECOND, other_node),
                merge(FIRST, SECOND),
                value(FIRST),
            ]);
        }
    }
    property.every(scripts, matches_reference)
}
