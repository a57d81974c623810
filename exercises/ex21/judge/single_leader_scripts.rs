//! Builds and generates scripts for a single-leader cluster.

use std::ops::Range;

use ex21_protocol::{Mode, Step, Timing, steps::*};
use proptest::collection::{btree_map, vec};
use proptest::{prelude::*, sample::select};

pub const KEYS: Range<u8> = 0..2;
pub const IDS: Range<u8> = 0..30;

/// Returns the steps that create a cluster with these IDs and lags, and elect a leader.
pub fn cluster(mode: Mode, nodes: impl IntoIterator<Item = (u8, u64)>) -> Vec<Step> {
    let mut steps = vec![single_leader(mode)];
    steps.extend(nodes.into_iter().map(|(id, lag)| add_node(id, lag)));
    steps.push(elect());
    steps
}

pub fn any_lag() -> impl Strategy<Value = u64> {
    prop_oneof![Just(0), 1..50_u64]
}

/// Generates a cluster in one of `modes`, with at least `min_nodes` nodes, and with enough followers
/// to confirm a write.
pub fn any_cluster(modes: &'static [Mode], min_nodes: usize) -> impl Strategy<Value = Vec<Step>> {
    select(modes).prop_flat_map(move |mode| {
        let followers = match mode {
            Mode::SemiSynchronous(min_acks) => min_acks,
            Mode::Synchronous | Mode::Asynchronous => 1,
        };
        let sizes = min_nodes.max(followers + 1)..=5;
        btree_map(IDS, any_lag(), sizes).prop_map(move |nodes| cluster(mode, nodes))
    })
}

/// Generates writes, reads and new nodes under the first leader.
pub fn histories(modes: &'static [Mode]) -> impl Strategy<Value = Vec<Step>> {
    histories_of(modes, prop_oneof![14 => any_request(), 1 => any_newcomer()])
}

/// Like [`histories`], with further elections.
pub fn histories_with_elections(modes: &'static [Mode]) -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![14 => any_request(), 4 => any_newcomer(), 4 => Just(elect())];
    histories_of(modes, step)
}

/// Generates a cluster and some steps, and then looks at every key.
fn histories_of(modes: &'static [Mode], step: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    (any_cluster(modes, 2), vec(step, 1..12)).prop_map(|(start, steps)| {
        let ending = vec![get(0), settled_copies(0), settled_copies(1), get(1)];
        [start, steps, ending].concat()
    })
}

fn any_newcomer() -> impl Strategy<Value = Step> {
    (IDS, any_lag()).prop_map(|(id, lag)| add_node(id, lag))
}

/// Generates a write, a read, or a look at the nodes.
fn any_request() -> impl Strategy<Value = Step> {
    let slow = (any::<u8>(), 1..120_000_u64).prop_map(|(mask, ms)| Timing::SlowFollowers { mask, ms });
    let timing = prop_oneof![
        2 => Just(Timing::Normal),
        2 => Just(Timing::TasksStartLate),
        2 => slow,
        1 => (0..20_u64).prop_map(Timing::OverlapsWrite),
    ];

    prop_oneof![
        10 => (KEYS, any::<u16>(), timing).prop_map(|(key, value, timing)| put(key, value, timing)),
        3 => KEYS.prop_map(get),
        1 => KEYS.prop_map(settled_copies),
    ]
}
