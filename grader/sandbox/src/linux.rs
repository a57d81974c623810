//! The Linux implementation.
//!
//! `process` runs in the grader and decides how a job is isolated. `child` runs in helper processes
//! and applies that decision. `protocol` defines the messages between them.

mod capture;
mod cgroups;
mod child;
mod classify;
mod emulation;
mod execute;
mod group;
mod host;
mod identity;
mod layers;
mod pipes;
mod process;
mod protocol;
mod slots;
mod spawn;
mod users;

pub use child::run_if_child;
pub use host::closed_to_others;
pub use identity::is_root;
pub use layers::missing_isolation;
pub use process::ProcessSandbox;
