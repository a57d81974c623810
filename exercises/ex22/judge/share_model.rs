//! The model of the nodes that compute an average, and the generators of their steps.

use ex22_protocol::{Node, Shares, Step, steps::*};
use proptest::{collection::vec, prelude::*};
use std::collections::BTreeMap;
use std::ops::Range;

/// The number of nodes in most scripts.
pub const NODE_COUNT: Node = 3;
pub const NODES: Range<Node> = 0..NODE_COUNT;

/// The shares that the steps of a script have given each node.
#[derive(Default)]
pub struct Model {
    nodes: BTreeMap<Node, Shares>,
    /// The largest absolute local value that any node has had.
    pub largest_value: f64,
}

impl Model {
    /// Returns the shares of `node`. A node that no step has created has the value 0.
    pub fn shares(&self, node: Node) -> Shares {
        let unused = Shares {
            estimate: 0.0,
            weight: 1.0,
            local_value: 0.0,
        };
        self.nodes.get(&node).copied().unwrap_or(unused)
    }

    /// Returns the result that `cluster_average` must give on `node`.
    pub fn average(&self, node: Node) -> f64 {
        let Shares { estimate, weight, .. } = self.shares(node);
        if weight > 0.0 { estimate / weight } else { 0.0 }
    }

    /// Applies `step`. Concurrent exchanges are left out, so only the totals are exact after them.
    pub fn apply(&mut self, step: &Step) {
        match *step {
            Step::value { node, value } | Step::value_named { node, value, .. } => self.create(node, value, 1.0),
            Step::weighted { node, value, weight } => self.create(node, value, weight),
            Step::exchange { node, peer } | Step::exchange_while_read { node, peer, .. } => self.exchange(node, peer),
            _ => {}
        }
    }

    fn store(&mut self, node: Node, shares: Shares) {
        self.largest_value = self.largest_value.max(shares.local_value.abs());
        self.nodes.insert(node, shares);
    }

    fn create(&mut self, node: Node, local_value: f64, weight: f64) {
        let estimate = local_value * weight;
        self.store(
            node,
            Shares {
                estimate,
                weight,
                local_value,
            },
        );
    }

    /// Gives both nodes the mean of their estimates and the mean of their weights (R9).
    fn exchange(&mut self, node: Node, peer: Node) {
        let node_shares = self.shares(node);
        let peer_shares = self.shares(peer);
        let estimate = (node_shares.estimate + peer_shares.estimate) / 2.0;
        let weight = (node_shares.weight + peer_shares.weight) / 2.0;

        self.store(
            node,
            Shares {
                estimate,
                weight,
                ..node_shares
            },
        );
        self.store(
            peer,
            Shares {
                estimate,
                weight,
                ..peer_shares
            },
        );
    }
}

/// Compares two weights, or two sums of values up to 1000, allowing for rounding.
pub fn are_close(left: f64, right: f64) -> bool {
    (left - right).abs() < 1e-6
}

/// Generates a multiple of 0.1 from -100 to 100.
pub fn any_value() -> impl Strategy<Value = f64> {
    (-1000..=1000_i32).prop_map(|tenths| f64::from(tenths) / 10.0)
}

/// Generates two different nodes.
pub fn distinct_nodes() -> impl Strategy<Value = (Node, Node)> {
    (NODES, 1..NODE_COUNT).prop_map(|(node, distance)| (node, (node + distance) % NODE_COUNT))
}

/// Generates an exchange between two different nodes.
pub fn exchanges() -> impl Strategy<Value = Step> {
    distinct_nodes().prop_map(|(node, peer)| exchange(node, peer))
}

/// Generates three nodes with various values and weights, and then up to nine of these steps.
pub fn among_weighted_nodes(step: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let any_weight = (0..5_u16).prop_map(f64::from);
    let values_and_weights = vec((any_value(), any_weight), NODES.len());

    (values_and_weights, vec(step, 1..10)).prop_map(|(values_and_weights, steps)| {
        let mut script = Vec::new();
        for (node, (value, weight)) in NODES.zip(values_and_weights) {
            script.push(weighted(node, value, weight));
        }
        script.extend(steps);
        script
    })
}

/// Generates three new nodes with various values, and then up to nine of these steps.
pub fn among_new_nodes(step: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    (vec(any_value(), NODES.len()), vec(step, 1..10))
        .prop_map(|(values, steps)| [create_nodes(&values), steps].concat())
}

/// Returns steps that create n0, n1 and so on with these values.
pub fn create_nodes(values: &[f64]) -> Vec<Step> {
    (0..).zip(values).map(|(node, &initial)| value(node, initial)).collect()
}
