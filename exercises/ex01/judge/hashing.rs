//! Checks of `hash_key` and `hash_vnode`.

use std::collections::BTreeMap;

use ex01_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};
use sha2::{Digest, Sha256};

use crate::judge::FEW_CASES;
use crate::judge::generators::numbered_key;

/// The number of bytes in a position.
const POSITION_BYTES: usize = size_of::<u64>();

/// R1: `hash_key` returns eight consecutive bytes of the key's SHA-256, always from the same place.
pub fn a_key_hashes_to_its_sha256(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec(numbered_key().prop_map(hash_key), 1..8);

    property
        .cases(FEW_CASES)
        .forall(scripts, hashes_are_one_part_of_the_digest)
}

/// A choice of eight consecutive digest bytes and of their order.
#[derive(Clone, Copy)]
struct Truncation {
    start: usize,
    is_little_endian: bool,
}

impl Truncation {
    /// Returns every choice that the statement allows.
    fn all() -> Vec<Self> {
        const DIGEST_BYTES: usize = 32;

        let mut truncations = Vec::new();
        for start in 0..=DIGEST_BYTES - POSITION_BYTES {
            for is_little_endian in [false, true] {
                truncations.push(Self {
                    start,
                    is_little_endian,
                });
            }
        }
        truncations
    }

    /// Reads the chosen bytes of `digest` as a number.
    fn apply(self, digest: &[u8]) -> u64 {
        let mut bytes = [0; POSITION_BYTES];
        bytes.copy_from_slice(&digest[self.start..self.start + POSITION_BYTES]);

        if self.is_little_endian {
            u64::from_le_bytes(bytes)
        } else {
            u64::from_be_bytes(bytes)
        }
    }
}

/// Requires that one truncation of SHA-256 explains all results of `hash_key`.
pub fn hashes_are_one_part_of_the_digest(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut truncations = Truncation::all();
    for (at, step, response) in case.steps() {
        let (Step::hash_key { key }, Response::hash_key(hash)) = (step, response) else {
            continue;
        };

        let digest = Sha256::digest(key);
        // A `Hasher` that wraps SHA-256 gets one more byte from `str::hash`.
        let hasher_digest = Sha256::new_with_prefix(key).chain_update([0xff]).finalize();
        truncations.retain(|truncation| [truncation.apply(&digest), truncation.apply(&hasher_digest)].contains(hash));

        if truncations.is_empty() {
            let hex_bytes: Vec<String> = digest.iter().map(|byte| format!("{byte:02x}")).collect();
            let expected = format!("eight consecutive bytes of {}", hex_bytes.concat());
            return Err(Violation::new(at, expected, format!("{hash:#018x}")));
        }
    }
    Ok(())
}

/// R1: `hash_vnode` gives different positions to different pairs of node ID and index.
pub fn hash_vnode_returns_distinct_positions(property: &mut PropertyRunner<Script>) -> Verdict {
    let id = select(vec!["n1", "n11", "n111", "n", "n-1", "n_1"]);
    let call = (id, 1..300_u16).prop_map(|(id, count)| hash_vnodes(id.to_owned(), count));

    property
        .cases(FEW_CASES)
        .forall(vec(call, 1..4), positions_are_distinct)
}

/// Requires that no two different virtual nodes have the same position.
pub fn positions_are_distinct(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut first_at_position = BTreeMap::new();
    for (at, step, response) in case.steps() {
        let (id, first_index, positions) = match (step, response) {
            (Step::hash_vnodes { id, .. }, Response::hash_vnodes(positions)) => (id, 0, &positions[..]),
            (Step::hash_vnode { id, index }, Response::hash_vnode(position)) => {
                (id, u64::from(*index), std::slice::from_ref(position))
            }
            _ => continue,
        };

        for (index, position) in (first_index..).zip(positions) {
            let (other_id, other_index) = *first_at_position.entry(position).or_insert((id, index));

            let is_same_virtual_node = other_id == id && other_index == index;
            if !is_same_virtual_node {
                let actual = format!("hash_vnode({id:?}, {index}) == hash_vnode({other_id:?}, {other_index})");
                return Err(Violation::new(at, "distinct positions", actual));
            }
        }
    }
    Ok(())
}
