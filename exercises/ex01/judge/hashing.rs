//! Checks of `hash_key` and `hash_vnode`.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use ex01_protocol::{Response, SIMILAR, Script, Step, node_id, steps::*};
use judge::generators::{boundary_values, long_lengths};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};
use sha2::{Digest, Sha256};

use crate::judge::FEW_CASES;
use crate::judge::sample_keys::unusual_keys;

/// The number of bytes in a position.
const POSITION_BYTES: usize = size_of::<u64>();

/// The number of positions of a node whose bits are counted.
const SAMPLE_SIZE: u16 = 256;
/// The number of sampled positions that may have a given bit set: 25 % to 75 %.
const BALANCED: RangeInclusive<usize> = 64..=192;

/// R1: `hash_key` returns eight consecutive bytes of the key's SHA-256 digest, taken from the same
/// place for all keys.
pub fn a_key_hashes_to_its_sha256(property: &mut PropertyRunner<Script>) -> Verdict {
    const SEVERAL_BLOCKS: usize = 200;
    const PAST_U16_BYTES: usize = 70_000;

    let key = prop_oneof![
        1 => Just(String::new()),
        1 => Just("abc".to_owned()),
        1 => Just("a".repeat(SEVERAL_BLOCKS)),
        4 => any::<String>(),
    ];
    let scripts = vec(key.prop_map(hash_key), 1..8);

    let mut keys = unusual_keys();
    keys.extend(long_lengths(PAST_U16_BYTES).map(|length| "k".repeat(length)));
    let key_is_altered = keys.into_iter().map(|key| vec![hash_key("a".into()), hash_key(key)]);

    let verdict = property.forall(scripts, hashes_are_one_part_of_the_digest);
    verdict.and_then(|| property.every(key_is_altered, hashes_are_one_part_of_the_digest))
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
fn hashes_are_one_part_of_the_digest(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut truncations = Truncation::all();
    for (at, step, response) in case.steps() {
        let (Step::hash_key { key }, Response::hash_key(hash)) = (step, response) else {
            continue;
        };

        let digest = Sha256::digest(key);
        truncations.retain(|truncation| truncation.apply(&digest) == *hash);

        if truncations.is_empty() {
            let hex_bytes: Vec<String> = digest.iter().map(|byte| format!("{byte:02x}")).collect();
            let expected = format!("eight consecutive bytes of {}", hex_bytes.concat());
            return Err(Violation::new(at, expected, format!("{hash:#018x}")));
        }
    }
    Ok(())
}

/// R1: different pairs of node ID and index have different positions.
pub fn hash_vnode_returns_distinct_positions(property: &mut PropertyRunner<Script>) -> Verdict {
    let id = select(vec![
        "n1", "n11", "n111", "n", "1", "11", "", "n-1", "n#1", "n:1", "n_1",
    ]);
    let call = (id, 1..120_u16).prop_map(|(id, count)| hash_vnodes(id.to_owned(), 0, count));
    let fixed = [similar_ids_share_labels(), index_is_truncated()];

    let verdict = property
        .cases(FEW_CASES)
        .forall(vec(call, 1..6), positions_are_distinct);
    verdict.and_then(|| property.every(fixed, positions_are_distinct))
}

/// Returns a script that hashes the first virtual nodes of similar, short and long IDs.
fn similar_ids_share_labels() -> Vec<Step> {
    /// Enough virtual nodes for indices of two digits.
    const COUNT: u16 = 13;

    let mut ids: Vec<String> = SIMILAR.map(node_id).collect();
    ids.extend(["", "1", "11", "n1", "n11", "1n", "n", "n01"].map(String::from));
    ids.extend([1, 2].map(|last_digit| format!("{last_digit:x>300}")));

    ids.into_iter().map(|id| hash_vnodes(id, 0, COUNT)).collect()
}

/// Returns a script that hashes one ID with the indices around the limits of integer types.
fn index_is_truncated() -> Vec<Step> {
    let mut script = Vec::new();
    for index in boundary_values(0..=1 << 33) {
        script.push(hash_vnodes("n".into(), index as usize, 1));
    }
    script
}

/// Requires that no two different virtual nodes have the same position.
fn positions_are_distinct(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut first_at_position = BTreeMap::new();
    for (at, step, response) in case.steps() {
        let (Step::hash_vnodes { id, first, .. }, Response::hash_vnodes(positions)) = (step, response) else {
            continue;
        };

        for (index, position) in (*first..).zip(positions) {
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

/// R1: the positions of virtual nodes use all 64 bits.
pub fn hash_vnode_uses_all_64_bits(property: &mut PropertyRunner<Script>) -> Verdict {
    const CASES: u32 = 32;

    let scripts = any::<u8>().prop_map(|number| vec![hash_vnodes(node_id(number.into()), 0, SAMPLE_SIZE)]);
    property.cases(CASES).forall(scripts, bits_are_balanced)
}

/// Requires that each bit is set in 25 % to 75 % of the 256 positions. By Hoeffding's bound,
/// `2 exp(-2 * 64^2 / 256)`, one bit of a correct hash fails with a probability below 3e-14. Over
/// 64 bits and 256 nodes, that is below 5e-10.
fn bits_are_balanced(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::hash_vnodes { count: SAMPLE_SIZE, .. }, Response::hash_vnodes(positions)) = (step, response) else {
            continue;
        };

        for bit in 0..u64::BITS {
            let mask = 1 << bit;
            let ones = positions.iter().filter(|&position| position & mask != 0).count();

            if !BALANCED.contains(&ones) {
                let expected = format!("bit {bit} set in about half of the {SAMPLE_SIZE} positions");
                return Err(Violation::new(at, expected, format!("set in {ones}")));
            }
        }
    }
    Ok(())
}
