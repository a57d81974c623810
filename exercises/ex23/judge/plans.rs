//! Plans for partitions that change nodes. Which ones move is free: a plan is carried out, and what comes of it is looked at.

use ex23_protocol::{Aim, Move, Response, Script, Step, distinct, node, steps::*};
use judge::generators::{RELATED_IDS, long_lengths};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::subsequence};
use std::collections::BTreeMap;

/// How many partitions each node has; those that are allowed are there, also with none.
type Counts = BTreeMap<String, usize>;

/// Where partitions are, and where they may go.
struct Task {
    current: Vec<u8>,
    nodes: Vec<u8>,
    capacities: Vec<u8>,
}

impl Task {
    /// The task of a step, if it is one.
    fn of(step: &Step) -> Option<Self> {
        let equal = |nodes: &Vec<u8>| vec![1; nodes.len()];
        let (current, nodes, capacities) = match step {
            Step::plan { current, to, .. } => {
                let nodes = distinct(to);
                (current.clone(), nodes.clone(), equal(&nodes))
            }
            Step::plan_by_capacity { capacities, current } => {
                let nodes = (0..capacities.len() as u8).collect();
                (current.clone(), nodes, capacities.clone())
            }
            Step::plan_at_random { partitions, nodes } => {
                let nodes: Vec<u8> = (0..*nodes).collect();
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

    /// What each node has once the plan is carried out. Without nodes there is no plan.
    fn carry_out(&self, plan: &[Move]) -> Result<Counts, String> {
        let mut places: BTreeMap<u32, String> = (0..).zip(self.current.iter().copied().map(node)).collect();
        let allowed: Vec<String> = self.nodes.iter().copied().map(node).collect();
        for (partition, from, to) in plan {
            let was = places.insert(*partition, to.clone());
            if was.as_ref() != Some(from) {
                return Err(format!("partition {partition} is not on {from}"));
            }
            if from == to || !allowed.contains(to) {
                return Err(format!("partition {partition} cannot move from {from} to {to}"));
            }
        }
        let mut partitions: Vec<u32> = plan.iter().map(|(partition, _, _)| *partition).collect();
        partitions.dedup();
        if partitions.len() < plan.len() {
            return Err("a partition moves twice".to_owned());
        }
        let mut counts: Counts = allowed.into_iter().map(|node| (node, 0)).collect();
        for node in places.into_values() {
            *counts.entry(node).or_default() += 1;
        }
        Ok(counts)
    }

    /// The fewest moves after which no two nodes differ by more than one.
    fn fewest_moves(&self) -> usize {
        if self.nodes.is_empty() {
            return 0;
        }
        let (each, left) = (
            self.current.len() / self.nodes.len(),
            self.current.len() % self.nodes.len(),
        );
        let held = |n: &u8| self.current.iter().filter(|at| *at == n).count();
        let stay: usize = self.nodes.iter().map(|n| held(n).min(each)).sum();
        let have_more = self.nodes.iter().filter(|n| held(n) > each).count();
        self.current.len() - stay - have_more.min(left)
    }
}

fn plans(
    case: &Case<'_, Script>,
    predicate: impl Fn(&Task, &[Move], &Counts) -> Result<(), String>,
) -> Result<(), Violation> {
    for (at, step, seen) in case.steps() {
        let (Response::plan(plan) | Response::plan_by_capacity(plan) | Response::plan_at_random(plan)) = seen else {
            continue;
        };
        let Some(task) = Task::of(step) else { continue };
        let judged = task.carry_out(plan).and_then(|counts| predicate(&task, plan, &counts));
        judged.map_err(|text| Violation::at(at, text))?;
    }
    Ok(())
}

/// Partitions on some of the nodes, of which some may be empty, and others that have left.
fn crowded() -> impl Strategy<Value = Vec<Step>> {
    (1..=5_u8, 1..=5_u8).prop_flat_map(|(nodes, used)| {
        let current = vec(0..used, 0..18);
        current.prop_map(move |current| vec![plan(Aim::MinimumMovement, current, (0..nodes).collect())])
    })
}

/// Returns scripts that spread many partitions from two nodes over twelve.
fn large_plans() -> Vec<Vec<Step>> {
    let current = |length| [1, 1, 10].into_iter().cycle().take(length).collect();
    long_lengths(257)
        .map(|length| vec![plan(Aim::MinimumMovement, current(length), (0..12).collect())])
        .collect()
}

/// Judges the plans after which nothing is on nodes that have left: the others are another check's business.
fn whole_plans(
    case: &Case<'_, Script>,
    predicate: impl Fn(&Task, &[Move], &Counts) -> Result<(), String>,
) -> Result<(), Violation> {
    plans(case, |task, plan, counts| match have_left(task, counts) {
        Ok(()) => predicate(task, plan, counts),
        Err(_) => Ok(()),
    })
}

/// Whether no two nodes differ by more than one.
fn are_balanced(task: &Task, counts: &Counts) -> Result<(), String> {
    let own = || task.nodes.iter().filter_map(|n| counts.get(&node(*n)));
    match (own().min(), own().max()) {
        (Some(least), Some(most)) if most - least > 1 => Err(format!(
            "the nodes have {counts:?} partitions then: that is not balanced"
        )),
        _ => Ok(()),
    }
}

/// R8: after a plan no two nodes differ by more than one partition, those that had none included, also if others have left.
pub fn plans_balance_the_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = |case: &Case<'_, Script>| whole_plans(case, |task, _, counts| are_balanced(task, counts));
    let verdict = property.cases(96).forall(crowded(), predicate);
    verdict.and_then(|| property.every(large_plans(), predicate))
}

/// R8: a plan has as few moves as a balance needs.
pub fn plans_move_as_little_as_possible(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = |case: &Case<'_, Script>| {
        whole_plans(case, |task, plan, _| match (plan.len(), task.fewest_moves()) {
            (moves, fewest) if moves != fewest => Err(format!("a balance needs {fewest} moves, these are {moves}")),
            _ => Ok(()),
        })
    };
    let verdict = property.cases(96).forall(crowded(), predicate);
    verdict.and_then(|| property.every(large_plans(), predicate))
}

/// Whether all partitions are on the nodes that are there, if there are any.
fn have_left(task: &Task, counts: &Counts) -> Result<(), String> {
    let stranger = |name: &&String| !task.nodes.iter().any(|n| node(*n) == **name);
    match counts.keys().find(stranger) {
        Some(name) if !task.nodes.is_empty() => Err(format!("{name} is not among the nodes, and keeps partitions")),
        _ => Ok(()),
    }
}

/// R8: a node that is not among the nodes keeps no partition. If there are no nodes, nothing moves.
pub fn nodes_that_left_are_emptied(property: &mut PropertyRunner<Script>) -> Verdict {
    let nodes = subsequence(vec![0_u8, 1, 2, 3], 0..4);
    let script =
        (vec(0..4_u8, 1..16), nodes).prop_map(|(current, nodes)| vec![plan(Aim::MinimumMovement, current, nodes)]);
    let predicate = |case: &Case<'_, Script>| plans(case, |task, _, counts| have_left(task, counts));
    let verdict = property.cases(96).forall(script, predicate);
    let related = RELATED_IDS.map(|(gone, stays)| vec![plan(Aim::MinimumMovement, vec![gone, stays], vec![stays, 0])]);
    verdict.and_then(|| property.every(related.into(), predicate))
}

/// R9, R13: each node gets its part by capacity, rounded up or down; without capacities all are equal.
pub fn capacities_decide_who_gets_how_many(property: &mut PropertyRunner<Script>) -> Verdict {
    let current = || vec(0..4_u8, 0..24);
    let some = (vec(1..6_u8, 1..5), current()).prop_map(|(capacities, current)| plan_by_capacity(capacities, current));
    let none = (1..5_u8, current())
        .prop_map(|(nodes, current)| plan(Aim::ProportionalCapacity, current, (0..nodes).collect()));
    let script = prop_oneof![4 => some, 1 => none].prop_map(|plan| vec![plan]);
    property.cases(96).forall(script, |case| {
        plans(case, |task, _, counts| {
            let total: usize = task.capacities.iter().copied().map(usize::from).sum();
            if task.capacities.contains(&0) || total == 0 {
                return Ok(());
            }
            have_left(task, counts)?;
            for (n, capacity) in task.nodes.iter().zip(&task.capacities) {
                let (held, due) = (counts[&node(*n)], task.current.len() * usize::from(*capacity));
                if held != due / total && held != due.div_ceil(total) {
                    let share = due as f64 / total as f64;
                    return Err(format!("{} gets {held} partitions, its share is {share:.2}", node(*n)));
                }
            }
            Ok(())
        })
    })
}

/// R9: a random plan spreads many partitions about evenly over the nodes. If there are no nodes, nothing moves.
pub fn random_plans_use_all_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [(900, 3), (600, 2), (5, 0)].map(|(partitions, nodes)| vec![plan_at_random(partitions, nodes)]);
    property.every(scripts.to_vec(), |case| {
        plans(case, |task, _, counts| {
            let partitions = task.current.len().max(1) as f64;
            // By Hoeffding's inequality a share is outside less often than once in 10^11 plans.
            let slack = (27.0 / (2.0 * partitions)).sqrt();
            let due = 1.0 / task.nodes.len().max(1) as f64;
            let is_off = |count: &&usize| (**count as f64 / partitions - due).abs() > slack;
            match counts.values().find(is_off) {
                Some(_) if !task.nodes.is_empty() => Err(format!("the nodes have {counts:?} partitions then")),
                _ => Ok(()),
            }
        })
    })
}
