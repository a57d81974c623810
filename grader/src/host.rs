//! What touches the outside: directories, processes, the toolchain, the cache.

pub mod cache;
pub mod jail;
pub mod job_slots;
pub mod sandbox;
pub mod signals;
mod spawn;
pub mod toolchain;
pub mod workdir;
