//! The hidden checks of EX14: distance, buckets, tables, messages and lookups.
//!
//! The eviction policy is open, so tables are compared with the reference only if no bucket
//! overflows. notes.md explains why lookups must nevertheless be exact.

mod buckets;
mod identifiers;
mod lookups;
mod messages;
mod safety;
mod tables;
mod values;

use ex14_protocol::{Id, Script, Step, node_id, spread};
use judge::Case;
use proptest::prelude::*;

judge::main!(crate::driver::Driver);

/// The bucket size and replication factor.
const K: usize = 20;

/// The size of most networks. The far buckets overflow, so no node knows all others.
const NODES: u16 = 64;
/// The rank of the node that is farthest from a key, in a network of [`NODES`].
const FARTHEST: usize = NODES as usize - 1;
/// The first of the nodes whose IDs differ only in their last byte.
const SIMILAR: u16 = 256;
/// The length of a value that a `u16` cannot count.
const LONG_VALUE: usize = 65_537;

/// Generates a random ID.
fn any_id() -> impl Strategy<Value = Id> {
    any::<u64>().prop_map(spread)
}

/// Returns an ID that shares exactly `bits` leading bits with `id`.
fn branching(id: Id, bits: usize, seed: u64) -> Id {
    let (Id(noise), Id(mut other)) = (spread(seed), id);
    for pos in bits..256 {
        let mask = 1 << (7 - pos % 8);
        let differs = pos == bits || noise[pos / 8] & mask != 0;
        if differs {
            other[pos / 8] ^= mask;
        }
    }
    Id(other)
}

/// Returns the numbers of `nodes`, closest to `target` first.
fn ranked(nodes: std::ops::Range<u16>, target: &Id) -> Vec<u16> {
    let mut nodes = Vec::from_iter(nodes);
    nodes.sort_by_cached_key(|n| distance(&node_id(*n), target));
    nodes
}

/// Returns the size of the network, if the first step creates one.
fn size(case: &Case<'_, Script>) -> Option<u16> {
    case.steps().next().and_then(|(_, step, _)| match step {
        Step::network { size } => Some(*size),
        _ => None,
    })
}

/// Returns the nodes that a lookup by `n` must find: the live others among the 20 closest.
/// Responses may list `n` and dead nodes in place of farther ones.
fn must_find(size: u16, n: u16, target: &Id, dead: &[u16]) -> Vec<Id> {
    let closest = ranked(0..size, target).into_iter().take(K);
    closest
        .filter(|other| *other != n && !dead.contains(other))
        .map(node_id)
        .collect()
}

/// Returns the nodes that are dead at step `at`.
fn dead_at(case: &Case<'_, Script>, at: usize) -> Vec<u16> {
    let mut dead = Vec::new();
    for (_, step, _) in case.steps().take(at) {
        match step {
            Step::kill { n } => dead.push(*n),
            Step::revive { n } => dead.retain(|other| other != n),
            _ => {}
        }
    }
    dead
}

/// The XOR distance.
fn distance(a: &Id, b: &Id) -> Id {
    Id(std::array::from_fn(|at| a.0[at] ^ b.0[at]))
}

/// Returns the length of the common prefix, in bits.
fn prefix(a: &Id, b: &Id) -> usize {
    let Id(distance) = distance(a, b);
    let first = distance.iter().position(|byte| *byte != 0);
    first.map_or(256, |at| at * 8 + distance[at].leading_zeros() as usize)
}
