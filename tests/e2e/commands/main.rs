//! The main use of each command, end to end. `cargo test` runs these tests, so they build no judge
//! but that of ex00. Other uses belong in the target `variations`.
//!
//! These tests share the user's kits, so they must not prune, clean or edit a kit.

#[path = "../support/mod.rs"]
mod support;

mod author;
mod instructor;
mod student;
mod sync;
