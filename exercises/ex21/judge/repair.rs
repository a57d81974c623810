//! How nodes that missed something catch up without hints: when somebody reads, or when they compare.

use ex21_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::prelude::*;

use crate::judge::after;
use crate::judge::quorums::{matches_if_strict, quorums, with_outages};

fn writing() -> impl Strategy<Value = Step> {
    (0..2_u8).prop_map(store)
}

/// R19: after a read every node that is there has the value that it gave, also one that was away and had an older one.
pub fn a_read_repairs_nodes_that_are_behind(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = quorums().prop_flat_map(|(n, r, w)| with_outages((n, r, w), n - w, writing()));
    let ending = [away(Vec::new()), load(0), held(0), load(1), held(1)];
    property.cases(96).forall_then(script, &ending, matches_if_strict)
}

/// R19: a read gives the value to nodes that never had the key, too.
pub fn a_read_repairs_nodes_that_have_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = after(vec![ring(3, 2, 2, 2)], writing(), 4).prop_map(|script| [script, vec![join_ring(2)]].concat());
    let ending = [load(0), held(0), load(1), held(1)];
    property.cases(16).forall_then(script, &ending, matches_reference)
}

/// R20: after the anti-entropy every node that is there has the newest value of every key, whichever of them had it.
pub fn anti_entropy_makes_all_nodes_equal(property: &mut PropertyRunner<Script>) -> Verdict {
    let writing = || (0..4_u8).prop_map(store);
    let outages = quorums().prop_flat_map(move |(n, r, w)| with_outages((n, r, w), n - w, writing()));
    let newcomer = after(vec![ring(3, 2, 2, 2)], writing(), 6).prop_map(|script| [script, vec![join_ring(2)]].concat());
    let script = prop_oneof![3 => outages, 1 => newcomer];
    let ending = [away(Vec::new()), repair(), held(0), held(1), held(2), held(3)];
    property.cases(96).forall_then(script, &ending, matches_if_strict)
}

/// R20, R21: nodes that are repaired by several tasks at the same time do not wait for each other for ever.
pub fn repairs_at_the_same_time_end(property: &mut PropertyRunner<Script>) -> Verdict {
    let beginning = [ring(3, 2, 2, 2), store(0), join_ring(2)];
    let ending = [repair_together(3, 200), held(0)];
    property.once(beginning.into_iter().chain(ending).collect(), matches_reference)
}

/// R15, R20: a node that is away gets nothing, neither by a write nor by a repair.
pub fn the_absent_are_not_touched(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => Just(store(0)),
        1 => Just(load(0)),
        1 => Just(repair()),
        2 => Just(held(0)),
    ];
    let beginning = vec![ring(3, 2, 2, 3), leave(2)];
    property
        .cases(32)
        .forall(after(beginning, steps, 10), matches_reference)
}
