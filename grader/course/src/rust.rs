//! The reader of Rust source, for the course's code and for students' code.
//!
//! The reader works on [`tokens`], so it accepts code with syntax errors and takes linear time.
//! [`items`] lists the items of one file, and [`modules`] the items of a crate. [`cfg`](mod@cfg)
//! decides which code is a test, and which code a build leaves out. Macros are not expanded.
//!
//! Code that needs the types in a course's own item gets them from [`items::Item::parse`].

pub mod cfg;
pub mod essence;
pub mod fields;
pub mod functions;
pub mod imports;
pub mod item_path;
pub mod items;
pub mod lexical_errors;
pub mod module_files;
pub mod modules;
pub mod placeholders;
pub mod source_edit;
pub mod tokens;
