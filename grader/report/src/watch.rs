//! The output of watch mode. In a terminal, each grading redraws the screen. A log only grows.
//! The summary of a grading and the prompt below the summary fit a screen of 80 by 24.

use std::collections::BTreeMap;
use std::ops::Range;

use anstyle::Style;

use super::page::{BOLD, DIM, FAILED, PASSED, PLAIN, Page, WARNING};
use super::reason::Facts;
use super::terminal::{self, Diagnostic};
use super::{
    Format, Options, failures, find_shown_check, html, next_step, practice, replay_advice, stages,
    view,
};
use moulinette_model::command_line::CommandLine;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::{self, tr};
use moulinette_model::own_tests::{OwnFailure, OwnTestResults};
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::{Audience, ExerciseScore, Scorecard, State};

mod prompt;
mod ungraded;
mod update;

pub use ungraded::UngradedFailure;
pub use update::{Change, Overview, Update};

/// The most checks that are listed for each kind of change, such as "fixed", in each of the two
/// phases of a run. The first phase runs the public checks and the stored counterexamples, and the
/// second runs the rest.
const MAX_LISTED: usize = 4;
/// The most rows of a failure that is shown while other checks are still running.
const MAX_PREVIEW_ROWS: usize = 10;

/// The control sequence that empties a terminal's screen.
const CLEAR_SCREEN: &str = "\x1b[H\x1b[2J";

/// Renders the events of the command `watch` as lines of output, and tracks the current grading of
/// an exercise.
#[derive(Debug, Default)]
pub struct Log {
    /// The number of checks in the current grading, or `None` if no grading is in progress.
    total: Option<usize>,
    /// For each check that has a result, how that result has changed.
    checked: Vec<Change>,
    /// The index in `checked` at which the current phase of the grading starts. [`MAX_LISTED`]
    /// applies to each phase.
    phase_start: usize,
    /// Whether the student can press keys.
    has_keys: bool,
    /// The exercise whose grading started last.
    current: Option<ExerciseId>,
    /// The paragraphs of the hint for that grading, once it has ended.
    hint: Vec<String>,
    /// Whether the student has asked for the hint while the grading was in progress.
    is_hint_awaited: bool,
    /// Whether the first thing to fix is on the screen already, so that only the mark is missing.
    has_shown_failure: bool,
    /// The number of checks that the current grading has skipped after several timeouts.
    skipped_checks: usize,
    /// The student's scorecard, once the current grading has shown its first thing to fix.
    card: Option<Scorecard>,
    /// The scorecard that the summary was drawn from, which also has the points of hidden checks.
    summarised: Option<Scorecard>,
    /// The results of the student's own tests, once they have run.
    own_tests: Option<OwnTestResults>,
    /// The scorecard of the extensions, once their checks have run.
    extensions: Option<Scorecard>,
    /// Whether the student has begun the extensions.
    are_extensions_begun: bool,
    /// The number of the stage that the current grading has finished, if any.
    finished_stage: Option<usize>,
    /// The description of the work that follows the grading, while that work is in progress.
    activity: Option<String>,
    /// The indices of the unfinished stages of each exercise, when its checks last ran.
    earlier_stages: BTreeMap<ExerciseId, Range<usize>>,
}

impl Log {
    /// Creates an empty log. With `has_keys`, the log lists the keys after each grading.
    pub fn new(has_keys: bool) -> Self {
        Self {
            has_keys,
            ..Self::default()
        }
    }

    /// Returns the exercise whose grading started last.
    pub fn current(&self) -> Option<&ExerciseId> {
        self.current.as_ref()
    }

    /// Returns the hint on the first thing to fix. If a grading is in progress, the hint follows
    /// that grading instead.
    pub fn request_hint(&mut self, options: &Options) -> String {
        let mut page = Page::new(options);
        if self.hint.is_empty() {
            self.is_hint_awaited = true;
            page.text(0, DIM, &tr!("watch-hint-pending"));
        }
        self.write_hint(&mut page);
        page.finish()
    }

    /// Returns the scorecard that the keys are about: that of the extensions if the screen shows or
    /// offers one of their failures, or else the graded work's.
    pub fn shown_card(&self) -> Option<&Scorecard> {
        self.wrong_extensions().or(self.card.as_ref())
    }

    /// Returns the failure that the screen reports for no points, if any.
    pub fn ungraded_failure(&self) -> Option<UngradedFailure> {
        let own_tests = self.own_tests.as_ref();
        if let Some(failure) = own_tests.and_then(OwnTestResults::first_failure) {
            return Some(UngradedFailure::OwnTest(failure));
        }
        let card = self.shown_extensions()?;
        Some(UngradedFailure::Extension(Box::new(card.clone())))
    }

    /// Returns whether every graded check has passed. Only then does the screen have room for a
    /// failure that costs no points.
    fn has_passed_all(&self) -> bool {
        let graded = self.card.as_ref().zip(self.current());
        let exercise = graded.and_then(|(card, id)| card.exercise(id));
        exercise.is_some_and(|it| it.state == State::Graded && it.open().next().is_none())
    }

    /// Returns the failure of the student's own tests that the screen shows, if any.
    fn shown_own_failure(&self) -> Option<OwnFailure> {
        let results = self.own_tests.as_ref()?;
        results.first_failure().filter(|_| self.has_passed_all())
    }

    /// Returns the scorecard of the extensions, if the screen shows one of its failures.
    fn shown_extensions(&self) -> Option<&Scorecard> {
        self.wrong_extensions()
            .filter(|_| self.are_extensions_begun)
    }

    /// Returns the scorecard of the extensions, if it has the only wrong results.
    fn wrong_extensions(&self) -> Option<&Scorecard> {
        let card = self.extensions.as_ref()?;
        let has_failure = card.exercises.iter().any(practice::has_wrong_result);
        (self.has_passed_all() && has_failure).then_some(card)
    }

    /// Renders the failure on the screen in full, if it belongs to the student's own tests.
    pub fn render_own_failure(&self, options: &Options) -> Option<String> {
        let failure = self.shown_own_failure()?;
        Some(ungraded::render_own_failure(&failure, options))
    }

    /// Returns the command that replays the failure on the screen, if there is such a failure.
    pub fn replay_command(&self, options: &Options) -> Option<CommandLine> {
        let card = self.shown_card()?;
        let exercise = card.exercise(self.current()?)?;
        let (_, command) =
            replay_advice::suggestion(card, exercise, find_shown_check(exercise)?, options)?;
        Some(command)
    }

    /// Returns the HTML report, and the anchor of its first wrong result that has a diagram, if any.
    pub fn render_diagram(&self) -> Option<(String, String)> {
        let card = self.shown_card()?;
        let exercise = card.exercise(self.current()?)?;

        let failure = failures::by_priority(exercise)
            .into_iter()
            .find(|failure| {
                let example = failure.first().counterexample.as_ref();
                example.is_some_and(|it| it.diagram.is_some())
                    && !failures::must_wait(exercise, failure.first())
            })?;
        let page = crate::render(card, Format::Html, &Options::default());
        Some((page, html::failure::anchor(exercise, &failure)))
    }

    /// Returns `answer`, the output for a key, as a paragraph. The list of keys follows, unless a
    /// grading is in progress.
    pub fn render_answer(&self, answer: &str, options: &Options) -> String {
        if self.total.is_some() || self.current.is_none() {
            return format!("\n{answer}\n");
        }
        let mut keys = Page::new(options);
        prompt::write_keys(&mut keys);
        format!("\n{answer}\n{}", keys.finish())
    }

    fn write_hint(&self, page: &mut Page) {
        for paragraph in &self.hint {
            page.text(0, WARNING, paragraph);
        }
    }

    /// Returns the lines that the command `watch` prints for the event `update`, which may be none.
    /// The lines are safe for a terminal.
    pub fn render(&mut self, update: Update<'_>, options: &Options) -> String {
        let mut page = Page::new(options);
        match update {
            Update::Started(id, total) => {
                *self = Self {
                    total: Some(total),
                    current: Some(id.clone()),
                    is_hint_awaited: self.is_hint_awaited,
                    earlier_stages: std::mem::take(&mut self.earlier_stages),
                    ..Self::new(self.has_keys)
                };
                write_title(&mut page, &tr!("watch-started", exercise = id));
            }
            Update::Checked(record, change) => self.write_check(&mut page, record, change),
            Update::PublicResults(records, elapsed) => {
                let count = describe_count("watch-public", records);
                let text = format!("{count} ({} ms)", elapsed.as_millis());
                page.text(0, style(count_passed(records) == records.len()), &text);
            }
            Update::Replayed(records) => {
                // The first phase of a run, with the public checks and the stored counterexamples,
                // has ended. The log lists at most `MAX_LISTED` checks per phase for each kind of
                // change, such as "fixed". Restart that count for the next phase.
                self.phase_start = self.checked.len();
                if !records.is_empty() {
                    let text = describe_count("watch-replayed", records);
                    page.text(0, style(count_passed(records) == records.len()), &text);
                }
            }
            Update::StoppedEarly(count) => self.skipped_checks = count,
            Update::BeforeBudgets(id, card) => {
                self.card = Some(card.clone().for_audience(Audience::Student));

                let card = card.for_display(locale::current());
                if let Some(exercise) = card.exercise(id)
                    && view::has_details(exercise)
                {
                    self.finished_stage = self.find_finished_stage(exercise);
                    let footer = self.draft_footer(&page, &card, exercise, options);
                    crate::crates::write_lacking(&mut page, [exercise]);
                    terminal::write_above_footer(&mut page, &card, exercise, &footer);

                    self.has_shown_failure = true;
                }
            }
            Update::Finished(id, card) => {
                self.card = Some(card.clone().for_audience(Audience::Student));

                let card = card.for_display(locale::current());
                if let Some(exercise) = card.exercise(id) {
                    self.summarised = Some(Scorecard::clone(&card));
                    self.finished_stage = self.find_finished_stage(exercise);
                    self.write_summary(&mut page, &card, exercise, options);
                    self.hint = prompt::hint(&card, exercise);
                    if exercise.state == State::Graded {
                        let total = exercise.stages.len();
                        let current = find_unfinished_stage(exercise).unwrap_or(total);
                        self.earlier_stages.insert(id.clone(), current..total);
                    }
                }
            }
            Update::OwnTestsStarted => self.activity = Some(tr!("watch-own-tests-running")),
            Update::OwnTests(results) => {
                self.own_tests = Some(results.clone());
                let is_shown = self.shown_own_failure().is_some();
                if is_shown {
                    self.hint = vec![tr!("watch-hint-own-test")];
                }

                let mut summary = page.draft();
                ungraded::write_own_summary(&mut summary, results, is_shown);
                self.write_ungraded(&mut page, &summary, options);
            }
            Update::ExtensionsStarted => self.activity = Some(tr!("watch-extensions-running")),
            Update::Extensions { card, are_begun } => {
                self.are_extensions_begun = are_begun;
                self.extensions = Some(card.clone().for_audience(Audience::Student));

                let card = card.for_display(locale::current());
                let unfinished = card.exercises.iter().find(|it| it.open().next().is_some());
                if let Some(exercise) = unfinished.filter(|_| self.has_passed_all()) {
                    self.hint = prompt::hint_on_extension(&card, exercise);
                }

                let mut summary = page.draft();
                self.write_extensions_summary(&mut summary, options);
                self.write_ungraded(&mut page, &summary, options);
            }
            Update::Cancelled => page.text(0, WARNING, &tr!("watch-cancelled")),
            // A fault of the host or the grader is printed on standard error, not here.
            Update::Failed(_) => self.hint = vec![tr!("watch-hint-errors")],
            Update::Waiting(overview) => {
                self.total = None;
                if std::mem::take(&mut self.is_hint_awaited) {
                    self.write_hint(&mut page);
                    page.blank();
                }

                prompt::write_overview(&mut page, overview);
                if self.has_keys {
                    prompt::write_keys(&mut page);
                } else {
                    page.text(0, DIM, &tr!("watch-waiting"));
                }
            }
        }

        let text = page.finish();
        // A finished page always ends with a line break, even if nothing was written.
        let is_empty = text == "\n";
        let starts_paragraph = match update {
            Update::Started(..) | Update::BeforeBudgets(..) => true,
            Update::Finished(..) => self.has_keys || !self.has_shown_failure,
            Update::OwnTests(_) | Update::Extensions { .. } => self.has_keys,
            _ => false,
        };
        if is_empty {
            String::new()
        } else if starts_paragraph && self.has_keys {
            format!("{CLEAR_SCREEN}{text}")
        } else if starts_paragraph {
            format!("\n{text}")
        } else {
            text
        }
    }

    /// Describes the progress of the current grading, if one is in progress.
    pub fn status(&self) -> Option<String> {
        let progress = tr!(
            "watch-progress",
            done = self.checked.len(),
            total = self.total?
        );
        Some(self.activity.clone().unwrap_or(progress))
    }

    /// Records the result of a check in watch mode, and lists the check if it was fixed, broke or
    /// is the first that still fails. After a few checks with the same kind of `change`, an
    /// ellipsis stands for the rest.
    fn write_check(&mut self, page: &mut Page, record: &CheckRecord, change: Change) {
        // Unwritten code is no news, and probably belongs to a later stage.
        let is_unwritten =
            record.verdict == Verdict::Unwritten || record.detail.contains(failures::TODO_MESSAGE);
        if change == Change::Failing && is_unwritten {
            return self.checked.push(Change::None);
        }

        // A grading has two phases: the public checks and stored counterexamples, and then the
        // other checks. Count the results of the current phase that have the same kind of change.
        let phase = &self.checked[self.phase_start..];
        let earlier_with_same_change = phase.iter().filter(|other| **other == change).count();
        let has_failure = self.checked.contains(&Change::Failing);
        self.checked.push(change);

        let (style, label) = match change {
            _ if self.has_shown_failure => return,
            Change::Fixed => (PASSED, tr!("watch-fixed")),
            Change::Broke => (FAILED.bold(), tr!("watch-broke")),
            Change::Failing if has_failure => return,
            Change::Failing => (FAILED, tr!("watch-failing")),
            Change::None => return,
        };
        let column = format!("  {label:8}");
        if earlier_with_same_change < MAX_LISTED {
            page.row(&[(style, &column), (PLAIN, &record.id.to_string())]);
        } else if earlier_with_same_change == MAX_LISTED {
            page.row(&[(style, &column), (DIM, "...")]);
        }

        // Only the first check that broke, and the first that still fails, show their reason.
        let is_first_failure = change != Change::Fixed && earlier_with_same_change == 0;
        if is_first_failure {
            let rows = Facts::of_record(record, "").rows();
            Diagnostic::of_record(record, &rows).write_within(page, 4, MAX_PREVIEW_ROWS);
        }
    }

    /// Writes the summary at the end of a grading in watch mode: the first thing to fix, the number
    /// of checks that were fixed or broke, and the mark.
    fn write_summary(
        &self,
        page: &mut Page,
        card: &Scorecard,
        exercise: &ExerciseScore,
        options: &Options,
    ) {
        let footer = self.draft_footer(page, card, exercise, options);
        if self.has_shown_failure && !self.has_keys {
            return page.append(&footer);
        }

        crate::crates::write_lacking(page, [exercise]);
        if !self.write_ungraded_failure(page, &footer) && view::has_details(exercise) {
            terminal::write_above_footer(page, card, exercise, &footer);
        }
        page.append(&footer);
    }

    /// Shows new results that earn no points. A screen is drawn again, and a log gets the failure
    /// and the `summary` of these results.
    fn write_ungraded(&self, page: &mut Page, summary: &Page, options: &Options) {
        if !self.has_keys {
            self.write_ungraded_failure(page, summary);
            return page.append(summary);
        }

        if let Some((card, id)) = self.summarised.as_ref().zip(self.current())
            && let Some(exercise) = card.exercise(id)
        {
            self.write_summary(page, card, exercise, options);
        }
    }

    /// Writes the failure of the student's own tests or of the extensions, and leaves room for
    /// `footer`. Returns whether there is such a failure to show.
    fn write_ungraded_failure(&self, page: &mut Page, footer: &Page) -> bool {
        // One row stays blank, and the prompt takes another to say that the exercise is finished.
        let max_rows = terminal::REPORT_ROWS.saturating_sub(page.height() + footer.height() + 2);

        if let Some(failure) = self.shown_own_failure() {
            ungraded::write_own_failure(page, &failure, Some(max_rows));
        } else if let Some(card) = self.shown_extensions() {
            ungraded::write_extensions_failure(page, card, max_rows);
        } else {
            return false;
        }
        page.blank();
        true
    }

    /// Returns the last lines of the summary: the mark, and the results that earn no points.
    fn draft_footer(
        &self,
        page: &Page,
        card: &Scorecard,
        exercise: &ExerciseScore,
        options: &Options,
    ) -> Page {
        let mut sentences = Vec::new();
        for (change, message) in [
            (Change::Fixed, "watch-all-fixed"),
            (Change::Broke, "watch-all-broke"),
        ] {
            let count = self.checked.iter().filter(|it| **it == change).count();
            if count > 0 {
                sentences.push(tr!(message, count = count));
            }
        }
        let has_details = view::has_details(exercise) || self.shown_own_failure().is_some();
        if has_details && self.shown_extensions().is_none() {
            let command = view::explain_command(exercise, options);
            sentences.push(tr!("details-and-hints", command = command));
        }

        let mut footer = page.draft();
        if let Some(number) = self.finished_stage {
            footer.text(
                0,
                PASSED.bold(),
                &tr!("watch-stage-finished", number = number),
            );
        }
        if self.skipped_checks > 0 {
            let notice = tr!("watch-stopped", count = self.skipped_checks);
            footer.text(0, WARNING, &notice);
        }
        footer.text(0, DIM, &sentences.join(" "));
        if !self.has_keys {
            replay_advice::write(&mut footer, card, exercise, options);
        }
        write_mark(&mut footer, card, exercise);

        if let Some(results) = &self.own_tests {
            let is_shown = self.shown_own_failure().is_some();
            ungraded::write_own_summary(&mut footer, results, is_shown);
        }
        self.write_extensions_summary(&mut footer, options);
        footer
    }

    fn write_extensions_summary(&self, page: &mut Page, options: &Options) {
        if let Some(card) = &self.extensions {
            let are_begun = self.are_extensions_begun;
            ungraded::write_extensions_summary(page, card, are_begun, self.has_keys, options);
        }
    }

    /// Returns the number of the last finished stage, if this grading has finished any stage.
    fn find_finished_stage(&self, exercise: &ExerciseScore) -> Option<usize> {
        let earlier = self.earlier_stages.get(&exercise.id)?;
        let finished = find_unfinished_stage(exercise).unwrap_or(earlier.end);
        (finished > earlier.start && exercise.state == State::Graded).then_some(finished)
    }
}

/// Returns the index of the first stage that has a failed test, or that has the next step.
fn find_unfinished_stage(exercise: &ExerciseScore) -> Option<usize> {
    let current = stages::find_current(exercise)?;
    Some(next_step::find_stage(exercise).map_or(current, |stage| stage.min(current)))
}

/// Writes the mark of `exercise`, with its cap and the number of passed checks.
fn write_mark(page: &mut Page, card: &Scorecard, exercise: &ExerciseScore) {
    // `grade` may give points for the part that compiles.
    if exercise.state == State::BuildFailed {
        let line = tr!(
            "labelled",
            label = view::name(exercise),
            text = view::state(exercise)
        );
        return page.text(0, FAILED.bold(), &line);
    }

    if let Some(remark) = view::cap_remark(exercise) {
        let mark = tr!(
            "mark",
            mark = view::mark(card, exercise),
            scale = card.scale
        );
        let line = format!("{mark} ({remark}), {}", view::summary(exercise));
        return page.text(0, FAILED.bold(), &line);
    }

    if let Some(cap) = view::cap(exercise) {
        page.text(0, WARNING, &cap);
    }
    let headline = view::exercise_headline(card, exercise);
    page.text(0, style(view::is_solved(exercise)).bold(), &headline);
}

fn style(passed: bool) -> Style {
    if passed { PASSED } else { FAILED }
}

/// Writes `title`, the time of day, and a horizontal line up to the right margin.
fn write_title(page: &mut Page, title: &str) {
    let time = jiff::Zoned::now().strftime(" %T ").to_string();
    let used_columns = title.chars().count() + time.len() + 1;
    let rule = "─".repeat(page.width.saturating_sub(used_columns));
    page.row(&[(BOLD, title), (DIM, &(time + &rule))]);
}

/// Returns the `message` that says how many of the `records` pass.
fn describe_count(message: &'static str, records: &[CheckRecord]) -> String {
    tr!(
        message,
        passed = count_passed(records),
        total = records.len()
    )
}

fn count_passed(records: &[CheckRecord]) -> usize {
    records
        .iter()
        .filter(|record| record.verdict.is_pass())
        .count()
}
