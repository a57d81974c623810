//! Nodes and the network between them.

use crate::failure::FailureMode;
use crate::network::{NetworkError, NetworkSimulator};

/// A collection of independent computers that appears to its users as one.
#[derive(Debug)]
pub struct DistributedSystem {
    /// The computers.
    pub nodes: Vec<Node>,
    /// The network that connects the nodes.
    pub network: NetworkSimulator,
}

/// A computer.
#[derive(Debug)]
pub struct Node {
    /// The node ID.
    pub id: String,
    /// The node's health.
    pub state: NodeState,
}

/// The health of a node.
#[derive(Clone, Debug, PartialEq)]
pub enum NodeState {
    /// The node works normally.
    Healthy,
    /// The node responds, but not always correctly.
    Degraded,
    /// The node has stopped.
    Failed,
    /// The node is running but unreachable.
    Partitioned,
}

impl DistributedSystem {
    /// Applies a failure to the nodes it names, ignoring unknown ones.
    ///
    /// Stopped nodes never recover. A Byzantine failure marks a healthy node as `Degraded`, because
    /// the node still responds.
    pub fn inject(&mut self, failure: &FailureMode) {
        match failure {
            FailureMode::Partial(names) => names.iter().for_each(|name| self.stop(name)),
            FailureMode::FailStop { node_id } => self.stop(node_id),
            FailureMode::Byzantine { node_id, .. } => {
                let healthy = |node: &&mut Node| node.id == *node_id && node.state == NodeState::Healthy;
                if let Some(node) = self.nodes.iter_mut().find(healthy) {
                    node.state = NodeState::Degraded;
                }
            }
        }
    }

    /// Sends a message over the network. Fails immediately if either node is unknown, failed or
    /// partitioned.
    pub async fn send<T>(&self, from: &str, to: &str, msg: T) -> Result<T, NetworkError> {
        let ends = [self.state(from), self.state(to)];
        if ends.iter().any(|state| matches!(state, None | Some(NodeState::Failed))) {
            return Err(NetworkError::ConnectionRefused);
        }
        if ends.contains(&Some(&NodeState::Partitioned)) {
            return Err(NetworkError::Partitioned);
        }
        self.network.send_message(msg).await
    }

    fn stop(&mut self, name: &str) {
        if let Some(node) = self.nodes.iter_mut().find(|node| node.id == name) {
            node.state = NodeState::Failed;
        }
    }

    fn state(&self, name: &str) -> Option<&NodeState> {
        let node = self.nodes.iter().find(|node| node.id == name)?;
        Some(&node.state)
    }
}
