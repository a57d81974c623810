//! Decides which files of the starter's `tests/` stay in the template.
//!
//! Students get the reference's tests unless those are made secret, so the template must not have
//! its own copies of them. It keeps the files that no test uses, which the solution does not
//! provide, and the data that the solution changes, which may be the student's work.

use super::Files;
use moulinette_course::catalog::Package;
use moulinette_course::file_use::is_kept_by_test_crate;

/// The files that were taken out of the starter's `tests/`, by path in the crate.
pub(super) struct StarterTests(Files);

impl StarterTests {
    /// Takes the files out of `template` that the `reference` has in `tests/` too. `solution`
    /// has the files of the reference before other tests replaced its own.
    pub(super) fn take(template: &mut Files, reference: &Files, solution: &Files) -> Self {
        let is_shared = |path: &String, bytes: &mut Vec<u8>| {
            let Some(graded) = reference.get(path) else {
                return false;
            };
            let is_data = !path.ends_with(".rs") && !is_kept_by_test_crate(path);
            let is_changed = graded != bytes && solution.get(path) == Some(graded);
            let may_be_work = is_data && is_changed;
            path.starts_with("tests/") && !may_be_work
        };
        Self(template.extract_if(.., is_shared).collect())
    }

    /// Puts those that the tests of `package` turn out not to use back into the course's `files`.
    /// Returns whether there were any.
    pub(super) fn restore_unused(&mut self, package: &Package, files: &mut Files) -> bool {
        let id = &package.exercise.id;
        let is_unused = |path: &String, _: &mut Vec<u8>| !package.suite.files.contains_key(path);

        let mut has_restored = false;
        for (path, bytes) in self.0.extract_if(.., is_unused) {
            files.insert(format!("templates/{id}/{path}"), bytes);
            has_restored = true;
        }
        has_restored
    }
}
