//! Checks of membership, including repeated additions and unknown IDs.

use ex01_protocol::{Response, SIMILAR, Script, Step, steps, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::{
    FEW_CASES, ONE_COPY, OTHER_RING, RING, lookup::same_ring_same_owner, membership_changes, model::Rings, nodes,
    progress::forall_with_progress, ring, scenarios,
};

/// R10: `nodes` lists each current member once, as it was added.
pub fn nodes_lists_the_current_members(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(FEW_CASES)
        .forall(membership_changes(RING..RING + 1, steps::nodes), matches_reference)
        .and_then(|| property.every(scenarios::all(ONE_COPY, &[steps::nodes(RING)]), matches_reference))
}

/// R10: `node_count` is the number of current members.
pub fn node_count_counts_the_members(property: &mut PropertyRunner<Script>) -> Verdict {
    // These scripts also add members again and remove absent nodes.
    let step = prop_oneof![
        (0..4_u16).prop_map(|n| add_node(RING, n)),
        (0..4_u16).prop_map(|n| remove_node(RING, n)),
        Just(node_count(RING)),
    ];
    let script = vec(step, 1..24).prop_map(|steps| [ring(RING, 4, ONE_COPY, &[]), steps].concat());
    property
        .cases(FEW_CASES)
        .forall(script, matches_reference)
        .and_then(|| property.every(scenarios::all(ONE_COPY, &[node_count(RING)]), matches_reference))
}

/// R10: adding a member again or removing an unknown ID moves no key.
pub fn duplicate_add_and_unknown_remove_move_no_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let change = prop_oneof![
        any::<prop::sample::Index>().prop_map(Some),
        Just(None), // Removes an unknown ID.
    ];
    let script = (1..=8_u16, nodes(), vec(change, 1..4)).prop_map(|(virtual_nodes, nodes, changes)| {
        let mut script = ring(RING, virtual_nodes, ONE_COPY, &nodes);
        script.push(owners(RING, 24));
        for change in changes {
            script.push(match change {
                Some(index) => keys_claimed(RING, *index.get(&nodes)),
                None => remove_node(RING, crate::judge::NODES.end),
            });
            script.push(owners(RING, 24));
        }
        // A node that was added twice leaves once.
        script.extend([remove_node(RING, nodes[0]), owners(RING, 24)]);
        script.extend(ring(OTHER_RING, virtual_nodes, ONE_COPY, &nodes[1..]));
        script.push(owners(OTHER_RING, 24));
        script
    });
    forall_with_progress(property.cases(FEW_CASES), script, same_ring_same_owner)
}

/// R10: removing an unknown ID returns an empty set.
pub fn removing_an_unknown_node_returns_an_empty_set(property: &mut PropertyRunner<Script>) -> Verdict {
    let script =
        (1..=8_u16, nodes(), vec(0..=crate::judge::NODES.end, 1..4)).prop_map(|(virtual_nodes, nodes, leaving)| {
            let leaving = leaving.into_iter().map(|n| keys_released(RING, n));
            ring(RING, virtual_nodes, ONE_COPY, &nodes)
                .into_iter()
                .chain(leaving)
                .collect::<Vec<Step>>()
        });
    property.cases(FEW_CASES).forall(script, releases_nothing).and_then(|| {
        let script = |member| {
            let removals = SIMILAR.filter(|n| *n != member).chain([member, member]);
            [
                ring(RING, 1, ONE_COPY, &[member]),
                removals.map(|n| keys_released(RING, n)).collect(),
            ]
            .concat()
        };
        property.every(SIMILAR.map(script), releases_nothing)
    })
}

fn releases_nothing(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut rings = Rings::default();
    for (at, step, response) in case.steps() {
        if let (Step::keys_released { r, n }, Response::keys_released(count)) = (step, response)
            && !rings.get(*r).members.contains(n)
            && *count > 0
        {
            return Err(Violation::wrong_value(at, 0, count));
        }
        rings.apply(step);
    }
    Ok(())
}
