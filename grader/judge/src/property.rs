//! Property-based testing of scripts, with shrinking.

mod case;
mod domain;
mod failure;
mod fixed_case;
mod search;
mod shrink;

pub use case::{Case, Violation, matches_reference};
pub use search::{PropertyRunner, Verdict};
