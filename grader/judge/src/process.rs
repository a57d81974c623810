//! Starts runner processes and exchanges messages with them.

pub(crate) mod child;
pub(crate) mod error;
mod frames;
mod pipes;
pub(crate) mod remote;
mod tracing;
