//! Read and write quorums of the leaderless cluster.

use ex21_protocol::{Script, Step};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{Quorums, after, any_key, outage, tolerant_quorums, with_outages};
use crate::judge::ring::matches_if_strict;
use crate::judge::scripts::*;
use crate::judge::{check_fixed, check_generated};

/// R14: `new` panics exactly if `r + w <= n`, `r > n` or `w > n`.
pub fn new_rejects_exactly_the_invalid_quorum_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    const LARGEST: u16 = 5;

    let mut small_sizes = Vec::new();
    for n in 0..=LARGEST {
        for r in 0..=LARGEST {
            small_sizes.push(Vec::from_iter((0..=LARGEST).map(|w| accepts_quorums(n, r, w))));
        }
    }

    let sizes_wrap_in_a_byte = vec![
        accepts_quorums(300, 150, 151),
        accepts_quorums(255, 128, 128),
        accepts_quorums(3, 258, 2),
        accepts_quorums(3, 2, 258),
    ];

    property
        .every(small_sizes, matches_reference)
        .and_then(|| check_fixed(property, [sizes_wrap_in_a_byte], matches_reference))
}

/// R14: `new` panics if `r + w <= n`, because a read could then miss a write.
pub fn disjoint_quorums_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    const LARGEST: u16 = 7;

    let mut scripts = Vec::new();
    for n in 1..=LARGEST {
        let mut all_disjoint_quorums = Vec::new();
        for r in 0..=n {
            all_disjoint_quorums.extend((0..=n - r).map(|w| accepts_quorums(n, r, w)));
        }
        scripts.push(all_disjoint_quorums);
    }

    let size_wraps_in_a_byte = vec![accepts_quorums(300, 150, 150)];
    scripts.push(size_wraps_in_a_byte);
    property.every(scripts, matches_reference)
}

/// R15: a write reaches all available nodes, not only `W` of them.
pub fn quorum_write_reaches_every_available_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = tolerant_quorums().prop_flat_map(writes_with_a_quorum);

    let majority = PAST_64_NODES.div_ceil(2);
    let availability_wraps_at_64_nodes = vec![
        ring(N(PAST_64_NODES), R(majority), W(majority), Present(PAST_64_NODES)),
        leave(PAST_64_NODES - 1),
        store(KEY),
        ring_copies(KEY),
    ];
    let new_node_is_filled_or_skipped = vec![
        ring(N(3), R(3), W(1), Present(1)),
        store(KEY),
        join_ring(1),
        ring_copies(KEY),
        store(KEY),
        ring_copies(KEY),
    ];
    let fixed = [availability_wraps_at_64_nodes, new_node_is_filled_or_skipped];

    check_generated(property.cases(64), generated, &[], matches_reference)
        .and_then(|| check_fixed(property, fixed, matches_reference))
}

/// Generates one outage that leaves `W` nodes or more, followed by writes and observations.
fn writes_with_a_quorum(quorums: Quorums) -> impl Strategy<Value = Vec<Step>> {
    let outage = outage(quorums.n, 0..=quorums.n - quorums.w);
    let step = prop_oneof![any_key().prop_map(store), any_key().prop_map(ring_copies)];

    (outage, vec(step, 1..8)).prop_map(move |(outage, steps)| [vec![quorums.full_ring(), outage], steps].concat())
}

/// R15: `nodes` shows the availability last set for each node.
pub fn nodes_lists_the_availability_of_each_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![outage(3, 0..=3), Just(available_nodes())];
    let generated = after(vec![Quorums::TWO_OF_THREE.full_ring()], steps, 6);

    let confuses_ids_or_toggles = for_similar_names(|node, similar| {
        vec![
            ring(N(3), R(3), W(1), Present(1)),
            leave(0),
            join_ring(node),
            join_ring(similar),
            leave(similar),
            leave(similar),
            available_nodes(),
            recover(node),
            available_nodes(),
            recover(similar),
            available_nodes(),
        ]
    });

    check_generated(property.cases(16), generated, &[], matches_reference)
        .and_then(|| check_fixed(property, confuses_ids_or_toggles, matches_reference))
}

/// R16: if writes reach `W` nodes and `R` are available, `read` returns the last accepted write.
pub fn quorum_read_returns_the_last_quorum_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = tolerant_quorums().prop_flat_map(|quorums| {
        let steps = prop_oneof![2 => Just(store(KEY)), 1 => Just(load(KEY))];
        let larger_quorum = quorums.r.max(quorums.w);
        with_outages(quorums, quorums.n - larger_quorum, steps)
    });

    check_generated(property.cases(80), generated, &[], matches_if_strict)
        .and_then(|| check_fixed(property, quorum_reads(), matches_reference))
}

/// Returns reads of unusual values, and reads that share only one node with the write.
pub fn quorum_reads() -> Vec<Vec<Step>> {
    const BARELY_OVERLAPPING: [Quorums; 5] = [
        Quorums { n: 1, r: 1, w: 1 },
        Quorums { n: 3, r: 1, w: 3 },
        Quorums { n: 5, r: 5, w: 1 },
        Quorums { n: 5, r: 2, w: 4 },
        Quorums { n: 20, r: 18, w: 3 },
    ];

    let mut scripts = unusual_writes(&[Quorums::TWO_OF_THREE.full_ring()], store, &[], load);
    scripts.extend(BARELY_OVERLAPPING.map(read_misses_the_only_copy));
    scripts
}

/// Returns a script that writes to the first `W` nodes, and reads from the last `R` nodes.
fn read_misses_the_only_copy(quorums: Quorums) -> Vec<Step> {
    let Quorums { n, r, w } = quorums;

    let mut script = vec![quorums.ring_of(w), store(KEY)];
    script.extend((w..n).map(join_ring));
    script.push(set_unavailable((0..n - r).collect()));
    script.extend([load(KEY), load(OTHER_KEY)]);
    script
}

/// R16: `read` returns a value only if at least `R` nodes are available.
pub fn read_fails_with_fewer_than_r_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = (3..=5_u16).prop_flat_map(|n| {
        let steps = prop_oneof![1 => Just(store(KEY)), 2 => Just(load(KEY))];
        with_outages(Quorums { n, r: n, w: 1 }, n - 1, steps)
    });

    let counts_nodes_that_never_joined = vec![
        ring(N(3), R(3), W(1), Present(2)),
        store(KEY),
        load(KEY),
        join_ring(2),
        load(KEY),
        leave(0),
        load(KEY),
    ];

    check_generated(property.cases(48), generated, &[], matches_if_strict)
        .and_then(|| check_fixed(property, [counts_nodes_that_never_joined], matches_reference))
}
