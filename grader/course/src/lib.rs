//! Reads a course, and checks it before anything is graded.
//!
//! A course is what the instructor writes: exercises, reference solutions, starters and rubrics.
//! This crate parses those files. It compiles and runs nothing, and reports a mistake as a
//! [`diagnostic::Diagnostic`] that names the file and a remedy.
//!
//! Start with these two types:
//!
//! 1. [`Course`] holds the files in memory. They come from a directory, from the program itself
//!    ([`embedded`]) or from a [`handout`].
//! 2. [`catalog::Catalog::read`] turns them into one [`catalog::Package`] for each exercise, with
//!    its settings, checks and rubric. The rest of the grader works from those.
//!
//! The catalog is built by [`config`], which parses the TOML files, [`suite`], which finds the
//! public checks from a [`listing`] and the [`cases`], and [`discovery`], which finds the hidden
//! ones. [`checks`] expands an exercise's `checks.rs` into the files of a judge.
//!
//! All crates of the grader read a `Cargo.toml` through [`manifest`], and Rust code through
//! [`rust`].
//!
//! The other modules produce text from a course: [`translation`] and [`portable_manifest`] for
//! students, and [`skeleton`] for its authors.

use std::borrow::Cow;
use std::collections::BTreeMap;

mod assignment_part;
mod calls;
pub mod cargo_config;
pub mod cases;
pub mod catalog;
pub mod checks;
pub mod config;
pub mod crates;
mod defaults;
pub mod diagnostic;
pub mod discovery;
pub mod embedded;
mod exercise_key;
pub mod extracted;
pub mod file_path;
pub mod file_use;
mod files;
pub mod handout;
pub mod item_path;
pub mod lints;
pub mod listing;
mod loading;
pub mod manifest;
pub mod module_tree;
mod parts;
mod path_crates;
pub mod portable_manifest;
pub mod published_starters;
pub mod rust;
pub mod skeleton;
pub mod source_edit;
pub mod suite;
pub mod test_work;
pub mod testing;
pub mod translation;
mod version;

pub use files::{Course, CourseError, MAX_FILE_BYTES, Origin, SAMPLES, hash_file, read_tree};
pub use parts::is_ignored;

/// The contents of a course's files, by path.
type Tree = BTreeMap<String, Cow<'static, [u8]>>;
