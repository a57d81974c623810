//! The constants and step constructors of scripts. Each write gets a value of its own, so that a
//! value identifies its write.

pub use ex21_protocol::RELATED;
pub use ex21_protocol::steps::*;
use ex21_protocol::{Slot, Step, steps};
use judge::{Listed, shrink};

/// The value of a write until [`number_values`] replaces it.
const PLACEHOLDER: &str = "next";

/// The keys of most scripts.
pub const KEY: Slot = 0;
pub const OTHER_KEY: Slot = 1;

/// The key of a burst. Scripts never read this key, and the models ignore it.
pub const BUSY_KEY: Slot = 2;

/// A key that is never written. Reading it delivers overdue hints without repairing another key.
pub const UNUSED_KEY: Slot = 2_000;

/// A number of keys that exceeds common batch sizes.
pub const MANY_KEYS: Slot = 1_025;

/// More nodes than a table of 16 holds.
pub const MANY_NODES: u16 = 17;

/// More nodes than a mask of 64 bits holds.
pub const PAST_64_NODES: u16 = 65;

/// A number of writes after which the next few overflow a version of one byte.
pub const ALMOST_A_BYTE: Slot = 253;

/// A count of writes or of acknowledgements that becomes 1 in 8 bits.
pub const WRAPS_U8: u16 = 257;

/// More writes than a queue of 16,384 holds.
pub const LONG_BURST: u16 = 17_000;

/// The node that leads a cluster from [`single_leader`].
pub const FIRST_LEADER: Slot = 0;

/// Lags in milliseconds.
pub const TINY: u32 = 5;
pub const FAST: u32 = 25;
pub const MEDIUM: u32 = 225;
pub const SLOW: u32 = 525;
pub const VERY_SLOW: u32 = 4_525;
pub const OVER_A_MINUTE: u32 = 70_000;

/// Milliseconds in which a dozen writes arrive, even if their lags add up.
pub const LONG: u32 = 8_000;

/// Milliseconds in which a burst arrives, even if a follower takes 40 ms for each write.
pub const DRAIN_BURST: u32 = 40 * LONG_BURST as u32;

/// The size of a leaderless cluster.
pub struct N(pub u16);
/// The read quorum.
pub struct R(pub u16);
/// The write quorum.
pub struct W(pub u16);
/// The number of nodes that the cluster starts with.
pub struct Present(pub u16);

/// Returns the step that creates a leaderless cluster.
pub fn ring(N(n): N, R(r): R, W(w): W, Present(nodes): Present) -> Step {
    steps::ring(n, r, w, nodes)
}

/// Returns the step that makes every node of the leaderless cluster available.
pub fn recover_all() -> Step {
    set_unavailable(Vec::new())
}

/// Returns a write of a new value to the single-leader cluster.
pub fn put(key: Slot) -> Step {
    steps::put(key, PLACEHOLDER.into())
}

/// Like [`put`], but the step also measures how long the write takes.
pub fn put_timed(key: Slot) -> Step {
    steps::put_timed(key, PLACEHOLDER.into())
}

/// Returns overlapping writes of a new value to the first `count` keys of the single-leader
/// cluster.
pub fn put_overlapping(count: Slot) -> Step {
    steps::put_overlapping(count, PLACEHOLDER.into())
}

/// Returns a write of a new value to one leader of the multi-leader cluster.
pub fn put_at(leader: Slot, key: Slot) -> Step {
    steps::put_at(leader, key, PLACEHOLDER.into())
}

/// Returns a write of a new value to the leaderless cluster.
pub fn store(key: Slot) -> Step {
    steps::store(key, PLACEHOLDER.into())
}

/// Returns the value that `step` writes, if the step is a write.
fn written_value(step: &mut Step) -> Option<&mut String> {
    match step {
        Step::put { value, .. }
        | Step::put_timed { value, .. }
        | Step::put_overlapping { value, .. }
        | Step::put_at { value, .. }
        | Step::store { value, .. } => Some(value),
        _ => None,
    }
}

/// Returns the step `write`, changed to write `value`.
pub fn with_value(mut write: Step, value: &str) -> Step {
    *written_value(&mut write).expect("the step is a write") = value.into();
    write
}

/// Gives the values `v1`, `v2` and so on to the writes whose value is still the placeholder.
pub fn number_values(mut script: Vec<Step>) -> Vec<Step> {
    let mut number = 0;
    for value in script.iter_mut().filter_map(written_value) {
        if value == PLACEHOLDER {
            number += 1;
            *value = format!("v{number}");
        }
    }
    script
}

/// Numbers the values of each listed script. The scripts are not shrunk, because that could remove
/// a wait that they depend on.
pub fn numbered_list(scripts: Vec<Vec<Step>>) -> Listed<Step> {
    shrink::never(scripts.into_iter().map(number_values))
}

/// Returns two scripts that start with `setup`. The first writes repeated, decreasing and empty
/// values, and reads each value back. The second writes keys with similar names, and then reads
/// them all. The steps of `before_read` come between writing and reading.
pub fn unusual_writes(
    setup: &[Step],
    write: fn(Slot) -> Step,
    before_read: &[Step],
    read: fn(Slot) -> Step,
) -> Vec<Vec<Step>> {
    let mut unusual_values = setup.to_vec();
    for value in ["b", "b", "a", "", " É\n", "b"] {
        unusual_values.push(with_value(write(KEY), value));
        unusual_values.extend_from_slice(before_read);
        unusual_values.push(read(KEY));
    }

    let similar_keys = [setup, &RELATED.map(write), before_read, &RELATED.map(read)].concat();
    vec![unusual_values, similar_keys]
}

/// Calls `script` with the numbers of two similar names, such as `n1` and `n10`. Returns the script
/// for each such pair, in both orders.
pub fn for_similar_names(script: fn(Slot, Slot) -> Vec<Step>) -> Vec<Vec<Step>> {
    let [plain, variants @ ..] = RELATED;

    let mut scripts = Vec::new();
    for variant in variants {
        scripts.push(script(plain, variant));
        scripts.push(script(variant, plain));
    }
    scripts
}
