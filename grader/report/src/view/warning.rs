//! Shows the compiler's warning about an unused future or `Result` beside the first failure.
//!
//! A call without `.await` does nothing, so the failure alone would ask for a call that the code
//! seems to make.

use moulinette_model::locale::{tr, translate_stored};
use moulinette_model::verdict::{Finding, UNUSED_FUTURE, UNUSED_VALUE};
use moulinette_score::scorecard::{CheckScore, ExerciseScore};

use super::first_names;
use crate::next_step::find_shown_check;
use crate::reason::{self, Label, Row};

/// Adds a warning about an unused value to the `rows` of `check`, if reports start with that check.
/// The other lines with the same warning are named too.
pub(crate) fn add_warning(rows: &mut Vec<Row>, exercise: &ExerciseScore, check: &CheckScore) {
    // An unused future is nearly always a bug, and an unused `Result` only sometimes.
    let findings = exercise.findings.iter();
    let unused = findings.filter(|it| it.rule == UNUSED_VALUE);
    let Some(warning) = unused.clone().min_by_key(|it| !is_about_future(it)) else {
        return;
    };

    let is_shown = find_shown_check(exercise).is_some_and(|it| it.id == check.id);
    if !is_shown || !check.id.kind().is_functional() {
        return;
    }

    let alike = unused.filter(|it| it.message.id == warning.message.id);
    let places = alike.map(|it| format!("{}:{}", it.file, it.line));
    let text = tr!(
        "labelled",
        label = first_names(places),
        text = translate_stored(&warning.message)
    );
    reason::add(rows, Label::Warning, &text);
}

fn is_about_future(warning: &Finding) -> bool {
    warning.message.id.as_deref() == Some(UNUSED_FUTURE)
}
