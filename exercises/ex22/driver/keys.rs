//! Steps on `ChitchatCluster`.

use super::conversions::name;
use ex22::{ChitchatCluster, ClusterState, NodeState};
use ex22_protocol::{Id, KeyCall, KeyState, Pairs, Replica};
use runner::aio::Runtime;
use runner::collections::VecMap;
use runner::schedule::{Raced, Schedule};
use runner::sorting::sort;
use runner::trace;

/// The nodes by number. A node that no step has mentioned has written nothing.
#[derive(Default)]
pub(super) struct Keys {
    nodes: VecMap<Replica, ChitchatCluster>,
}

/// Returns the keys and values in `state`, sorted.
fn pairs(state: &NodeState) -> Pairs {
    let mut pairs = Vec::from_iter(state.key_values.clone());
    sort(&mut pairs);
    pairs
}

/// Returns the number in an ID such as `n2`. The ID of a reader has no number.
fn writer_number(id: &str) -> Option<Replica> {
    id.strip_prefix('n')?.parse().ok()
}

/// Copies the state of `node`. In the course text, `ClusterState` is not `Clone`.
async fn copy_state(node: &ChitchatCluster) -> ClusterState {
    let mut copy = ClusterState::default();
    copy.nodes.clone_from(&node.state.read().await.nodes);
    copy
}

impl Keys {
    fn get_or_create(&mut self, replica: Replica) -> &ChitchatCluster {
        self.nodes
            .entry(replica)
            .or_insert_with(|| ChitchatCluster::new(name(replica.into())))
    }

    /// Applies `read` to the state of each writer that `replica` knows, and sorts by writer.
    async fn read_writers<T: Ord>(&mut self, replica: Replica, read: fn(&NodeState) -> T) -> Vec<(Id, T)> {
        let mut writers = Vec::new();
        for (id, state) in self.get_or_create(replica).node_states().await {
            if let Some(writer) = writer_number(&id) {
                writers.push((Id(writer.into()), read(&state)));
            }
        }
        sort(&mut writers);
        writers
    }

    pub(super) async fn set(&mut self, replica: Replica, key: String, value: String) {
        trace::local(format_args!("c{replica}"), format_args!("set({key:?}, {value:?})"));
        self.get_or_create(replica).set(key, value).await;
        if trace::is_on() {
            self.trace_states();
        }
    }

    /// Records the keys that each node knows, for the diagram. Locked nodes are skipped.
    fn trace_states(&self) {
        for (replica, node) in &self.nodes {
            let Ok(state) = node.state.try_read() else { continue };

            let mut writers = Vec::new();
            for writer in state.nodes.values() {
                writers.push(format!("{} {:?}", writer.id, pairs(writer)));
            }
            sort(&mut writers);
            trace::state(format_args!("c{replica}"), writers.join("; "));
        }
    }

    /// Merges a `ClusterState` that consists of `nodes` into `replica`.
    pub(super) async fn merge_nodes(&mut self, replica: Replica, nodes: Vec<KeyState>) {
        let mut state = ClusterState::default();
        for node in nodes {
            let node_state = NodeState {
                id: node.id.clone(),
                key_values: node.keys.into_iter().collect(),
                version: node.version,
            };
            state.nodes.insert(node.id, node_state);
        }
        self.get_or_create(replica).merge(&state).await;
    }

    /// Returns the states that `replica` knows, without its own state, sorted.
    pub(super) async fn other_nodes(&mut self, replica: Replica) -> Vec<KeyState> {
        let mut states = self.get_or_create(replica).node_states().await;
        states.remove(&name(replica.into()));

        let mut nodes = Vec::new();
        for state in states.values() {
            nodes.push(KeyState {
                id: state.id.clone(),
                version: state.version,
                keys: pairs(state),
            });
        }
        sort(&mut nodes);
        nodes
    }

    /// Makes two calls on two threads, which `schedule` interleaves.
    pub(super) fn race(&mut self, runtime: &Runtime, first: KeyCall, second: KeyCall, schedule: Schedule) -> Raced<()> {
        // The threads share the nodes, and so cannot create any.
        for call in [first, second] {
            let (KeyCall::Set(replica, ..) | KeyCall::Merge(replica, _)) = call;
            self.get_or_create(replica);
            if let KeyCall::Merge(_, other) = call {
                self.get_or_create(other);
            }
        }

        let keys = &*self;
        let raced = runtime.race(schedule, || keys.perform(first), || keys.perform(second));
        if trace::is_on() {
            self.trace_states();
        }
        raced
    }

    /// Makes one call in a race. The nodes must exist.
    async fn perform(&self, call: KeyCall) {
        match call {
            KeyCall::Set(replica, key, value) => self.nodes[&replica].set(format!("k{key}"), format!("v{value}")).await,
            KeyCall::Merge(replica, other) => {
                let state = copy_state(&self.nodes[&other]).await;
                self.nodes[&replica].merge(&state).await;
            }
        }
    }

    pub(super) async fn own(&mut self, replica: Replica) -> Option<Pairs> {
        let state = self.get_or_create(replica).self_node_state().await?;
        Some(pairs(&state))
    }

    pub(super) async fn all(&mut self, replica: Replica) -> Vec<(Id, Pairs)> {
        let mut writers = self.read_writers(replica, pairs).await;
        writers.retain(|(_, keys)| !keys.is_empty());
        writers
    }

    /// Returns the keys in the field `state`, sorted by writer. Nodes without keys are left out.
    pub(super) async fn stored(&mut self, replica: Replica) -> Vec<(String, Pairs)> {
        let mut writers = Vec::new();
        for (id, state) in copy_state(self.get_or_create(replica)).await.nodes {
            if !state.key_values.is_empty() {
                writers.push((id, pairs(&state)));
            }
        }
        sort(&mut writers);
        writers
    }

    pub(super) async fn versions(&mut self, replica: Replica) -> Vec<(Id, u64)> {
        self.read_writers(replica, |state| state.version).await
    }

    pub(super) async fn merge(&mut self, replica: Replica, other: Replica) {
        let state = copy_state(self.get_or_create(other)).await;
        self.get_or_create(replica).merge(&state).await;
        trace::message(format_args!("c{other}"), format_args!("c{replica}"), "merge");
        if trace::is_on() {
            self.trace_states();
        }
    }

    /// Stores the state of `replica` in a new node with the number `copy`, which stands for a
    /// message in flight.
    pub(super) async fn copy(&mut self, replica: Replica, copy: Replica) {
        if replica == copy {
            return;
        }

        let state = copy_state(self.get_or_create(replica)).await;
        let reader = ChitchatCluster::new("reader".to_owned());
        reader.merge(&state).await;
        self.nodes.insert(copy, reader);

        trace::message(format_args!("c{replica}"), format_args!("c{copy}"), "merge");
        if trace::is_on() {
            self.trace_states();
        }
    }
}
