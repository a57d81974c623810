//! The isolation layers and their state on this host.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The layer that is listed as off when jobs may use the host's network.
pub const PRIVATE_LOOPBACK: &str = "private-loopback";

/// One layer of confinement.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Layer {
    /// A short stable name, `rlimits`.
    pub name: String,
    /// Whether it is in force.
    pub state: LayerState,
}

/// Whether a layer is in force.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum LayerState {
    /// In force.
    Active,
    /// Switched off by the caller.
    Off,
    /// This host does not have it; why.
    Unavailable(String),
}

impl fmt::Display for LayerState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Active => f.write_str("active"),
            Self::Off => f.write_str("off"),
            Self::Unavailable(reason) => write!(f, "unavailable: {reason}"),
        }
    }
}

/// A layer that a host may lack, and that can be left out to see what is left.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum)]
pub enum LayerName {
    /// A user of its own for each job.
    User,
    /// Namespaces: mounts, network, shared memory, process ids.
    Namespaces,
    /// Landlock: files, TCP, signals.
    Landlock,
    /// The filter of system calls.
    Seccomp,
    /// A control group for memory and processes.
    Cgroup,
}

impl LayerName {
    /// As scorecards write it.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::User => "user",
            Self::Namespaces => "namespaces",
            Self::Landlock => "landlock",
            Self::Seccomp => "seccomp",
            Self::Cgroup => "cgroup",
        }
    }
}

/// Layers that are left out although the host has them: for tests of what the others hold.
pub type Without = std::collections::BTreeSet<LayerName>;
