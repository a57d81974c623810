//! The output of watch mode. It only appends lines, so it reads the same in a terminal and a log.

use anstyle::Style;

use super::page::{BOLD, DIM, FAILED, PASSED, PLAIN, Page, WARNING};
use super::{Options, failures, terminal, view};
use moulinette_model::locale::{self, tr};
use moulinette_model::run_results::{CheckRecord, CompileError};
use moulinette_model::scorecard::{ExerciseScore, Scorecard, State};
use moulinette_model::watch::{Change, Update};

/// Checks listed for each kind of change, before and again after the first results.
const MAX_LISTED: usize = 4;
const MAX_REASON_LINES: usize = 4;
const MAX_ERRORS: usize = 3;

/// Renders the updates of successive runs.
#[derive(Debug, Default)]
pub struct Log {
    /// The number of checks in the current run, if there is one.
    total: Option<usize>,
    /// The checks that have a result.
    checked: Vec<(String, Change)>,
    /// The index in `checked` from which [`MAX_LISTED`] counts.
    phase_start: usize,
}

impl Log {
    /// Returns the lines to print for `update`, which may be none. They are safe for a terminal.
    pub fn render(&mut self, update: Update<'_>, options: &Options) -> String {
        let mut page = Page::new(options);
        match update {
            Update::Started(id, total) => {
                *self = Self {
                    total: Some(total),
                    ..Self::default()
                };
                let time = jiff::Zoned::now().strftime(" %T ").to_string();
                let title = tr!("watch-started", exercise = id);
                let rule = "─".repeat(
                    page.width
                        .saturating_sub(title.chars().count() + time.len() + 1),
                );
                page.row(&[(BOLD, &title), (DIM, &(time + &rule))]);
            }
            Update::Errors(errors) => write_errors(&mut page, errors),
            Update::Checked(record, change) => self.write_check(&mut page, record, change),
            Update::FirstResults {
                public,
                replayed,
                elapsed,
            } => {
                self.phase_start = self.checked.len();
                let passed = |records: &[CheckRecord]| {
                    records
                        .iter()
                        .filter(|record| record.verdict.earns())
                        .count()
                };
                let mut parts = vec![tr!(
                    "watch-public",
                    passed = passed(public),
                    total = public.len()
                )];
                if !replayed.is_empty() {
                    parts.push(tr!(
                        "watch-replayed",
                        passed = passed(replayed),
                        total = replayed.len()
                    ));
                }
                parts.push(format!("({} ms)", elapsed.as_millis()));
                let all_pass = public
                    .iter()
                    .chain(replayed)
                    .all(|record| record.verdict.earns());
                page.text(0, style(all_pass), &parts.join(" "));
            }
            Update::Finished(id, card) => {
                let card = card.in_language(locale::current());
                if let Some(exercise) = card.exercise(id) {
                    self.write_summary(&mut page, &card, exercise, options);
                }
            }
            Update::Cancelled => page.text(0, WARNING, &tr!("watch-cancelled")),
            // Errors go to standard error.
            Update::Failed(_) => {}
            Update::Waiting => {
                self.total = None;
                page.text(0, DIM, &tr!("watch-waiting"));
            }
        }
        match (update, page.finish()) {
            (_, text) if text == "\n" => String::new(),
            (Update::Started(..) | Update::Finished(..), text) => format!("\n{text}"),
            (_, text) => text,
        }
    }

    /// Describes the progress of the current run, if there is one.
    pub fn status(&self) -> Option<String> {
        self.total
            .map(|total| tr!("watch-progress", done = self.checked.len(), total = total))
    }

    fn write_check(&mut self, page: &mut Page, record: &CheckRecord, change: Change) {
        let listed = self.checked[self.phase_start..]
            .iter()
            .filter(|(_, other)| *other == change)
            .count();
        self.checked.push((record.id.to_string(), change));
        let (style, label) = match change {
            Change::Fixed => (PASSED, tr!("watch-fixed")),
            Change::Broke => (FAILED.bold(), tr!("watch-broke")),
            Change::Failing => (FAILED, tr!("watch-failing")),
            Change::None => return,
        };
        if listed == MAX_LISTED {
            page.row(&[(style, &format!("  {label:8}")), (DIM, "...")]);
        } else if listed < MAX_LISTED {
            page.row(&[
                (style, &format!("  {label:8}")),
                (PLAIN, &record.id.to_string()),
            ]);
            if change != Change::Fixed && listed == 0 {
                for line in failures::reason_lines(&record.detail)
                    .iter()
                    .take(MAX_REASON_LINES)
                {
                    page.clipped(10, DIM, line);
                }
            }
        }
    }

    fn write_summary(
        &self,
        page: &mut Page,
        card: &Scorecard,
        exercise: &ExerciseScore,
        options: &Options,
    ) {
        if view::has_details(exercise) && exercise.state != State::BuildFailed {
            let failures = failures::by_priority(exercise);
            page.excerpt(0, BOLD, &terminal::heading(exercise, &failures), 2);
            terminal::write_first_fix(page, card, exercise, &failures);
            page.text(
                2,
                DIM,
                &tr!(
                    "details-and-hints",
                    command = view::explain_command(exercise, options)
                ),
            );
            page.blank();
        }
        let [fixed, broke] = [Change::Fixed, Change::Broke].map(|wanted| {
            let checks = self.checked.iter().filter(|(_, change)| *change == wanted);
            checks.map(|(id, _)| id.as_str()).collect::<Vec<_>>()
        });
        if !fixed.is_empty() {
            page.excerpt(
                0,
                PASSED,
                &tr!(
                    "watch-all-fixed",
                    count = fixed.len(),
                    checks = fixed.join(", ")
                ),
                2,
            );
        }
        if !broke.is_empty() {
            page.excerpt(
                0,
                FAILED,
                &tr!(
                    "watch-all-broke",
                    count = broke.len(),
                    checks = broke.join(", ")
                ),
                2,
            );
        }
        page.text(0, WARNING, &view::cap(exercise).unwrap_or_default());
        let all_pass =
            exercise.state == State::Graded && exercise.passed() == exercise.checks.len();
        page.text(
            0,
            style(all_pass).bold(),
            &view::exercise_headline(card, exercise),
        );
    }
}

fn write_errors(page: &mut Page, errors: &[CompileError]) {
    for error in errors.iter().take(MAX_ERRORS) {
        for (index, line) in view::compile_error(error).iter().enumerate() {
            page.code(0, if index == 0 { FAILED.bold() } else { PLAIN }, line);
        }
        page.blank();
    }
    if errors.len() > MAX_ERRORS {
        page.text(
            0,
            DIM,
            &tr!("watch-more-errors", count = errors.len() - MAX_ERRORS),
        );
    }
}

fn style(passed: bool) -> Style {
    if passed { PASSED } else { FAILED }
}
