//! Decentralized computation of a cluster-wide average.

use std::cmp::Ordering;
use std::sync::Arc;
use tokio::sync::{RwLock, RwLockWriteGuard};

/// A node that takes part in computing an average.
///
/// Each node holds a share of the total value and of the total weight. Exchanges preserve both
/// totals, so each node's `estimate / weight` converges to the average (Kempe, Dobra and Gehrke,
/// *Gossip-Based Computation of Aggregate Information*, 2003, section 2; pairwise averaging is from
/// Jelasity, Montresor and Babaoglu 2005).
#[derive(Debug)]
pub struct AggregateGossip {
    /// The node ID.
    pub node_id: String,
    /// This node's input to the average.
    pub local_value: Arc<RwLock<f64>>,
    /// Its share of the sum of all values.
    pub estimate: Arc<RwLock<f64>>,
    /// Its share of the sum of all weights.
    pub weight: Arc<RwLock<f64>>,
}

/// Write guards for a node's estimate and weight.
struct Shares<'a> {
    estimate: RwLockWriteGuard<'a, f64>,
    weight: RwLockWriteGuard<'a, f64>,
}

impl AggregateGossip {
    /// Creates a node with the given value and weight 1.
    pub fn new(node_id: String, initial_value: f64) -> Self {
        Self {
            node_id,
            local_value: Arc::new(RwLock::new(initial_value)),
            estimate: Arc::new(RwLock::new(initial_value)),
            weight: Arc::new(RwLock::new(1.0)),
        }
    }

    /// Averages the estimates and the weights of the two nodes.
    pub async fn exchange(&self, peer: &AggregateGossip) {
        // Lock in memory address order so that concurrent exchanges cannot deadlock.
        let (first, second) = match Arc::as_ptr(&self.estimate).cmp(&Arc::as_ptr(&peer.estimate)) {
            Ordering::Less => (self, peer),
            Ordering::Equal => return,
            Ordering::Greater => (peer, self),
        };
        let (mut first, mut second) = (first.shares().await, second.shares().await);
        let estimate = (*first.estimate + *second.estimate) / 2.0;
        let weight = (*first.weight + *second.weight) / 2.0;
        (*first.estimate, *second.estimate) = (estimate, estimate);
        (*first.weight, *second.weight) = (weight, weight);
    }

    /// Returns this node's estimate of the cluster average, or 0 if it has no weight.
    pub async fn cluster_average(&self) -> f64 {
        // Hold both locks so that no exchange can happen between the two reads.
        let estimate = self.estimate.read().await;
        let weight = self.weight.read().await;
        if *weight > 0.0 { *estimate / *weight } else { 0.0 }
    }

    async fn shares(&self) -> Shares<'_> {
        Shares {
            estimate: self.estimate.write().await,
            weight: self.weight.write().await,
        }
    }
}
