//! The quorums of a leaderless cluster, and the availability of its nodes.

use std::collections::BTreeMap;

use ex21_protocol::{Slot, Step, is_valid_ring, name};
use judge::{Violation, matches_reference};

use crate::judge::Case;

/// The part of a leaderless cluster that does not depend on its data.
#[derive(Default)]
pub struct Ring {
    n: usize,
    pub r: usize,
    pub w: usize,
    /// Whether each node is available.
    nodes: BTreeMap<Slot, bool>,
}

impl Ring {
    /// Returns the valid cluster that `step` creates, if the step creates one.
    pub fn created_by(step: &Step) -> Option<Self> {
        let Step::ring { n, r, w, nodes } = *step else {
            return None;
        };
        is_valid_ring(n, r, w, nodes).then(|| Self {
            n: n.into(),
            r: r.into(),
            w: w.into(),
            nodes: (0..nodes).map(|node| (node, true)).collect(),
        })
    }

    /// Records the effect of `step` on the nodes and their availability.
    pub fn apply(&mut self, step: &Step) {
        match step {
            Step::ring { .. } => *self = Self::created_by(step).unwrap_or_default(),
            Step::join_ring { node } => {
                self.nodes.entry(*node).or_insert(true);
            }
            Step::leave { node } | Step::recover { node } => {
                if let Some(is_available) = self.nodes.get_mut(node) {
                    *is_available = matches!(step, Step::recover { .. });
                }
            }
            Step::set_unavailable { nodes } => {
                for (node, is_available) in &mut self.nodes {
                    *is_available = !nodes.contains(node);
                }
            }
            _ => {}
        }
    }

    /// Returns the IDs of the available nodes.
    pub fn available(&self) -> Vec<String> {
        let available = self.nodes.iter().filter(|(_, is_available)| **is_available);
        available.map(|(node, _)| name('n', *node)).collect()
    }

    pub fn is_fully_available(&self) -> bool {
        self.nodes.values().all(|is_available| *is_available)
    }

    pub fn has_write_quorum(&self) -> bool {
        self.available().len() >= self.w
    }

    /// Returns whether the cluster has more than `N` nodes, for which nothing is specified.
    pub fn is_oversized(&self) -> bool {
        self.nodes.len() > self.n
    }
}

/// Compares with the reference if every write reached `W` nodes.
pub fn matches_if_strict(case: &Case<'_>) -> Result<(), Violation> {
    let has_sloppy_write = quorums_reached(case).contains(&false);
    if has_sloppy_write {
        Ok(())
    } else {
        matches_reference(case)
    }
}

/// Compares with the reference if every write was sloppy.
pub fn matches_if_sloppy(case: &Case<'_>) -> Result<(), Violation> {
    let has_strict_write = quorums_reached(case).contains(&true);
    if has_strict_write {
        Ok(())
    } else {
        matches_reference(case)
    }
}

/// Returns for each write of a script whether `W` nodes were available.
fn quorums_reached(case: &Case<'_>) -> Vec<bool> {
    let mut ring = Ring::default();
    let mut reached = Vec::new();
    for (_, step, _) in case.steps() {
        ring.apply(step);
        if matches!(step, Step::store { .. }) {
            reached.push(ring.has_write_quorum());
        }
    }
    reached
}
