//! The XOR metric, and IDs at chosen distances.

use ex14_protocol::{Id, pseudo_random_id};
use proptest::prelude::*;

/// The number of bits in an ID.
pub const BITS: usize = 256;

/// Generates a random ID.
pub fn any_id() -> impl Strategy<Value = Id> {
    any::<u64>().prop_map(pseudo_random_id)
}

/// Returns the key or target that fixed scripts use. It is the ID of no node.
pub fn fixed_key() -> Id {
    pseudo_random_id(0)
}

/// Returns the XOR distance, which compares like a big-endian integer.
pub fn distance(id: &Id, other: &Id) -> Id {
    Id(std::array::from_fn(|index| id.0[index] ^ other.0[index]))
}

/// Sorts `ids` so that the closest to `target` comes first.
pub fn sort_by_distance(ids: &mut [Id], target: &Id) {
    ids.sort_by_cached_key(|id| distance(id, target));
}

/// Returns the length of the common prefix, in bits.
pub fn prefix_length(id: &Id, other: &Id) -> usize {
    let Id(difference) = distance(id, other);
    match difference.iter().position(|byte| *byte != 0) {
        Some(index) => 8 * index + difference[index].leading_zeros() as usize,
        None => BITS,
    }
}

/// Returns the mask of the bit at `position` within its byte. Position 0 is the most significant.
fn bit_mask(position: usize) -> u8 {
    0x80 >> (position % 8)
}

pub fn is_bit_set(id: &Id, position: usize) -> bool {
    id.0[position / 8] & bit_mask(position) != 0
}

/// Returns an ID that shares exactly `shared_bits` leading bits with `id`. The bits after the first
/// difference depend on `seed`.
pub fn with_common_prefix(id: Id, shared_bits: usize, seed: u64) -> Id {
    let noise = pseudo_random_id(seed);

    let Id(mut bytes) = id;
    for position in shared_bits..BITS {
        let is_first_difference = position == shared_bits;
        if is_first_difference || is_bit_set(&noise, position) {
            bytes[position / 8] ^= bit_mask(position);
        }
    }
    Id(bytes)
}
