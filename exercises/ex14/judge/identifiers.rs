//! Checks of IDs, keys and the XOR metric.

use ex14_protocol::{Id, Response, Script, Step, spread, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};
use std::collections::{BTreeMap, BTreeSet};

use crate::judge::{LONG_VALUE, any_id, branching};

/// R1: the distance of two identifiers is their XOR.
pub fn distance_is_the_xor_of_the_ids(property: &mut PropertyRunner<Script>) -> Verdict {
    let examples = [[0, 8, 64, 128, 255]
        .map(|bits| xor(spread(0), branching(spread(0), bits, 1)))
        .to_vec()];
    property
        .cases(32)
        .forall(
            (any_id(), any_id()).prop_map(|(a, b)| vec![xor(a, b), xor(b, a), xor(a, a)]),
            matches_reference,
        )
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R1: the common prefix is counted in bits, up to 256.
pub fn common_prefix_is_counted_in_bits(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (0..=256).map(|bits| {
        let a = spread(bits as u64);
        let b = branching(a, bits, 1000 + bits as u64);
        vec![common(a, b), common(b, a)]
    });
    property.every(scripts, matches_reference)
}

/// R1: `bit_at` counts from the most significant bit.
pub fn bit_at_counts_from_the_most_significant_bit(property: &mut PropertyRunner<Script>) -> Verdict {
    let ids = [spread(0), Id(spread(0).0.map(|byte| !byte)), spread(1)];
    property.every(
        (0..=255).map(|pos| ids.map(|id| bit(id, pos)).to_vec()),
        matches_reference,
    )
}

/// R1: random IDs are distinct, and each of their bits varies.
pub fn random_ids_vary_in_every_bit(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::never([[random(300)]]), are_well_distributed)
}

/// Checks at least 96 IDs. Uniform ones fail with a probability below 2^-80.
fn are_well_distributed(case: &Case<'_, Script>) -> Result<(), Violation> {
    let at = case.steps().count() - 1;
    let ids: Vec<Id> = case
        .steps()
        .flat_map(|(_, _, response)| match response {
            Response::random(ids) => ids.clone(),
            Response::public(id) => vec![*id],
            _ => Vec::new(),
        })
        .collect();
    if BTreeSet::from_iter(&ids).len() < ids.len() {
        return Err(Violation::new(at, "distinct IDs", "an ID occurs twice"));
    }
    let mut columns = BTreeMap::new();
    for pos in 0..256 {
        let column: Vec<bool> = ids
            .iter()
            .take(96)
            .map(|id| id.0[pos / 8] & (0x80 >> (pos % 8)) != 0)
            .collect();
        if !column.contains(&!column[0]) {
            return Err(Violation::new(
                at,
                "every bit varies",
                format!("bit {pos} is always {}", u8::from(column[0])),
            ));
        }
        if let Some(other) = columns.insert(column, pos) {
            return Err(Violation::new(
                at,
                "independent bits",
                format!("bit {pos} always equals bit {other}"),
            ));
        }
    }
    Ok(())
}

/// R1: `from_public_key` gives equal IDs for equal keys, and distinct, well-distributed IDs
/// otherwise.
pub fn from_public_key_gives_each_key_its_own_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let keys = vec(vec(any::<u8>(), 1..80), 1..5);
    let script = keys.prop_map(|keys| {
        // A longer key that begins with the same bytes is another key.
        let longer: Vec<Vec<u8>> = keys.iter().map(|key| [key.as_slice(), &[1; 40]].concat()).collect();
        [keys.clone(), longer, keys]
            .concat()
            .into_iter()
            .map(public)
            .collect::<Vec<Step>>()
    });
    let short: [&[u8]; 10] = [
        b"", b"\0", b"a", b"A", b"a\0", b"\0a", b"a\n", b"\x02a", b"\xfe", b"\xff",
    ];
    let similar: Vec<_> = (0..96).map(|last| public([vec![7; 31], vec![last]].concat())).collect();
    let examples = [
        short.map(|key| public(key.to_vec())).to_vec(),
        [0, 1].map(|last| public([vec![7; 4096], vec![last]].concat())).to_vec(),
    ];
    property
        .cases(24)
        .forall(script, is_injective)
        .and_then(|| property.every(shrink::if_short(examples), is_injective))
        .and_then(|| property.every(shrink::never([&similar]), are_well_distributed))
}

fn is_injective(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut by_key = BTreeMap::new();
    for (at, step, seen) in case.steps() {
        if let (Step::public { key }, Response::public(id)) = (step, seen) {
            by_key.entry(key).or_insert(*id);
            for (other, known) in &by_key {
                if (*other == key) != (known == id) {
                    return Err(Violation::new(
                        at,
                        format!(
                            "{} ID for this key and for {other:?}",
                            if *other == key { "the same" } else { "a different" }
                        ),
                        format!("{id:?} and {known:?}"),
                    ));
                }
            }
        }
    }
    Ok(())
}

/// R2: `Key::from_bytes` is the SHA-256 of the data, and `to_node_id` keeps the bytes.
pub fn keys_are_sha256(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (vec(any::<u8>(), 0..200), any_id())
        .prop_map(|(data, id)| vec![key(Vec::new()), key(b"abc".to_vec()), key(data), key_point(id)]);
    let examples = [
        vec![
            key(vec![7; 32]),
            key(vec![b'a'; 64]),
            key(b" a\n".to_vec()),
            key(vec![0]),
        ],
        vec![key(vec![7; LONG_VALUE])],
    ];
    property
        .cases(64)
        .forall(script, matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}
