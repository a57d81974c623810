//! Nodes that compute an average.

use super::conversions::name;
use ex22::AggregateGossip;
use ex22_protocol::{AverageCall, Node, PausedExchange, Shares};
use runner::aio::Runtime;
use runner::collections::VecMap;
use runner::schedule::{Raced, Schedule};
use runner::trace;
use std::sync::Arc;

/// The nodes by number. A node that no step has created has the value 0.
#[derive(Default)]
pub(super) struct Averages {
    nodes: VecMap<Node, Arc<AggregateGossip>>,
}

/// The operations that tokio allows a task before it must yield. Taking a lock counts as one.
const BUDGET: u16 = 128;

/// Uses up the budget so that the task yields at its `lock`th lock, or at none for 0.
async fn pause_at(lock: u16) {
    for _ in lock..=BUDGET {
        tokio::task::coop::consume_budget().await;
    }
}

impl Averages {
    fn get_or_create(&mut self, node: Node) -> Arc<AggregateGossip> {
        let create = || Arc::new(AggregateGossip::new(name(node), 0.0));
        Arc::clone(self.nodes.entry(node).or_insert_with(create))
    }

    /// Creates `node` with this value, in place of any earlier node with that number.
    pub(super) fn value(&mut self, node: Node, value: f64) {
        self.value_named(node, name(node), value);
    }

    /// Like [`Self::value`], with any ID.
    pub(super) fn value_named(&mut self, node: Node, id: String, value: f64) {
        let created = AggregateGossip::new(id, value);
        self.nodes.insert(node, Arc::new(created));

        if trace::is_on() {
            self.trace_states();
        }
    }

    /// Overwrites the shares of `node`, so that it has this weight and its average is `value`.
    pub(super) async fn weigh(&mut self, node: Node, value: f64, weight: f64) {
        let node = self.get_or_create(node);
        *node.estimate.write().await = value * weight;
        *node.weight.write().await = weight;
        if trace::is_on() {
            self.trace_states();
        }
    }

    pub(super) async fn exchange(&mut self, node: Node, peer: Node) {
        let caller = self.get_or_create(node);
        let partner = self.get_or_create(peer);
        caller.exchange(&partner).await;

        if trace::is_on() {
            trace::message(name(node), name(peer), "exchange");
            self.trace_states();
        }
    }

    /// Runs an exchange while a task holds a read lock of the peer's estimate, and yields so many `times`.
    pub(super) async fn exchange_while_read(&mut self, node: Node, peer: Node, times: u16) {
        let guard = Arc::clone(&self.get_or_create(peer).estimate).read_owned().await;
        let reader = runner::task::spawn(async move {
            for _ in 0..times {
                runner::aio::yield_now().await;
            }
            drop(guard);
        });

        self.exchange(node, peer).await;
        reader.await.expect("the reader ends");
    }

    /// Runs each exchange between two different nodes in a task, and waits for all tasks.
    pub(super) async fn together(&mut self, exchanges: Vec<PausedExchange>) {
        let mut tasks = Vec::new();
        for exchange in exchanges {
            if exchange.node == exchange.peer {
                continue;
            }

            let node = self.get_or_create(exchange.node);
            let peer = self.get_or_create(exchange.peer);
            tasks.push(runner::task::spawn(async move {
                pause_at(exchange.pause_at_lock).await;
                node.exchange(&peer).await;
            }));
        }

        for task in tasks {
            task.await.expect("an exchange ends");
        }
        if trace::is_on() {
            self.trace_states();
        }
    }

    /// Records the shares of each node that is not locked, for the diagram.
    fn trace_states(&self) {
        for (number, node) in &self.nodes {
            if let Ok(estimate) = node.estimate.try_read()
                && let Ok(weight) = node.weight.try_read()
            {
                trace::state(
                    name(*number),
                    format_args!("estimate: {estimate:?}, weight: {weight:?}"),
                );
            }
        }
    }

    pub(super) async fn shares(&mut self, node: Node) -> Shares {
        let node = self.get_or_create(node);
        Shares {
            estimate: *node.estimate.read().await,
            weight: *node.weight.read().await,
            local_value: *node.local_value.read().await,
        }
    }

    pub(super) async fn average(&mut self, node: Node) -> f64 {
        self.get_or_create(node).cluster_average().await
    }

    /// Makes two calls on two threads, which `schedule` interleaves.
    pub(super) fn race(
        &mut self,
        runtime: &Runtime,
        first: AverageCall,
        second: AverageCall,
        schedule: Schedule,
    ) -> Raced<()> {
        // The threads share the nodes, and so cannot create any.
        for AverageCall::Exchange(node, peer) in [first, second] {
            self.get_or_create(node);
            self.get_or_create(peer);
        }

        let averages = &*self;
        let raced = runtime.race(schedule, || averages.perform(first), || averages.perform(second));
        if trace::is_on() {
            self.trace_states();
        }
        raced
    }

    /// Makes one call in a race. The nodes must exist.
    async fn perform(&self, call: AverageCall) {
        match call {
            AverageCall::Exchange(node, peer) => self.nodes[&node].exchange(&self.nodes[&peer]).await,
        }
    }
}
