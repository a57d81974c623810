//! Checks of membership, including repeated additions and unknown IDs.

use ex01_protocol::{NodeNumber, Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::histories::histories;
use crate::judge::{FEW_CASES, ONE_COPY, RING, ring, scenarios};

/// R10: `nodes` lists each current member once, as it was added.
pub fn nodes_lists_the_current_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let list_members = |slot| vec![nodes(slot)];
    let scripts = histories().prop_map(move |history| history.script(list_members));
    let fixed = [scenarios::prefixed_ids(ONE_COPY, &list_members(RING))];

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
    let fixed = [scenarios::prefixed_ids(ONE_COPY, &[node_count(RING)])];

    let verdict = property.cases(FEW_CASES).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(fixed, matches_reference))
}
