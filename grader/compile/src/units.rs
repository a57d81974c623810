//! Unit tests: copies them out of the reference, and puts them into a submission in place of its
//! own.
//!
//! Unit tests read private items, so they must be compiled inside the student's crate.
//!
//! 1. When the tests are listed, [`extract()`] copies the reference's `#[cfg(test)]` code, without
//!    any of the solution.
//! 2. When a submission is graded, a [`Merge`] blanks the student's own tests and includes the
//!    course's in the modules that a [`Placement`] has chosen.
//!
//! An integration test in whose files students write code is joined with that code by a
//! [`WorkMerge`].

mod extract;
mod item_layout;
mod merge;
mod own_imports;
mod placement;
mod work_files;

pub(crate) use extract::macros_of;
pub use extract::{ExtractError, check_complete, extract};
pub use merge::{Merge, Merged, hide_grader_edits, missing_module};
pub use placement::Placement;
pub use work_files::is_submitted_work;
pub(crate) use work_files::{MergedWork, WorkMerge};

#[cfg(test)]
mod tests;
