//! The checks of rebalancing, and their scripts.
//!
//! In a step, `current` lists the node of each partition, and `nodes` the nodes that remain.

use ex23_protocol::PlanStrategy::{MinimumMovement, ProportionalCapacity, Random};
use ex23_protocol::{EVERYDAY_NODES, Response, Script, Step, UNUSUAL_NODES, steps::*};
use judge::generators::RELATED_IDS;
use judge::{BURST, Case, Progress, PropertyRunner, Verdict};
use proptest::sample::subsequence;
use proptest::{collection::vec, prelude::*};

use crate::judge::plan_model::{
    balances_the_nodes, has_the_fewest_moves, has_valid_moves, leaves_removed_nodes, shares_are_proportional,
    uses_all_nodes,
};
use crate::judge::{Holds, PAST_A_BATCH, WRAPS_U8, ZERO_IN_U16, each_alone};

/// The most nodes that suit a design which counts all partitions again for each node and each move.
const FEW_NODES: u32 = 65;

/// Returns the nodes from 0 up to `count`, which is excluded.
fn first_nodes(count: u32) -> Vec<u32> {
    (0..count).collect()
}

/// Returns a placement with a number of `partitions`, all on `node`.
fn all_on(node: u32, partitions: u32) -> Vec<u32> {
    vec![node; partitions as usize]
}

/// Generates `MinimumMovement` plans that remove no node. Some nodes may be empty.
fn plans_without_removals() -> impl Strategy<Value = Vec<Step>> {
    let arguments = (1..=5_u32, 0..3_u32).prop_flat_map(|(used_nodes, new_nodes)| {
        let nodes = Just(first_nodes(used_nodes + new_nodes)).prop_shuffle();
        (vec(0..used_nodes, 1..18), nodes)
    });
    arguments.prop_map(|(current, nodes)| vec![plan(MinimumMovement, current, nodes)])
}

/// R8: a `MinimumMovement` plan gives partitions to a new node, and moves each from where it is to
/// one of `nodes`.
pub fn plan_moves_partitions_from_their_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let name_is_changed = EVERYDAY_NODES.map(|node| plan(MinimumMovement, all_on(node, 9), EVERYDAY_NODES.to_vec()));
    let many_partitions = |count| vec![plan(MinimumMovement, all_on(0, count), first_nodes(12))];
    let many_nodes = |count| vec![plan(MinimumMovement, all_on(count - 1, 2 * count), first_nodes(count))];

    let verdict = property
        .cases(160)
        .forall(plans_without_removals(), has_valid_moves)
        .and_then(|| property.corners(|property| property.every(each_alone(name_is_changed), has_valid_moves)))
        .and_then(|| property.burst(WRAPS_U8, PAST_A_BATCH, many_partitions, has_valid_moves))
        .and_then(|| property.burst(FEW_NODES, WRAPS_U8, many_nodes, has_valid_moves));
    require_moves(property, verdict)
}

/// R8: `plan_rebalance` leaves no node overloaded while another is underloaded.
pub fn minimum_movement_plan_balances_the_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(96).forall(plans_without_removals(), balances_the_nodes)
}

/// R8: a `MinimumMovement` plan has no more moves than an even placement needs.
pub fn minimum_movement_plan_has_the_fewest_moves(property: &mut PropertyRunner<Script>) -> Verdict {
    let extra_partition_moves =
        [0, 1].map(|fuller_node| plan(MinimumMovement, vec![0, 1, fuller_node], first_nodes(2)));

    let verdict = property
        .cases(96)
        .forall(plans_without_removals(), has_the_fewest_moves)
        .and_then(|| property.every(each_alone(extra_partition_moves), has_the_fewest_moves));
    require_moves(property, verdict)
}

/// R8: a `MinimumMovement` plan that removes nodes is balanced too, and has no needless move.
pub fn plan_with_removed_nodes_is_balanced_and_short(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = changes_of_nodes().prop_map(|(current, nodes)| vec![plan(MinimumMovement, current, nodes)]);

    property.cases(128).forall(scripts, |case: &Case<'_, Script>| {
        balances_the_nodes(case)?;
        has_the_fewest_moves(case)
    })
}

/// R8: without nodes or without partitions, a `MinimumMovement` plan has no moves.
pub fn plan_without_nodes_or_partitions_is_empty(property: &mut PropertyRunner<Script>) -> Verdict {
    let without_nodes = plan(MinimumMovement, vec![0, 1], Vec::new());
    let without_partitions = plan(MinimumMovement, Vec::new(), first_nodes(2));

    let verdict = property.every(each_alone([without_nodes, without_partitions]), has_the_fewest_moves);
    require_moves(property, verdict)
}

/// Fails a passing `verdict` unless a new node gets a partition. An empty plan is always short.
fn require_moves(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let node_joins = [plan(MinimumMovement, all_on(0, 8), first_nodes(2))];
    let has_moves =
        |response: &Response| matches!(response, Response::plan(moves) if moves.iter().any(|it| it.from != it.to));
    property.require_progress(
        verdict,
        Progress::new(&node_joins, "a new node gets no partition", has_moves),
    )
}

/// Generates a placement on the nodes 0 to 3, and target nodes among 0 to 4 in any order.
fn changes_of_nodes() -> impl Strategy<Value = (Vec<u32>, Vec<u32>)> {
    let current = vec(0..4_u32, 1..16);
    let nodes = subsequence(first_nodes(5), 1..5).prop_shuffle();
    (current, nodes)
}

/// R8: a `MinimumMovement` plan moves partitions from where they are, and leaves each on one of
/// `nodes`.
pub fn plan_moves_all_partitions_off_removed_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = changes_of_nodes().prop_map(|(current, nodes)| vec![plan(MinimumMovement, current, nodes)]);
    property.cases(160).forall(generated, leaves_removed_nodes)
}

/// Checks `holds` on `MinimumMovement` plans with similar names, many partitions and many nodes.
fn check_corners(property: &mut PropertyRunner<Script>, holds: Holds) -> Verdict {
    let mut similar_pairs = Vec::from(RELATED_IDS.map(|(first, second)| (u32::from(first), u32::from(second))));
    for number in UNUSUAL_NODES {
        similar_pairs.extend([(1, number), (number, 1), (number, number - 1)]);
    }

    let mut names_are_confused = Vec::new();
    for (node, similar) in similar_pairs {
        names_are_confused.push(plan(MinimumMovement, vec![node, similar], vec![similar, 0]));
        names_are_confused.push(plan(MinimumMovement, all_on(node, 4), vec![node, similar]));
    }

    let many_partitions = |count: u32| {
        let on_three_nodes = Vec::from_iter((0..count).map(|index| index % 3));
        vec![
            plan(MinimumMovement, all_on(0, count), first_nodes(12)),
            plan(MinimumMovement, on_three_nodes.clone(), first_nodes(3)),
            plan(MinimumMovement, on_three_nodes, vec![3, 2, 1]),
        ]
    };

    let many_nodes = |count: u32| {
        // The last nodes have one more partition than the others.
        let uneven = Vec::from_iter((0..count).chain(count / 2..count));
        vec![
            plan(MinimumMovement, all_on(count - 1, 2 * count), first_nodes(count)),
            plan(MinimumMovement, all_on(count, 3), first_nodes(count)),
            plan(MinimumMovement, uneven.clone(), first_nodes(count)),
            plan(MinimumMovement, uneven.clone(), first_nodes(count - 1)),
            plan(MinimumMovement, uneven, first_nodes(2)),
        ]
    };

    property
        .corners(|property| property.every(each_alone(names_are_confused), holds))
        .and_then(|| property.burst(WRAPS_U8, PAST_A_BATCH, many_partitions, holds))
        .and_then(|| property.burst(FEW_NODES, WRAPS_U8, many_nodes, holds))
}

/// R8, R9: plans follow their rules with any names of nodes, with many partitions, and with many
/// nodes or none.
pub fn plans_handle_unusual_nodes_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    /// With this many partitions for each node, a fair draw leaves one of 257 nodes empty with a
    /// probability below 1e-8.
    const PARTITIONS_PER_NODE: u32 = 25;

    let is_right: Holds = |case| {
        leaves_removed_nodes(case)?;
        balances_the_nodes(case)?;
        has_the_fewest_moves(case)
    };

    let long_plan_is_cut = |partitions| vec![plan(MinimumMovement, all_on(2, partitions), first_nodes(2))];

    let mut draw_is_invalid = each_alone([
        plan(Random, vec![0, 1], Vec::new()),
        plan(Random, Vec::new(), first_nodes(2)),
        plan(Random, vec![2], first_nodes(2)),
    ]);
    for node in UNUSUAL_NODES {
        draw_is_invalid.extend(each_alone([
            plan(Random, vec![1, node, node - 1], vec![node]),
            plan(Random, vec![node], vec![1]),
        ]));
    }
    let draw_is_narrowed = |count: u32| {
        vec![plan(
            Random,
            all_on(count, PARTITIONS_PER_NODE * count),
            first_nodes(count),
        )]
    };

    check_corners(property, is_right)
        .and_then(|| property.burst(PAST_A_BATCH, BURST.into(), long_plan_is_cut, leaves_removed_nodes))
        .and_then(|| property.corners(|property| property.every(draw_is_invalid, leaves_removed_nodes)))
        .and_then(|| property.burst(FEW_NODES, WRAPS_U8, draw_is_narrowed, uses_all_nodes))
}

/// R14: each node gets a share proportional to its capacity (1 by default), rounded up or down.
pub fn plan_assigns_partitions_in_proportion_to_capacity(property: &mut PropertyRunner<Script>) -> Verdict {
    let current = || vec(0..4_u32, 0..24);
    let nodes = subsequence(vec![0, 1, 2, 3, 4, 10, UNUSUAL_NODES.start], 0..7).prop_shuffle();
    let with_capacities = (vec(1..9_u32, 0..6), current(), nodes)
        .prop_map(|(capacities, current, nodes)| plan_by_capacity(capacities, current, nodes));
    let without_capacities =
        (current(), 1..5_u32).prop_map(|(current, count)| plan(ProportionalCapacity, current, first_nodes(count)));
    let generated = prop_oneof![4 => with_capacities, 1 => without_capacities].prop_map(|step| vec![step]);

    let remainder_goes_to_the_first_node = share_out(2, &[2, 1, 1]);
    let remainder_goes_to_the_last_node = share_out(2, &[1, 1, 2]);
    let every_node_gets_a_partition = share_out(6, &[1, 1, 1, 1, 20]);
    let capacity_is_truncated = share_out(9, &[1, ZERO_IN_U16, 2 * ZERO_IN_U16]);
    let shares_are_whole_percents = share_out(PAST_A_BATCH, &[1, 333, 666]);
    let fixed = each_alone([
        remainder_goes_to_the_first_node,
        remainder_goes_to_the_last_node,
        every_node_gets_a_partition,
        capacity_is_truncated,
        shares_are_whole_percents,
    ]);

    property
        .cases(96)
        .forall(generated, shares_are_proportional)
        .and_then(|| property.every(fixed, shares_are_proportional))
}

/// Returns a plan that shares a number of `partitions`, all on node 0, among nodes with these
/// `capacities`.
fn share_out(partitions: u32, capacities: &[u32]) -> Step {
    let nodes = first_nodes(capacities.len() as u32);
    plan_by_capacity(capacities.to_vec(), all_on(0, partitions), nodes)
}

/// R9: a `Random` plan spreads the many partitions of a removed node over all the given nodes.
pub fn random_plans_use_all_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    const REMOVED: u32 = 9;
    /// With five nodes, a fair draw leaves a node empty with a probability below 1e-28.
    const PARTITIONS: u32 = 300;

    let steps = [1, 2, 3, 5].map(|count| plan(Random, all_on(REMOVED, PARTITIONS), first_nodes(count)));
    property.every(each_alone(steps), uses_all_nodes)
}
