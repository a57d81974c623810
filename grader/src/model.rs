//! Plain data types shared by the grading stages. This module does no I/O and reads no clock.

pub(crate) mod adjustment;
pub mod check;
pub(crate) mod concepts;
pub(crate) mod dates;
pub(crate) mod exact;
pub mod exercise;
pub(crate) mod gate;
pub mod ids;
pub(crate) mod language;
pub mod limits;
pub mod message;
pub mod points;
pub(crate) mod result;
pub(crate) mod rubric;
pub mod rules;
pub mod run_results;
pub(crate) mod scale;
pub mod scope;
pub(crate) mod scorecard;
pub(crate) mod shim;
pub(crate) mod term;
pub(crate) mod text;
pub mod verdict;
pub(crate) mod watch;

pub use judge::diagram;
