//! Limits and settings of a job. Every job has limits; there is no unlimited default.

use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The resource limits of one child process and its descendants.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Limits {
    /// CPU time. Unlike wall-clock time, it does not depend on the host's load.
    pub cpu: Duration,
    /// The limit on elapsed time, which stops processes that sleep. It is usually three to five
    /// times the CPU time. Time spent stopped, or waiting for a CPU or a disk, does not count.
    pub wall: Duration,
    /// Memory, in bytes.
    pub memory: u64,
    /// Bytes that may be reserved beyond `memory`, for thread stacks that stay mostly untouched.
    pub stacks: u64,
    /// The bytes that are kept of standard output, and separately of standard error. The surplus of
    /// a [`Profile::Run`] job is dropped; any other job is killed. A job that writes more than this
    /// to its channel is also killed.
    pub output: u64,
    /// The limit on disk usage, in bytes. The sandbox applies the limit to each file, and the
    /// caller applies it to the sum of the files.
    pub disk: u64,
    /// The number of processes and threads that may exist at once.
    pub tasks: u64,
}

impl Limits {
    /// Returns the most memory that all processes together may occupy, in bytes. The headroom lets
    /// a single process reach its own limit first, and report the failed allocation.
    pub(crate) fn max_resident_bytes(&self) -> u64 {
        let headroom = self.memory / 4 + (32 << 20);
        let touched_stacks = self.stacks / 32;
        self.memory + headroom + touched_stacks
    }

    /// Returns the limits for one compiler or linker run.
    pub fn compile() -> Self {
        Self {
            cpu: Duration::from_secs(60),
            wall: Duration::from_secs(180),
            memory: 2 << 30,
            stacks: 0,
            output: 8 << 20,
            disk: 128 << 20,
            tasks: 64,
        }
    }

    /// Returns the limits for judges. They are generous, and only stop a judge that has a bug.
    pub fn trusted() -> Self {
        Self {
            cpu: Duration::from_secs(900),
            wall: Duration::from_secs(3600),
            memory: 4 << 30,
            stacks: 0,
            output: 64 << 20,
            disk: 64 << 20,
            tasks: 256,
        }
    }
}

/// A resource that a process can exhaust.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum Resource {
    /// Memory.
    Memory,
    /// Bytes printed.
    Output,
    /// Processes and threads.
    Processes,
    /// Bytes on disk.
    Disk,
}

/// The network access of a program.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Network {
    /// No network.
    #[default]
    None,
    /// The loopback addresses, `127.0.0.1` and `::1`.
    Loopback,
}

/// The kind of program that a job runs, which decides how it is isolated.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Profile {
    /// The compiler and the linker it starts, on a submission's source.
    Compile,
    /// A program made from a submission.
    Run,
    /// A judge. It is supervised and limited in time and output, but not isolated. The runners that
    /// it launches count towards its time and are killed when it ends.
    Trusted,
}

/// The requested level of isolation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum SandboxMode {
    /// Every layer that the host has.
    #[default]
    Auto,
    /// Like `Auto`, but fails unless memory, processes, network and files are all isolated.
    Strict,
    /// Supervision, time and output limits only.
    Off,
}
