//! Access to the host: the scheduler, signals, the toolchain, the cache and working directories.

pub mod advice;
pub mod cache;
pub mod glibc;
pub mod isolation;
pub mod permissions;
pub mod retry;
pub mod scheduler;
pub mod signals;
pub mod toolchain;
pub mod waiting;
pub mod workdir;
