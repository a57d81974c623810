//! Nodes that compute an average.

use super::members::name;
use ex22::AggregateGossip;
use ex22_protocol::Node;
use runner::aio::BoxedSend;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The nodes by number; one that was not mentioned before has the value 0.
#[derive(Default)]
pub(super) struct Averages {
    nodes: BTreeMap<Node, Arc<AggregateGossip>>,
}

/// How many steps tokio lets a task take before it has to pause. Taking a lock is one, and the lock is kept meanwhile.
const BUDGET: u8 = 128;

/// Takes so many steps that the task pauses at the lock with this number; 0 for never.
async fn pause_at(lock: u8) {
    for _ in lock..=BUDGET {
        tokio::task::coop::consume_budget().await;
    }
}

impl Averages {
    fn of(&mut self, n: Node) -> Arc<AggregateGossip> {
        let node = self.nodes.entry(n);
        let new = || Arc::new(AggregateGossip::new(name(n), 0.0));
        Arc::clone(node.or_insert_with(new))
    }

    pub(super) fn value(&mut self, n: Node, value: f64) {
        let node = AggregateGossip::new(name(n), value);
        self.nodes.insert(n, Arc::new(node));
    }

    pub(super) async fn weigh(&mut self, n: Node, value: f64, weight: f64) {
        let node = self.of(n);
        *node.estimate.write().await = value * weight;
        *node.weight.write().await = weight;
    }

    pub(super) async fn exchange(&mut self, n: Node, peer: Node) {
        let (node, peer) = (self.of(n), self.of(peer));
        node.exchange(&peer).await;
    }

    pub(super) async fn together(&mut self, exchanges: Vec<(Node, Node, u8)>) {
        let mut tasks = Vec::new();
        for (n, peer, pause) in exchanges.into_iter().filter(|(n, peer, _)| n != peer) {
            let (node, peer) = (self.of(n), self.of(peer));
            let task: BoxedSend<()> = Box::pin(async move {
                pause_at(pause).await;
                node.exchange(&peer).await;
            });
            tasks.push(tokio::spawn(task));
        }
        for task in tasks {
            task.await.expect("an exchange ends");
        }
    }

    pub(super) async fn average(&mut self, n: Node) -> f64 {
        self.of(n).cluster_average().await
    }

    pub(super) async fn change(&mut self, n: Node, value: f64) {
        self.of(n).set_local_value(value).await;
    }
}
