//! Compiles submissions, and the prebuilt crates and programs that grading needs.

pub mod context;
pub mod control;
pub mod diagnostics;
mod doctests;
pub mod harness;
pub mod incremental;
pub mod instrumentation;
pub mod kit;
mod macros;
pub mod partial;
pub mod prebuilt;
pub mod programs;
pub mod reference;
pub mod rustc;
pub mod scaffold;
mod shims;
pub mod suite;
pub mod units;
