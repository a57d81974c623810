//! The files that are built into the program under test.

use moulinette_course::files::embedded::Embedded;

/// Returns the runtimes, and the built-in course with the rubrics of `tests/rubrics`.
// Inlining could leave a second copy of the course in the program, which a handout would not erase.
#[inline(never)]
pub fn embedded() -> Embedded {
    moulinette::with_course(include_bytes!(concat!(env!("OUT_DIR"), "/course.bin")))
}
