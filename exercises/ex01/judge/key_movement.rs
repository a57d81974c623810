//! Checks of key movement and of its simulation.

use std::collections::BTreeMap;

use ex01_protocol::{HEAVY, Response, SIMILAR, Script, Slot, Step, node, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::{
    FEW_CASES, ONE_COPY, OTHER_RING, RING, TWO_COPIES,
    edge_calls::EdgeCalls,
    model::{Ring, Rings},
    nodes,
    progress::{MANY_POINTS, forall_with_progress, require_result},
    ring, sample_keys, scenarios, virtual_nodes,
};

/// The number of keys whose owners are tracked.
const KEYS: u16 = 40;

/// R6: when a node joins, each key stays where it is or moves to that node.
pub fn adding_moves_keys_to_the_new_node_only(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (virtual_nodes(), 1..=3_u8, nodes()).prop_map(|(virtual_nodes, replication, nodes)| {
        let joining = nodes.iter().flat_map(|n| [add_node(RING, *n), owners(RING, KEYS)]);
        let created = create(RING, virtual_nodes, replication);
        [created].into_iter().chain(joining).collect::<Vec<Step>>()
    });
    let mut fixed = ring(RING, 3, TWO_COPIES, &[]);
    for n in (0..20).chain(SIMILAR).chain([HEAVY]) {
        fixed.extend([add_node(RING, n), owners(RING, KEYS)]);
    }
    let fixed = EdgeCalls::probe(property).filter(fixed);
    let growth = scenarios::growth(TWO_COPIES, &[owners(RING, KEYS)]);

    forall_with_progress(property.cases(FEW_CASES), script, only_affected_keys_move)
        .and_then(|| property.every([fixed], only_affected_keys_move))
        .and_then(|| property.burst(&growth, only_affected_keys_move))
}

/// R6: when a node leaves, only its keys move.
pub fn removing_moves_only_the_keys_of_the_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (virtual_nodes(), 1..=3_u8, nodes()).prop_map(|(virtual_nodes, replication, nodes)| {
        let leaving = nodes[1..]
            .iter()
            .flat_map(|n| [remove_node(RING, *n), owners(RING, KEYS)]);
        let mut script = ring(RING, virtual_nodes, replication, &nodes);
        script.push(owners(RING, KEYS));
        script.extend(leaving);
        script
    });
    let edge_calls = EdgeCalls::probe(property);
    let fixed = edge_calls.filter_all(scenarios::all(TWO_COPIES, &[owners(RING, KEYS)]));
    forall_with_progress(property.cases(FEW_CASES), script, only_affected_keys_move)
        .and_then(|| property.every(fixed, only_affected_keys_move))
}

/// Requires that a key moves only from a node that has left, or to a node that has joined, since
/// its last lookup.
fn only_affected_keys_move(case: &Case<'_, Script>) -> Result<(), Violation> {
    // Per ring: joins, departures and the last observed owner of each key, with their step indices.
    let mut joined = BTreeMap::<Slot, Vec<(usize, u16)>>::new();
    let mut left = BTreeMap::<Slot, Vec<(usize, u16)>>::new();
    let mut last = BTreeMap::<(Slot, usize), (usize, String)>::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::create { r, .. }, _) => last.retain(|(slot, _), _| slot != r),
            (Step::add_node { r, n }, _) => joined.entry(*r).or_default().push((at, *n)),
            (Step::remove_node { r, n }, _) => left.entry(*r).or_default().push((at, *n)),
            (Step::owners { r, .. }, Response::owners(owners)) => {
                let since = |changes: &BTreeMap<Slot, Vec<(usize, u16)>>, before: usize, id: &str| {
                    let mut changes = changes.get(r).into_iter().flatten();
                    changes.any(|(when, n)| before < *when && node(*n).id == id)
                };
                for (i, owner) in owners.iter().enumerate() {
                    let Some(owner) = owner else { continue };
                    if let Some((before, old)) = last.get(&(*r, i))
                        && old != owner
                        && !since(&left, *before, old)
                        && !since(&joined, *before, owner)
                    {
                        let expected = format!("key_{i} stays on {old:?} or moves to a new node");
                        return Err(Violation::new(
                            at,
                            expected,
                            format!("it moved to the existing node {owner:?}"),
                        ));
                    }
                    last.insert((*r, i), (at, owner.clone()));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R7: `simulate_add` returns the fraction of keys whose primary changes when the node joins.
pub fn simulate_add_returns_the_fraction_of_moved_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (virtual_nodes(), nodes(), 1..=KEYS).prop_map(|(virtual_nodes, nodes, keys)| {
        let joining = nodes[1..].iter().flat_map(|n| {
            let before = [simulate_add(RING, *n, keys), owners(RING, keys)];
            before.into_iter().chain([add_node(RING, *n), owners(RING, keys)])
        });
        let start = ring(RING, virtual_nodes, ONE_COPY, &nodes[..1]);
        start.into_iter().chain(joining).collect::<Vec<Step>>()
    });
    forall_with_progress(property.cases(FEW_CASES), script, predictions_match)
        .and_then(|| property.every(simulations(simulate_add), predictions_match))
        .and_then(|| {
            sample_keys::check(property, |keys| {
                vec![remove_node(RING, 3), simulate_add_sample(RING, 3, keys)]
            })
        })
}

/// R7: `simulate_remove` returns the fraction of keys whose primary changes when the node leaves.
pub fn simulate_remove_returns_the_fraction_of_moved_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let script =
        (virtual_nodes(), nodes(), 1..=KEYS, any::<bool>()).prop_map(|(virtual_nodes, nodes, keys, absent)| {
            let mut script = ring(RING, virtual_nodes, ONE_COPY, &nodes);
            script.push(owners(RING, keys));
            if absent {
                script.push(simulate_remove(RING, crate::judge::NODES.end, keys));
            }
            for n in &nodes[1..] {
                script.extend([
                    simulate_remove(RING, *n, keys),
                    remove_node(RING, *n),
                    owners(RING, keys),
                ]);
            }
            script
        });
    forall_with_progress(property.cases(FEW_CASES), script, predictions_match)
        .and_then(|| property.every(simulations(simulate_remove), predictions_match))
        .and_then(|| sample_keys::check(property, |keys| vec![simulate_remove_sample(RING, 3, keys)]))
}

/// Returns scripts that call `simulate` for each node before it joins, while it is a member, and
/// after it has left.
fn simulations(simulate: fn(Slot, u16, u16) -> Step) -> Vec<Vec<Step>> {
    let script = |members: &[u16], nodes: &[u16], keys| {
        let mut script = ring(RING, 1, ONE_COPY, members);
        script.push(owners(RING, keys));
        for change in [add_node, remove_node] {
            for &n in nodes {
                script.extend([simulate(RING, n, keys), change(RING, n), owners(RING, keys)]);
            }
        }
        script.push(simulate(RING, nodes[0], keys));
        script
    };
    vec![
        script(&[], &[10, 1, 11], KEYS),
        script(&[], &Vec::from_iter(SIMILAR), 24),
        script(&[1], &[2], 1031),
        script(&Vec::from_iter(0..70), &[HEAVY], KEYS),
    ]
}

/// The result of a simulation, and the change that it describes.
struct Prediction {
    at: usize,
    before: Ring,
    after: Ring,
    keys: u16,
    fraction: f64,
}

/// Compares each simulation with the primaries before and after the change, if the script has both.
fn predictions_match(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut rings = Rings::default();
    let mut seen_owners = BTreeMap::new();
    let mut claims = Vec::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::owners { r, keys }, Response::owners(owners)) => {
                seen_owners.entry((rings.get(*r), *keys)).or_insert(owners);
            }
            (Step::simulate_add { r, n, keys }, Response::simulate_add(fraction)) => {
                let before = rings.get(*r);
                let after = before.clone().with(*n);
                claims.push(Prediction {
                    at,
                    before,
                    after,
                    keys: *keys,
                    fraction: *fraction,
                });
            }
            (Step::simulate_remove { r, n, keys }, Response::simulate_remove(fraction)) => {
                let before = rings.get(*r);
                let after = before.clone().without(*n);
                claims.push(Prediction {
                    at,
                    before,
                    after,
                    keys: *keys,
                    fraction: *fraction,
                });
            }
            _ => {}
        }
        rings.apply(step);
    }
    for claim in claims {
        // Gaining a first primary may count as a change or not, and so may replica moves.
        let is_first = claim.before.members.is_empty() && claim.fraction == 0.0;
        if claim.keys == 0 || is_first || claim.before.replication > 1 {
            continue;
        }
        let find = |ring: Ring| seen_owners.get(&(ring, claim.keys));
        if let (Some(before), Some(after)) = (find(claim.before), find(claim.after)) {
            let moved = before
                .iter()
                .zip(after.iter())
                .filter(|(before, after)| before != after)
                .count();
            let truth = moved as f64 / f64::from(claim.keys);
            // This comparison also rejects NaN.
            let right = (claim.fraction - truth).abs() <= 1e-9;
            if !right {
                let expected = format!("{truth}, because {moved} of {} keys change primary", claim.keys);
                return Err(Violation::new(claim.at, expected, claim.fraction));
            }
        }
    }
    Ok(())
}

/// R7: simulating a change with an empty sample returns 0.0.
pub fn simulating_without_keys_is_zero(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (virtual_nodes(), nodes()).prop_map(|(virtual_nodes, nodes)| {
        let mut script = ring(RING, virtual_nodes, ONE_COPY, &nodes);
        script.extend([
            create(OTHER_RING, 1, ONE_COPY),
            simulate_add(OTHER_RING, 0, 0),
            simulate_remove(OTHER_RING, 0, 0),
        ]);
        script.push(simulate_add(RING, crate::judge::NODES.end, 0));
        script.push(simulate_remove(RING, nodes[0], 0));
        script
    });
    let verdict = property.cases(FEW_CASES).forall(script, |case: &Case<'_, Script>| {
        for (at, step, response) in case.steps() {
            if let (
                Step::simulate_add { keys: 0, .. } | Step::simulate_remove { keys: 0, .. },
                Response::simulate_add(fraction) | Response::simulate_remove(fraction),
            ) = (step, response)
                && *fraction != 0.0
            {
                return Err(Violation::new(at, "0.0", fraction));
            }
        }
        Ok(())
    });
    // Wherever a submission puts its keys, one of the two nodes holds some.
    let changes = vec![
        simulate_add(RING, 6, KEYS),
        simulate_remove(RING, 0, KEYS),
        simulate_remove(RING, 3, KEYS),
    ];
    let moving = [ring(RING, MANY_POINTS, ONE_COPY, &[0, 3]), changes].concat();
    require_result(property, verdict, &moving, "every simulation returns 0.0")
}
