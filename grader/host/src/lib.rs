//! The machine that moulinette runs on, as the other crates use it.
//!
//! - [`scheduler`] runs all jobs, and [`retry`] repeats one that the host may have disturbed.
//! - [`toolchain`] finds the compiler, and [`isolation`] says what the sandbox can confine.
//! - [`cache`] and [`workdir`] provide the directories that last and those that do not.
//! - [`owned`] says which of their entries may be removed.
//! - [`input`] reads the files that a user names, within limits.
//! - [`advice`] turns a fault of the host into a remedy.

pub mod advice;
pub mod cache;
pub mod confined_cargo;
mod exclusion;
pub mod glibc;
pub mod input;
pub mod isolation;
pub mod owned;
pub mod permissions;
pub mod retry;
pub mod scheduler;
pub mod signals;
pub mod toolchain;
pub mod waiting;
pub mod workdir;
