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
            let beginning = vec![ring(N(n), R(r), W(w), Present(n)), set_unavailable(nodes)];
            [beginning, steps].concat()
        })
    })
}

/// R17: a write is rejected only if no node is available.
pub fn sloppy_write_needs_only_one_available_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![Just(store(KEY)), some_of(3, 1, 3).prop_map(set_unavailable)];
    property.cases(48).forall(
        numbered(after(vec![ring(N(3), R(2), W(2), Present(3))], steps, 8)),
        matches_reference,
    )
}

/// R17: every available node stores a sloppy write.
pub fn sloppy_write_reaches_every_available_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = unusual_writes(&[ring(N(3), R(1), W(3), Present(3)), leave(0)], store, &[], held);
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
        ring(N(3), R(2), W(2), Present(3)),
        set_unavailable(vec![1, 2]),
        store(KEY),
        leave(1),
        recover(0),
        hints(),
        leave(0),
        recover(1),
        held(KEY),
        recover(0),
        hints(),
        recover(2),
        hints(),
        set_unavailable(vec![1, 2]),
        store(OTHER_KEY),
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
    let ending = [set_unavailable(Vec::new()), held(KEY), held(OTHER_KEY)];
    property
        .cases(64)
        .forall(
            with_suffix(numbered(below_quorum(writing())), &ending),
            matches_if_sloppy,
        )
        .and_then(|| property.every(numbered_list(handoffs()), matches_reference))
}

/// R18, R3: a late hint does not overwrite a newer value, and once all nodes are back they have the
/// last accepted write.
pub fn stale_hint_does_not_overwrite_a_newer_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = Vec::new();
    for (one, other) in [(0, 1), (1, 0)] {
        let start = [
            ring(N(2), R(1), W(2), Present(2)),
            with(store(KEY), "a"),
            leave(other),
            store(KEY),
            store(KEY),
            set_unavailable(vec![one]),
        ];
        for middle in [
            vec![store(KEY)],
            vec![with(store(KEY), "a")],
            vec![repair(), load(KEY), store(KEY)],
            vec![recover(one), leave(one), store(KEY), repair(), load(KEY)],
        ] {
            fixed.push([&start[..], &middle, &[recover(one), held(KEY)]].concat());
        }
    }
    let ending = [set_unavailable(Vec::new()), load(KEY), held(KEY)];
    property
        .cases(80)
        .forall(
            with_suffix(numbered(with_outages((3, 2, 2), 3, Just(store(KEY)))), &ending),
            matches_reference,
        )
        .and_then(|| property.every(numbered_list(fixed), copies_match))
}

/// Returns handoffs with one possible holder: in either order of recovery, repeated, and large.
pub fn handoffs() -> Vec<Vec<Step>> {
    let mut scripts = unusual_writes(
        &[ring(N(2), R(1), W(2), Present(2)), leave(1)],
        store,
        &[recover(1), leave(1)],
        held,
    );
    for (holder, target) in [(0, 1), (1, 0)] {
        for middle in [
            vec![leave(holder), recover(target), recover(holder)],
            vec![leave(holder), recover(holder), recover(target)],
            vec![store(KEY), with(store(KEY), "a"), wait(61_000), recover(target)],
        ] {
            scripts.push(
                [
                    vec![
                        ring(N(2), R(1), W(2), Present(2)),
                        leave(target),
                        with(store(KEY), "a"),
                        with(store(OTHER_KEY), "a"),
                    ],
                    middle,
                    vec![held(KEY), held(OTHER_KEY)],
                ]
                .concat(),
            );
        }
    }
    scripts.extend(related_pairs().map(|(one, other)| {
        vec![
            ring(N(4), R(3), W(2), Present(2)),
            join_ring(one),
            join_ring(other),
            set_unavailable(vec![one, other]),
            store(KEY),
            recover(one),
            held(KEY),
            recover(other),
            held(KEY),
        ]
    }));
    scripts.push(vec![
        ring(N(2), R(1), W(2), Present(2)),
        leave(1),
        store_keys(MANY_KEYS),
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
