//! Rebalancing. The checks execute each plan and inspect the resulting placement.

use crate::judge::Mismatch;
use ex23_protocol::{
    Move, PlanStrategy, Response, Script, Step, UPPER_CASE_NODE, distinct, node, partition_id, steps::*,
};
use judge::generators::long_lengths;
use judge::{BURST, Case, PropertyRunner, Verdict, Violation};
use proptest::{
    collection::vec,
    prelude::*,
    sample::{select, subsequence},
};
use std::collections::BTreeMap;

/// Pairs of nodes with similar names.
pub const RELATED_NODES: [(u32, u32); 6] = [
    (1, 10),
    (10, 1),
    (2, 12),
    (12, 2),
    (1, UPPER_CASE_NODE),
    (UPPER_CASE_NODE, 1),
];

/// More partitions than a batch of 1,024 holds, but few enough for a quadratic planner.
const PAST_A_BATCH: usize = 1_025;

/// The number of partitions by node, including empty target nodes.
type Counts = BTreeMap<String, usize>;

/// The input of a plan.
struct PlanInput {
    current: Vec<u32>,
    nodes: Vec<u32>,
    capacities: Vec<u32>,
}

impl PlanInput {
    /// Returns the input of a step that asks for a plan, or `None` for other steps.
    fn of(step: &Step) -> Option<Self> {
        let equal = |nodes: &Vec<u32>| vec![1; nodes.len()];
        let (current, nodes, capacities) = match step {
            Step::plan { current, to, .. } => {
                let nodes = distinct(to);
                (current.clone(), nodes.clone(), equal(&nodes))
            }
            Step::plan_by_capacity {
                capacities,
                current,
                to,
            } => {
                let nodes = distinct(to);
                let capacities = nodes
                    .iter()
                    .map(|n| capacities.get(*n as usize).copied().unwrap_or(1))
                    .collect();
                (current.clone(), nodes, capacities)
            }
            Step::plan_at_random { partitions, nodes } => {
                let nodes: Vec<u32> = (0..*nodes).collect();
                (vec![0; usize::from(*partitions)], nodes.clone(), equal(&nodes))
            }
            _ => return None,
        };
        Some(Self {
            current,
            nodes,
            capacities,
        })
    }

    /// Validates and executes a plan.
    fn execute(&self, plan: &[Move]) -> Result<Counts, Mismatch> {
        let mut places: BTreeMap<u32, String> = (0..)
            .map(partition_id)
            .zip(self.current.iter().copied().map(node))
            .collect();
        let allowed: Vec<String> = self.nodes.iter().copied().map(node).collect();
        if let Some(two) = plan.windows(2).find(|two| two[0].0 == two[1].0) {
            return Err(("at most one move per partition".into(), format!("{two:?}")));
        }
        for step @ (partition, from, to) in plan {
            let expected = match places.insert(*partition, to.clone()) {
                None => "moves of existing partitions".into(),
                Some(was) if was != *from => format!("a move from {was}, which has partition {partition}"),
                _ if from == to || !allowed.contains(to) => "a move to a different node of `nodes`".into(),
                _ => continue,
            };
            return Err((expected, format!("{step:?}")));
        }
        let mut counts: Counts = allowed.into_iter().map(|node| (node, 0)).collect();
        for node in places.into_values() {
            *counts.entry(node).or_default() += 1;
        }
        Ok(counts)
    }

    /// Returns the fewest moves after which no two nodes differ by more than one partition.
    fn fewest_moves(&self) -> usize {
        if self.nodes.is_empty() {
            return 0;
        }
        let (each, left) = (
            self.current.len() / self.nodes.len(),
            self.current.len() % self.nodes.len(),
        );
        let held = |n: &u32| self.current.iter().filter(|at| *at == n).count();
        let stay: usize = self.nodes.iter().map(|n| held(n).min(each)).sum();
        let have_more = self.nodes.iter().filter(|n| held(n) > each).count();
        self.current.len() - stay - have_more.min(left)
    }
}

fn plans(
    case: &Case<'_, Script>,
    predicate: impl Fn(&PlanInput, &[Move], &Counts) -> Result<(), Mismatch>,
) -> Result<(), Violation> {
    for (at, step, seen) in case.steps() {
        let (Response::plan(plan) | Response::plan_by_capacity(plan) | Response::plan_at_random(plan)) = seen else {
            continue;
        };
        let Some(task) = PlanInput::of(step) else { continue };
        let judged = task.execute(plan).and_then(|counts| predicate(&task, plan, &counts));
        judged.map_err(|(expected, actual)| Violation::new(at, expected, actual))?;
    }
    Ok(())
}

/// Generates placements with empty and removed nodes.
fn placements() -> impl Strategy<Value = Vec<Step>> {
    (1..=5_u32, 1..=5_u32).prop_flat_map(|(nodes, used)| {
        let current = vec(0..used, 0..18);
        let nodes = Just((0..nodes).collect::<Vec<_>>()).prop_shuffle();
        (current, nodes).prop_map(|(current, nodes)| vec![plan(PlanStrategy::MinimumMovement, current, nodes)])
    })
}

/// Returns scripts with many partitions or nodes, a slight imbalance, or similar names.
fn large_plans() -> Vec<Vec<Step>> {
    let current = |length| [1, 1, 10].into_iter().cycle().take(length).collect();
    long_lengths(PAST_A_BATCH)
        .chain([1_300])
        .map(|length| vec![plan(PlanStrategy::MinimumMovement, current(length), (0..12).collect())])
        .chain(
            [
                plan(
                    PlanStrategy::MinimumMovement,
                    [vec![0; 151], vec![1; 149]].concat(),
                    vec![0, 1],
                ),
                plan(PlanStrategy::MinimumMovement, vec![256; 70], (0..257).collect()),
                plan(
                    PlanStrategy::MinimumMovement,
                    vec![1, 1, UPPER_CASE_NODE, 10],
                    vec![10, UPPER_CASE_NODE, 1],
                ),
            ]
            .map(|step| vec![step]),
        )
        .collect()
}

/// Checks only plans that empty the removed nodes; `plan_moves_all_partitions_off_removed_nodes`
/// covers the others.
fn check_complete_plans(
    case: &Case<'_, Script>,
    predicate: impl Fn(&PlanInput, &[Move], &Counts) -> Result<(), Mismatch>,
) -> Result<(), Violation> {
    plans(case, |task, plan, counts| match removed_nodes_are_empty(task, counts) {
        Ok(()) => predicate(task, plan, counts),
        Err(_) => Ok(()),
    })
}

/// Checks that no two nodes differ by more than one partition.
fn are_balanced(task: &PlanInput, counts: &Counts) -> Result<(), Mismatch> {
    let own = || task.nodes.iter().filter_map(|n| counts.get(&node(*n)));
    match (own().min(), own().max()) {
        (Some(least), Some(most)) if most - least > 1 => Err((
            "partition counts that differ by at most 1".into(),
            format!("{least} to {most}: {counts:?}"),
        )),
        _ => Ok(()),
    }
}

/// R8: after a `MinimumMovement` plan, any two nodes differ by at most one partition.
pub fn minimum_movement_plan_balances_the_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = |case: &Case<'_, Script>| check_complete_plans(case, |task, _, counts| are_balanced(task, counts));
    let verdict = property.cases(96).forall(placements(), predicate);
    let without_nodes = vec![plan(PlanStrategy::MinimumMovement, vec![0, 1], Vec::new())];
    verdict
        .and_then(|| property.every(large_plans(), predicate))
        .and_then(|| property.every([without_nodes], predicate))
}

/// R8: a `MinimumMovement` plan has the fewest moves that balance the nodes.
pub fn minimum_movement_plan_has_the_fewest_moves(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = |case: &Case<'_, Script>| {
        check_complete_plans(case, |task, plan, _| match (plan.len(), task.fewest_moves()) {
            (moves, fewest) if moves != fewest => Err((format!("{fewest} moves"), format!("{moves} moves"))),
            _ => Ok(()),
        })
    };
    let verdict = property.cases(96).forall(placements(), predicate);
    verdict.and_then(|| property.every(large_plans(), predicate))
}

/// Checks that no partition is left on a removed node, unless all nodes were removed.
fn removed_nodes_are_empty(task: &PlanInput, counts: &Counts) -> Result<(), Mismatch> {
    let is_removed = |name: &&String| !task.nodes.iter().any(|n| node(*n) == **name);
    match counts.keys().find(is_removed) {
        Some(name) if !task.nodes.is_empty() => {
            Err((format!("no partition left on {name}"), format!("{} left", counts[name])))
        }
        _ => Ok(()),
    }
}

/// Returns the net effect of a sorted plan. A move to the same node or by way of another one loses
/// nothing, so only the ordinary checks reject it.
fn net_moves(plan: &[Move]) -> Vec<Move> {
    let mut net = Vec::new();
    for moves in plan.chunk_by(|one, other| one.0 == other.0) {
        let mut moves = moves.to_vec();
        while let Some((first, second)) = (0..moves.len()).find_map(|first| {
            let second = (0..moves.len()).find(|second| *second != first && moves[first].2 == moves[*second].1)?;
            Some((first, second))
        }) {
            moves[first].2 = moves[second].2.clone();
            moves.remove(second);
        }
        net.extend(moves.into_iter().filter(|(_, from, to)| from != to));
    }
    net
}

/// R8: with any strategy, a plan moves partitions from where they are, and leaves each on one of
/// `nodes`; if that list is empty, nothing moves.
pub fn plan_moves_all_partitions_off_removed_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let nodes = || subsequence(vec![0_u32, 1, 2, 3, 4], 1..5).prop_shuffle();
    let current = || vec(0..4_u32, 1..16);
    let strategy = select(vec![
        PlanStrategy::MinimumMovement,
        PlanStrategy::MinimumMovement,
        PlanStrategy::ProportionalCapacity,
        PlanStrategy::Random,
    ]);
    let script =
        (strategy, current(), nodes()).prop_map(|(strategy, current, nodes)| vec![plan(strategy, current, nodes)]);
    let related =
        RELATED_NODES.map(|(gone, stays)| vec![plan(PlanStrategy::MinimumMovement, vec![gone, stays], vec![stays, 0])]);
    let weighted = (vec(1..9_u32, 0..6), current(), nodes())
        .prop_map(|(capacities, current, nodes)| vec![plan_by_capacity(capacities, current, nodes)]);

    let strategies = [
        PlanStrategy::MinimumMovement,
        PlanStrategy::ProportionalCapacity,
        PlanStrategy::Random,
    ];
    let without_nodes = strategies.map(|strategy| vec![plan(strategy, vec![0, 1], Vec::new())]);
    // Node 2 has left, with or without a capacity, and the shares of the others are not whole.
    let by_capacity = [vec![2, 1, 5], vec![2, 1], vec![1, 20]]
        .map(|capacities| vec![plan_by_capacity(capacities, vec![2, 2, 0, 1, 2, 2, 2], vec![0, 1])]);
    let large = |count| strategies.map(|strategy| plan(strategy, vec![2; count], vec![0, 1]));

    property
        .cases(160)
        .forall(script, leaves_removed_nodes)
        .and_then(|| property.every(related, leaves_removed_nodes))
        .and_then(|| property.every_unless_panic([without_nodes, by_capacity].concat(), leaves_removed_nodes))
        .and_then(|| property.burst(&large(PAST_A_BATCH), leaves_removed_nodes))
        .and_then(|| property.burst(&large(BURST.into()), leaves_removed_nodes))
        .and_then(|| {
            // `with_capacities` is no core operation. Node 1 is missing from its table.
            if !property.returns(&[plan_by_capacity(vec![2], vec![2], vec![0, 1])]) {
                return Verdict::Passed;
            }
            property.cases(48).forall(weighted, leaves_removed_nodes)
        })
}

/// The property that a plan can be executed, and then leaves no partition on a removed node.
fn leaves_removed_nodes(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Some(task), Response::plan(plan) | Response::plan_by_capacity(plan)) = (PlanInput::of(step), response)
        else {
            continue;
        };
        task.execute(&net_moves(plan))
            .and_then(|counts| removed_nodes_are_empty(&task, &counts))
            .map_err(|(expected, actual)| Violation::new(at, expected, actual))?;
    }
    Ok(())
}

/// R9, R13: each node gets a share proportional to its capacity (1 by default), rounded up or down.
pub fn plan_assigns_partitions_in_proportion_to_capacity(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [
        (vec![2, 1, 1], 2),
        (vec![1, 1, 2], 2),
        (vec![1, 1, 1, 1, 20], 6),
        (vec![256, 65_536, 131_072], 9),
        (vec![u32::MAX, 1 << 31, 1], 9),
        (vec![1, 333, 666], PAST_A_BATCH),
        (vec![1, 48], 49),
    ]
    .map(|(capacities, count)| {
        let nodes = (0..capacities.len() as u32).collect();
        vec![plan_by_capacity(capacities, vec![0; count], nodes)]
    });
    let current = || vec(0..4_u32, 0..24);
    let nodes = subsequence(vec![0, 1, 2, 3, 4, 10, UPPER_CASE_NODE], 0..7).prop_shuffle();
    let some = (vec(1..9_u32, 0..6), current(), nodes)
        .prop_map(|(capacities, current, nodes)| plan_by_capacity(capacities, current, nodes));
    let none = (1..5_u32, current())
        .prop_map(|(nodes, current)| plan(PlanStrategy::ProportionalCapacity, current, (0..nodes).collect()));
    let script = prop_oneof![4 => some, 1 => none].prop_map(|plan| vec![plan]);
    property
        .cases(96)
        .forall(script, shares_are_proportional)
        .and_then(|| property.every(fixed, shares_are_proportional))
}

fn shares_are_proportional(case: &Case<'_, Script>) -> Result<(), Violation> {
    plans(case, |task, _, counts| {
        let total: usize = task.capacities.iter().copied().map(|capacity| capacity as usize).sum();
        if task.capacities.contains(&0) || total == 0 {
            return Ok(());
        }
        removed_nodes_are_empty(task, counts)?;
        for (n, capacity) in task.nodes.iter().zip(&task.capacities) {
            let (held, due) = (counts[&node(*n)], task.current.len() * *capacity as usize);
            if held != due / total && held != due.div_ceil(total) {
                let share = due as f64 / total as f64;
                return Err((
                    format!("{share:.2} partitions on {}, rounded up or down", node(*n)),
                    format!("{held} partitions"),
                ));
            }
        }
        Ok(())
    })
}

/// R9: a `Random` plan spreads many partitions about evenly over the given nodes.
pub fn random_plans_use_all_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [(900, 3), (600, 2), (5, 0), (5, 1), (0, 2), (700, 20), (200, 600)]
        .map(|(partitions, nodes)| vec![plan_at_random(partitions, nodes)]);
    let removed = vec![plan(PlanStrategy::Random, [0, 1].repeat(150), vec![2, 1])];
    property.every([&scripts[..], &[removed]].concat(), |case| {
        plans(case, |task, _, counts| {
            let partitions = task.current.len().max(1) as f64;
            // By Hoeffding's inequality a share is outside less often than once in 10^11 plans.
            let slack = (27.0 / (2.0 * partitions)).sqrt();
            removed_nodes_are_empty(task, counts)?;
            let halves = task.nodes.chunks(task.nodes.len().div_ceil(2).max(1));
            for group in task.nodes.chunks(1).chain(halves) {
                let held: usize = group.iter().map(|n| counts[&node(*n)]).sum();
                let due = (task.current.len() * group.len()) as f64 / task.nodes.len() as f64;
                // An empty node has probability below exp(-due).
                if (held as f64 - due).abs() > slack * partitions || (held == 0 && due >= 30.0) {
                    let others = if group.len() > 1 {
                        format!(" and the next {} nodes", group.len() - 1)
                    } else {
                        String::new()
                    };
                    return Err((
                        format!("about {due:.0} partitions on {}{others}", node(group[0])),
                        format!("{held} partitions"),
                    ));
                }
            }
            Ok(())
        })
    })
}
