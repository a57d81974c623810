//! Compiles submissions, and the prebuilt crates and programs that grading needs.

pub mod context;
pub(crate) mod control;
pub mod diagnostics;
mod doctests;
pub mod harness;
pub(crate) mod incremental;
pub mod instrumentation;
pub mod kit;
mod macros;
pub mod partial;
pub(crate) mod prebuilt;
pub(crate) mod programs;
pub(crate) mod reference;
pub mod rustc;
pub(crate) mod scaffold;
pub(crate) mod shims;
pub(crate) mod suite;
pub(crate) mod units;
