//! The default report: a table of exercises, the first thing to fix in each, and the mark.

use anstyle::Style;
use moulinette_model::gate::GateOutcome;
use moulinette_model::locale::tr;
use moulinette_model::points::Points;
use moulinette_score::scorecard::{ExerciseScore, Scorecard, State};

use super::failures::{self, Failure};
use super::page::{self, BOLD, DIM, FAILED, PASSED, PLAIN, Page, WARNING};
use super::{Options, crates, gates, hand_marks, overall, view};

mod first_fix;

pub(super) use first_fix::{heading, write_first_fix};

/// The width of the bar that shows an exercise's mark, in characters.
const BAR_CELLS: usize = 20;
/// Columns that the table needs for a bar and the gap before it.
const BAR_COLUMNS: usize = BAR_CELLS + 2;
/// Columns that the table needs for a mark that is not a range.
const MARK_COLUMNS: usize = 8;
/// The columns that the table needs for an exercise's outcome, such as its number of passed checks.
const STATE_COLUMNS: usize = 19;
/// The most exercises whose first problem is shown in detail. With more exercises to fix, each gets
/// only a heading.
const MAX_DETAILED: usize = 6;
/// The most lines that are shown of an invariant's wording.
const MAX_INVARIANT_LINES: usize = 3;

/// Renders the default report for a terminal: the table of submitted exercises, the first thing to
/// fix in each, the notices and the overall result.
pub(crate) fn render(card: &Scorecard, options: &Options) -> String {
    let mut page = Page::new(options);
    let submitted: Vec<&ExerciseScore> = view::submitted(card).collect();

    crates::write_lacking(&mut page, &card.exercises);
    write_table(&mut page, card, &submitted);
    if let Some(missing) = overall::missing(card) {
        page.text(0, FAILED, &missing);
    }
    page.blank();

    // An exercise has details if it has a check that did not pass, a finding or a late deduction.
    let mut to_fix: Vec<_> = submitted
        .into_iter()
        .filter(|exercise| view::has_details(exercise))
        .collect();
    to_fix.sort_by_key(|exercise| exercise.missing_completion.is_none());
    write_fixes(&mut page, card, &to_fix);
    page.blank();

    for exercise in &card.exercises {
        hand_marks::write(&mut page, exercise);
    }
    for notice in overall::closing_notices(card) {
        page.text(0, WARNING, &notice);
    }
    // For instructors, add a line with two totals: the points decided inside the submission's
    // process, where malicious code could forge them, and the points decided outside.
    if let Some(line) = overall::forgeable_points_line(card) {
        page.text(0, DIM, &line);
    }
    // An exercise that is only late has no hints.
    let with_failure = to_fix.iter().find(|it| it.passed() < it.checks.len());
    if let Some(exercise) = with_failure.or(to_fix.first()) {
        let command = view::explain_command(exercise, options);
        page.text(0, DIM, &tr!("details-and-hints", command = command));
    }

    if let Some(mean) = overall::submitted_mean(card) {
        page.text(0, BOLD, &mean);
    }
    write_result(&mut page, card);
    page.finish()
}

/// Names the first thing to fix in each exercise, with details if there are few exercises.
fn write_fixes(page: &mut Page, card: &Scorecard, exercises: &[&ExerciseScore]) {
    let capped_count = exercises.iter().filter(|it| it.cap.is_some()).count();

    for exercise in exercises {
        let failures = failures::by_priority(exercise);
        let problem = heading(exercise, &failures);
        let title = tr!("labelled", label = exercise.id, text = problem);
        page.excerpt(0, BOLD, &title, 2);
        if exercise.missing_completion.is_some() {
            write_first_fix(page, card, exercise, &failures);
            page.blank();
            continue;
        }

        let is_detailed = exercises.len() <= MAX_DETAILED;
        if is_detailed {
            write_first_fix(page, card, exercise, &failures);
        }

        // Most unfinished work is capped, so several lists of critical checks would fill the screen.
        let names_checks = capped_count == 1 || exercise.is_cap_undecided();
        let cap = if names_checks {
            view::cap(exercise)
        } else {
            view::cap_effect(exercise)
        };
        if let Some(cap) = cap {
            page.text(2, WARNING, &cap);
        }
        if is_detailed {
            write_broken_invariant(page, exercise, &failures);
            page.blank();
        }
    }
}

/// If the exercise is capped, explains the cap by writing the invariant of the first failure that
/// breaks an invariant.
fn write_broken_invariant(page: &mut Page, exercise: &ExerciseScore, failures: &[Failure<'_>]) {
    if exercise.cap.is_none() {
        return;
    }

    let invariant = failures
        .iter()
        .find_map(|failure| view::invariant(exercise, failure));
    if let Some(invariant) = invariant {
        page.excerpt(2, WARNING, &invariant, MAX_INVARIANT_LINES);
    }
}

/// Writes the gates and the overall mark, each coloured by its outcome.
fn write_result(page: &mut Page, card: &Scorecard) {
    for (outcome, line) in gates::lines(card) {
        let style = match outcome {
            GateOutcome::Met => DIM,
            GateOutcome::Failed => FAILED,
            GateOutcome::NotApplicable | GateOutcome::Undecided => WARNING,
        };
        page.text(0, style, &line);
    }

    // A passing mark gets the colour of a warning if a critical check did not pass.
    let style = match card.unmet_gates() {
        Some(GateOutcome::Failed) => FAILED,
        Some(_) => WARNING,
        None if card.provisional => WARNING,
        None if !card.passed => FAILED,
        None if card.exercises.iter().any(ExerciseScore::failed_critical) => WARNING,
        None => PASSED,
    };
    match card.unmet_gates() {
        // Not wrapped, so that the last line of a log names the gates.
        Some(_) => page.code(0, style.bold(), &overall::headline(card)),
        None => page.text(0, style.bold(), &overall::headline(card)),
    }
}

/// Writes the table of the terminal report, with one row per exercise: its name, a bar that shows
/// its mark if there is room, its mark, and its *state*. The state is the number of passed checks,
/// or the reason why no check ran.
fn write_table(page: &mut Page, card: &Scorecard, exercises: &[&ExerciseScore]) {
    if exercises.is_empty() {
        return;
    }

    let mut longest_name = 0;
    let mut mark_width = MARK_COLUMNS;
    for exercise in exercises {
        longest_name = longest_name.max(view::name(exercise).chars().count());
        mark_width = mark_width.max(view::short_mark(card, exercise).chars().count() + 1);
    }

    // The width of the page goes to the marks and states first. The names are clipped to the rest,
    // and the bars are shown only if there is still room.
    let name_title = tr!("column-exercise");
    let results_width = mark_width + STATE_COLUMNS;
    let room_for_names = page.width.saturating_sub(results_width);
    let name_width = longest_name.min(room_for_names).max(name_title.len());
    let has_bars = name_width + BAR_COLUMNS + results_width <= page.width;

    let left_width = name_width + if has_bars { BAR_COLUMNS } else { 0 };
    let header = format!(
        "{name_title:left_width$}{:>mark_width$}  {}",
        tr!("column-mark"),
        tr!("column-checks")
    );
    page.code(0, DIM, &header);

    for exercise in exercises {
        let name = page::clip(&view::name(exercise), name_width);
        let mut mark = format!("{:>mark_width$}  ", view::short_mark(card, exercise));
        if has_bars {
            mark.insert_str(0, &bar(exercise.percentage));
        }
        let is_late = exercise.late.is_some() && exercise.state == State::Graded;
        let late = if is_late {
            format!(", {}", tr!("late"))
        } else {
            String::new()
        };

        page.row(&[
            (BOLD, &format!("{name:name_width$}")),
            (mark_style(card, exercise), &mark),
            (PLAIN, &view::state(exercise)),
            (WARNING, &late),
        ]);
    }
}

fn mark_style(card: &Scorecard, exercise: &ExerciseScore) -> Style {
    if exercise.state == State::Unfinished || exercise.provisional {
        WARNING
    } else if card.scale.mark(&exercise.exact) < card.pass_mark {
        FAILED
    } else if exercise.failed_critical() {
        WARNING
    } else {
        PASSED
    }
}

fn bar(mark: Points) -> String {
    let full = (mark.min(Points::FULL).hundredths() * BAR_CELLS as u64 / Points::FULL.hundredths())
        as usize;
    format!("  {}{}", "█".repeat(full), "░".repeat(BAR_CELLS - full))
}
