//! The main use of each command, end to end. `cargo test` runs these tests, so they build no judge
//! but that of ex00. Other uses belong in the target `variations`.

#[path = "../support/mod.rs"]
mod support;

mod author;
mod instructor;
mod student;
mod sync;
