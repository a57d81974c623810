//! Compiles submissions, and the prebuilt crates and programs that grading needs.

pub mod diagnostics;
pub mod kit;
pub mod partial;
pub(crate) mod reference;
pub mod rustc;
pub mod scaffold;
pub mod shims;
