//! Counts the tests of an exercise whose solution has passed them, for the summary.

use crate::leaks;
use crate::unknown_items::UnknownItems;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::suite::listing::TargetKind;
use moulinette_model::points::Points;

/// The numbers of an exercise's tests, and the other results of its trial that the summary shows.
#[derive(Debug, Clone)]
pub(super) struct Counts {
    /// The number of graded tests, including the cases.
    pub(super) tests: usize,
    /// The number of graded cases.
    pub(super) cases: usize,
    /// The number of graded cases that are secret.
    pub(super) secret_cases: usize,
    /// The number of tests that are not graded because they have `#[ignore]`.
    pub(super) ignored: usize,
    /// The number of graded tests in `src/` that are not secret.
    pub(super) unit_tests: usize,
    /// The number of checks that the starter passes, or `None` if the starter does not compile.
    pub(super) starter_passes: Option<usize>,
    /// The tests that need an item which students cannot know of.
    pub(super) unknown_items: UnknownItems,
    /// The highest percentage of wholly lazy work, if the exercise has lazy solutions.
    pub(super) lazy_mark: Option<Points>,
    /// Whether lazy work makes the exercise invalid by passing every check.
    pub(super) is_solved_by_lazy_work: bool,
    /// A warning that names the test functions in the sources that the compiler did not list.
    pub(super) unlisted_warning: Option<String>,
    /// The lines of the summary that name the cases whose expected results are the solution's.
    pub(super) answer_remarks: Vec<String>,
    /// The lines of the summary that say which files of the solution's folder students get.
    pub(super) file_decisions: Vec<String>,
}

impl Counts {
    /// Counts the tests of `package`, an exercise of `course`, for the summary of an adoption.
    pub(super) fn of(course: &Course, package: &Package, starter_passes: Option<usize>) -> Self {
        let suite = &package.suite;
        let programs = &suite.listing.programs;

        let mut cargo_tests = 0;
        let mut unit_tests = 0;
        for test in &suite.tests {
            // A case has no test program, and neither has the check that the exercise compiles.
            let Some(program) = test.program else {
                continue;
            };
            cargo_tests += 1;
            if matches!(programs[program].kind, TargetKind::Lib | TargetKind::Bin) {
                unit_tests += usize::from(!test.is_secret);
            }
        }

        // The listing has every test that the compiler found. A listed test that is neither graded
        // nor skipped has `#[ignore]`.
        let listed: usize = programs.iter().map(|program| program.tests.len()).sum();
        let skipped = suite.skipped.iter().filter(|test| test.program.is_some());
        let ignored = listed - cargo_tests - skipped.count();

        let cases = suite.graded_cases().count();

        Self {
            tests: cargo_tests + cases,
            cases,
            secret_cases: suite.graded_cases().filter(|case| case.is_secret).count(),
            ignored,
            unit_tests,
            starter_passes,
            unknown_items: UnknownItems::new(),
            lazy_mark: None,
            is_solved_by_lazy_work: false,
            unlisted_warning: suite.describe_unlisted(course, &package.exercise.id),
            answer_remarks: super::cases::describe_answers(suite),
            file_decisions: leaks::describe_files(course, package),
        }
    }
}
