//! The configuration of a node.

use serde::{Deserialize, Serialize};

/// The size of a cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Size {
    /// Three nodes.
    Three,
    /// Four nodes, of which three are a majority.
    Four,
    /// Five nodes.
    Five,
    /// Seven nodes.
    Seven,
}

impl Size {
    /// Returns the number of nodes.
    pub fn nodes(self) -> u8 {
        match self {
            Self::Three => 3,
            Self::Four => 4,
            Self::Five => 5,
            Self::Seven => 7,
        }
    }
}

/// The durations of a node's timers, in milliseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timers {
    /// The shortest election timeout.
    pub min: u64,
    /// The longest election timeout.
    pub max: u64,
    /// The time between heartbeats.
    pub heartbeat: u64,
}

impl Timers {
    /// The timers of a node, unless a script is about timers.
    pub const USUAL: Self = Self {
        min: 150,
        max: 300,
        heartbeat: 50,
    };
}

/// The fields of a `RaftConfig`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Config {
    /// The ID of the node.
    pub id: u64,
    /// The IDs of all nodes, including this node.
    pub cluster: Vec<u64>,
    /// The durations of the timers.
    pub timers: Timers,
}

impl Config {
    /// Describes node `id` among the nodes 1 to `nodes`, with the usual timers.
    pub fn usual(id: u64, nodes: u64) -> Self {
        Self {
            id,
            cluster: (1..=nodes).collect(),
            timers: Timers::USUAL,
        }
    }

    /// Describes a node of a cluster of five, with election timeouts from `min` to `min + width`
    /// milliseconds. `id` is clamped to the IDs of the cluster.
    pub fn with_timeouts(id: u8, min: u16, width: u16) -> Self {
        let nodes = u64::from(Size::Five.nodes());
        let id = u64::from(id).clamp(1, nodes);

        let mut config = Self::usual(id, nodes);
        config.timers.min = u64::from(min);
        config.timers.max = u64::from(min) + u64::from(width);
        config
    }
}
