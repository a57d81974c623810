//! The isolation layers and their state on this host.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The name of the layer that gives each job a loopback network of its own. This layer is listed as
/// off when jobs may use the host's network.
pub const PRIVATE_LOOPBACK: &str = "private-loopback";

/// The layer that is listed as unavailable when the host's CPU clocks are too coarse to compare
/// running times. Other hosts do not list it.
pub const CPU_CLOCK: &str = "cpu-clock";

/// The layer that is listed as unavailable when programs run in an emulator, as in an x86-64
/// container on Apple silicon. Other hosts do not list it.
pub const NATIVE_CPU: &str = "native-cpu";

/// One isolation mechanism and its state.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Layer {
    /// A short, stable name such as `rlimits`.
    pub name: String,
    /// Whether the layer is applied.
    pub state: LayerState,
}

/// Whether a layer is applied to jobs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum LayerState {
    /// Applied.
    Active,
    /// Switched off by the caller.
    Off,
    /// Not supported by this host, for the given reason.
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

/// A layer that a host may lack, and that tests can disable.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum)]
pub enum LayerName {
    /// A separate user ID for each job.
    User,
    /// Namespaces: mounts, network, shared memory, process ids.
    Namespaces,
    /// Landlock: files, TCP, signals.
    Landlock,
    /// The system call filter.
    Seccomp,
    /// A control group for memory and processes.
    Cgroup,
}

/// Layers to disable, to simulate a host that lacks them.
pub type Without = std::collections::BTreeSet<LayerName>;
