//! moulinette grades Rust submissions.
//!
//! One submission goes one way through the stages: intake reads it, the policy admits it, the scaffold plans what is built beside it,
//! the build compiles it, checks and budgets observe it, scoring turns the evidence into a scorecard and a report shows that.
//! See `ARCHITECTURE.md` for the map.

pub mod build;
pub mod cli;
pub mod course;
pub mod examine;
pub mod grade;
pub mod host;
pub mod model;
pub mod progress;
pub mod report;
pub mod run;
pub mod schema;
pub mod score;
pub mod submission;
pub mod verify;
