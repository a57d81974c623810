//! Keeps full marks from a submission whose test programs do not compile under cargo.
//!
//! Partial compilation also disables code that no test runs, such as a compile-time assertion. No
//! check stands for that code.

use super::WITHHELD;
use moulinette_compile::programs::Programs;
use moulinette_compile::{harness, units};
use moulinette_course::suite::Suite;
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;

/// If all public checks passed although a test program had errors, fails one of them.
///
/// It is only one, and only then, so that a further mistake never raises the mark.
pub fn charge_uncompiled(suite: &Suite, programs: &Programs, checks: &mut [CheckRecord]) {
    let has_passed = |id: &CheckId| {
        checks
            .iter()
            .any(|check| check.id == *id && check.verdict == Verdict::Passed)
    };
    let Some(tests) = &programs.tests else { return };
    if suite.optional_fields || !suite.tests.iter().all(|test| has_passed(&test.id)) {
        return;
    }
    let graded = |index| {
        suite
            .tests
            .iter()
            .filter(move |test| test.program == Some(index))
    };
    let listed = &suite.listing.programs;
    let has_ungraded = |index: usize| listed[index].tests.len() > graded(index).count();
    for (index, program) in &tests.programs {
        // Other errors may belong to an ignored test, which costs nothing. A file without tests may
        // hold the helpers of any program.
        let is_excused = has_ungraded(*index)
            || (listed[*index].tests.is_empty() && (0..listed.len()).any(has_ungraded));
        let error = match program {
            Err(message) => Some(message.clone()),
            Ok(program) => {
                let assertion = program.lost.parts.iter().find(|part| part.is_assertion);
                let first = program.lost.first.as_ref().filter(|_| !is_excused);
                assertion
                    .map(|part| &part.loss)
                    .or(first)
                    .map(ToString::to_string)
            }
        };
        if let Some(error) = error
            && let Some(test) = graded(*index).chain(&suite.tests).next()
            && let Some(check) = checks.iter_mut().find(|check| check.id == test.id)
        {
            let error = units::clean(&error, &harness::alias(tests.admitted.sources()));
            check.verdict = Verdict::NotCompiled;
            check.detail = match suite.is_secret(&listed[*index]) {
                true => WITHHELD.to_owned(),
                false => format!(
                    "`cargo test` fails, because code outside the tests does not compile: {error}"
                ),
            };
            return;
        }
    }
}
