//! Read repair and anti-entropy.

use ex21_protocol::{Response, Script, Step, name};
use judge::{BURST, PropertyRunner, Verdict, Violation, matches_reference, with_suffix};
use proptest::prelude::*;

use crate::judge::leaderless_model::{keeps_accepted_writes, require_reads};
use crate::judge::quorums::{matches_if_strict, quorums, with_outages};
use crate::judge::scripts::*;
use crate::judge::{Case, after};

fn writing() -> impl Strategy<Value = Step> {
    (0..2_u16).prop_map(store)
}

/// R19: after a read, every available node has the value that was returned.
pub fn read_repair_updates_stale_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [3, 5].map(|n| stale_node(n, 2, &[load(KEY), held(KEY)]));
    let script = quorums().prop_flat_map(|(n, r, w)| with_outages((n, r, w), n - w, writing()));
    let ending = [
        set_unavailable(Vec::new()),
        load(KEY),
        held(KEY),
        load(OTHER_KEY),
        held(OTHER_KEY),
    ];
    property
        .cases(64)
        .forall(with_suffix(numbered(script), &ending), matches_if_strict)
        .and_then(|| property.every(numbered_list(fixed.concat()), read_is_repaired))
}

/// R19: a read gives the value to nodes that never had the key, too.
pub fn read_repair_updates_nodes_without_the_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = vec![vec![
        ring(N(5), R(4), W(2), Present(2)),
        store(KEY),
        join_ring(2),
        join_ring(3),
        load(KEY),
        held(KEY),
        join_ring(4),
        load(KEY),
        held(KEY),
    ]];
    let script = after(vec![ring(N(3), R(2), W(2), Present(2))], writing(), 4)
        .prop_map(|script| [script, vec![join_ring(2)]].concat());
    let ending = [load(KEY), held(KEY), load(OTHER_KEY), held(OTHER_KEY)];
    property
        .cases(16)
        .forall(with_suffix(numbered(script), &ending), matches_reference)
        .and_then(|| property.every(numbered_list(fixed), matches_reference))
}

/// R20: after `anti_entropy`, every available node has the latest value that any of them held for
/// each key.
pub fn anti_entropy_makes_all_nodes_equal(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = [3, 5].map(|n| stale_node(n, n, &[repair(), held(KEY)])).concat();
    fixed.push(vec![
        ring(N(3), R(3), W(1), Present(1)),
        store(KEY),
        leave(0),
        join_ring(1),
        store(OTHER_KEY),
        leave(1),
        join_ring(2),
        store(2),
        repair(),
        set_unavailable(vec![]),
        repair(),
        ring_sizes(),
    ]);
    fixed.push(vec![
        ring(N(3), R(3), W(1), Present(1)),
        store(KEY),
        repair(),
        join_ring(1),
        leave(1),
        repair(),
        recover(1),
        repair(),
        held(KEY),
    ]);
    let many_keys = |count| {
        vec![
            ring(N(2), R(2), W(1), Present(1)),
            store_keys(count),
            join_ring(1),
            repair(),
            ring_sizes(),
        ]
    };
    fixed.push(many_keys(MANY_KEYS));
    let writing = || (0..4_u16).prop_map(store);
    let outages = quorums().prop_flat_map(move |(n, r, w)| with_outages((n, r, w), n - w, writing()));
    let newcomer = after(vec![ring(N(3), R(2), W(2), Present(2))], writing(), 6)
        .prop_map(|script| [script, vec![join_ring(2)]].concat());
    let script = prop_oneof![3 => outages, 1 => newcomer];
    let ending = [
        set_unavailable(Vec::new()),
        repair(),
        held(KEY),
        held(OTHER_KEY),
        held(2),
        held(3),
    ];
    property
        .cases(64)
        .forall(with_suffix(numbered(script), &ending), keeps_accepted_writes)
        .and_then(|| property.every(numbered_list(fixed), keeps_accepted_writes))
        .and_then(|| require_reads(property))
        .and_then(|| property.burst(&many_keys(BURST), keeps_accepted_writes))
}

/// R15, R20: an unavailable node takes no part in writes, reads or repairs.
pub fn unavailable_nodes_are_not_written_or_repaired(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = vec![
        vec![
            ring(N(3), R(2), W(2), Present(3)),
            store(KEY),
            leave(0),
            store(KEY),
            load(KEY),
            repair(),
            held(KEY),
        ],
        vec![
            ring(N(3), R(2), W(2), Present(3)),
            set_unavailable(vec![1, 2]),
            store(KEY),
            set_unavailable(vec![0]),
            repair(),
            held(KEY),
        ],
    ];
    let steps = prop_oneof![
        2 => Just(store(KEY)),
        1 => Just(load(KEY)),
        1 => Just(repair()),
        2 => Just(held(KEY)),
    ];
    let beginning = vec![ring(N(3), R(2), W(2), Present(3)), leave(2)];
    property
        .cases(32)
        .forall(numbered(after(beginning, steps, 10)), matches_reference)
        .and_then(|| property.every(numbered_list(fixed), matches_reference))
}

/// Returns scripts in which one available node is stale and its hint is on an unavailable node,
/// followed by `ending`.
pub fn stale_node(n: u16, r: u16, ending: &[Step]) -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for stale in 0..n {
        for (old, new) in [("a", "b"), ("b", "")] {
            let holder = (stale + 1) % n;
            let others = (0..n).filter(|node| *node != holder).collect();
            // The padding puts the two versions on either side of 10.
            let setup = [
                ring(N(n), R(r), W(n - 1), Present(n)),
                store_keys(8),
                with(store(KEY), old),
                set_unavailable(others),
                with(store(KEY), new),
                set_unavailable(vec![stale]),
                set_unavailable(vec![holder]),
            ];
            scripts.push([&setup, ending].concat());
        }
    }
    scripts
}

/// Checks that all available nodes hold the value that the last read returned.
fn read_is_repaired(case: &Case<'_>) -> Result<(), Violation> {
    let (mut count, mut absent, mut read) = (0, &[][..], None);
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::ring { nodes, .. }, _) => count = *nodes,
            (Step::set_unavailable { nodes }, _) => absent = nodes,
            (_, Response::load(value)) => read = value.as_ref(),
            (_, Response::held(copies)) => {
                let mut available = (0..count)
                    .filter(|node| !absent.contains(node))
                    .map(|node| name('n', node));
                if let Some(value) = read
                    && let Some(node) = available.find(|node| copies.get(node) != read)
                {
                    return Err(Violation::new(
                        at,
                        format!("{value:?} on {node}"),
                        format!("{copies:?}"),
                    ));
                }
            }
            _ => {}
        }
    }
    Ok(())
}
