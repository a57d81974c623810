//! Runs untrusted programs with resource limits, isolation and supervision.
//!
//! A [`Job`] describes a process and a [`Sandbox`] runs it. Anything that the program can cause is
//! a [`Termination`]. A [`SandboxError`] is always a fault of the grader or the host.
//!
//! [`ProcessSandbox`] is the real implementation. It starts helper processes from an executable
//! whose `main` begins with [`run_if_child`]. [`ScriptedSandbox`] is a test double.
//!
//! Hosts differ, so isolation is made of independent [`Layer`]s that each report whether they are
//! active. `SECURITY.md` describes their guarantees.
#![cfg_attr(
    not(target_os = "linux"),
    allow(dead_code, reason = "only the error below should be shown")
)]

#[cfg(not(target_os = "linux"))]
compile_error!(
    "moulinette needs Linux. On Windows, build it in WSL 2; on other systems, use a Linux container."
);

mod config;
mod error;
mod interface;
mod job;
mod layer;
#[cfg(target_os = "linux")]
mod linux;
mod outcome;
mod scripted;
pub mod testing;

pub use config::{Limits, Network, Profile, Resource, SandboxMode};
pub use error::SandboxError;
pub use interface::{Launcher, Sandbox};
pub use job::{Job, Watchdog};
pub use layer::{CPU_CLOCK, Layer, LayerName, LayerState, NATIVE_CPU, PRIVATE_LOOPBACK, Without};
#[cfg(target_os = "linux")]
pub use linux::{ProcessSandbox, closed_to_others, is_root, missing_isolation, run_if_child};
pub use outcome::{Clock, Outcome, Termination};
pub use scripted::ScriptedSandbox;
