//! Shows the declarations that a submission must add before its main checks can run.

use maud::Markup;
use moulinette_model::language::unwrap_lines;
use moulinette_model::locale::tr;
use moulinette_score::scorecard::{ExerciseScore, MissingCompletion};

use super::page::{self, PLAIN, Page, WARNING};
use super::{escape, markup};

/// Writes the cause, the declarations and the explanation of a missing completion to a terminal
/// report. A short report may have no room for the end.
pub(crate) fn write(page: &mut Page, completion: &MissingCompletion) {
    page.text(2, WARNING, &describe_cause(completion));
    for line in escape::lines(&completion.declarations) {
        if line.is_empty() || line.starts_with("```") {
            continue;
        }

        // Wrapped at a space, a declaration can still be copied. A comment must stay on its line.
        if line.contains("//") {
            page.code(4, PLAIN, &line);
        } else {
            for part in page::wrap(&line, page.width - 4, "        ") {
                page.code(4, PLAIN, &part);
            }
        }
    }

    // Each item of a list becomes a paragraph.
    let text = completion.text.replace("\n- ", "\n\n- ");
    for paragraph in text.split("\n\n") {
        page.text(2, PLAIN, &unwrap_lines(paragraph));
    }
}

fn describe_cause(completion: &MissingCompletion) -> String {
    tr!("completion-cause", cause = completion.cause)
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
    let cause = escape::markdown_prose(&describe_cause(completion));
    format!("**{heading}**\n\n{cause}\n\n{declarations}\n\n{text}\n")
}

/// Returns the missing completion of `exercise` as HTML, or nothing if no completion is missing.
pub(crate) fn html(exercise: &ExerciseScore) -> Markup {
    markup::document(&markdown(exercise))
}
