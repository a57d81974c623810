//! Fixed scripts for inputs that random scripts lack: uneven weights, many nodes, long histories,
//! and all similar IDs at once. Each script runs the caller's queries between membership changes.

use ex01_protocol::{HEAVY, NodeNumber, SIMILAR, Step, steps::*};

use crate::judge::model::without_undersized_queries;
use crate::judge::{RING, ring};

/// More nodes, or rounds of changes, than a `u8` counts.
const PAST_U8: u16 = 260;

/// One virtual node per unit of weight, which keeps large rings cheap.
const ONE_POINT: u16 = 1;

/// Returns all scenarios, each named after the mistake that it catches. Small rings come first.
pub fn all(replication: u8, queries: &[Step]) -> Vec<Vec<Step>> {
    let walk_or_removal_is_bounded = uneven_weights(replication, queries);
    let node_index_wraps = membership_phases(ONE_POINT, replication, &Vec::from_iter(0..PAST_U8), queries);
    let change_counter_wraps = many_rejoins(replication, queries);

    let mut scripts = small(replication, queries);
    scripts.extend([walk_or_removal_is_bounded, node_index_wraps, change_counter_wraps]);
    scripts
}

/// Like [`all`], but queries no undersized ring.
pub fn ordinary(replication: u8, queries: &[Step]) -> Vec<Vec<Step>> {
    let scripts = all(replication, queries);
    scripts.into_iter().map(without_undersized_queries).collect()
}

/// Returns the scenarios with small rings, which are also emptied and used again.
pub fn small(replication: u8, queries: &[Step]) -> Vec<Vec<Step>> {
    let ids_match_by_prefix = empty_and_refill(replication, &[0, 1, 10, 11], queries);
    let ids_are_normalised = empty_and_refill(replication, &Vec::from_iter(SIMILAR), queries);
    vec![ids_match_by_prefix, ids_are_normalised]
}

/// Returns the scenario in which one of four nodes has nearly all points.
pub fn uneven_weights(replication: u8, queries: &[Step]) -> Vec<Step> {
    membership_phases(ONE_POINT, replication, &[0, 3, 6, HEAVY], queries)
}

/// Returns [`membership_phases`], after which all `nodes` leave and two join again. `queries` run
/// after each of these changes.
fn empty_and_refill(replication: u8, nodes: &[NodeNumber], queries: &[Step]) -> Vec<Step> {
    const VIRTUAL_NODES: u16 = 3;

    let mut script = membership_phases(VIRTUAL_NODES, replication, nodes, queries);
    for &number in nodes {
        script.push(remove_node(RING, number));
        script.extend_from_slice(queries);
    }
    for number in [nodes[1], nodes[0]] {
        script.push(add_node(RING, number));
        script.extend_from_slice(queries);
    }
    script
}

/// Returns a script that builds a ring of `nodes`, makes each kind of membership change, and runs
/// `queries` after each phase.
fn membership_phases(virtual_nodes: u16, replication: u8, nodes: &[NodeNumber], queries: &[Step]) -> Vec<Step> {
    let first = nodes[0];
    let second = nodes[1];
    let last = nodes[nodes.len() - 1];

    let build = ring(RING, virtual_nodes, replication, nodes);
    let leave = vec![remove_node(RING, first)];
    let swap_at_same_member_count = vec![remove_node(RING, last), add_node(RING, first)];
    let change_nothing = vec![remove_node(RING, last), add_node(RING, second)];
    let rejoin = vec![add_node(RING, last)];

    let mut script = Vec::new();
    for phase in [build, leave, swap_at_same_member_count, change_nothing, rejoin] {
        script.extend(phase);
        script.extend_from_slice(queries);
    }
    script
}

/// Returns a script that runs `queries` before and after the members leave and rejoin many times.
fn many_rejoins(replication: u8, queries: &[Step]) -> Vec<Step> {
    const MEMBERS: [NodeNumber; 3] = [0, 1, 2];

    let mut script = ring(RING, ONE_POINT, replication, &MEMBERS);
    script.extend_from_slice(queries);

    for number in MEMBERS.into_iter().cycle().take(PAST_U8.into()) {
        script.extend([remove_node(RING, number), add_node(RING, number)]);
    }
    script.extend_from_slice(queries);
    script
}

/// Returns a script that runs `queries` while a ring grows to more than 10,000 points, after the
/// ring has lost all but its newest nodes, and on a new ring of those nodes.
pub fn growth(replication: u8, queries: &[Step]) -> Vec<Step> {
    const VIRTUAL_NODES: u16 = 5;
    const MANY_NODES: NodeNumber = 1100;
    const JOINS_BETWEEN_QUERIES: usize = 100;
    const REMAINING_NODES: usize = 3;

    let nodes = Vec::from_iter((0..MANY_NODES).filter(|number| !SIMILAR.contains(number)));
    let (oldest, newest) = nodes.split_at(nodes.len() - REMAINING_NODES);

    let mut script = ring(RING, VIRTUAL_NODES, replication, &[]);
    for joining in oldest.chunks(JOINS_BETWEEN_QUERIES).chain([newest]) {
        script.extend(joining.iter().map(|&number| add_node(RING, number)));
        script.extend_from_slice(queries);
    }

    script.extend(oldest.iter().map(|&number| remove_node(RING, number)));
    script.extend_from_slice(queries);

    script.extend(ring(RING, VIRTUAL_NODES, replication, newest));
    script.extend_from_slice(queries);
    script
}

/// Returns `query` for evenly spaced positions, including both ends of the hash space.
pub fn around_the_ring(query: impl Fn(u64) -> Step) -> Vec<Step> {
    const ARCS: u64 = 15;

    (0..=ARCS).map(|arc| query(u64::MAX / ARCS * arc)).collect()
}
