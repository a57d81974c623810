//! Starts runner processes, exchanges messages with them and detects hangs.

pub(crate) mod child;
mod children;
mod deadlock;
pub(crate) mod error;
mod frames;
pub(crate) mod launcher;
pub mod monitor;
mod pipes;
pub(crate) mod remote;
mod tracing;
