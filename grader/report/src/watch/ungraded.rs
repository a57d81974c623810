//! The results that watch mode shows for no points: the student's own tests, and the extensions.

use serde::{Deserialize, Serialize};

use moulinette_model::locale::{self, tr};
use moulinette_model::own_tests::{OwnFailure, OwnTestResults};
use moulinette_model::run_results::CheckRecord;
use moulinette_score::scorecard::{ExerciseScore, Scorecard};

use super::style;
use crate::page::{BOLD, DIM, PASSED, PLAIN, Page, WARNING};
use crate::reason::Facts;
use crate::terminal::{self, Diagnostic};
use crate::{ExplainError, Options, explain, find_shown_check, practice, view};

/// The most rows of the line on the student's own tests, which may name a test.
const MAX_SUMMARY_ROWS: usize = 2;

/// A failure that `watch` has reported, and that the scorecard of the graded work lacks.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum UngradedFailure {
    /// One of the student's own tests fails.
    OwnTest(OwnFailure),
    /// This [practice] scorecard has a wrong result.
    Extension(Box<Scorecard>),
}

impl UngradedFailure {
    /// Renders the failure in full, for a terminal.
    ///
    /// # Errors
    ///
    /// Passes on an error of [`explain()`].
    pub fn explain(&self, options: &Options) -> Result<String, ExplainError> {
        match self {
            Self::OwnTest(failure) => Ok(render_own_failure(failure, options)),
            Self::Extension(card) => explain(card, None, None, options),
        }
    }
}

/// Renders a `failure` of the student's own tests in full.
pub(super) fn render_own_failure(failure: &OwnFailure, options: &Options) -> String {
    let mut page = Page::new(options);
    write_own_failure(&mut page, failure, None);
    page.finish()
}

/// Writes how many of the student's own tests pass. Names the first failure, unless that failure
/// `is_shown` above.
pub(super) fn write_own_summary(page: &mut Page, results: &OwnTestResults, is_shown: bool) {
    let total = results.records.len();
    let passed = total - results.failures().count();
    let mut text = tr!("watch-own-tests", passed = passed, total = total);

    if let Some(error) = results.errors.first() {
        text = tr!("watch-own-tests-broken", file = error.file.as_str());
    } else if !is_shown && let Some(failure) = results.failures().next() {
        text += " ";
        text += &tr!("watch-own-tests-first", name = failure.id.name());
    } else if total == 0 {
        return;
    }
    page.excerpt(0, style(results.all_pass()), &text, MAX_SUMMARY_ROWS);
}

/// Writes a `failure` of the student's own tests. A failed test takes at most `max_rows` rows, or is
/// shown in full if that is `None`.
pub(super) fn write_own_failure(page: &mut Page, failure: &OwnFailure, max_rows: Option<usize>) {
    match failure {
        OwnFailure::Error(error) => {
            for line in terminal::fit_compile_error(&view::compile_error(error), page.width) {
                page.code(0, PLAIN, &line);
            }
        }
        OwnFailure::Test { name, record } => write_failed_test(page, name, record, max_rows),
    }
}

fn write_failed_test(page: &mut Page, name: &str, record: &CheckRecord, max_rows: Option<usize>) {
    let title = tr!("watch-own-test-fails", name = name);
    page.excerpt(0, BOLD, &title, MAX_SUMMARY_ROWS);

    let rows = Facts::of_record(record, "").rows();
    let diagnostic = Diagnostic::of_record_with_output(record, &rows);
    match max_rows {
        Some(rows) => diagnostic.write_within(page, 2, rows.saturating_sub(MAX_SUMMARY_ROWS)),
        None => diagnostic.write_all(page, 2),
    }
}

/// Writes how many checks of the extensions pass, given their scorecard, and where to learn more.
/// Unless the extensions `are_begun` or all pass, invites the student to try them instead.
pub(super) fn write_extensions_summary(
    page: &mut Page,
    card: &Scorecard,
    are_begun: bool,
    has_keys: bool,
    options: &Options,
) {
    for exercise in &card.exercises {
        let summary = practice::summary(exercise);
        if exercise.open().next().is_none() {
            page.text(0, PASSED, &summary);
        } else if !are_begun {
            write_invitation(page, exercise, has_keys, options);
        } else if practice::has_wrong_result(exercise) {
            let command = view::explain_command(exercise, options);
            page.text(0, WARNING, &summary);
            page.text(0, DIM, &tr!("details-and-hints", command = command));
        } else {
            page.text(0, PLAIN, &summary);
            page.text(0, DIM, &tr!("watch-extensions-unwritten"));
        }
    }
}

/// Invites the student to try the extensions of `exercise`. An extension may have no function of its
/// own and so never count as begun. The invitation therefore says how to see a wrong result.
fn write_invitation(page: &mut Page, exercise: &ExerciseScore, has_keys: bool, options: &Options) {
    page.text(0, PLAIN, &tr!("watch-extensions-invitation"));

    let shown = find_shown_check(exercise).filter(|_| practice::has_wrong_result(exercise));
    let Some(check) = shown else {
        return;
    };
    if has_keys {
        page.text(0, DIM, &tr!("watch-extensions-key"));
    } else {
        let command = view::explain_command(exercise, options).value(&check.id);
        page.text(0, DIM, &tr!("watch-extensions-command", command = command));
    }
}

/// Writes the first failure of the extensions in at most `max_rows` rows, given their scorecard.
pub(super) fn write_extensions_failure(page: &mut Page, card: &Scorecard, max_rows: usize) {
    let card = card.for_display(locale::current());
    for exercise in &card.exercises {
        page.text(0, WARNING, &tr!("watch-extension-fails"));
        terminal::write_first_fix(page, &card, exercise, max_rows.saturating_sub(1));
    }
}
