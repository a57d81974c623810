//! Support for the tests of this crate and of those above it.

use std::env;
use std::ops::Range;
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

/// Returns the number of random cases to run: `full` if `MOULINETTE_TESTS_FULL` is 1, as in
/// `.ci/run`, and otherwise a twentieth.
pub fn case_count(full: u32) -> u32 {
    let is_full = env::var_os("MOULINETTE_TESTS_FULL").is_some_and(|value| value == "1");
    if is_full { full } else { full.div_ceil(20) }
}

/// Returns the first [`case_count`] seeds, or the range in `MOULINETTE_TESTS_SEEDS`.
pub fn seeds(full: u32) -> Range<u64> {
    let Ok(range) = env::var("MOULINETTE_TESTS_SEEDS") else {
        return 0..case_count(full).into();
    };

    let usage = "MOULINETTE_TESTS_SEEDS must be a range such as 0..1000";
    let (start, end) = range.split_once("..").expect(usage);
    start.parse().expect(usage)..end.parse().expect(usage)
}
