//! The results that watch mode shows for no points: the student's own tests, and the extensions.

use moulinette_model::locale::{self, tr};
use moulinette_model::own_tests::OwnTestResults;
use moulinette_model::run_results::CheckRecord;
use moulinette_score::scorecard::Scorecard;

use super::style;
use crate::page::{BOLD, DIM, PASSED, PLAIN, Page, WARNING};
use crate::reason::Facts;
use crate::terminal::{self, Diagnostic};
use crate::{Options, practice, view};

/// The most rows of the line on the student's own tests, which may name a test.
const MAX_SUMMARY_ROWS: usize = 2;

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

/// Writes the first compiler error or else the first failure of the student's own tests. A failure
/// takes at most `max_rows` rows, or is shown in full if that is `None`.
pub(super) fn write_own_failure(
    page: &mut Page,
    results: &OwnTestResults,
    max_rows: Option<usize>,
) {
    if let Some(error) = results.errors.first() {
        for line in terminal::fit_compile_error(&view::compile_error(error), page.width) {
            page.code(0, PLAIN, &line);
        }
    } else if let Some(failure) = results.failures().next() {
        write_failed_test(page, failure, max_rows);
    }
}

fn write_failed_test(page: &mut Page, record: &CheckRecord, max_rows: Option<usize>) {
    let title = tr!("watch-own-test-fails", name = record.id.name());
    page.excerpt(0, BOLD, &title, MAX_SUMMARY_ROWS);

    let rows = Facts::of_record(record, "").rows();
    let diagnostic = Diagnostic::of_record_with_output(record, &rows);
    match max_rows {
        Some(rows) => diagnostic.write_within(page, 2, rows.saturating_sub(MAX_SUMMARY_ROWS)),
        None => diagnostic.write_all(page, 2),
    }
}

/// Writes how many checks of the extensions pass, given their scorecard, and where to learn more.
pub(super) fn write_extensions_summary(page: &mut Page, card: &Scorecard, options: &Options) {
    for exercise in &card.exercises {
        let summary = practice::summary(exercise);
        if exercise.open().next().is_none() {
            page.text(0, PASSED, &summary);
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

/// Writes the first failure of the extensions in at most `max_rows` rows, given their scorecard.
pub(super) fn write_extensions_failure(page: &mut Page, card: &Scorecard, max_rows: usize) {
    let card = card.for_display(locale::current());
    for exercise in &card.exercises {
        page.text(0, WARNING, &tr!("watch-extension-fails"));
        terminal::write_first_fix(page, &card, exercise, max_rows.saturating_sub(1));
    }
}
