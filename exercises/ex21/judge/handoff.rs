//! Sloppy quorums and hints: writes that go on when too few nodes are there.

use ex21_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::after;
use crate::judge::quorums::{matches_if_sloppy, quorums, some_of, with_outages};

fn writing() -> BoxedStrategy<Step> {
    (0..2_u8).prop_map(store).boxed()
}

/// A whole cluster of which fewer than `W` nodes are there, but one at least, and then steps.
fn almost_alone(steps: BoxedStrategy<Step>) -> impl Strategy<Value = Vec<Step>> {
    quorums().prop_flat_map(move |(n, r, w)| {
        let nodes = some_of(n, n - w + 1, n - 1);
        (nodes, vec(steps.clone(), 1..6)).prop_map(move |(nodes, steps)| {
            let beginning = vec![ring(n, r, w, n), away(nodes)];
            [beginning, steps].concat()
        })
    })
}

/// R17: a write is accepted as long as one node is there, and refused if none is.
pub fn one_node_is_enough_to_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![Just(store(0)), some_of(3, 1, 3).prop_map(away)];
    property
        .cases(48)
        .forall(after(vec![ring(3, 2, 2, 3)], steps, 8), matches_reference)
}

/// R17: a sloppy write is kept by the nodes that are there, like any other.
pub fn those_who_are_there_keep_the_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![writing(), (0..2_u8).prop_map(held)];
    property
        .cases(48)
        .forall(almost_alone(steps.boxed()), matches_if_sloppy)
}

/// R18: for each node that is away and each key that it missed, somebody who is there keeps a hint, until that node is back.
pub fn hints_wait_for_the_absent(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (almost_alone(writing()), vec(0..5_u8, 0..3))
        .prop_map(|(script, back)| [script, back.into_iter().map(come_back).collect()].concat());
    property.cases(64).forall_then(script, &[hints()], matches_if_sloppy)
}

/// R18: a node that comes back has what it missed, before anybody reads.
pub fn hints_are_handed_over(property: &mut PropertyRunner<Script>) -> Verdict {
    let ending = [away(Vec::new()), held(0), held(1)];
    property
        .cases(64)
        .forall_then(almost_alone(writing()), &ending, matches_if_sloppy)
}

/// R3, R18: hints that arrive late, since who kept them was away too, replace nothing newer; and when all are back the last write
/// is read.
pub fn an_old_hint_replaces_nothing_newer(property: &mut PropertyRunner<Script>) -> Verdict {
    let ending = [away(Vec::new()), load(0), held(0)];
    property
        .cases(128)
        .forall_then(with_outages((3, 2, 2), 3, Just(store(0))), &ending, matches_reference)
}
