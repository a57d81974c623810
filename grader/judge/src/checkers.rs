//! Correctness checkers shared by several exercises.

pub mod history;
pub mod replicas;
