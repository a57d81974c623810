//! Decides which files of the starter's `tests/` stay in the template.
//!
//! Students get the reference's tests, unless the instructor makes those tests secret. A second
//! copy in the template would reveal a secret test, so the template loses the files that the
//! reference has too. These files stay:
//!
//! - files that no test uses, which students would otherwise not get;
//! - data files that the solution changes, which may be the student's work;
//! - the files of a test program in which students write code;
//! - files with a function that is named like such code, which would otherwise count as a leak;
//! - files in a folder such as `hidden`, which would be secret if the starter lacked them.

use super::Files;
use moulinette_course::catalog::Package;
use moulinette_course::file_path::is_in_secret_folder;
use moulinette_course::suite::file_use::is_kept_by_test_crate;
use moulinette_course::suite::test_work::TestWork;
use moulinette_submission::sources::words;

/// The files that were taken out of the starter's `tests/`, by path in the crate.
pub(super) struct StarterTests(Files);

impl StarterTests {
    /// Moves out of `template` each file in `tests/` that the `reference` has too, except files
    /// that may be the student's work. `solution` has the solution's files as they were before any
    /// other tests replaced its own, and `work` is the student's code in those files.
    pub(super) fn take(
        template: &mut Files,
        reference: &Files,
        solution: &Files,
        work: &TestWork,
    ) -> Self {
        let is_taken = |path: &String, starter_bytes: &mut Vec<u8>| {
            let Some(graded_bytes) = reference.get(path) else {
                return false;
            };
            let is_data = !work.is_test_code(path, graded_bytes) && !is_kept_by_test_crate(path);
            let is_changed_by_solution =
                graded_bytes != starter_bytes && solution.get(path) == Some(graded_bytes);

            let is_beside_work = work.programs.values().any(|files| files.contains(path));
            let is_namesake = work.namesakes.contains_key(path);
            let may_be_work = (is_data && is_changed_by_solution) || is_beside_work || is_namesake;
            path.starts_with("tests/") && !may_be_work && !is_in_secret_folder(path)
        };
        Self(template.extract_if(.., is_taken).collect())
    }

    /// Returns whether a taken file has the identifier `name`.
    pub(super) fn mentions(&self, name: &str) -> bool {
        let mut texts = self.0.values().filter_map(|it| str::from_utf8(it).ok());
        texts.any(|text| words(text).any(|word| word == name))
    }

    /// Puts each taken file that no test of `package` uses back into the template, among the
    /// course's `files`. Returns whether any file was put back.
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
