//! The judge program of ex11. `cargo test` runs every check on the reference.

mod driver;
mod judge;
#[cfg(test)]
mod spec;

use crate::judge::main;
