//! Step constructors, and functions that give each write of a script its own value.

pub use ex21_protocol::RELATED;
pub use ex21_protocol::steps::*;
use ex21_protocol::{Slot, Step, steps};
use judge::{Listed, Violation, shrink};
use proptest::prelude::*;

use crate::judge::Case;

/// The placeholder that [`number_values`] replaces.
const NEXT: &str = "next";

/// The keys of most scripts.
pub const KEY: Slot = 0;
pub const OTHER_KEY: Slot = 1;

/// The key of a burst. Scripts never read it, and the models ignore it.
pub const BUSY_KEY: Slot = 2;

/// A number of keys that exceeds common batch sizes.
pub const MANY_KEYS: Slot = 1_025;

/// More nodes than a table of 16 holds.
pub const MANY_NODES: u16 = 17;

/// A number of writes after which the next few overflow a version of one byte.
pub const ALMOST_A_BYTE: Slot = 253;

/// The node that leads a cluster from [`single_leader`].
pub const FIRST_LEADER: Slot = 0;

/// Lags in milliseconds.
pub const FAST: u32 = 25;
pub const SLOW: u32 = 525;
pub const VERY_SLOW: u32 = 4_525;
pub const OVER_A_MINUTE: u32 = 70_000;

/// The size of a leaderless cluster.
pub struct N(pub u16);
/// Its read quorum.
pub struct R(pub u16);
/// Its write quorum.
pub struct W(pub u16);
/// The number of nodes that it starts with.
pub struct Present(pub u16);

pub fn ring(N(n): N, R(r): R, W(w): W, Present(nodes): Present) -> Step {
    steps::ring(n, r, w, nodes)
}

pub fn put(key: Slot) -> Step {
    steps::put(key, NEXT.into())
}

pub fn put_timed(key: Slot) -> Step {
    steps::put_timed(key, NEXT.into())
}

pub fn put_at(leader: Slot, key: Slot) -> Step {
    steps::put_at(leader, key, NEXT.into())
}

pub fn store(key: Slot) -> Step {
    steps::store(key, NEXT.into())
}

fn value_mut(step: &mut Step) -> Option<&mut String> {
    match step {
        Step::put { value, .. }
        | Step::put_timed { value, .. }
        | Step::put_at { value, .. }
        | Step::store { value, .. } => Some(value),
        _ => None,
    }
}

/// Sets the value of a write.
pub fn with(mut write: Step, value: &str) -> Step {
    *value_mut(&mut write).expect("the step is a write") = value.into();
    write
}

/// Replaces the placeholders by `v1`, `v2` and so on.
fn number_values(mut script: Vec<Step>) -> Vec<Step> {
    for (value, number) in script
        .iter_mut()
        .filter_map(value_mut)
        .filter(|value| *value == NEXT)
        .zip(1..)
    {
        *value = format!("v{number}");
    }
    script
}

/// Returns scripts that write repeated, decreasing and empty values, and related keys. `between`
/// runs before each read.
pub fn unusual_writes(
    setup: &[Step],
    write: fn(Slot) -> Step,
    between: &[Step],
    read: fn(Slot) -> Step,
) -> Vec<Vec<Step>> {
    let values = ["b", "b", "a", "", " É\n", "b"].map(|value| [&[with(write(0), value)], between, &[read(0)]].concat());
    vec![
        [setup, &values.concat()].concat(),
        [setup, &RELATED.map(write), between, &RELATED.map(read)].concat(),
    ]
}

/// Returns both orders of each pair of a name and a similar one.
pub fn related_pairs() -> impl Iterator<Item = (Slot, Slot)> {
    RELATED[1..].iter().flat_map(|other| [(1, *other), (*other, 1)])
}

/// A property of a script and its responses.
pub type Property = fn(&Case<'_>) -> Result<(), Violation>;

/// Numbers the values of each generated script.
pub fn numbered(scripts: impl Strategy<Value = Vec<Step>>) -> impl Strategy<Value = Vec<Step>> {
    scripts.prop_map(number_values)
}

/// Numbers the values of each listed script. The scripts are not shrunk, because that could remove
/// a wait that they depend on.
pub fn numbered_list(scripts: Vec<Vec<Step>>) -> Listed<Step> {
    shrink::never(scripts.into_iter().map(number_values))
}
