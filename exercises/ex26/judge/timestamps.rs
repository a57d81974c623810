//! Checks of the order of Lamport timestamps.

use ex26_protocol::{Script, Stamp, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::extremes::{boundary_nodes, boundary_times};

fn stamp(time: u64, node_id: u32) -> Stamp {
    Stamp { time, node_id }
}

/// Generates timestamps from `times` and `nodes`.
fn stamps(times: impl Strategy<Value = u64>, nodes: impl Strategy<Value = u32>) -> impl Strategy<Value = Stamp> {
    (times, nodes).prop_map(|(time, node_id)| stamp(time, node_id))
}

/// Returns steps that compare two timestamps with `cmp`, `<` and `==`, and sort them.
fn compare_and_sort(first: Stamp, second: Stamp) -> Vec<Step> {
    vec![
        compare_stamps(first, second),
        stamp_is_less(first, second),
        stamps_are_equal(first, second),
        sorted(vec![first, second]),
    ]
}

/// Checks that the generated `lists` are sorted, and the `fixed` scripts answered, in the order of
/// time and then node ID.
fn check_exact_order(
    property: &mut PropertyRunner<Script>,
    lists: impl Strategy<Value = Vec<Stamp>>,
    fixed: Vec<Vec<Step>>,
) -> Verdict {
    let generated = lists.prop_map(|list| vec![sorted(list)]);
    property
        .cases(64)
        .forall(generated, matches_reference)
        .and_then(|| property.every(fixed, matches_reference))
}

/// R12: timestamps are ordered by time first.
pub fn timestamps_are_ordered_by_time_first(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = Vec::new();
    for time in boundary_times() {
        let node_outweighs_time = compare_and_sort(stamp(time, u32::MAX), stamp(time + 1, 0));
        let time_wraps = compare_and_sort(stamp(time + 1, 1), stamp(0, 1));
        fixed.push([node_outweighs_time, time_wraps].concat());
    }

    let lists = vec(stamps(any::<u64>(), any::<u32>()), 0..12);
    check_exact_order(property, lists, fixed)
}

/// R12: timestamps are ordered by `time`, and by `node_id` if the times are equal.
pub fn timestamp_ties_are_broken_by_node_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut node_ids_collide = Vec::new();
    for node in boundary_nodes() {
        let others = [0, 2, node, node.wrapping_add(1), u32::MAX];
        let comparisons = others.map(|other| compare_and_sort(stamp(1, node), stamp(1, other)));
        node_ids_collide.push(comparisons.concat());
    }

    let lists_with_ties = vec(stamps(0..3_u64, 0..5_u32), 2..12);
    check_exact_order(property, lists_with_ties, node_ids_collide)
}
