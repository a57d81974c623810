//! Checks of `hash_key` and `hash_vnode`.

use std::collections::BTreeMap;

use ex01_protocol::{Response, SIMILAR, Script, Step, node, steps::*};
use judge::generators::{boundary_values, long_lengths};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};
use sha2::{Digest, Sha256};

use crate::judge::FEW_CASES;
use crate::judge::sample_keys::unusual_keys;

/// R1: `hash_key` returns eight consecutive bytes of the key's SHA-256 digest, taken from the same
/// place for all keys.
pub fn a_key_hashes_to_its_sha256(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = prop_oneof![
        1 => Just(String::new()),
        1 => Just("abc".to_owned()),
        1 => Just("a".repeat(200)),
        4 => any::<String>(),
    ];
    property
        .forall(vec(key.prop_map(hash_key), 1..8), is_part_of_the_digest)
        .and_then(|| {
            let long = long_lengths(70_000).map(|length| "k".repeat(length));
            let keys = unusual_keys().into_iter().chain(long);
            let scripts = keys.map(|key| vec![hash_key("a".into()), hash_key(key)]);
            property.every(scripts, is_part_of_the_digest)
        })
}

/// A choice of eight digest bytes and of their order.
#[derive(Clone, Copy)]
struct Cut {
    start: usize,
    reversed: bool,
}

impl Cut {
    fn all() -> Vec<Self> {
        let both = |start| [false, true].map(|reversed| Self { start, reversed });
        (0..=24).flat_map(both).collect()
    }

    fn of(self, text: &str) -> u64 {
        let mut bytes = [0; 8];
        bytes.copy_from_slice(&Sha256::digest(text)[self.start..self.start + 8]);
        if self.reversed {
            bytes.reverse();
        }
        u64::from_be_bytes(bytes)
    }
}

fn is_part_of_the_digest(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut cuts = Cut::all();
    for (at, step, response) in case.steps() {
        if let (Step::hash_key { key }, Response::hash_key(hash)) = (step, response) {
            cuts.retain(|cut| cut.of(key) == *hash);
            if cuts.is_empty() {
                let digest: Vec<_> = Sha256::digest(key).iter().map(|byte| format!("{byte:02x}")).collect();
                let expected = format!("eight consecutive bytes of {}", digest.concat());
                return Err(Violation::new(at, expected, format!("{hash:#018x}")));
            }
        }
    }
    Ok(())
}

/// R1: different pairs of node ID and index have different positions.
pub fn hash_vnode_returns_distinct_positions(property: &mut PropertyRunner<Script>) -> Verdict {
    let id = select(vec![
        "n1", "n11", "n111", "n", "1", "11", "", "n-1", "n#1", "n:1", "n_1",
    ]);
    let hashing = (id, 1..120_u16).prop_map(|(id, count)| hash_vnodes(id.to_owned(), 0, count));
    property
        .cases(FEW_CASES)
        .forall(vec(hashing, 1..6), positions_are_distinct)
        .and_then(|| {
            let short = ["", "1", "11", "n1", "n11", "1n", "n", "n01"].map(String::from);
            let long = [1, 2].map(|last| format!("{last:x>300}"));
            let ids = SIMILAR.map(|n| node(n).id).chain(short).chain(long);
            let indices = boundary_values(0..=1 << 33).into_iter();
            let scripts = vec![
                ids.map(|id| hash_vnodes(id, 0, 13)).collect(),
                indices
                    .map(|index| hash_vnodes("n".into(), index as usize, 1))
                    .collect(),
            ];
            property.every(scripts, positions_are_distinct)
        })
}

fn positions_are_distinct(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut holders = BTreeMap::new();
    for (at, step, response) in case.steps() {
        if let (Step::hash_vnodes { id, first, .. }, Response::hash_vnodes(positions)) = (step, response) {
            for (index, position) in (*first..).zip(positions) {
                let (other, its_index) = holders.entry(*position).or_insert((id, index));
                if (*other, *its_index) != (id, index) {
                    let text = format!("hash_vnode({id:?}, {index}) == hash_vnode({other:?}, {its_index})");
                    return Err(Violation::new(at, "distinct positions", text));
                }
            }
        }
    }
    Ok(())
}

/// The number of positions sampled per node.
const SAMPLE: u16 = 256;

/// R1: the positions of virtual nodes use all 64 bits.
pub fn hash_vnode_uses_all_64_bits(property: &mut PropertyRunner<Script>) -> Verdict {
    let hashing = any::<u8>().prop_map(|n| vec![hash_vnodes(node(n.into()).id, 0, SAMPLE)]);
    property.cases(32).forall(hashing, bits_are_balanced)
}

/// Requires that each bit is set in 25 % to 75 % of the 256 positions. By Hoeffding's bound,
/// `2 exp(-2 * 64^2 / 256)`, one bit of a correct hash fails with a probability below 3e-14. Over
/// 64 bits and 256 nodes, that is below 5e-10.
fn bits_are_balanced(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::hash_vnodes { count: SAMPLE, .. }, Response::hash_vnodes(positions)) = (step, response) {
            for bit in 0..u64::BITS {
                let ones = positions.iter().filter(|position| *position >> bit & 1 == 1).count();
                if !(64..=192).contains(&ones) {
                    let expected = format!("bit {bit} set in about half of the {SAMPLE} positions");
                    return Err(Violation::new(at, expected, format!("set in {ones}")));
                }
            }
        }
    }
    Ok(())
}
