//! Grades the uploads that have no stored result, on this host or on a cluster.

pub mod extra_crates;
pub(crate) mod local;
mod overview;
pub(crate) mod slurm;
