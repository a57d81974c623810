//! Reads a course, and checks it before anything is graded.
//!
//! A course is what the instructor writes: exercises, reference solutions, starters and rubrics.
//! This crate parses those files. It compiles and runs nothing, and reports a mistake as a
//! [`diagnostic::Diagnostic`] that names the file and a remedy.
//!
//! Start with these two types:
//!
//! 1. [`Course`] holds the files in memory. They come from a directory, from the program itself
//!    ([`files::embedded`]) or from a [`files::handout`]. [`loading`] adds the defaults.
//! 2. [`catalog::Catalog::read`] turns them into one [`catalog::Package`] for each exercise, with
//!    its settings, checks and rubric. The rest of the grader works from those.
//!
//! The catalog is built by [`config`], which parses the TOML files, [`suite`], which finds the
//! public checks among cargo's tests and the [`cases`], and [`checks`], which finds the hidden
//! checks and expands an exercise's `checks.rs` into the files of a judge. [`starters`] prepares
//! the crates that students get.
//!
//! All crates of the grader read a `Cargo.toml` through [`manifest`], and Rust code through
//! [`rust`]. Add a missing fact there, and never read a manifest as a raw table.
//!
//! The compiler's list of tests is kept in `tests.lock`, so that reading a catalog compiles
//! nothing. If an assignment counts a part of an exercise, the catalog drops the other checks, and
//! the phases see an ordinary, smaller exercise.

use std::borrow::Cow;
use std::collections::BTreeMap;

pub mod cases;
pub mod catalog;
pub mod checks;
pub mod config;
pub mod diagnostic;
mod exercise_key;
pub mod file_path;
pub mod files;
pub mod loading;
pub mod lockfile;
pub mod manifest;
pub mod rust;
pub mod starters;
pub mod suite;
pub mod testing;

pub use files::{Course, CourseError, MAX_FILE_BYTES, Origin, SAMPLES, hash_file, read_tree};

/// The contents of a course's files, by path.
type Tree = BTreeMap<String, Cow<'static, [u8]>>;
