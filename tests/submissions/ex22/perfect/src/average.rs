//! Une moyenne. Qui n'obtient pas le second nœud tout de suite rend le premier et recommence.

use std::sync::Arc;
use tokio::sync::{RwLock, RwLockWriteGuard};
use tokio::task::yield_now;

/// Un nœud.
pub struct AggregateGossip {
    /// Son nom.
    pub node_id: String,
    /// Sa valeur.
    pub local_value: Arc<RwLock<f64>>,
    /// Sa part des valeurs.
    pub estimate: Arc<RwLock<f64>>,
    /// Sa part des poids.
    pub weight: Arc<RwLock<f64>>,
}

/// Les deux parts d'un nœud.
type Parts<'a> = (RwLockWriteGuard<'a, f64>, RwLockWriteGuard<'a, f64>);

impl AggregateGossip {
    /// Un nœud de poids 1.
    pub fn new(node_id: String, initial_value: f64) -> Self {
        let [local_value, estimate, weight] =
            [initial_value, initial_value, 1.0].map(|part| Arc::new(RwLock::new(part)));
        Self {
            node_id,
            local_value,
            estimate,
            weight,
        }
    }

    /// Les deux parts, si personne ne les tient.
    fn parts(&self) -> Option<Parts<'_>> {
        Some((self.estimate.try_write().ok()?, self.weight.try_write().ok()?))
    }

    /// Chacun donne la moitié de ce qu'il a, et reçoit la moitié de l'autre.
    pub async fn exchange(&self, peer: &AggregateGossip) {
        if std::ptr::eq(self, peer) {
            return;
        }
        loop {
            if let (Some(mut own), Some(mut other)) = (self.parts(), peer.parts()) {
                let given = (*own.0 / 2.0, *own.1 / 2.0);
                let received = (*other.0 / 2.0, *other.1 / 2.0);
                *own.0 += received.0 - given.0;
                *own.1 += received.1 - given.1;
                *other.0 += given.0 - received.0;
                *other.1 += given.1 - received.1;
                return;
            }
            yield_now().await;
        }
    }

    /// Le quotient des parts.
    pub async fn cluster_average(&self) -> f64 {
        let (estimate, weight) = (self.estimate.read().await, self.weight.read().await);
        if *weight == 0.0 { 0.0 } else { *estimate / *weight }
    }
}
