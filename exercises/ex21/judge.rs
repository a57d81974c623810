//! The hidden checks of EX21.
//!
//! Critical checks use models that follow the submission's elections and refusals, and fail only
//! if data is lost, stale or divergent. The others compare the results that the statement
//! determines with the reference. The clock is paused. `notes.md` lists the designs that must pass.

mod conflicts;
mod elections;
mod failover;
mod handoff;
mod histories;
mod leaderless_model;
mod modes;
mod multi_leader;
mod quorums;
mod races;
mod repair;
mod scripts;
mod single_leader_model;
mod versions;
mod writes;

use ex21_protocol::{Script, Slot, Step};
use proptest::{collection::vec, prelude::*};

judge::main!(crate::driver::Driver);

/// A count of writes or of acknowledgements that becomes 1 in 8 bits.
const WRAPS_U8: u16 = 257;

/// Generates `beginning` followed by fewer than `longest` steps.
fn after(beginning: Vec<Step>, steps: impl Strategy<Value = Step>, longest: usize) -> impl Strategy<Value = Vec<Step>> {
    vec(steps, 1..longest).prop_map(move |steps| [beginning.clone(), steps].concat())
}

/// A test case of this exercise's protocol.
type Case<'a> = judge::Case<'a, Script>;

/// Milliseconds in which a dozen writes arrive, even if their lags add up.
const LONG: u32 = 8_000;

/// A key that is never written. Reading it delivers overdue hints without repairing another key.
const UNUSED: Slot = 2_000;

/// More items than a bounded buffer is likely to hold.
const BURST: u16 = 17_000;

/// Milliseconds in which a burst arrives, even if a follower takes 40 ms for each write.
const DRAIN_BURST: u32 = 40 * BURST as u32;
