//! Read and write quorums of the leaderless cluster.

use std::collections::BTreeSet;

use ex21_protocol::{Script, Step};
use judge::{PropertyRunner, Verdict, Violation, matches_reference, with_suffix};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::scripts::*;
use crate::judge::versions::{stores_a_version, versions_increase};
use crate::judge::{Case, after};

/// Generates valid `(n, r, w)` that tolerate one unavailable node.
pub fn quorums() -> impl Strategy<Value = (u16, u16, u16)> {
    (3..6_u16).prop_flat_map(|n| (Just(n), 2..n)).prop_flat_map(|(n, r)| {
        let writes = n - r + 1..n;
        (Just(n), Just(r), writes)
    })
}

/// Generates a subset of `n` nodes with `least` to `most` members.
pub fn some_of(n: u16, least: u16, most: u16) -> impl Strategy<Value = Vec<u16>> {
    subsequence((0..n).collect::<Vec<u16>>(), usize::from(least)..=usize::from(most))
}

/// Generates steps, each with a new set of at most `most` unavailable nodes.
pub fn with_outages(
    (n, r, w): (u16, u16, u16),
    most: u16,
    steps: impl Strategy<Value = Step>,
) -> impl Strategy<Value = Vec<Step>> {
    let rounds = vec((some_of(n, 0, most).prop_map(set_unavailable), steps), 2..7);
    rounds.prop_map(move |rounds| {
        let steps = rounds.into_iter().flat_map(|(outage, step)| [outage, step]);
        [ring(N(n), R(r), W(w), Present(n))].into_iter().chain(steps).collect()
    })
}

/// Returns for each write of a script whether `W` nodes were available.
fn quorums_reached(case: &Case<'_>) -> Vec<bool> {
    let (mut nodes, mut absent, mut needed) = (BTreeSet::new(), BTreeSet::new(), 0);
    let mut reached = Vec::new();
    for (_, step, _) in case.steps() {
        match step {
            Step::ring { w, nodes: count, .. } => {
                (nodes, absent, needed) = ((0..*count).collect(), BTreeSet::new(), usize::from(*w));
            }
            Step::join_ring { node } => {
                nodes.insert(*node);
            }
            Step::set_unavailable { nodes } => absent = nodes.iter().copied().collect(),
            Step::leave { node } => {
                absent.insert(*node);
            }
            Step::recover { node } => {
                absent.remove(node);
            }
            Step::store { .. } => reached.push(nodes.difference(&absent).count() >= needed),
            _ => {}
        }
    }
    reached
}

/// Compares with the reference if every write reached `W` nodes.
pub fn matches_if_strict(case: &Case<'_>) -> Result<(), Violation> {
    let is_strict = quorums_reached(case).into_iter().all(|reached| reached);
    if is_strict { matches_reference(case) } else { Ok(()) }
}

/// Compares with the reference if every write was sloppy.
pub fn matches_if_sloppy(case: &Case<'_>) -> Result<(), Violation> {
    let is_sloppy = quorums_reached(case).into_iter().all(|reached| !reached);
    if is_sloppy { matches_reference(case) } else { Ok(()) }
}

/// R14: `new` panics exactly if `r + w <= n`, `r > n` or `w > n`.
pub fn new_rejects_exactly_the_invalid_quorum_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = vec![vec![
        possible(300, 150, 151),
        possible(255, 128, 128),
        possible(3, 258, 2),
        possible(3, 2, 258),
    ]];
    let numbers = || 0..=5_u16;
    let scripts = (0..=5).flat_map(|n| numbers().map(move |r| numbers().map(|w| possible(n, r, w)).collect()));
    property
        .every(scripts, matches_reference)
        .and_then(|| property.every(numbered_list(fixed), matches_reference))
}

/// R15: a write reaches all available nodes, not only `W` of them.
pub fn quorum_write_reaches_every_available_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = vec![
        vec![ring(N(65), R(33), W(33), Present(65)), leave(64), store(KEY), held(KEY)],
        vec![
            ring(N(3), R(3), W(1), Present(1)),
            store(KEY),
            join_ring(1),
            held(KEY),
            store(KEY),
            held(KEY),
        ],
    ];
    let script = quorums().prop_flat_map(|(n, r, w)| {
        let steps = prop_oneof![(0..2_u16).prop_map(store), (0..2_u16).prop_map(held)];
        (some_of(n, 0, n - w), vec(steps, 1..8)).prop_map(move |(nodes, steps)| {
            let beginning = vec![ring(N(n), R(r), W(w), Present(n)), set_unavailable(nodes)];
            [beginning, steps].concat()
        })
    });
    property
        .cases(64)
        .forall(numbered(script), matches_reference)
        .and_then(|| property.every(numbered_list(fixed), matches_reference))
}

/// R15: `nodes` shows the availability last set for each node.
pub fn nodes_lists_the_availability_of_each_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = related_pairs().map(|(one, other)| {
        vec![
            ring(N(3), R(3), W(1), Present(1)),
            leave(0),
            join_ring(one),
            join_ring(other),
            leave(other),
            leave(other),
            present(),
            recover(one),
            present(),
            recover(other),
            present(),
        ]
    });
    let steps = prop_oneof![some_of(3, 0, 3).prop_map(set_unavailable), Just(present())];
    property
        .cases(16)
        .forall(
            numbered(after(vec![ring(N(3), R(2), W(2), Present(3))], steps, 6)),
            matches_reference,
        )
        .and_then(|| property.every(numbered_list(fixed.collect()), matches_reference))
}

/// R15: each write of a key has a greater version than all earlier ones, even those on unavailable
/// nodes.
pub fn leaderless_write_increases_the_version(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = unusual_writes(
        &[ring(N(1), R(1), W(1), Present(1)), store_keys(ALMOST_A_BYTE)],
        store,
        &[],
        held_version,
    );
    fixed.push(vec![
        ring(N(3), R(3), W(1), Present(2)),
        leave(1),
        store(KEY),
        store(KEY),
        held_version(KEY),
        set_unavailable(vec![0, 1]),
        store(KEY),
        join_ring(2),
        store(KEY),
        held_version(KEY),
    ]);
    let steps = prop_oneof![2 => Just(store(KEY)), 1 => Just(held_version(KEY))];
    let script = with_outages((3, 2, 2), 2, steps);
    let verdict = property
        .cases(64)
        .forall(with_suffix(numbered(script), &[held_version(KEY)]), versions_increase)
        .and_then(|| property.every(numbered_list(fixed), versions_increase));

    let script = [ring(N(3), R(2), W(2), Present(3)), store(KEY), held_version(KEY)];
    property.require_progress(verdict, stores_a_version(&script))
}

/// Returns reads of unusual values, and reads that share only one node with the write.
pub fn quorum_reads() -> Vec<Vec<Step>> {
    let mut scripts = unusual_writes(&[ring(N(3), R(2), W(2), Present(3))], store, &[], load);
    scripts.extend(
        [(1, 1, 1), (3, 1, 3), (5, 5, 1), (5, 2, 4), (20, 18, 3)].map(|(n, r, w)| {
            [ring(N(n), R(r), W(w), Present(w)), store(KEY)]
                .into_iter()
                .chain((w..n).map(join_ring))
                .chain([set_unavailable((0..n - r).collect()), load(KEY), load(OTHER_KEY)])
                .collect()
        }),
    );
    scripts
}

/// R16: if writes reach `W` nodes and `R` are available, `read` returns the last accepted write.
pub fn quorum_read_returns_the_last_quorum_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = quorums().prop_flat_map(|(n, r, w)| {
        let steps = prop_oneof![2 => Just(store(KEY)), 1 => Just(load(KEY))];
        with_outages((n, r, w), n - r.max(w), steps)
    });
    property
        .cases(80)
        .forall(numbered(script), matches_if_strict)
        .and_then(|| property.every(numbered_list(quorum_reads()), matches_reference))
}

/// R16: `read` returns a value only if at least `R` nodes are available.
pub fn read_fails_with_fewer_than_r_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = vec![vec![
        ring(N(3), R(3), W(1), Present(2)),
        store(KEY),
        load(KEY),
        join_ring(2),
        load(KEY),
        leave(0),
        load(KEY),
    ]];
    let script = (3..6_u16).prop_flat_map(|n| {
        let steps = prop_oneof![1 => Just(store(KEY)), 2 => Just(load(KEY))];
        with_outages((n, n, 1), n - 1, steps)
    });
    property
        .cases(48)
        .forall(numbered(script), matches_if_strict)
        .and_then(|| property.every(numbered_list(fixed), matches_reference))
}

/// R14: `new` panics if `r + w <= n`, because a read could then miss a write.
pub fn disjoint_quorums_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let small = (1..=7).map(|n| {
        (0..=n)
            .flat_map(|r| (0..=n - r).map(move |w| possible(n, r, w)))
            .collect()
    });
    property.every(small.chain([vec![possible(300, 150, 150)]]), matches_reference)
}
