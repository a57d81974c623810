//! Long histories of the leaderless cluster, which mix writes, reads, repairs and outages.

use ex21_protocol::{Script, Step};
use judge::{BURST, PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{Quorums, outage, tolerant_quorums};
use crate::judge::handoff::{PAIR, handoffs};
use crate::judge::leaderless_model::{keeps_accepted_writes, require_reads};
use crate::judge::quorums::quorum_reads;
use crate::judge::repair::with_a_stale_node;
use crate::judge::scripts::*;
use crate::judge::{TIME_PASSES, check_fixed, check_generated};

/// R16, R17, R18: through any sequence of outages, an accepted write stays on the nodes that stored
/// it, is on `W` nodes once all are back, and no read returns an older one.
pub fn outages_lose_no_accepted_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let ending = [recover_and_observe(), vec![load(KEY), load(OTHER_KEY)]].concat();

    let mut full_list_drops_its_oldest_or_newest_hint = vec![
        PAIR.full_ring(),
        leave(1),
        with_value(store(KEY), "first"),
        store_often(BUSY_KEY, LONG_BURST),
        with_value(store(OTHER_KEY), "last"),
    ];
    full_list_drops_its_oldest_or_newest_hint.extend_from_slice(&ending);
    let full_map_of_hints_drops_a_key = [
        PAIR.full_ring(),
        leave(1),
        store_keys(BURST),
        recover(1),
        load(KEY),
        ring_sizes(),
    ];

    let verdict = property.tolerating_panics(&[calls_without_nodes()], |property| {
        property.epilogue(TIME_PASSES);
        check_generated(property.cases(96), histories(), &ending, keeps_accepted_writes)
            .and_then(|| check_fixed(property, lost_writes(), keeps_accepted_writes))
    });
    verdict
        .and_then(|| require_reads(property))
        .and_then(|| property.burst(&full_list_drops_its_oldest_or_newest_hint, keeps_accepted_writes))
        .and_then(|| property.burst(&full_map_of_hints_drops_a_key, keeps_accepted_writes))
}

/// Returns steps that make all nodes available, have hints delivered, and look at both keys.
fn recover_and_observe() -> Vec<Step> {
    vec![
        recover_all(),
        load(UNUSED_KEY),
        ring_copies(KEY),
        ring_copies(OTHER_KEY),
    ]
}

/// Returns calls that a cluster must refuse or ignore, because no node is available.
fn calls_without_nodes() -> Vec<Step> {
    vec![
        ring(N(1), R(1), W(1), Present(1)),
        leave(0),
        with_value(store(KEY), "v1"),
        load(KEY),
        anti_entropy(),
    ]
}

/// Returns the fixed scripts of the ordinary checks in which a mistake may lose a write.
fn lost_writes() -> Vec<Vec<Step>> {
    let stale_node_answers = with_a_stale_node(N(3), R(2), &[load(KEY), ring_copies(KEY)]);

    let setup = [ring(N(1), R(1), W(1), Present(1)), store_keys(ALMOST_A_BYTE)];
    let version_wraps_or_stays = unusual_writes(&setup, store, &[], ring_copies);

    let mut scripts = [quorum_reads(), stale_node_answers, version_wraps_or_stays].concat();
    scripts.extend(handoffs().into_iter().map(read_before_observations));
    scripts
}

/// Returns `script` with a read before each look at the nodes. The read lets a submission deliver
/// its hints late, which loses no write.
fn read_before_observations(script: Vec<Step>) -> Vec<Step> {
    let mut with_reads = Vec::new();
    for step in script {
        if matches!(step, Step::ring_copies { .. } | Step::ring_sizes {}) {
            with_reads.push(load(UNUSED_KEY));
        }
        with_reads.push(step);
    }
    with_reads
}

/// Generates writes, reads and repairs between outages of any size. The last node may join late.
fn histories() -> impl Strategy<Value = Vec<Step>> {
    let quorums = prop_oneof![3 => tolerant_quorums(), 1 => barely_overlapping_quorums()];

    (quorums, any::<bool>()).prop_flat_map(|(quorums, has_all_nodes)| {
        let Quorums { n, w, .. } = quorums;
        let nodes = if has_all_nodes { n } else { w.max(n - 1) };

        vec(round(n), 6..26).prop_map(move |rounds| [vec![quorums.ring_of(nodes)], rounds.concat()].concat())
    })
}

/// Generates small quorums with `R + W = N + 1`, including those of one node and of all nodes.
fn barely_overlapping_quorums() -> impl Strategy<Value = Quorums> {
    let size_and_read_quorum = (2..=4_u16).prop_flat_map(|n| (Just(n), 1..=n));
    size_and_read_quorum.prop_map(|(n, r)| Quorums { n, r, w: n + 1 - r })
}

/// Generates one event in a cluster of `n` nodes, and the observations that follow it.
fn round(n: u16) -> impl Strategy<Value = Vec<Step>> {
    let key = || prop_oneof![3 => Just(KEY), 1 => Just(OTHER_KEY)];

    prop_oneof![
        10 => key().prop_map(|key| vec![store(key), ring_copies(key)]),
        6 => key().prop_map(|key| vec![load(key), ring_copies(key)]),
        8 => outage(n, 0..=n).prop_map(|outage| vec![outage]),
        4 => (0..n).prop_map(|node| vec![recover(node), ring_copies(KEY)]),
        2 => (0..n).prop_map(|node| vec![leave(node)]),
        2 => Just(recover_and_observe()),
        2 => Just(vec![anti_entropy(), ring_copies(KEY), ring_copies(OTHER_KEY), ring_sizes()]),
        2 => Just(vec![join_ring(n - 1)]),
        1 => Just(vec![wait(OVER_A_MINUTE)]),
    ]
}
