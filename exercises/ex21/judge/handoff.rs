//! Sloppy quorums and hinted handoff.

use ex21_protocol::{Response, Script, Step};
use judge::{PropertyRunner, Verdict, Violation, matches_reference, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::quorums::{matches_if_sloppy, quorums, some_of, with_outages};
use crate::judge::scripts::*;
use crate::judge::{Case, after};

fn writing() -> BoxedStrategy<Step> {
    (0..2_u16).prop_map(store).boxed()
}

/// Generates steps on a cluster with at least one but fewer than `W` available nodes.
fn below_quorum(steps: BoxedStrategy<Step>) -> impl Strategy<Value = Vec<Step>> {
    quorums().prop_flat_map(move |(n, r, w)| {
        let nodes = some_of(n, n - w + 1, n - 1);
        (nodes, vec(steps.clone(), 1..6)).prop_map(move |(nodes, steps)| {
            let beginning = vec![ring(n, r, w, n), set_unavailable(nodes)];
            [beginning, steps].concat()
        })
    })
}

/// R17: a write is rejected only if no node is available.
pub fn sloppy_write_needs_only_one_available_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![Just(store(0)), some_of(3, 1, 3).prop_map(set_unavailable)];
    property
        .cases(48)
        .forall(numbered(after(vec![ring(3, 2, 2, 3)], steps, 8)), matches_reference)
}

/// R17: every available node stores a sloppy write.
pub fn sloppy_write_reaches_every_available_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = unusual_writes(&[ring(3, 1, 3, 3), leave(0)], store, &[], held);
    let steps = prop_oneof![writing(), (0..2_u16).prop_map(held)];
    property
        .cases(48)
        .forall(numbered(below_quorum(steps.boxed())), matches_if_sloppy)
        .and_then(|| property.every(numbered_list(fixed), matches_reference))
}

/// R18: a sloppy write leaves a hint for each unavailable node, which is kept until holder and
/// target are both available.
pub fn hints_are_kept_for_unavailable_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = vec![vec![
        ring(3, 2, 2, 3),
        set_unavailable(vec![1, 2]),
        store(0),
        leave(1),
        recover(0),
        hints(),
        leave(0),
        recover(1),
        held(0),
        recover(0),
        hints(),
        recover(2),
        hints(),
        set_unavailable(vec![1, 2]),
        store(1),
        hints(),
    ]];
    let script = (below_quorum(writing()), vec(0..5_u16, 0..3))
        .prop_map(|(script, back)| [script, back.into_iter().map(recover).collect()].concat());
    property
        .cases(64)
        .forall(with_suffix(numbered(script), &[hints()]), matches_if_sloppy)
        .and_then(|| property.every(numbered_list(fixed), matches_reference))
}

/// R18: a hint is delivered as soon as its holder and target are both available.
pub fn hints_are_delivered_on_recovery(property: &mut PropertyRunner<Script>) -> Verdict {
    let ending = [set_unavailable(Vec::new()), held(0), held(1)];
    property
        .cases(64)
        .forall(
            with_suffix(numbered(below_quorum(writing())), &ending),
            matches_if_sloppy,
        )
        .and_then(|| property.every(numbered_list(handoffs()), matches_reference))
}

/// R3, R18: a late hint does not overwrite a newer value, and once all nodes are back they have the
/// last accepted write.
pub fn stale_hint_does_not_overwrite_a_newer_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = Vec::new();
    for (one, other) in [(0, 1), (1, 0)] {
        let start = [
            ring(2, 1, 2, 2),
            with(store(0), "a"),
            leave(other),
            store(0),
            store(0),
            set_unavailable(vec![one]),
        ];
        for middle in [
            vec![store(0)],
            vec![with(store(0), "a")],
            vec![repair(), load(0), store(0)],
            vec![recover(one), leave(one), store(0), repair(), load(0)],
        ] {
            fixed.push([&start[..], &middle, &[recover(one), held(0)]].concat());
        }
    }
    let ending = [set_unavailable(Vec::new()), load(0), held(0)];
    property
        .cases(80)
        .forall(
            with_suffix(numbered(with_outages((3, 2, 2), 3, Just(store(0)))), &ending),
            matches_reference,
        )
        .and_then(|| property.every(numbered_list(fixed), copies_match))
}

/// Returns handoffs with one possible holder: in either order of recovery, repeated, and large.
pub fn handoffs() -> Vec<Vec<Step>> {
    let mut scripts = unusual_writes(&[ring(2, 1, 2, 2), leave(1)], store, &[recover(1), leave(1)], held);
    for (holder, target) in [(0, 1), (1, 0)] {
        for middle in [
            vec![leave(holder), recover(target), recover(holder)],
            vec![leave(holder), recover(holder), recover(target)],
            vec![store(0), with(store(0), "a"), wait(61_000), recover(target)],
        ] {
            scripts.push(
                [
                    vec![
                        ring(2, 1, 2, 2),
                        leave(target),
                        with(store(0), "a"),
                        with(store(1), "a"),
                    ],
                    middle,
                    vec![held(0), held(1)],
                ]
                .concat(),
            );
        }
    }
    scripts.extend(related_pairs().map(|(one, other)| {
        vec![
            ring(4, 3, 2, 2),
            join_ring(one),
            join_ring(other),
            set_unavailable(vec![one, other]),
            store(0),
            recover(one),
            held(0),
            recover(other),
            held(0),
        ]
    }));
    scripts.push(vec![
        ring(2, 1, 2, 2),
        leave(1),
        store_keys(1_025),
        recover(1),
        ring_sizes(),
    ]);
    scripts
}

/// Compares only the stored values, because reads after a sloppy write are unspecified while a node
/// is missing.
fn copies_match(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let (Response::held(actual), Response::held(expected)) = (response, &case.expected()[at])
            && actual != expected
        {
            return Err(Violation::wrong_value(at, expected, actual));
        }
    }
    Ok(())
}
