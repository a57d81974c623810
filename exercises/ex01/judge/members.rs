//! Checks of membership, including repeated additions and unknown IDs.

use ex01_protocol::{NodeNumber, Response, SIMILAR, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*, sample::Index};

use crate::judge::determinism::same_members_give_same_primaries;
use crate::judge::generators::{SmallRing, small_rings};
use crate::judge::histories::histories;
use crate::judge::model::queries;
use crate::judge::progress::require_an_owner;
use crate::judge::{ABSENT_NODE, FEW_CASES, ONE_COPY, OTHER_RING, RING, ring, scenarios};

/// R10: `nodes` lists each current member once, as it was added.
pub fn nodes_lists_the_current_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let list_members = |slot| vec![nodes(slot)];
    let scripts = histories().prop_map(move |history| history.script(list_members));
    let fixed = scenarios::all(ONE_COPY, &list_members(RING));

    let verdict = property.cases(FEW_CASES).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(fixed, matches_reference))
}

/// R10: `node_count` is the number of current members.
pub fn node_count_counts_the_members(property: &mut PropertyRunner<Script>) -> Verdict {
    const VIRTUAL_NODES: u16 = 4;
    const FEW_NODES: std::ops::Range<NodeNumber> = 0..4;

    // These calls also add members again and remove absent nodes.
    let call = prop_oneof![
        FEW_NODES.prop_map(|number| add_node(RING, number)),
        FEW_NODES.prop_map(|number| remove_node(RING, number)),
        Just(node_count(RING)),
    ];
    let scripts = vec(call, 1..24).prop_map(|calls| [ring(RING, VIRTUAL_NODES, ONE_COPY, &[]), calls].concat());
    let fixed = scenarios::all(ONE_COPY, &[node_count(RING)]);

    let verdict = property.cases(FEW_CASES).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(fixed, matches_reference))
}

/// A call that must change nothing.
#[derive(Debug, Clone)]
enum IdleCall {
    AddMemberAgain(Index),
    RemoveUnknownNode,
}

/// R10: adding a member again or removing an unknown ID moves no key.
pub fn duplicate_add_and_unknown_remove_move_no_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let call = prop_oneof![
        any::<Index>().prop_map(IdleCall::AddMemberAgain),
        Just(IdleCall::RemoveUnknownNode),
    ];
    let scripts =
        (small_rings(Just(ONE_COPY)), vec(call, 1..4)).prop_map(|(ring, calls)| look_up_around(&ring, &calls));

    let verdict = property
        .cases(FEW_CASES)
        .forall(scripts, same_members_give_same_primaries);
    require_an_owner(property, verdict)
}

/// Returns a script that looks up keys on `start` before and after each of the `calls`. Then a node
/// leaves, and the ring is compared with a new ring: one removal must undo two additions.
fn look_up_around(start: &SmallRing, calls: &[IdleCall]) -> Vec<Step> {
    const KEYS: u16 = 24;

    let mut script = start.then([owners(RING, KEYS)]);
    for call in calls {
        script.push(match call {
            IdleCall::AddMemberAgain(member) => keys_claimed(RING, *member.get(&start.nodes)),
            IdleCall::RemoveUnknownNode => remove_node(RING, ABSENT_NODE),
        });
        script.push(owners(RING, KEYS));
    }

    script.extend([remove_node(RING, start.nodes[0]), owners(RING, KEYS)]);
    script.extend(ring(OTHER_RING, start.virtual_nodes, ONE_COPY, &start.nodes[1..]));
    script.push(owners(OTHER_RING, KEYS));
    script
}

/// R10: removing an unknown ID returns an empty set.
pub fn removing_an_unknown_node_returns_an_empty_set(property: &mut PropertyRunner<Script>) -> Verdict {
    let removal = (0..=ABSENT_NODE).prop_map(|number| keys_released(RING, number));
    let scripts = (small_rings(Just(ONE_COPY)), vec(removal, 1..4)).prop_map(|(ring, removals)| ring.then(removals));
    let fixed = SIMILAR.map(similar_id_matches_the_member);

    let verdict = property.cases(FEW_CASES).forall(scripts, unknown_nodes_release_nothing);
    verdict.and_then(|| property.every(fixed, unknown_nodes_release_nothing))
}

/// Returns a script that removes each other similar ID from a ring of `member` alone, and then
/// removes `member` twice.
fn similar_id_matches_the_member(member: NodeNumber) -> Vec<Step> {
    const VIRTUAL_NODES: u16 = 1;

    let mut script = ring(RING, VIRTUAL_NODES, ONE_COPY, &[member]);
    for other in SIMILAR.filter(|&number| number != member) {
        script.push(keys_released(RING, other));
    }
    script.extend([keys_released(RING, member), keys_released(RING, member)]);
    script
}

/// Requires that `remove_node` returns an empty set for a node that is not a member.
fn unknown_nodes_release_nothing(case: &Case<'_, Script>) -> Result<(), Violation> {
    for query in queries(case) {
        if let (Step::keys_released { number, .. }, Response::keys_released(count)) = (query.step, query.response) {
            let was_member = query.ring.members.contains(number);
            ensure!(was_member || *count == 0, Violation::wrong_value(query.at, 0, count));
        }
    }
    Ok(())
}
