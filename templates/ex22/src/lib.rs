//! EX22: gossip-based discovery: membership and heartbeats, averages and keys.
//!
//! Replace each `todo!()`. Do not change the names and types of this interface. The requirements
//! are in the statement. You may add private fields to `GossipProtocol`, `AggregateGossip` and
//! `ChitchatCluster`, and split the code into several modules, provided that you re-export
//! everything here.

use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::RwLock;

/// A node that learns the membership by gossip.
pub struct GossipProtocol {
    /// Its name.
    pub node_id: String,
    /// The known members, including this node once it has announced itself.
    pub members: Arc<RwLock<HashMap<String, MemberInfo>>>,
    /// The interval between two rounds.
    pub gossip_interval: Duration,
    /// The number of peers contacted in a round.
    pub fanout: usize,
    /// The kind of message sent in a round.
    pub mode: GossipMode,
}

/// The information held about a member.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct MemberInfo {
    /// Its name.
    pub id: String,
    /// The address that it listens on.
    pub address: String,
    /// Its state.
    pub state: MemberState,
    /// Its heartbeat counter.
    pub heartbeat: u64,
    /// The data that it publishes about itself.
    pub metadata: HashMap<String, String>,
    /// The time of its last heartbeat, in milliseconds.
    pub last_seen: u64,
}

/// The health of a member.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum MemberState {
    /// The member was heard from in time.
    Alive,
    /// The member has been silent for a while.
    Suspect,
    /// The member has been silent for too long.
    Dead,
}

/// The direction in which a round spreads information.
#[derive(Clone)]
pub enum GossipMode {
    /// From the node to its peers.
    Push,
    /// From the peers to the node.
    Pull,
    /// In both directions.
    PushPull,
}

/// A message between nodes.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum GossipMessage {
    /// Carries the members that the sender knows.
    Push(Vec<MemberInfo>),
    /// Asks for the members that the receiver knows.
    Pull,
    /// Carries the sender's members and asks for the receiver's.
    PushPull(Vec<MemberInfo>),
    /// An acknowledgement.
    Ack,
}

impl GossipProtocol {
    /// Creates a node that knows no members (R1).
    pub fn new(node_id: String, mode: GossipMode) -> Self {
        let _ = (node_id, mode);
        todo!()
    }

    /// Announces the address of this node (R1, R2).
    pub async fn announce(&self, address: String) {
        let _ = address;
        todo!()
    }

    /// Handles a message and returns the reply (R3, R4).
    pub async fn handle_data(&self, data: GossipMessage) -> GossipMessage {
        let _ = data;
        todo!()
    }

    /// Returns all known members.
    pub async fn members(&self) -> Vec<MemberInfo> {
        todo!()
    }

    /// Picks peers at random (R5).
    pub async fn select_peers(&self) -> Vec<MemberInfo> {
        todo!()
    }

    /// Runs a round (R6).
    pub async fn gossip_round(&self) -> Vec<GossipMessage> {
        todo!()
    }

    /// Returns whether another node has the same view (R7).
    pub async fn check_convergence(&self, other: &GossipProtocol) -> bool {
        let _ = other;
        todo!()
    }
}

/// A node that takes part in computing an average.
pub struct AggregateGossip {
    /// Its name.
    pub node_id: String,
    /// The value that it contributes.
    pub local_value: Arc<RwLock<f64>>,
    /// Its share of the sum of values.
    pub estimate: Arc<RwLock<f64>>,
    /// Its share of the sum of weights.
    pub weight: Arc<RwLock<f64>>,
}

impl AggregateGossip {
    /// Creates a node with the given value and a weight of 1.
    pub fn new(node_id: String, initial_value: f64) -> Self {
        let _ = (node_id, initial_value);
        todo!()
    }

    /// Gives both nodes the mean of their shares (R9, R10).
    pub async fn exchange(&self, peer: &AggregateGossip) {
        let _ = peer;
        todo!()
    }

    /// Returns this node's estimate of the cluster average (R9).
    pub async fn cluster_average(&self) -> f64 {
        todo!()
    }
}

/// A node that writes its own keys and reads those of all nodes.
pub struct ChitchatCluster {
    /// Its name.
    pub node_id: String,
    /// Its view of the cluster.
    pub state: Arc<RwLock<ClusterState>>,
}

/// The known state of all nodes.
#[derive(Clone, Default)]
pub struct ClusterState {
    /// The states, by node name.
    pub nodes: HashMap<String, NodeState>,
}

/// The data written by one node.
#[derive(Clone)]
pub struct NodeState {
    /// Its name.
    pub id: String,
    /// Its keys.
    pub key_values: HashMap<String, String>,
    /// Increases when its keys change.
    pub version: u64,
}

impl ChitchatCluster {
    /// Creates a node that knows itself (R11).
    pub fn new(node_id: String) -> Self {
        let _ = node_id;
        todo!()
    }

    /// Returns the state of this node.
    pub async fn self_node_state(&self) -> Option<NodeState> {
        todo!()
    }

    /// Writes a key of this node (R11).
    pub async fn set(&self, key: String, value: String) {
        let _ = (key, value);
        todo!()
    }

    /// Returns the state of all known nodes.
    pub async fn node_states(&self) -> HashMap<String, NodeState> {
        todo!()
    }

    /// Adopts whatever is newer in the other state (R12).
    pub async fn merge(&self, other_state: &ClusterState) {
        let _ = other_state;
        todo!()
    }
}
