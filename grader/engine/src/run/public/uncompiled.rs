//! Keeps full marks from a submission whose test programs do not compile under cargo.
//!
//! The grader disables the parts of a test program that do not compile, so that its other tests can
//! still run. A disabled part may be code that no test runs, such as a compile-time assertion. No
//! check would then fail, although `cargo test` does.

use moulinette_compile::programs::Programs;
use moulinette_compile::rustc::TestProgram;
use moulinette_compile::{harness, units};
use moulinette_course::catalog::Package;
use moulinette_course::suite::listing::TargetKind;
use moulinette_course::suite::{Suite, Test};
use moulinette_model::run_results::{CheckRecord, SECRET_DETAIL};
use moulinette_model::verdict::Verdict;

/// If all public checks passed although a test program had compile errors, changes the verdict of
/// one of the `checks` to `NotCompiled`. Partial compilation may have disabled code that no test
/// runs, and a submission for which `cargo test` fails must not get full marks.
///
/// Stored results must not depend on the points, so the check is chosen regardless of its points,
/// and is flagged as a stand-in. Scoring later moves the verdict to the test with the fewest
/// points. Otherwise, a submission that really fails a cheaper test would get a higher mark.
pub fn charge_uncompiled(package: &Package, programs: &Programs, checks: &mut [CheckRecord]) {
    let Package { suite, rubric, .. } = package;
    let Some(tests) = &programs.tests else {
        return;
    };

    // An exercise that sets `optional_fields` allows errors in code that no test reaches.
    if suite.optional_fields {
        return;
    }

    // A test of weight 0 may fail. If it does not compile, the error is its own, and costs nothing.
    let have_all_passed = suite.tests.iter().all(|test| {
        if rubric.is_weightless(&test.id) {
            return !has_verdict(test, Verdict::NotCompiled, checks);
        }
        has_verdict(test, Verdict::Passed, checks)
    });
    if !have_all_passed {
        return;
    }

    // Find the first test program that did not compile at all, or only with some code disabled.
    for (&index, built) in &tests.programs {
        // A program of the submission costs only the checks that need the program.
        let listed = &suite.listing.programs[index];
        if listed.kind == TargetKind::Bin && tests.crates.unavailable.contains_key(&listed.target) {
            continue;
        }

        let error = match built {
            Ok(program) => chargeable_error(suite, index, program),
            Err(error) => Some(error.to_string()),
        };
        let Some(error) = error else {
            continue;
        };

        // The program's first test takes the failure, or the exercise's first test if the program
        // has no graded test. Tests that count come first.
        let is_weightless = |test: &&Test| rubric.is_weightless(&test.id);
        let own_test = graded_tests(suite, index).min_by_key(is_weightless);
        let charged = own_test.or(suite.tests.iter().min_by_key(is_weightless));
        if let Some(test) = charged
            && let Some(check) = checks.iter_mut().find(|check| check.id == test.id)
        {
            check.verdict = Verdict::NotCompiled;
            check.is_stand_in = true;
            check.detail = if suite.is_secret(&suite.listing.programs[index]) && !test.is_secret {
                // Students see this message, and the error could quote the source of a secret test.
                SECRET_DETAIL.to_owned()
            } else {
                // Remove the generated name of the grader's test harness from the message.
                let harness_name = harness::alias(tests.admitted.sources());
                let error = units::hide_grader_edits(&error, &harness_name);
                format!(
                    "`cargo test` fails, because code outside the tests does not compile: {error}"
                )
            };
            if !is_weightless(&test) {
                return;
            }
        }
    }
}

fn has_verdict(test: &Test, verdict: Verdict, checks: &[CheckRecord]) -> bool {
    checks
        .iter()
        .any(|check| check.id == test.id && check.verdict == verdict)
}

/// Returns the compiler error for which code of the test `program` was disabled, if that error must
/// cost a check. Returns `None` if the disabled code may belong only to tests that are not graded.
/// `index` is the program's position in the listing.
fn chargeable_error(suite: &Suite, index: usize, program: &TestProgram) -> Option<String> {
    if let Some(assertion) = program.lost.parts.iter().find(|part| part.is_assertion) {
        return Some(assertion.loss.to_string());
    }

    // Other errors may belong to an ignored test, which costs nothing. A file without tests may
    // hold functions that the tests of any program use.
    let listed = &suite.listing.programs;
    let is_excused = if listed[index].tests.is_empty() {
        (0..listed.len()).any(|other| has_ungraded_tests(suite, other))
    } else {
        has_ungraded_tests(suite, index)
    };
    if is_excused {
        return None;
    }
    program.lost.first.as_ref().map(ToString::to_string)
}

/// Returns the graded tests of the test program at `index` in the listing.
fn graded_tests(suite: &Suite, index: usize) -> impl Iterator<Item = &Test> {
    suite
        .tests
        .iter()
        .filter(move |test| test.program == Some(index))
}

fn has_ungraded_tests(suite: &Suite, index: usize) -> bool {
    let listed = &suite.listing.programs[index];
    listed.is_partial || listed.tests.len() > graded_tests(suite, index).count()
}
