//! moulinette grades Rust submissions.
//!
//! A submission passes through five stages: load and policy ([`submission`]), build
//! ([`compile`]), [`run`] and [`score`]. [`grade::Grader::grade`] calls them in order, and
//! [`report`] renders the result. See `docs/architecture.md` for the map.

mod adopt;
pub mod cli;
pub mod cohort;
pub mod compile;
pub mod course;
pub mod grade;
mod handout;
pub mod host;
mod locale;
pub mod model;
pub mod progress;
mod replay;
mod report;
mod repository;
pub mod run;
mod schema;
mod score;
mod similarity;
pub mod submission;
pub mod verify;
mod watch;
