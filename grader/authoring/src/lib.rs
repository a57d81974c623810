//! The tools of a course's author.
//!
//! In the order in which an instructor meets them: [`adopt`] makes a course from existing crates,
//! [`verify`] tests it, [`handout`] packs its public part for students, and [`repository`] writes
//! the folder in which a student works. [`leaks`] keeps the solution out of both.
//!
//! [`statement`] renders the text of an exercise, and [`samples`] reads example submissions.

pub mod adopt;
pub mod handout;
pub mod leaks;
mod names;
pub mod repository;
pub mod samples;
mod source_texts;
pub mod statement;
mod test_merge;
mod unknown_items;
pub mod verify;
mod written;
