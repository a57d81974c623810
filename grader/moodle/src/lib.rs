//! Fetches uploads from Moodle's web services, and sends reports and grades back.
//!
//! `docs/sync.md` describes the same from an instructor's point of view. Moodle's obvious calls
//! erase grades and use up attempts, so every write is in `feedback.rs` or `grades.rs`, which say
//! why they make the calls that they make.
//!
//! # Where to start
//!
//! Read `exchange.rs`: one *round* of an exchange takes these steps.
//!
//! | Step | Modules |
//! |---|---|
//! | Ask what is new, or read everything | `snapshot`, `assignment`, `settings` |
//! | Download the uploads that the class lacks | `fetching`, `fetch` |
//! | Grade and record them | the [`Host`], and the crate `moulinette-cohort` |
//! | Send the reports | `reports`, `feedback`, `record` |
//!
//! The [`Service`] repeats rounds for all classes of a term, at the times that `schedule.rs` gives.
//! `grades.rs` sends grades.
//! Below all of them, `client.rs` speaks HTTP, and `api.rs` has one function for each call.
//!
//! No step relies on a record that a crash could lose. An upload is known by its stamp in the
//! class's state, and a report by the digest in its file's name. A grade is recorded before it is
//! sent. Grading does not hold the class's lock, and a round applies no edit of the instructor's.

mod address;
mod answers;
mod api;
mod assignment;
mod client;
mod error;
mod exchange;
mod feedback;
mod fetch;
mod grades;
mod host;
mod memory;
mod record;
mod schedule;
mod service;
mod settings;
mod snapshot;
pub mod testing;
mod token;

#[cfg(test)]
mod tests;

pub use address::Address;
pub use assignment::Connection;
pub use error::SyncError;
pub use grades::Sending;
pub use host::{Host, Log};
pub use memory::{read_address, recall_assignment, write_address};
pub use service::Service;
pub use token::Token;
