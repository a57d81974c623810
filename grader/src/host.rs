//! What touches the outside: directories, processes, the toolchain, the cache.

pub mod cache;
pub mod isolation;
pub mod job_slots;
pub mod signals;
pub mod toolchain;
pub mod workdir;
