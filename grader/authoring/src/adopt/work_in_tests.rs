//! Finds the code that students write in the test files of the instructor's crates.

use super::Files;
use super::crates::Crate;
use crate::test_merge::replace_tests;
use moulinette_course::rust::cfg::Cfg;
use moulinette_course::suite::test_work::{CrateFiles, Roots, TestWork};

/// Compares the test code in the starter's files with that in the solution's files. The
/// crate `solution` supplies the root files of the tests.
pub(super) fn find(solution: &Crate, starter_files: &Files, solution_files: &Files) -> TestWork {
    let roots = Roots {
        units: solution.roots(),
        tests: solution.test_roots(),
    };

    let is_published = |_: &str| false;
    TestWork::find(
        &roots,
        &borrow(solution_files),
        &borrow(starter_files),
        Cfg::host(),
        &is_published,
    )
}

fn borrow(files: &Files) -> CrateFiles<'_> {
    let pairs = files.iter();
    pairs
        .map(|(path, bytes)| (path.as_str(), bytes.as_slice()))
        .collect()
}

/// Puts the solution's `work` back into `reference`, after other tests have replaced the test files
/// of the `solution`. A work file then has the solution's code with those other tests.
pub(super) fn restore(work: &TestWork, solution: &Files, reference: &mut Files) {
    for (path, own) in solution
        .iter()
        .filter(|(path, _)| work.contains(path) || work.helpers.contains_key(*path))
    {
        let restored = match reference.get(path) {
            Some(given) if given != own && !work.included.contains(path) => {
                let code = String::from_utf8_lossy(own);
                replace_tests(&code, &String::from_utf8_lossy(given)).into_bytes()
            }
            // The other tests do not have this test program.
            None if work.programs.contains_key(path) => continue,
            _ => own.clone(),
        };
        reference.insert(path.clone(), restored);
    }
}
