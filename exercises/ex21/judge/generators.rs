//! The generators that several checks share.

use std::ops::{Range, RangeInclusive};

use ex21_protocol::{Mode, Slot, Step};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::scripts::*;

/// Generated waits are multiples of this many milliseconds. Generated lags lie halfway between two
/// multiples, so that no write arrives at the very moment of an observation.
const TICK_MS: u32 = 50;

/// Generates [`KEY`] or [`OTHER_KEY`].
pub fn any_key() -> RangeInclusive<Slot> {
    KEY..=OTHER_KEY
}

/// Generates a lag of less than `ticks` ticks, in milliseconds.
pub fn lag_below(ticks: u32) -> impl Strategy<Value = u32> {
    (0..ticks).prop_map(|whole_ticks| whole_ticks * TICK_MS + TICK_MS / 2)
}

/// Generates the lags of a number of followers in the range `followers`.
pub fn some_lags(followers: Range<usize>) -> impl Strategy<Value = Vec<u32>> {
    vec(lag_below(6), followers)
}

/// Generates a wait that is about as long as a generated lag.
pub fn short_wait() -> impl Strategy<Value = Step> {
    (1..4_u32).prop_map(|ticks| wait(ticks * TICK_MS))
}

/// Generates a mode that two followers satisfy.
pub fn any_mode() -> impl Strategy<Value = Mode> {
    prop_oneof![
        Just(Mode::Synchronous),
        Just(Mode::Asynchronous),
        (0..=2_u16).prop_map(Mode::SemiSynchronous),
    ]
}

/// Generates a few writes to the single-leader cluster.
pub fn some_puts() -> impl Strategy<Value = Vec<Step>> {
    vec(any_key().prop_map(put), 1..6)
}

/// Generates `beginning`, followed by fewer than `limit` of the `steps`.
pub fn after(
    beginning: Vec<Step>,
    steps: impl Strategy<Value = Step>,
    limit: usize,
) -> impl Strategy<Value = Vec<Step>> {
    vec(steps, 1..limit).prop_map(move |steps| [beginning.clone(), steps].concat())
}

/// Generates a single-leader cluster, followed by fewer than `limit` of the `steps`.
pub fn on_cluster(
    mode: impl Strategy<Value = Mode>,
    lags: impl Strategy<Value = Vec<u32>>,
    steps: impl Strategy<Value = Step>,
    limit: usize,
) -> impl Strategy<Value = Vec<Step>> {
    let parts = (mode, lags, vec(steps, 1..limit));
    parts.prop_map(|(mode, lags, steps)| [vec![single_leader(mode, lags)], steps].concat())
}

/// The size, the read quorum and the write quorum of a leaderless cluster.
#[derive(Debug, Clone, Copy)]
pub struct Quorums {
    pub n: u16,
    pub r: u16,
    pub w: u16,
}

impl Quorums {
    /// The usual configuration.
    pub const TWO_OF_THREE: Self = Self { n: 3, r: 2, w: 2 };

    /// Returns the step that creates this cluster with all its nodes.
    pub fn full_ring(self) -> Step {
        self.ring_of(self.n)
    }

    /// Returns the step that creates this cluster with only so many `nodes`.
    pub fn ring_of(self, nodes: u16) -> Step {
        ring(N(self.n), R(self.r), W(self.w), Present(nodes))
    }
}

/// Generates valid quorums that tolerate one unavailable node.
pub fn tolerant_quorums() -> impl Strategy<Value = Quorums> {
    let size_and_read_quorum = (3..=5_u16).prop_flat_map(|n| (Just(n), 2..n));
    size_and_read_quorum.prop_flat_map(|(n, r)| {
        let overlapping_write_quorums = n - r + 1..n;
        overlapping_write_quorums.prop_map(move |w| Quorums { n, r, w })
    })
}

/// Generates a step after which some of the `n` nodes are unavailable, and the others available.
/// The number of unavailable nodes is in the range `unavailable`.
pub fn outage(n: u16, unavailable: RangeInclusive<u16>) -> impl Strategy<Value = Step> {
    let nodes = Vec::from_iter(0..n);
    let sizes = usize::from(*unavailable.start())..=usize::from(*unavailable.end());
    subsequence(nodes, sizes).prop_map(set_unavailable)
}

/// Generates a leaderless cluster and a few `steps`. Each step comes after a new outage of at most
/// `most_unavailable` nodes.
pub fn with_outages(
    quorums: Quorums,
    most_unavailable: u16,
    steps: impl Strategy<Value = Step>,
) -> impl Strategy<Value = Vec<Step>> {
    let round = (outage(quorums.n, 0..=most_unavailable), steps);
    vec(round, 2..7).prop_map(move |rounds| {
        let mut script = vec![quorums.full_ring()];
        for (outage, step) in rounds {
            script.extend([outage, step]);
        }
        script
    })
}
