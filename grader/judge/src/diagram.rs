//! Records the diagrams of counterexamples.

mod space_time;
mod truncate;

pub use judge_shared::diagram::*;
pub(crate) use space_time::{from_trace, record};

pub use crate::subject::Trace;
