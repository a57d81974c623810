//! Generators of clocks, names and short scripts, which several checks share.

use std::ops::Range;

use ex00_protocol::{Slot, Step, steps::*};
use proptest::{collection::vec, prelude::*, sample::select};

/// The clocks of most scripts. A small number makes the clocks interact often.
pub const CLOCKS: Range<Slot> = 0..3;
/// The node names of most scripts. With so few names, clocks share some nodes and lack others.
pub const NODES: [&str; 4] = ["A", "B", "C", "D"];
/// The number of operations in a script.
const SCRIPT_LENGTH: Range<usize> = 1..24;

/// Generates the slot of a clock.
pub fn any_clock() -> impl Strategy<Value = Slot> {
    CLOCKS
}

/// Generates an ordinary node name.
pub fn any_node() -> impl Strategy<Value = String> {
    select(NODES.to_vec()).prop_map(str::to_owned)
}

/// Generates a tick of any node in any clock.
pub fn any_tick() -> impl Strategy<Value = Step> {
    (any_clock(), any_node()).prop_map(|(clock, node)| tick(clock, node))
}

/// Generates a read of any node's counter in any clock.
pub fn any_get() -> impl Strategy<Value = Step> {
    (any_clock(), any_node()).prop_map(|(clock, node)| get(clock, node))
}

/// Generates a merge between two different clocks.
pub fn any_merge() -> impl Strategy<Value = Step> {
    any_merge_at(any_node())
}

/// Like [`any_merge`], with a generator of the local node.
pub fn any_merge_at(local_node: impl Strategy<Value = String>) -> impl Strategy<Value = Step> {
    let nonzero_offset = 1..CLOCKS.end;

    (any_clock(), nonzero_offset, local_node).prop_map(|(receiver, offset, node)| {
        let message = (receiver + offset) % CLOCKS.end;
        merge(receiver, message, node)
    })
}

/// Generates scripts with two `update` steps for each `query` step, on average.
pub fn updates_with(
    update: impl Strategy<Value = Step>,
    query: impl Strategy<Value = Step>,
) -> impl Strategy<Value = Vec<Step>> {
    vec(prop_oneof![2 => update, 1 => query], SCRIPT_LENGTH)
}

/// Generates scripts of ticks mixed with `other` steps.
pub fn ticks_with(other: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    updates_with(any_tick(), other)
}

/// Generates a tick of one node, usually repeated in the clocks of all later slots. Such ticks
/// often leave clocks equal or ordered, whereas independent ticks soon make all clocks concurrent.
fn shared_tick() -> impl Strategy<Value = Vec<Step>> {
    let is_in_one_clock = prop::bool::weighted(0.25);

    (any_clock(), is_in_one_clock, any_node()).prop_map(|(first, is_in_one_clock, node)| {
        if is_in_one_clock {
            return vec![tick(first, node)];
        }
        (first..CLOCKS.end).map(|clock| tick(clock, node.clone())).collect()
    })
}

/// Generates scripts of [`shared_tick`]s and `query` steps, in equal proportions.
pub fn shared_ticks_with(query: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let operation = prop_oneof![shared_tick(), query.prop_map(|step| vec![step])];

    vec(operation, SCRIPT_LENGTH).prop_map(|operations| operations.concat())
}
