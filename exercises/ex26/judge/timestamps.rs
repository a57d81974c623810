//! Checks of the order of Lamport timestamps.

use std::collections::BTreeMap;

use ex26_protocol::{Order, Response, Script, Stamp, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::extremes::{NODES, boundary_times, nodes, times};

fn stamp(time: u64, node_id: u32) -> Stamp {
    Stamp { time, node_id }
}

/// Generates timestamps from `times` and `nodes`.
fn stamps(times: impl Strategy<Value = u64>, nodes: impl Strategy<Value = u32>) -> impl Strategy<Value = Stamp> {
    (times, nodes).prop_map(|(time, node_id)| stamp(time, node_id))
}

/// R8: if timestamps are ordered, a smaller time comes first, and timestamps of different nodes are
/// never equal.
pub fn timestamp_order_respects_causality(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = Vec::new();
    for time in boundary_times() {
        let time_is_rounded = order_both_ways(stamp(time, 2), stamp(time + 1, 1));
        let time_wraps = order_both_ways(stamp(0, 1), stamp(time + 1, u32::MAX));
        fixed.push([time_is_rounded, time_wraps].concat());
    }
    for node in NODES {
        let node_ids_collide = NODES.map(|other| order_both_ways(stamp(1, node), stamp(1, other)));
        fixed.push(node_ids_collide.concat());
    }

    let pairs = (stamps(times(), nodes()), stamps(times(), nodes()));
    let generated = pairs.prop_map(|(first, second)| order_both_ways(first, second));

    property
        .every(fixed, is_total_and_follows_time)
        .and_then(|| property.cases(32).forall(generated, is_total_and_follows_time))
}

/// Returns steps that order two timestamps with `cmp` and `partial_cmp`, either timestamp first.
fn order_both_ways(first: Stamp, second: Stamp) -> Vec<Step> {
    vec![
        order_stamps(first, second),
        order_stamps(second, first),
        partially_order_stamps(first, second),
        partially_order_stamps(second, first),
    ]
}

/// The property that `cmp` and `partial_cmp` put a smaller time first, and that each of the two
/// breaks ties in some way.
fn is_total_and_follows_time(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut earlier_answers = BTreeMap::new();

    for (at, step, response) in case.steps() {
        let (Step::order_stamps { first, second } | Step::partially_order_stamps { first, second }) = step else {
            continue;
        };
        let (Response::order_stamps(Some(order)) | Response::partially_order_stamps(Some(order))) = response else {
            continue;
        };
        let is_partial = matches!(step, Step::partially_order_stamps { .. });

        if first.time != second.time {
            let by_time = Order::from(first.time.cmp(&second.time));
            ensure!(*order == by_time, Violation::wrong_value(at, by_time, order));
        } else if first != second {
            let breaks_the_tie = matches!(order, Order::Less | Order::Greater);
            let same_when_swapped = earlier_answers.get(&(is_partial, second, first)) == Some(&order);

            let expected = "one of the two timestamps comes first, whichever is the argument";
            ensure!(
                breaks_the_tie && !same_when_swapped,
                Violation::new(at, expected, format!("{order:?}"))
            );
        }
        earlier_answers.insert((is_partial, first, second), order);
    }
    Ok(())
}

/// Returns steps that compare two timestamps with `cmp` and `==`, and sort them.
fn compare_and_sort(first: Stamp, second: Stamp) -> Vec<Step> {
    vec![
        compare_stamps(first, second),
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

/// R8, R12: timestamps are ordered by time first.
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

/// R8, R12: timestamps with equal times are ordered by node ID.
pub fn timestamp_ties_are_broken_by_node_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut node_ids_collide = Vec::new();
    for node in NODES {
        let comparisons = NODES.map(|other| compare_and_sort(stamp(1, node), stamp(1, other)));
        node_ids_collide.push(comparisons.concat());
    }

    let lists_with_ties = vec(stamps(0..3_u64, 0..5_u32), 2..12);
    check_exact_order(property, lists_with_ties, node_ids_collide)
}
