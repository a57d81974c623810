//! No leader: quorums that overlap.

use std::collections::BTreeSet;

use ex21_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::versions::{equal_copies, versions_increase};
use crate::judge::{Case, after};

/// Numbers of nodes, of answers to a read and of confirmations of a write that go together, and allow for a node that is away.
pub fn quorums() -> impl Strategy<Value = (u8, u8, u8)> {
    (3..6_u8).prop_flat_map(|n| (Just(n), 2..n)).prop_flat_map(|(n, r)| {
        let writes = n - r + 1..n;
        (Just(n), Just(r), writes)
    })
}

/// At least `least` and at most `most` of `n` nodes.
pub fn some_of(n: u8, least: u8, most: u8) -> impl Strategy<Value = Vec<u8>> {
    subsequence((0..n).collect::<Vec<u8>>(), usize::from(least)..=usize::from(most))
}

/// A whole cluster, then steps, with other nodes away at each, at most so many.
pub fn with_outages(
    (n, r, w): (u8, u8, u8),
    most: u8,
    steps: impl Strategy<Value = Step>,
) -> impl Strategy<Value = Vec<Step>> {
    let rounds = vec((some_of(n, 0, most).prop_map(away), steps), 2..7);
    rounds.prop_map(move |rounds| {
        let steps = rounds.into_iter().flat_map(|(outage, step)| [outage, step]);
        [ring(n, r, w, n)].into_iter().chain(steps).collect()
    })
}

/// For each write of a script: whether it found `W` nodes.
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
            Step::away { nodes } => absent = nodes.iter().copied().collect(),
            Step::leave { node } => {
                absent.insert(*node);
            }
            Step::come_back { node } => {
                absent.remove(node);
            }
            Step::store { .. } => reached.push(nodes.difference(&absent).count() >= needed),
            _ => {}
        }
    }
    reached
}

/// Where every write found `W` nodes all is determined.
pub fn matches_if_strict(case: &Case<'_>) -> Result<(), Violation> {
    let is_strict = quorums_reached(case).into_iter().all(|reached| reached);
    if is_strict { matches_reference(case) } else { Ok(()) }
}

/// Where no write found `W` nodes hints are left for every absent node.
pub fn matches_if_sloppy(case: &Case<'_>) -> Result<(), Violation> {
    let is_sloppy = quorums_reached(case).into_iter().all(|reached| !reached);
    if is_sloppy { matches_reference(case) } else { Ok(()) }
}

/// R14: a cluster whose reads and writes could miss each other, or need more nodes than there are, cannot be made.
pub fn impossible_quorums_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let numbers = || 0..=5_u8;
    let scripts = (1..=4).flat_map(|n| numbers().map(move |r| numbers().map(|w| possible(n, r, w)).collect()));
    property.every(scripts.collect(), matches_reference)
}

/// R15: a write reaches all nodes that are there, not only `W` of them.
pub fn writes_reach_every_node_that_is_there(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = quorums().prop_flat_map(|(n, r, w)| {
        let steps = prop_oneof![(0..2_u8).prop_map(store), (0..2_u8).prop_map(held)];
        (some_of(n, 0, n - w), vec(steps, 1..8)).prop_map(move |(nodes, steps)| {
            let beginning = vec![ring(n, r, w, n), away(nodes)];
            [beginning, steps].concat()
        })
    });
    property.cases(64).forall(script, matches_reference)
}

/// R15: the nodes that do not answer are those of which that was said.
pub fn nodes_tell_whether_they_answer(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![some_of(3, 0, 3).prop_map(away), Just(present())];
    property
        .cases(16)
        .forall(after(vec![ring(3, 2, 2, 3)], steps, 6), matches_reference)
}

/// R15: each write of a key has a larger version than all before, also if those who have them are away.
pub fn ring_versions_grow_with_each_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => Just(store(0)), 1 => Just(held_version(0))];
    let script = with_outages((3, 2, 2), 2, steps);
    property
        .cases(96)
        .forall_then(script, &[held_version(0)], versions_increase)
}

/// R16: a read gives the last write that was accepted, whichever nodes are away, as long as there are `W` for writes and `R` for reads.
pub fn reads_and_writes_overlap(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = quorums().prop_flat_map(|(n, r, w)| {
        let steps = prop_oneof![2 => Just(store(0)), 1 => Just(load(0))];
        with_outages((n, r, w), n - r.max(w), steps)
    });
    property.cases(128).forall(script, matches_if_strict)
}

/// R16: fewer than `R` nodes answer no read.
pub fn too_few_nodes_answer_no_read(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (3..6_u8).prop_flat_map(|n| {
        let steps = prop_oneof![1 => Just(store(0)), 2 => Just(load(0))];
        with_outages((n, n, 1), n - 1, steps)
    });
    property.cases(48).forall(script, matches_if_strict)
}

/// R15, R21: when tasks write to a key at the same time, all nodes hold the same afterwards.
pub fn ring_writes_at_the_same_time_leave_equal_copies(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..5_u8, 40..80_u8)
        .prop_map(|(tasks, times)| vec![ring(3, 2, 2, 3), store_together(0, tasks, times), held(0)]);
    property.cases(8).forall(script, equal_copies)
}
