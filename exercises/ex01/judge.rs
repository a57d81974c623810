//! The hidden checks of EX01.
//!
//! Key placement depends on labels that each submission chooses, so only membership is compared
//! with the reference. Other responses are compared with each other and with the points that the
//! submission reports. Most checks run random scripts on small rings, then the fixed scripts of
//! [`scenarios`].
//!
//! # Designs that must pass
//!
//! - Either walking direction, any labels, and any eight bytes of the digest in either order.
//! - Any owner for a position that is exactly that of a point.
//! - Sample or population standard deviation, with or without the nodes that have no keys.
//! - Empty sets from `add_node`, any text in `ring_debug`, and replicas in any order.
//! - Nodes that compare equal by ID: the checks compare every field instead of using `==`.

mod concurrency;
mod distribution;
mod edge_calls;
mod hashing;
mod key_movement;
mod lookup;
mod members;
mod model;
mod points;
mod progress;
mod replicas;
mod sample_keys;
mod scenarios;

use std::collections::BTreeSet;

use ex01_protocol::{Script, Slot, Step, key, steps::*};
use proptest::{prelude::*, sample::subsequence};

judge::main!(crate::driver::Driver);

/// The number of random scripts for checks that compute many hashes.
const FEW_CASES: u32 = 64;
/// The slot of the ring in most scripts.
const RING: Slot = 0;
/// The slot of a ring that is compared with it.
const OTHER_RING: Slot = 1;
// Replication factors.
const ONE_COPY: u8 = 1;
const TWO_COPIES: u8 = 2;
const THREE_COPIES: u8 = 3;
/// More copies than a bit mask of 64 nodes can describe.
const MANY_COPIES: u8 = 70;
/// The nodes of most scripts; `NODES.end` is never among them. Their IDs have equal lengths, so
/// that ambiguous labels fail only the checks about labels.
const NODES: std::ops::Range<u16> = 0..10;

/// Generates one to five distinct nodes, in any order.
fn nodes() -> impl Strategy<Value = Vec<u16>> {
    some_of(NODES.collect())
}

/// Generates one to five of `nodes`, in any order.
fn some_of(nodes: Vec<u16>) -> impl Strategy<Value = Vec<u16>> {
    subsequence(nodes, 1..=5).prop_shuffle()
}

/// Generates a small number of virtual nodes, so that arcs are wide.
fn virtual_nodes() -> impl Strategy<Value = u16> {
    1..=8_u16
}

fn some_key() -> impl Strategy<Value = String> {
    prop_oneof![(0..200_u16).prop_map(key), any::<String>()]
}

/// Generates a position, with extra weight on both ends of the hash space.
fn position() -> impl Strategy<Value = u64> {
    prop_oneof![8 => any::<u64>(), 1 => Just(0), 1 => Just(u64::MAX)]
}

/// Returns the steps that build a ring of `nodes`.
fn ring(r: Slot, virtual_nodes: u16, replication: u8, nodes: &[u16]) -> Vec<Step> {
    let joining = nodes.iter().map(|n| add_node(r, *n));
    [create(r, virtual_nodes, replication)]
        .into_iter()
        .chain(joining)
        .collect()
}

/// Generates joins of absent nodes and departures of members, mixed with queries.
fn membership_changes(
    rings: std::ops::Range<Slot>,
    query: impl Fn(Slot) -> Step + Copy,
) -> impl Strategy<Value = Vec<Step>> {
    let change = (rings.clone(), 0..4_u16, prop::bool::weighted(0.3));
    (virtual_nodes(), prop::collection::vec(change, 1..24)).prop_map(move |(virtual_nodes, changes)| {
        let mut script: Vec<Step> = rings.clone().map(|r| create(r, virtual_nodes, ONE_COPY)).collect();
        let mut present = BTreeSet::new();
        for (r, n, asks) in changes {
            script.push(if asks {
                query(r)
            } else if present.insert((r, n)) {
                add_node(r, n)
            } else {
                present.remove(&(r, n));
                remove_node(r, n)
            });
        }
        script.extend(rings.clone().map(query));
        script
    })
}
