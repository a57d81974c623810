//! Unit tests: copies them out of the reference, and puts them into a submission in place of its
//! own.

mod extract;
mod merge;

pub use extract::{check_complete, extract};
pub use merge::{Merge, Merged, clean, missing_module};

#[cfg(test)]
mod tests;
