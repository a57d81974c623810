//! The hidden checks of EX23.
//!
//! Properties accept every choice that the statement leaves open, such as the hash function or the
//! split point. `notes.md` lists the designs that must pass.

mod hashing;
mod hot_spots;
mod indexes;
mod partitioning;
mod ranges;
mod rebalancing;
mod routes;
mod scatter_gather;

use ex23_protocol::Script;

judge::main!(crate::driver::Driver);

/// A count that becomes 1 in 8 bits.
const WRAPS_U8: u32 = 257;

/// A count that becomes 1 in 16 bits.
const WRAPS_U16: u32 = 65_537;

/// Returns numbers from all over a burst, including the first and the last.
fn burst_sample() -> impl Iterator<Item = u32> {
    let interval = 499;
    let last = u32::from(judge::BURST) - 1;
    (0..last).step_by(interval).chain([last])
}

/// The expected and the actual outcome of a step.
type Mismatch = (String, String);
