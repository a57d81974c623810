//! Applies `[tests.skip]` of exercise.toml, which leaves tests out by name.

use super::Test;
use crate::Course;
use crate::config::source::suggest;
use crate::diagnostic::Diagnostic;
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::Exercise;

/// Removes from `graded` the tests that `[tests.skip]` in exercise.toml names, and returns the
/// removed tests. `graded` holds each test with its check.
///
/// Fails if `[tests.skip]` names a test that is not in `graded`, or if no test remains.
pub(super) fn remove(
    course: &Course,
    exercise: &Exercise,
    graded: &mut Vec<(Test, CheckInfo)>,
) -> Result<Vec<Test>, Diagnostic> {
    let skip = &exercise.tests.skip;
    let file = course.label(&format!("exercises/{}/exercise.toml", exercise.id));

    for id in skip.keys() {
        let is_known = graded.iter().any(|(test, _)| test.id == *id);
        if !is_known {
            let message = format!("`[tests.skip]` names `{id}`, which is not a graded test");
            let known = graded.iter().map(|(test, _)| &test.id);
            let remedy = suggest(&id.to_string(), known, "remove that line");
            return Err(Diagnostic::about(file, message, remedy));
        }
    }

    let skipped = graded
        .extract_if(.., |(test, _)| skip.contains_key(&test.id))
        .map(|(test, _)| test)
        .collect();
    if graded.is_empty() {
        return Err(Diagnostic::about(
            file,
            "`[tests.skip]` names every test",
            "keep a test, or leave the exercise out",
        ));
    }
    Ok(skipped)
}
