//! Node IDs, logical times and vectors at which narrow types and small buffers fail.

use ex26_protocol::Entries;
use judge::generators::boundary_values;
use proptest::{prelude::*, sample::select};

/// Node IDs that collide or change order when narrowed, signed or compared as text.
pub const NODES: [u32; 9] = [0, 2, 10, 64, 256, 1 << 16, 1 << 31, u32::MAX - 1, u32::MAX];

/// The highest node ID of a vector that exceeds common batch sizes.
pub const LAST_OF_MANY: u32 = 1039;

/// A time that exceeds 32 bits, and that a busy node can reach.
const HIGHEST_TIME: u64 = 1 << 40;

/// Returns logical times around the limits of the integer types.
pub fn boundary_times() -> Vec<u64> {
    boundary_values(1..=HIGHEST_TIME)
}

/// Pairs each boundary time with one of [`NODES`].
pub fn times_and_nodes() -> impl Iterator<Item = (u64, u32)> {
    boundary_times().into_iter().zip(NODES.into_iter().cycle())
}

/// Generates logical times above 0. Most are small, so that they are close to each other.
pub fn times() -> impl Strategy<Value = u64> {
    prop_oneof![6 => 1..12_u64, 2 => 1..5000_u64, 1 => 1..HIGHEST_TIME]
}

/// Generates node IDs from [`NODES`].
pub fn nodes() -> impl Strategy<Value = u32> {
    select(NODES.to_vec())
}

/// Returns a vector with a count of 1 for each node from 10 to [`LAST_OF_MANY`].
pub fn many_nodes() -> Entries {
    (10..=LAST_OF_MANY).map(|node| (node, 1)).collect()
}
