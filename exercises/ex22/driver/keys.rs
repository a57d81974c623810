//! Nodes that write down keys.

use super::members::name;
use ex22::{ChitchatCluster, NodeState};
use ex22_protocol::Node;
use std::collections::BTreeMap;

/// The nodes by number; one that was not mentioned before has written nothing.
#[derive(Default)]
pub(super) struct Keys {
    nodes: BTreeMap<Node, ChitchatCluster>,
}

/// Keys and values, sorted.
type Pairs = Vec<(String, String)>;

fn pairs(state: &NodeState) -> Pairs {
    let pairs = state.key_values.iter();
    let mut pairs: Pairs = pairs.map(|(key, value)| (key.clone(), value.clone())).collect();
    pairs.sort();
    pairs
}

impl Keys {
    fn of(&mut self, c: Node) -> &ChitchatCluster {
        self.nodes.entry(c).or_insert_with(|| ChitchatCluster::new(name(c)))
    }

    /// Something of every node that writes: readers have other names.
    async fn of_each<T: Ord>(&mut self, c: Node, of: fn(&NodeState) -> T) -> Vec<(Node, T)> {
        let states = self.of(c).node_states().await;
        let number = |id: &str| id.strip_prefix('n').and_then(|number| number.parse().ok());
        let writers = states.iter().filter_map(|(id, state)| Some((number(id)?, of(state))));
        let mut all: Vec<(Node, T)> = writers.collect();
        all.sort();
        all
    }

    pub(super) async fn set(&mut self, c: Node, key: u8, value: u8) {
        self.of(c).set(format!("k{key}"), format!("v{value}")).await;
    }

    pub(super) async fn own(&mut self, c: Node) -> Option<Pairs> {
        let state = self.of(c).self_node_state().await?;
        Some(pairs(&state))
    }

    pub(super) async fn all(&mut self, c: Node) -> Vec<(Node, Pairs)> {
        self.of_each(c, pairs).await
    }

    pub(super) async fn versions(&mut self, c: Node) -> Vec<(Node, u64)> {
        self.of_each(c, |state| state.version).await
    }

    pub(super) async fn merge(&mut self, c: Node, other: Node) {
        let state = self.of(other).state.read().await.clone();
        self.of(c).merge(&state).await;
    }

    pub(super) async fn copy(&mut self, c: Node, copy: Node) {
        if c == copy {
            return;
        }
        let state = self.of(c).state.read().await.clone();
        let reader = ChitchatCluster::new("reader".to_owned());
        reader.merge(&state).await;
        self.nodes.insert(copy, reader);
    }
}
