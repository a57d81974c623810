//! Lists the unwritten functions of a submission.

use moulinette_model::locale::tr;
use moulinette_score::scorecard::ExerciseScore;

use crate::failures::{lacks_code, location};
use crate::page::{DIM, PLAIN, Page};

/// Returns the name and the place of each unwritten function, or nothing if no check lacks code.
pub(crate) fn list(exercise: &ExerciseScore) -> Vec<String> {
    if !exercise.checks.iter().any(|it| lacks_code(exercise, it)) {
        return Vec::new();
    }

    // A function that no check has reached comes last, since it may belong to a later exercise.
    let reached = Vec::from_iter(exercise.checks.iter().filter_map(location));
    let mut functions = Vec::from_iter(&exercise.unwritten);
    functions.sort_by_key(|it| !reached.contains(&&it.location));

    functions
        .iter()
        .map(|it| format!("{} ({})", it.name, it.location))
        .collect()
}

/// Writes the [`list`] in `max_rows` rows, of which the last counts the functions that do not fit.
pub(crate) fn write(page: &mut Page, functions: &[String], max_rows: usize) {
    let shown = if functions.len() > max_rows {
        max_rows.saturating_sub(1)
    } else {
        functions.len()
    };

    for function in &functions[..shown] {
        page.text(2, PLAIN, function);
    }
    if shown < functions.len() {
        let count = functions.len() - shown;
        page.text(2, DIM, &tr!("and-more", names = "...", count = count));
    }
}
