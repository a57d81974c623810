//! Support for the tests of this crate and of those above it.

use std::env;
use std::path::PathBuf;
use std::sync::LazyLock;

use crate::Course;
use crate::catalog::Catalog;
use crate::files::embedded::Blob;

/// Returns the built-in course, read from the repository. Unit tests do not embed it, so that an
/// edit of the course does not recompile them.
///
/// # Panics
///
/// Panics unless cargo runs the tests of a crate in a folder of `grader/`.
pub fn built_in_course() -> Course {
    static COURSE: LazyLock<Course> = LazyLock::new(|| {
        let package = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").expect("cargo sets it"));
        // The repository has runtimes of its own.
        Course::read(&package.join("../.."), Blob::default()).expect("the repository is a course")
    });
    COURSE.clone()
}

/// Returns the catalog of [`built_in_course`], with the extensions. Reading the catalog takes
/// seconds, so the tests of a crate share one reading.
pub fn built_in_catalog() -> Catalog {
    static CATALOG: LazyLock<Catalog> = LazyLock::new(|| {
        Catalog::read_with_extensions(&built_in_course(), &[]).expect("the course is valid")
    });
    CATALOG.clone()
}
