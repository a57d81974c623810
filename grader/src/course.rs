//! The course: its files, their parsers, and the catalog of exercises read from them.

use std::borrow::Cow;
use std::collections::BTreeMap;

pub mod catalog;
pub mod config;
mod defaults;
pub mod diagnostic;
pub(crate) mod discovery;
pub(crate) mod embedded;
pub(crate) mod extracted;
mod files;
pub(crate) mod handout;
pub(crate) mod listing;
pub(crate) mod manifest;
mod parts;
pub(crate) mod path_crates;
pub mod samples;
pub(crate) mod skeleton;
pub(crate) mod source_edit;
pub(crate) mod statement;
pub mod suite;
pub(crate) mod translation;

pub use files::{Course, CourseError, MAX_FILE_BYTES, Origin, hash_file};
pub use parts::is_ignored;

/// The contents of a course's files, by path.
type Tree = BTreeMap<String, Cow<'static, [u8]>>;
