//! Fixed scripts, and the parts from which they are built.

use ex00_protocol::{Slot, Step, steps::*};

use crate::judge::generators::{CLOCKS, NODES};
use crate::judge::{FIRST, SECOND};

/// Returns `script`, preceded by ticks after which every clock knows every node.
pub fn after_every_node_ticked(script: Vec<Step>) -> Vec<Step> {
    let mut steps = Vec::new();
    for clock in CLOCKS {
        for node in NODES {
            steps.push(tick(clock, node.into()));
        }
    }

    steps.extend(script);
    steps
}

/// Returns a script for each pair of [`small_clocks`]. A script builds the clocks `FIRST` and
/// `SECOND`, then runs `steps`.
pub fn small_pairs(steps: &[Step]) -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for build_second in small_clocks(SECOND) {
        for build_first in small_clocks(FIRST) {
            scripts.push([&build_first, &build_second, steps].concat());
        }
    }
    scripts
}

/// Returns the ticks that build, in the slot `clock`, each clock in which the nodes `A` and `B`
/// have a counter of 0, 1 or 2.
fn small_clocks(clock: Slot) -> Vec<Vec<Step>> {
    let mut clocks = Vec::new();
    for count_of_b in 0..=2 {
        for count_of_a in 0..=2 {
            let ticks_of_a = vec![tick(clock, "A".into()); count_of_a];
            let ticks_of_b = vec![tick(clock, "B".into()); count_of_b];
            clocks.push([ticks_of_a, ticks_of_b].concat());
        }
    }
    clocks
}

/// The size of a clock that `tick_all` builds.
#[derive(Debug, Clone, Copy)]
pub struct Size {
    /// The number of nodes, which are named `n0`, `n1` and so on.
    pub nodes: u16,
    /// The number of ticks of each node.
    pub ticks: u32,
}

impl Size {
    /// Returns the size of a clock in which each of `nodes` nodes ticked once.
    pub fn with_nodes(nodes: u16) -> Self {
        Self { nodes, ticks: 1 }
    }

    /// Returns the size of a clock in which one node ticked `ticks` times.
    pub fn with_ticks(ticks: u32) -> Self {
        Self { nodes: 1, ticks }
    }

    /// Returns the step that adds all these ticks to `clock`.
    pub fn add_to(self, clock: Slot) -> Step {
        tick_all(clock, self.nodes, self.ticks)
    }
}

/// Returns a script that runs `queries` while the clocks `FIRST` and `SECOND` are in turn equal,
/// ordered, concurrent, ordered and equal again. Both clocks start with the given `size`, and then
/// differ in the counters of `node` and `other_node`.
pub fn diverging(size: Size, node: &str, other_node: &str, queries: &[Step]) -> Vec<Step> {
    let changes = [
        size.add_to(SECOND),
        tick(FIRST, node.into()),
        tick(SECOND, other_node.into()),
        tick(SECOND, node.into()),
        tick(FIRST, other_node.into()),
    ];

    let mut script = vec![size.add_to(FIRST)];
    for change in changes {
        script.push(change);
        script.extend_from_slice(queries);
    }
    script
}
