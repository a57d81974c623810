//! Access to the host: the scheduler, signals, the toolchain, the cache and working directories.

pub(crate) mod advice;
pub mod cache;
pub mod glibc;
pub mod isolation;
pub mod permissions;
pub(crate) mod retry;
pub mod scheduler;
pub(crate) mod signals;
pub mod toolchain;
pub(crate) mod waiting;
pub mod workdir;
