//! Chooses the tests that an exercise grades, and puts them into its reference.
//!
//! The tests come from one of three places: a separate crate that depends on the exercise, the
//! folder that `--tests` names, or the solution itself.

use std::path::Path;

use crate::adopt::crate_copy::CrateCopy;
use crate::adopt::crates::{Crate, Pair};
use crate::adopt::{AdoptError, Inputs, standalone_manifest, tests_crate, tests_folder};
use moulinette_course::manifest::TargetList;

/// Describes the tests that [`install`] has chosen. The default stands for the solution's own tests.
#[derive(Default)]
pub(super) struct GradedTests<'p> {
    /// The value of `tests.kinds` in exercise.toml. It is empty if all kinds are graded.
    pub kinds: Vec<&'static str>,
    /// The crate that the tests come from, if that crate tests the exercise from outside.
    pub separate_crate: Option<&'p Crate>,
}

/// Replaces the tests of `reference` with the tests that the instructor has given for `pair`.
/// Changes nothing if no tests were given.
pub(super) fn install<'p>(
    pair: &'p Pair,
    inputs: &Inputs<'_>,
    template: &mut CrateCopy<'p>,
    reference: &mut CrateCopy<'p>,
) -> Result<GradedTests<'p>, AdoptError> {
    let mut graded = GradedTests::default();
    if inputs.tests.is_none() && pair.tests.is_none() {
        return Ok(graded);
    }

    if let Some(tests) = &pair.tests
        && tests_crate::is_separate(tests, pair)
    {
        tests_crate::merge(tests, pair, template, reference)?;
        graded.kinds = vec!["integration"];
        graded.separate_crate = Some(tests);
    } else {
        let tests_root = inputs.tests.unwrap_or(inputs.solutions);
        graded.kinds = copy_from_folder(tests_root, pair, reference)?;
    }
    Ok(graded)
}

/// Replaces the tests of `reference` with the tests that the folder `tests_root` has for `pair`.
/// Returns the kinds of tests to grade: `integration`, and possibly `unit` and `doc`.
fn copy_from_folder(
    tests_root: &Path,
    pair: &Pair,
    reference: &mut CrateCopy<'_>,
) -> Result<Vec<&'static str>, AdoptError> {
    let CrateCopy {
        files, manifest, ..
    } = reference;
    let mut kinds = vec!["integration"];

    files.retain(|path, _| !path.starts_with("tests/"));
    files.extend(tests_folder::read(tests_root, pair)?);
    // The `[[test]]` targets of the manifest describe the files that were just replaced.
    manifest.remove("test");

    // If the given tests are a whole crate, take its unit tests, dev-dependencies and `[[test]]`
    // targets too.
    if let Some(tests_crate) = &pair.tests {
        kinds.extend(tests_folder::take_unit_tests(tests_crate, files)?);

        let tests_manifest = standalone_manifest::read(tests_crate)?;
        standalone_manifest::add_dev_dependencies(manifest, &tests_manifest);
        manifest.copy_targets(TargetList::Tests, &tests_manifest);
    }
    Ok(kinds)
}
