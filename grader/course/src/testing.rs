//! Support for the tests of this crate and of those above it.

use std::env;
use std::path::PathBuf;
use std::sync::LazyLock;

use crate::Course;
use crate::catalog::Catalog;
use crate::files::embedded::Blob;

/// Returns the built-in course, read from the repository, with the rubrics of `tests/rubrics`. Unit
/// tests do not embed it, so that an edit of the course does not recompile them.
///
/// # Panics
///
/// Panics unless cargo runs the tests of a crate in a folder of `grader/`.
pub fn built_in_course() -> Course {
    static COURSE: LazyLock<Course> = LazyLock::new(|| {
        let package = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").expect("cargo sets it"));
        let root = package.join("../..");
        // The repository has runtimes of its own.
        let mut course = Course::read(&root, Blob::default()).expect("the repository is a course");

        for name in course.entries("rubrics") {
            if let Ok(text) = fs_err::read_to_string(root.join("tests/rubrics").join(&name)) {
                course.insert(format!("rubrics/{name}"), text);
            }
        }
        course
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
