//! Checks of IDs, keys and the XOR metric.

use ex14_protocol::{Id, Response, Script, Step, pseudo_random_id, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};
use std::collections::{BTreeMap, BTreeSet};

use crate::judge::LONG_VALUE;
use crate::judge::metric::{BITS, any_id, fixed_key, is_bit_set, with_common_prefix};

/// The number of IDs whose bits are compared. Uniform IDs fail with a probability below 2^-80.
const SAMPLE_SIZE: u8 = 96;

/// R1: the distance of two identifiers is their XOR.
pub fn distance_is_the_xor_of_the_ids(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (any_id(), any_id()).prop_map(|(id, other)| vec![xor(id, other), xor(other, id), xor(id, id)]);

    let id = fixed_key();
    let stops_at_equal_bytes = [0, 8, 64, 128, 255].map(|shared_bits| xor(id, with_common_prefix(id, shared_bits, 1)));

    property
        .cases(32)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(shrink::if_short([stops_at_equal_bytes.to_vec()]), matches_reference))
}

/// R1: the common prefix is counted in bits, up to 256.
pub fn common_prefix_is_counted_in_bits(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for shared_bits in 0..=BITS {
        let seed = shared_bits as u64;
        let id = pseudo_random_id(seed);
        let other = with_common_prefix(id, shared_bits, 1000 + seed);
        scripts.push(vec![common_prefix(id, other), common_prefix(other, id)]);
    }
    property.every(scripts, matches_reference)
}

/// R1: `bit_at` counts from the most significant bit.
pub fn bit_at_counts_from_the_most_significant_bit(property: &mut PropertyRunner<Script>) -> Verdict {
    let id = pseudo_random_id(0);
    let complement = Id(id.0.map(|byte| !byte));
    let unrelated = pseudo_random_id(1);

    let scripts =
        (0..=u8::MAX).map(|position| vec![bit(id, position), bit(complement, position), bit(unrelated, position)]);
    property.every(scripts, matches_reference)
}

/// R1: random IDs are distinct, and each of their bits varies.
pub fn random_ids_vary_in_every_bit(property: &mut PropertyRunner<Script>) -> Verdict {
    /// More IDs than one random byte can tell apart.
    const COUNT: u16 = 300;

    property.every(shrink::never([[random(COUNT)]]), are_well_distributed)
}

/// Checks that the IDs that a script has made are distinct, and that their bits look random. The
/// script must make at least [`SAMPLE_SIZE`] IDs.
fn are_well_distributed(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut ids = Vec::new();
    for (_, _, response) in case.steps() {
        match response {
            Response::random(random_ids) => ids.extend_from_slice(random_ids),
            Response::public_key_id(id) => ids.push(*id),
            _ => {}
        }
    }

    let last_step = case.steps().count() - 1;
    let are_distinct = BTreeSet::from_iter(&ids).len() == ids.len();
    ensure!(
        are_distinct,
        Violation::new(last_step, "distinct IDs", "an ID occurs twice")
    );

    ids.truncate(SAMPLE_SIZE.into());
    check_bits_vary(last_step, &ids)
}

/// Checks that no bit is the same in all `ids`, and that no two bits are equal in all `ids`.
fn check_bits_vary(at: usize, ids: &[Id]) -> Result<(), Violation> {
    let mut position_of_column = BTreeMap::new();
    for position in 0..BITS {
        // A column has the bit at one position of each ID.
        let column: Vec<bool> = ids.iter().map(|id| is_bit_set(id, position)).collect();

        let varies = column.contains(&true) && column.contains(&false);
        if !varies {
            let actual = format!("bit {position} is always {}", u8::from(column[0]));
            return Err(Violation::new(at, "every bit varies", actual));
        }
        if let Some(earlier) = position_of_column.insert(column, position) {
            let actual = format!("bit {position} always equals bit {earlier}");
            return Err(Violation::new(at, "independent bits", actual));
        }
    }
    Ok(())
}

/// R1: `from_public_key` gives equal IDs for equal keys, and distinct, well-distributed IDs
/// otherwise.
pub fn from_public_key_gives_each_key_its_own_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let public_key = vec(any::<u8>(), 1..80);
    let scripts = vec(public_key, 1..5).prop_map(|keys| {
        // A longer key that begins with the same bytes is another key.
        let longer_keys = keys.iter().map(|key| [key.as_slice(), &[1; 40]].concat()).collect();
        let all_keys = [keys.clone(), longer_keys, keys].concat();
        all_keys.into_iter().map(public_key_id).collect()
    });

    let short_keys: [&[u8]; 10] = [
        b"", b"\0", b"a", b"A", b"a\0", b"\0a", b"a\n", b"\x02a", b"\xfe", b"\xff",
    ];
    let key_is_padded_or_read_as_text = short_keys.map(|key| public_key_id(key.to_vec())).to_vec();
    let long_key_is_truncated = ids_of_similar_keys(4096, 2);
    let key_is_not_mixed = ids_of_similar_keys(31, SAMPLE_SIZE);

    property
        .cases(24)
        .forall(scripts, is_injective)
        .and_then(|| {
            property.every(
                shrink::if_short([key_is_padded_or_read_as_text, long_key_is_truncated]),
                is_injective,
            )
        })
        .and_then(|| property.every(shrink::never([key_is_not_mixed]), are_well_distributed))
}

/// Returns steps that derive the IDs of `count` public keys. The keys share `prefix_bytes` bytes,
/// and differ in one further byte.
fn ids_of_similar_keys(prefix_bytes: usize, count: u8) -> Vec<Step> {
    let mut steps = Vec::new();
    for last_byte in 0..count {
        let mut key = vec![7; prefix_bytes];
        key.push(last_byte);
        steps.push(public_key_id(key));
    }
    steps
}

/// Checks that two public keys have the same ID if and only if they are equal.
fn is_injective(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut earlier_ids = BTreeMap::new();
    for (at, step, response) in case.steps() {
        let (Step::public_key_id { key }, Response::public_key_id(id)) = (step, response) else {
            continue;
        };

        for (&earlier_key, &earlier_id) in &earlier_ids {
            let is_same_key = earlier_key == key;
            let is_same_id = earlier_id == id;
            if is_same_key != is_same_id {
                let relation = if is_same_key { "the same" } else { "a different" };
                let expected = format!("{relation} ID for this key and for {earlier_key:?}");
                return Err(Violation::new(at, expected, format!("{id:?} and {earlier_id:?}")));
            }
        }
        earlier_ids.insert(key, id);
    }
    Ok(())
}

/// R2: `Key::from_bytes` is the SHA-256 of the data, and `to_node_id` keeps the bytes.
pub fn keys_are_sha256(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (vec(any::<u8>(), 0..200), any_id())
        .prop_map(|(data, id)| vec![key(Vec::new()), key(b"abc".to_vec()), key(data), key_as_id(id)]);

    let digest_is_not_hashed_again = vec![key(vec![7; 32]), key(vec![b'a'; 64])];
    let data_is_trimmed = vec![key(b" a\n".to_vec()), key(vec![0])];
    let long_data_is_truncated = vec![key(vec![7; LONG_VALUE])];
    let fixed = [digest_is_not_hashed_again, data_is_trimmed, long_data_is_truncated];

    property
        .cases(64)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(shrink::if_short(fixed), matches_reference))
}
