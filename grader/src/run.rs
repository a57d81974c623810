//! Runs public checks, hidden checks and performance budgets on a compiled submission.

pub mod budgets;
pub mod checks;
mod judging;
pub mod result_cache;

pub use judging::JudgeError;
