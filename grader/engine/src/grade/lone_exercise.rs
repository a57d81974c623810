//! Scores one exercise outside a submission, such as a starter or a mutant.

use std::collections::BTreeSet;

use moulinette_course::catalog::Package;
use moulinette_model::result::{ExerciseDigests, ExerciseResult, Session};
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;
use moulinette_score::scorecard::Scorecard;

/// Returns the scorecard of work that is on time, and has only the exercise `package`.
/// `placeholders` names the work's unwritten functions.
pub fn score_alone(
    package: &Package,
    rules: &CourseRules,
    results: RunResults,
    placeholders: BTreeSet<String>,
) -> Scorecard {
    // The fields that only describe a real grading, such as digests and times, stay empty.
    let result = ExerciseResult {
        exercise: &package.exercise,
        rubric: &package.rubric,
        checks: &package.checks,
        folder: String::new(),
        results,
        placeholders,
        digests: ExerciseDigests::default(),
        wall_ms: 0.0,
        cached: false,
    };
    moulinette_score::score(&[result], rules, &Session::default())
}
