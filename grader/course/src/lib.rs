//! The course: its files, their parsers, and the catalog of exercises read from them.

use std::borrow::Cow;
use std::collections::BTreeMap;

pub mod catalog;
pub mod config;
mod defaults;
pub mod diagnostic;
pub mod discovery;
pub mod embedded;
pub mod extracted;
mod files;
pub mod handout;
pub mod listing;
mod parts;
pub mod path_crates;
pub mod portable_manifest;
pub mod samples;
pub mod skeleton;
pub mod source_edit;
pub mod statement;
pub mod suite;
pub mod testing;
pub mod translation;

pub use files::{Course, CourseError, MAX_FILE_BYTES, Origin, hash_file};
pub use parts::is_ignored;

/// The contents of a course's files, by path.
type Tree = BTreeMap<String, Cow<'static, [u8]>>;
