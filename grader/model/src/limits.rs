//! Resource limits of child processes, as the sandbox defines them.

pub use sandbox::Limits;
