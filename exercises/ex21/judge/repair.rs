//! Read repair and anti-entropy.

use ex21_protocol::{Response, Script, Slot, Step};
use judge::{BURST, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{Quorums, after, tolerant_quorums, with_outages};
use crate::judge::leaderless_model::{keeps_accepted_writes, require_reads};
use crate::judge::ring::{Ring, matches_if_strict};
use crate::judge::scripts::*;
use crate::judge::{Case, check_fixed, check_generated};

/// Generates writes of the first `keys` keys. Each write reaches `W` nodes, but may miss others.
fn writes_during_outages(keys: Slot) -> impl Strategy<Value = Vec<Step>> {
    tolerant_quorums().prop_flat_map(move |quorums| {
        let write = (0..keys).prop_map(store);
        with_outages(quorums, quorums.n - quorums.w, write)
    })
}

/// Generates writes of the first `keys` keys to two nodes, after which an empty third node joins.
fn writes_before_a_join(keys: Slot) -> impl Strategy<Value = Vec<Step>> {
    vec((0..keys).prop_map(store), 1..6).prop_map(|writes| {
        let mut script = vec![Quorums::TWO_OF_THREE.ring_of(2)];
        script.extend(writes);
        script.push(join_ring(2));
        script
    })
}

/// Returns steps that read both keys, and look at every node after each read.
fn read_and_observe() -> Vec<Step> {
    vec![load(KEY), ring_copies(KEY), load(OTHER_KEY), ring_copies(OTHER_KEY)]
}

/// R19: after a read, every available node has the value that was returned.
pub fn read_repair_updates_stale_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let ending = [vec![recover_all()], read_and_observe()].concat();

    let mut skips_one_stale_node = Vec::new();
    for n in [3, 5] {
        skips_one_stale_node.extend(with_a_stale_node(N(n), R(2), &[load(KEY), ring_copies(KEY)]));
    }

    check_generated(property.cases(64), writes_during_outages(2), &ending, matches_if_strict)
        .and_then(|| check_fixed(property, skips_one_stale_node, read_is_repaired))
}

/// R19: a read gives the value to nodes that never had the key, too.
pub fn read_repair_updates_nodes_without_the_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let repairs_one_node_or_only_once = vec![
        ring(N(5), R(4), W(2), Present(2)),
        store(KEY),
        join_ring(2),
        join_ring(3),
        load(KEY),
        ring_copies(KEY),
        join_ring(4),
        load(KEY),
        ring_copies(KEY),
    ];

    check_generated(
        property.cases(16),
        writes_before_a_join(2),
        &read_and_observe(),
        matches_reference,
    )
    .and_then(|| check_fixed(property, [repairs_one_node_or_only_once], matches_reference))
}

/// R20: after `anti_entropy`, every available node has the latest value that any of them held for
/// each key.
pub fn anti_entropy_makes_all_nodes_equal(property: &mut PropertyRunner<Script>) -> Verdict {
    const KEYS: Slot = 4;

    let generated = prop_oneof![3 => writes_during_outages(KEYS), 1 => writes_before_a_join(KEYS)];
    let mut ending = vec![recover_all(), anti_entropy()];
    ending.extend((0..KEYS).map(ring_copies));

    check_generated(property.cases(64), generated, &ending, keeps_accepted_writes)
        .and_then(|| check_fixed(property, incomplete_repairs(), keeps_accepted_writes))
        .and_then(|| require_reads(property))
        .and_then(|| property.burst(&repair_stops_before(BURST), keeps_accepted_writes))
}

/// Returns scripts in which a faulty anti-entropy leaves a node behind.
fn incomplete_repairs() -> Vec<Vec<Step>> {
    const THIRD_KEY: Slot = 2;

    let copies_from_a_single_node = vec![
        ring(N(3), R(3), W(1), Present(1)),
        store(KEY),
        leave(0),
        join_ring(1),
        store(OTHER_KEY),
        leave(1),
        join_ring(2),
        store(THIRD_KEY),
        anti_entropy(),
        recover_all(),
        anti_entropy(),
        ring_sizes(),
    ];
    let skips_keys_that_were_repaired_before = vec![
        ring(N(3), R(3), W(1), Present(1)),
        store(KEY),
        anti_entropy(),
        join_ring(1),
        leave(1),
        anti_entropy(),
        recover(1),
        anti_entropy(),
        ring_copies(KEY),
    ];

    let mut scripts = Vec::new();
    for n in [3, 5] {
        scripts.extend(with_a_stale_node(N(n), R(n), &[anti_entropy(), ring_copies(KEY)]));
    }
    scripts.extend([
        copies_from_a_single_node,
        skips_keys_that_were_repaired_before,
        repair_stops_before(MANY_KEYS),
    ]);
    scripts
}

/// Returns a script in which anti-entropy must give so many `keys` to a new node.
fn repair_stops_before(keys: Slot) -> Vec<Step> {
    vec![
        ring(N(2), R(2), W(1), Present(1)),
        store_keys(keys),
        join_ring(1),
        anti_entropy(),
        ring_sizes(),
    ]
}

/// R15, R20: an unavailable node takes no part in writes, reads or repairs.
pub fn unavailable_nodes_are_not_written_or_repaired(property: &mut PropertyRunner<Script>) -> Verdict {
    let cluster = || Quorums::TWO_OF_THREE.full_ring();
    let steps = prop_oneof![
        2 => Just(store(KEY)),
        1 => Just(load(KEY)),
        1 => Just(anti_entropy()),
        2 => Just(ring_copies(KEY)),
    ];
    let generated = after(vec![cluster(), leave(2)], steps, 10);

    let updates_an_unavailable_node = vec![
        cluster(),
        store(KEY),
        leave(0),
        store(KEY),
        load(KEY),
        anti_entropy(),
        ring_copies(KEY),
    ];
    let copies_from_an_unavailable_node = vec![
        cluster(),
        set_unavailable(vec![1, 2]),
        store(KEY),
        set_unavailable(vec![0]),
        anti_entropy(),
        ring_copies(KEY),
    ];
    let fixed = [updates_an_unavailable_node, copies_from_an_unavailable_node];

    check_generated(property.cases(32), generated, &[], matches_reference)
        .and_then(|| check_fixed(property, fixed, matches_reference))
}

/// Returns scripts that run `ending` while one available node has an old value of [`KEY`], and the
/// hint for that node is on an unavailable node. Each of the `n` nodes is stale in turn.
pub fn with_a_stale_node(N(n): N, R(r): R, ending: &[Step]) -> Vec<Vec<Step>> {
    /// So many earlier writes give the two values the versions 9 and 10, which sort wrongly as text.
    const EARLIER_WRITES: Slot = 8;

    let mut scripts = Vec::new();
    for stale in 0..n {
        let holder = (stale + 1) % n;
        let all_but_the_holder: Vec<Slot> = (0..n).filter(|node| *node != holder).collect();

        for (old_value, new_value) in [("a", "b"), ("b", "")] {
            let setup = [
                ring(N(n), R(r), W(n - 1), Present(n)),
                store_keys(EARLIER_WRITES),
                with_value(store(KEY), old_value),
                set_unavailable(all_but_the_holder.clone()),
                with_value(store(KEY), new_value),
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
    let mut ring = Ring::default();
    let mut last_read = None;
    for (at, step, response) in case.steps() {
        ring.apply(step);
        if let Response::load(read) = response {
            last_read = read.as_ref();
        }

        if let Response::ring_copies(copies) = response
            && let Some(value) = last_read
        {
            for node in ring.available() {
                ensure!(
                    copies.get(&node) == Some(value),
                    Violation::new(at, format!("{value:?} on {node}"), format!("{copies:?}"))
                );
            }
        }
    }
    Ok(())
}
