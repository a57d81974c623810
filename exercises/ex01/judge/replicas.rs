//! Checks of the number and choice of replicas.

use std::collections::{BTreeMap, BTreeSet};

use ex01_protocol::{Response, Script, Step, key, node, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

use crate::judge::{
    FEW_CASES, MANY_COPIES, OTHER_RING, RING, THREE_COPIES, edge_calls::EdgeCalls, lookup::one_direction, model::Rings,
    nodes, position, progress::forall_with_progress, ring, scenarios, some_key, virtual_nodes,
};

const ENOUGH_HOLDERS: &str = "R5: a key is held by `replication_factor` distinct members, or by all of them.";
const SAME_HOLDERS: &str = "R4: rings with the same members give the same answers.";

/// Generates a ring followed by queries. The replication factor may be below, at or above the
/// number of nodes.
fn with_queries(question: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let questions = vec(question, 1..8);
    (virtual_nodes(), 1..=6_u8, nodes(), questions).prop_map(|(virtual_nodes, replication, nodes, questions)| {
        [ring(RING, virtual_nodes, replication, &nodes), questions].concat()
    })
}

/// R5: a key is held by `replication_factor` distinct nodes, or by all nodes if there are fewer.
pub fn lookup_returns_replication_factor_distinct_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(128)
        .forall(
            with_queries(position().prop_map(|hash| holders_of_hash(RING, hash))),
            holders_are_distinct,
        )
        .and_then(|| {
            let queries = [0, 1 << 63].map(|hash| holders_of_hash(RING, hash));
            property.every(scenarios::all(MANY_COPIES, &queries), holders_are_distinct)
        })
}

fn holders_are_distinct(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut rings = Rings::default();
    for (at, step, response) in case.steps() {
        if let (Step::holders_of_hash { r, .. }, Response::holders_of_hash(holders)) = (step, response) {
            let holders = holders.as_deref().unwrap_or_default();
            let ring = rings.get(*r);
            let expected = ring.replication.min(ring.members.len());
            let distinct = holders.iter().collect::<BTreeSet<_>>().len();
            ensure!(
                distinct == holders.len() && distinct == expected,
                Violation::new(at, format!("{expected} distinct nodes"), format!("{holders:?}"))
            );
        }
        rings.apply(step);
    }
    Ok(())
}

/// R5, R4: `lookup` finds at least `replication_factor` distinct members, or all of them, with
/// their addresses. Rings with the same members find the same ones.
pub fn lookup_finds_enough_distinct_members(property: &mut PropertyRunner<Script>) -> Verdict {
    // Each change toggles a node in one ring, and may be repeated. The other ring is then built from
    // the members.
    let changes = vec((0..6_u16, 0..200_u16, prop::bool::weighted(0.2)), 1..12);
    let script = (virtual_nodes(), 1..=6_u8, changes).prop_map(|(virtual_nodes, replication, changes)| {
        let (mut script, mut members) = (ring(RING, virtual_nodes, replication, &[]), BTreeSet::new());
        let mut asked = Vec::new();
        for (n, i, is_repeated) in changes {
            let change = if members.remove(&n) {
                remove_node(RING, n)
            } else {
                members.insert(n);
                add_node(RING, n)
            };
            if is_repeated {
                script.push(change.clone());
            }
            script.push(change);
            script.extend([key(0), key(i)].map(|key| holders(RING, key)));
            asked.push(key(i));
        }
        script.extend(ring(OTHER_RING, virtual_nodes, replication, &Vec::from_iter(members)));
        script.extend(
            asked
                .into_iter()
                .flat_map(|key| [RING, OTHER_RING].map(|r| holders(r, key.clone()))),
        );
        script
    });
    let edge_calls = EdgeCalls::probe(property);
    let script = script.prop_map(move |script| edge_calls.filter(script));

    let queries = [0, 1].map(|i| holders(RING, key(i)));
    let mut fixed = scenarios::all(THREE_COPIES, &queries);
    fixed.extend(scenarios::all(MANY_COPIES, &queries));
    let by_position = scenarios::small(THREE_COPIES, &scenarios::around(|hash| holders_of_hash(RING, hash)));

    forall_with_progress(property.cases(FEW_CASES), script, holders_suffice)
        .and_then(|| property.every(edge_calls.filter_all(fixed), holders_suffice))
        .and_then(|| property.every_unless_panic(by_position, positions_have_enough_holders))
        .and_then(|| property.burst(&scenarios::growth(THREE_COPIES, &queries), holders_suffice))
}

/// The property that `lookup_hash` finds enough distinct members. It is not a core operation, so a
/// stub that never finds any passes.
fn positions_have_enough_holders(case: &Case<'_, Script>) -> Result<(), Violation> {
    let is_implemented = case
        .steps()
        .any(|(_, _, response)| matches!(response, Response::holders_of_hash(Some(_))));
    if !is_implemented {
        return Ok(());
    }

    let mut rings = Rings::default();
    for (at, step, response) in case.steps() {
        if let (Step::holders_of_hash { r, .. }, Response::holders_of_hash(holders)) = (step, response) {
            let ring = rings.get(*r);
            let ids = BTreeSet::from_iter(holders.as_deref().unwrap_or_default());
            let needed = ring.replication.min(ring.members.len());
            let are_members = ids.iter().all(|id| ring.member(id).is_some());
            ensure!(
                are_members && ids.len() >= needed,
                Violation::new(at, format!("{needed} distinct members"), format!("{ids:?}")).rule(ENOUGH_HOLDERS)
            );
        }
        rings.apply(step);
    }
    Ok(())
}

/// Accepts extra holders and wrong weights, which lose no copy.
fn holders_suffice(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut rings = Rings::default();
    let mut first = BTreeMap::new();
    for (at, step, response) in case.steps() {
        if let (Step::holders { r, key }, Response::holders(holders)) = (step, response) {
            let ring = rings.get(*r);
            let members: BTreeMap<_, _> = ring
                .members
                .iter()
                .map(|n| node(*n))
                .map(|node| (node.id, node.address))
                .collect();
            let holders = holders.as_deref().unwrap_or_default();
            if let Some(unknown) = holders
                .iter()
                .find(|holder| members.get(&holder.id) != Some(&holder.address))
            {
                return Err(
                    Violation::new(at, "current members, with their addresses", format!("{unknown:?}"))
                        .rule(ENOUGH_HOLDERS),
                );
            }
            let ids: BTreeSet<&String> = holders.iter().map(|holder| &holder.id).collect();
            let needed = ring.replication.min(members.len());
            ensure!(
                ids.len() >= needed,
                Violation::new(at, format!("{needed} distinct nodes"), format!("only {ids:?}")).rule(ENOUGH_HOLDERS)
            );
            let earlier = first.entry((ring, key)).or_insert_with(|| ids.clone());
            if *earlier != ids {
                return Err(Violation::new(
                    at,
                    format!("{earlier:?}, as earlier with the same members"),
                    format!("{ids:?}"),
                )
                .rule(SAME_HOLDERS));
            }
        }
        rings.apply(step);
    }
    Ok(())
}

/// R5: the replicas are the next distinct nodes on the walk that finds the primary.
pub fn replicas_are_the_next_distinct_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let questions = vec(position().prop_map(|hash| holders_of_hash(RING, hash)), 1..12);
    let script =
        (virtual_nodes(), 2..=4_u8, nodes(), questions).prop_map(|(virtual_nodes, replication, nodes, questions)| {
            let setup = scenarios::read_points(virtual_nodes, replication, &nodes);
            [setup, ring(RING, virtual_nodes, replication, &nodes), questions].concat()
        });
    property.cases(128).forall(script, one_direction).and_then(|| {
        let queries = scenarios::around(|hash| holders_of_hash(RING, hash));
        property.every(scenarios::with_points(THREE_COPIES, &queries), one_direction)
    })
}

/// R5: the primary and the replicas have the address and the weight that they joined with.
pub fn lookup_returns_the_address_and_weight_of_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    forall_with_progress(
        property,
        with_queries(some_key().prop_map(|key| holders(RING, key))),
        holders_are_members,
    )
    .and_then(|| {
        property.every(
            scenarios::small(20, &[holders(RING, "key".into())]),
            holders_are_members,
        )
    })
}

fn holders_are_members(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut rings = Rings::default();
    for (at, step, response) in case.steps() {
        if let (Step::holders { r, .. }, Response::holders(Some(holders))) = (step, response) {
            let members: Vec<_> = rings.get(*r).members.into_iter().map(node).collect();
            if let Some(unknown) = holders.iter().find(|holder| !members.contains(holder)) {
                return Err(Violation::new(
                    at,
                    format!("one of {members:?}"),
                    format!("{unknown:?}"),
                ));
            }
        }
        rings.apply(step);
    }
    Ok(())
}
