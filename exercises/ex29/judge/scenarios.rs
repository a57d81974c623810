//! Fixed scripts for the in-memory clients: related names, boundaries, reuse and large sizes.
//!
//! Each script is named after the mistake that it catches.

pub mod consul;
pub mod keys;
pub mod leases;
pub mod registry;
pub mod watches;

/// A group of scripts.
pub type Scripts = Vec<Vec<ex29_protocol::Step>>;
