//! Decides which files of the starter's `tests/` stay in the template.
//!
//! Students get the reference's tests unless those are made secret, so the template must not have
//! its own copies of them. It keeps the files that no test uses, which the solution does not
//! provide.

use super::Files;
use moulinette_course::catalog::Package;

/// The files that were taken out of the starter's `tests/`, by path in the crate.
pub(super) struct StarterTests(Files);

impl StarterTests {
    /// Takes the files out of `template` that the `reference` has in `tests/` too.
    pub(super) fn take(template: &mut Files, reference: &Files) -> Self {
        let is_shared = |path: &String, _: &mut Vec<u8>| {
            path.starts_with("tests/") && reference.contains_key(path)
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
