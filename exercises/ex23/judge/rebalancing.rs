//! The checks of rebalancing, and their scripts.
//!
//! In a step, `current` lists the node of each partition, and `nodes` the nodes that remain.

use ex23_protocol::PlanStrategy::{MinimumMovement, ProportionalCapacity, Random};
use ex23_protocol::{PlanStrategy, Script, Step, UPPER_CASE_NODE, steps::*};
use judge::generators::long_lengths;
use judge::{BURST, PropertyRunner, Verdict};
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, prelude::*};

use crate::judge::plan_model::{
    balances_the_nodes, has_the_fewest_moves, leaves_removed_nodes, shares_are_proportional, spreads_at_random,
};
use crate::judge::{PAST_A_BATCH, RELATED_NODES, WRAPS_U8, ZERO_IN_U8, ZERO_IN_U16, each_alone};

const STRATEGIES: [PlanStrategy; 3] = [MinimumMovement, ProportionalCapacity, Random];

/// Returns the nodes from 0 up to `count`, which is excluded.
fn first_nodes(count: u32) -> Vec<u32> {
    (0..count).collect()
}

/// Returns a placement with a number of `partitions`, all on `node`.
fn all_on(node: u32, partitions: u32) -> Vec<u32> {
    vec![node; partitions as usize]
}

/// Generates `MinimumMovement` plans in which some nodes may be empty, and others removed.
fn minimum_movement_plans() -> impl Strategy<Value = Vec<Step>> {
    let current = (1..=5_u32).prop_flat_map(|used_nodes| vec(0..used_nodes, 0..18));
    let nodes = (1..=5_u32).prop_map(first_nodes).prop_shuffle();
    (current, nodes).prop_map(|(current, nodes)| vec![plan(MinimumMovement, current, nodes)])
}

/// Returns `MinimumMovement` plans with many partitions or nodes, a slight imbalance, or similar
/// names.
fn unusual_plans() -> Vec<Vec<Step>> {
    let mut steps = Vec::new();
    for partitions in long_lengths(PAST_A_BATCH as usize).chain([1_300]) {
        let on_two_nodes = [1, 1, 10].into_iter().cycle().take(partitions).collect();
        let long_plan_is_cut = plan(MinimumMovement, on_two_nodes, first_nodes(12));
        steps.push(long_plan_is_cut);
    }

    let almost_even = [all_on(0, 151), all_on(1, 149)].concat();
    let slight_imbalance_is_tolerated = plan(MinimumMovement, almost_even, first_nodes(2));
    let node_index_is_a_byte = plan(MinimumMovement, all_on(ZERO_IN_U8, 70), first_nodes(WRAPS_U8));
    let similar_names_are_confused = plan(
        MinimumMovement,
        vec![1, 1, UPPER_CASE_NODE, 10],
        vec![10, UPPER_CASE_NODE, 1],
    );

    steps.extend([
        slight_imbalance_is_tolerated,
        node_index_is_a_byte,
        similar_names_are_confused,
    ]);
    each_alone(steps)
}

/// Returns a plan for two partitions and no nodes.
fn plan_without_nodes(strategy: PlanStrategy) -> Step {
    plan(strategy, vec![0, 1], Vec::new())
}

/// R8: after a `MinimumMovement` plan, any two nodes differ by at most one partition.
pub fn minimum_movement_plan_balances_the_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = unusual_plans();
    fixed.push(vec![plan_without_nodes(MinimumMovement)]);

    property
        .cases(96)
        .forall(minimum_movement_plans(), balances_the_nodes)
        .and_then(|| property.every(fixed, balances_the_nodes))
}

/// R8: a `MinimumMovement` plan has the fewest moves that balance the nodes.
pub fn minimum_movement_plan_has_the_fewest_moves(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(96)
        .forall(minimum_movement_plans(), has_the_fewest_moves)
        .and_then(|| property.every(unusual_plans(), has_the_fewest_moves))
}

/// Generates a placement on the nodes 0 to 3, and target nodes among 0 to 4 in any order.
fn changes_of_nodes() -> impl Strategy<Value = (Vec<u32>, Vec<u32>)> {
    let current = vec(0..4_u32, 1..16);
    let nodes = subsequence(first_nodes(5), 1..5).prop_shuffle();
    (current, nodes)
}

/// R8: with any strategy, a plan moves partitions from where they are, and leaves each on one of
/// `nodes`; if that list is empty, nothing moves.
pub fn plan_moves_all_partitions_off_removed_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    const REMOVED: u32 = 2;

    let strategy = select(vec![MinimumMovement, MinimumMovement, ProportionalCapacity, Random]);
    let generated =
        (strategy, changes_of_nodes()).prop_map(|(strategy, (current, nodes))| vec![plan(strategy, current, nodes)]);

    let similar_node_counts_as_present =
        RELATED_NODES.map(|(removed, similar)| plan(MinimumMovement, vec![removed, similar], vec![similar, 0]));

    let mut may_panic = Vec::from(STRATEGIES.map(plan_without_nodes));
    // The removed node has a capacity or none, and the shares of the other nodes are not whole.
    for capacities in [vec![2, 1, 5], vec![2, 1], vec![1, 20]] {
        let current = vec![REMOVED, REMOVED, 0, 1, REMOVED, REMOVED, REMOVED];
        let remainder_is_stranded = plan_by_capacity(capacities, current, first_nodes(2));
        may_panic.push(remainder_is_stranded);
    }

    let long_plans =
        |partitions| STRATEGIES.map(|strategy| plan(strategy, all_on(REMOVED, partitions), first_nodes(2)));

    property
        .cases(160)
        .forall(generated, leaves_removed_nodes)
        .and_then(|| property.every(each_alone(similar_node_counts_as_present), leaves_removed_nodes))
        .and_then(|| property.every_unless_panic(each_alone(may_panic), leaves_removed_nodes))
        .and_then(|| property.burst(&long_plans(PAST_A_BATCH), leaves_removed_nodes))
        .and_then(|| property.burst(&long_plans(BURST.into()), leaves_removed_nodes))
        .and_then(|| check_removals_with_capacities(property))
}

/// Helper: checks that plans by capacity empty the removed nodes. `with_capacities` is no core
/// operation, so it is judged only if it returns for a node that is missing from its table.
fn check_removals_with_capacities(property: &mut PropertyRunner<Script>) -> Verdict {
    let capacity_of_node_0 = vec![2];
    let probe = plan_by_capacity(capacity_of_node_0, all_on(2, 1), first_nodes(2));
    if !property.returns(&[probe]) {
        return Verdict::Passed;
    }

    let arguments = (vec(1..9_u32, 0..6), changes_of_nodes());
    let scripts =
        arguments.prop_map(|(capacities, (current, nodes))| vec![plan_by_capacity(capacities, current, nodes)]);
    property.cases(48).forall(scripts, leaves_removed_nodes)
}

/// R9, R13: each node gets a share proportional to its capacity (1 by default), rounded up or down.
pub fn plan_assigns_partitions_in_proportion_to_capacity(property: &mut PropertyRunner<Script>) -> Verdict {
    let current = || vec(0..4_u32, 0..24);
    let nodes = subsequence(vec![0, 1, 2, 3, 4, 10, UPPER_CASE_NODE], 0..7).prop_shuffle();
    let with_capacities = (vec(1..9_u32, 0..6), current(), nodes)
        .prop_map(|(capacities, current, nodes)| plan_by_capacity(capacities, current, nodes));
    let without_capacities =
        (current(), 1..5_u32).prop_map(|(current, count)| plan(ProportionalCapacity, current, first_nodes(count)));
    let generated = prop_oneof![4 => with_capacities, 1 => without_capacities].prop_map(|step| vec![step]);

    let remainder_goes_to_the_first_node = share_out(2, &[2, 1, 1]);
    let remainder_goes_to_the_last_node = share_out(2, &[1, 1, 2]);
    let every_node_gets_a_partition = share_out(6, &[1, 1, 1, 1, 20]);
    let capacity_is_truncated = share_out(9, &[ZERO_IN_U8, ZERO_IN_U16, 2 * ZERO_IN_U16]);
    let total_capacity_overflows = share_out(9, &[u32::MAX, 1 << 31, 1]);
    let shares_are_whole_percents = share_out(PAST_A_BATCH, &[1, 333, 666]);
    // In `f64`, 1 / 49 * 49 is just below 1.
    let whole_share_is_rounded_down = share_out(49, &[1, 48]);
    let fixed = each_alone([
        remainder_goes_to_the_first_node,
        remainder_goes_to_the_last_node,
        every_node_gets_a_partition,
        capacity_is_truncated,
        total_capacity_overflows,
        shares_are_whole_percents,
        whole_share_is_rounded_down,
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

/// R9: a `Random` plan spreads many partitions about evenly over the given nodes.
pub fn random_plans_use_all_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    // The arguments are the numbers of partitions and of nodes.
    let choice_is_biased = plan_at_random(900, 3);
    let current_node_is_excluded = plan_at_random(600, 2);
    let no_nodes_panic = plan_at_random(5, 0);
    let only_node_is_a_target = plan_at_random(5, 1);
    let no_partitions_panic = plan_at_random(0, 2);
    let last_node_is_never_chosen = plan_at_random(700, 20);
    let choice_is_a_byte = plan_at_random(200, 600);
    let removed_node_is_a_target = plan(Random, [0, 1].repeat(150), vec![2, 1]);

    let scripts = each_alone([
        choice_is_biased,
        current_node_is_excluded,
        no_nodes_panic,
        only_node_is_a_target,
        no_partitions_panic,
        last_node_is_never_chosen,
        choice_is_a_byte,
        removed_node_is_a_target,
    ]);
    property.every(scripts, spreads_at_random)
}
