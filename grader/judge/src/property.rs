//! Property-based testing of scripts, with shrinking.

mod case;
mod domain;
mod explore;
mod failure;
mod generated;
mod listed;
mod orders;
mod progress;
mod search;
pub mod shrink;
mod shrinker;
mod violation;

pub use case::{Case, assuming, matches_reference};
pub use explore::{Search, State};
pub use generated::{Generated, with_suffix};
pub use listed::Listed;
pub use progress::Progress;
pub(crate) use search::races::UNCONTROLLED;
pub use search::races::pairs;
pub use search::{PropertyRunner, Verdict};
pub use violation::Violation;
