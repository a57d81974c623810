//! Files that carry marks and feedback back into Moodle and Canvas.
//!
//! Both platforms identify rows and columns by their own numbers, so the instructor's downloaded
//! sheet is filled in rather than a new one written.

mod canvas;
mod feedback;
mod moodle;
mod sheet;

#[cfg(test)]
mod tests;

pub use canvas::Gradebook;
pub use feedback::write_feedback;
pub use moodle::Worksheet;
pub use sheet::Filled;
