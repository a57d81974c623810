//! Shows the compiler's warnings about an unused future or `Result` beside the first failure, if
//! they may explain that failure.
//!
//! A call without `.await` does nothing, so the failure alone would ask for a call that the code
//! seems to make.

use moulinette_model::locale::{tr, translate_stored};
use moulinette_model::stage::selects_function;
use moulinette_model::verdict::{Finding, UNUSED_FUTURE, UNUSED_VALUE};
use moulinette_score::scorecard::{CheckScore, ExerciseScore};

use super::first_names;
use crate::next_step::find_shown_check;
use crate::reason::{self, Label, Row};
use crate::{failures, stages};

/// The most warnings with different texts beside one failure.
const MAX_TEXTS: usize = 3;

/// Adds the warnings about unused values that may explain `check` to its `rows`, if reports start
/// with that check. Lines share a row only if their warnings have the same text.
pub(crate) fn add_warning(rows: &mut Vec<Row>, exercise: &ExerciseScore, check: &CheckScore) {
    let mut warnings = Vec::from_iter(&exercise.findings);
    warnings.retain(|it| it.rule == UNUSED_VALUE);
    if warnings.is_empty() || !check.id.kind().is_functional() {
        return;
    }
    if find_shown_check(exercise).is_none_or(|it| it.id != check.id) {
        return;
    }

    warnings.retain(|it| may_explain(exercise, it, check));

    // An unused future is nearly always a bug, and an unused `Result` only sometimes.
    if warnings.iter().any(|it| is_about_future(it)) {
        warnings.retain(|it| is_about_future(it));
    }

    for _ in 0..MAX_TEXTS {
        let Some(first) = warnings.first().copied() else {
            break;
        };
        let alike = Vec::from_iter(warnings.extract_if(.., |it| it.message == first.message));
        let places = alike.iter().map(|it| format!("{}:{}", it.file, it.line));
        let text = tr!(
            "labelled",
            label = first_names(places),
            text = translate_stored(&first.message)
        );
        reason::add(rows, Label::Warning, &text);
    }
}

/// Returns whether `check` may have executed the line of `warning`.
fn may_explain(exercise: &ExerciseScore, warning: &Finding, check: &CheckScore) -> bool {
    let functions = &warning.reached_from;
    let is_called = |function: &String| stages::calls_function(check, function);
    if functions.is_empty() || functions.iter().any(is_called) {
        return true;
    }

    // The calls of a test are unknown, and a counterexample may only describe its calls. Such a
    // check may use the functions of all earlier stages.
    let mut all_stages = exercise.stages.iter();
    let are_calls_known = all_stages.any(|stage| stages::calls_function_of(check, stage));
    let mut used_stages = failures::list_stages(exercise, check);
    if !are_calls_known {
        let Some(&last) = used_stages.last() else {
            return true;
        };
        used_stages = Vec::from_iter(0..=last);
    }

    let lists_function = |index: usize| {
        let mut entries = exercise.stages[index].functions.iter();
        entries.any(|entry| functions.iter().any(|it| selects_function(entry, it)))
    };
    // No stage lists a `drop`, or the methods of a type that the student has named.
    let is_unlisted = !(0..exercise.stages.len()).any(lists_function);
    used_stages.into_iter().any(lists_function) || (is_unlisted && is_about_future(warning))
}

fn is_about_future(warning: &Finding) -> bool {
    warning.message.id.as_deref() == Some(UNUSED_FUTURE)
}
