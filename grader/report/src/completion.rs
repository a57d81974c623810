//! Shows the declarations that a submission must add before its main checks can run.

use maud::Markup;
use moulinette_model::language::unwrap_lines;
use moulinette_model::locale::tr;
use moulinette_score::scorecard::{ExerciseScore, MissingCompletion};

use super::page::{PLAIN, Page};
use super::{escape, markup};

/// Writes the explanation and the declarations of a missing completion to a terminal report.
pub(crate) fn write(page: &mut Page, completion: &MissingCompletion) {
    for paragraph in completion.text.split("\n\n") {
        page.text(2, PLAIN, &unwrap_lines(paragraph));
    }

    for line in escape::lines(&completion.declarations) {
        if line.starts_with("```") {
            page.blank();
        } else {
            page.code(4, PLAIN, &line);
        }
    }
}

/// Returns the missing completion of `exercise` as Markdown, or nothing if no completion is missing.
pub(crate) fn markdown(exercise: &ExerciseScore) -> String {
    let Some(completion) = &exercise.missing_completion else {
        return String::new();
    };

    let heading = tr!(
        "labelled",
        label = exercise.id,
        text = tr!("completion-missing")
    );
    let text = completion.text.trim();
    let declarations = completion.declarations.trim();
    format!("**{heading}**\n\n{text}\n\n{declarations}\n")
}

/// Returns the missing completion of `exercise` as HTML, or nothing if no completion is missing.
pub(crate) fn html(exercise: &ExerciseScore) -> Markup {
    markup::document(&markdown(exercise))
}
