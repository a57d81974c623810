//! The default report: a table of exercises, the first thing to fix in each, and the mark. The
//! report on a single exercise fits a screen of 80 by 24.

use anstyle::Style;
use moulinette_model::gate::GateOutcome;
use moulinette_model::locale::tr;
use moulinette_model::points::Points;
use moulinette_score::scorecard::{ExerciseScore, Scorecard, State};

use super::page::{self, BOLD, DIM, FAILED, PASSED, PLAIN, Page, WARNING};
use super::{Options, crates, gates, hand_marks, overall, replay_advice, view};

mod compile_error;
mod diagnostic;
mod first_fix;
mod trace;

pub(crate) use compile_error::fit as fit_compile_error;
pub(crate) use diagnostic::Diagnostic;
use first_fix::write_heading;
pub(crate) use first_fix::{write_first_fix, write_functions};
pub(crate) use trace::Trace;

/// The rows of the report on one exercise. A screen of 24 rows also has the cursor, and two rows of
/// progress in `grade` or of keys and progress in `watch`.
pub(crate) const REPORT_ROWS: usize = 21;
/// The rows that the first thing to fix keeps, however long the notices above it are.
const MIN_FIX_ROWS: usize = 16;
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

/// Renders the default report for a terminal: the table of submitted exercises, the first thing to
/// fix in each, the notices and the overall result.
pub(crate) fn render(card: &Scorecard, options: &Options) -> String {
    let mut page = Page::new(options);
    crates::write_lacking(&mut page, &card.exercises);

    let listed: Vec<&ExerciseScore> = view::listed(card).collect();
    match listed.as_slice() {
        [only] if view::has_details(only) => write_one_exercise(&mut page, card, only, options),
        _ => write_overview(&mut page, card, listed, options),
    }
    page.finish()
}

/// Writes the report on the only submitted exercise. Notices have no limit on their length, so they
/// come first, where they cannot push the failure off the screen.
fn write_one_exercise(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    options: &Options,
) {
    if let Some(missing) = overall::missing(card) {
        page.text(0, FAILED, &missing);
    }
    write_notices(page, card);

    let mut footer = page.draft();
    let command = view::explain_command(exercise, options);
    let mut advice = tr!("details-and-hints", command = command);
    if exercise.state == State::Graded {
        advice = format!("{}. {advice}", view::summary(exercise));
    }
    footer.text(0, DIM, &advice);
    replay_advice::write(&mut footer, card, exercise, options);

    // If the overall mark is the exercise's mark, one line has both the mark and the cap.
    let is_whole_mark = card.exercises.len() == 1 && card.mark.is_some();
    let cap_remark = view::cap_remark(exercise).filter(|_| is_whole_mark);
    if cap_remark.is_none()
        && let Some(cap) = view::cap(exercise)
    {
        footer.text(0, WARNING, &cap);
    }
    write_result(&mut footer, card, cap_remark.as_deref());

    write_screen(page, card, exercise, &footer);
}

/// Fills the rest of a screen with the first thing to fix in `exercise`, and then `footer`.
pub(crate) fn write_screen(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    footer: &Page,
) {
    write_above_footer(page, card, exercise, footer);
    page.append(footer);
}

/// Like [`write_screen`], but does not write `footer`, whose rows stay free.
pub(crate) fn write_above_footer(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    footer: &Page,
) {
    let above_footer = REPORT_ROWS.saturating_sub(footer.height());
    let below_notices = above_footer.saturating_sub(page.height());
    let rows = below_notices.max(MIN_FIX_ROWS).min(above_footer);
    write_first_fix(page, card, exercise, rows);

    if page.height() < above_footer {
        page.blank();
    }
}

/// Writes the report that starts with a table of the `listed` exercises.
fn write_overview(
    page: &mut Page,
    card: &Scorecard,
    listed: Vec<&ExerciseScore>,
    options: &Options,
) {
    write_table(page, card, &listed);
    if let Some(missing) = overall::missing(card) {
        page.text(0, FAILED, &missing);
    }
    page.blank();

    let mut to_fix = listed;
    to_fix.retain(|exercise| view::has_details(exercise));
    to_fix.sort_by_key(|exercise| exercise.missing_completion.is_none());
    write_fixes(page, card, &to_fix);
    page.blank();

    write_notices(page, card);
    // An exercise that is only late has no hints.
    let with_failure = to_fix.iter().find(|it| it.passed() < it.checks.len());
    if let Some(exercise) = with_failure.or(to_fix.first()) {
        let command = view::explain_command(exercise, options);
        page.text(0, DIM, &tr!("details-and-hints", command = command));
        replay_advice::write(page, card, exercise, options);
    }
    write_result(page, card, None);
}

/// Writes the hand marks and the messages about the grading as a whole.
fn write_notices(page: &mut Page, card: &Scorecard) {
    for exercise in &card.exercises {
        hand_marks::write(page, card, exercise);
    }
    for notice in &overall::summary_notices(card) {
        page.text(0, WARNING, notice);
    }
    if let Some(line) = overall::forgeable_points_line(card) {
        page.text(0, DIM, &line);
    }
}

/// Names the first thing to fix in each exercise, with details if there are few exercises.
fn write_fixes(page: &mut Page, card: &Scorecard, exercises: &[&ExerciseScore]) {
    for exercise in exercises {
        let lacks_completion = exercise.missing_completion.is_some();
        let is_detailed = exercises.len() <= MAX_DETAILED || lacks_completion;
        if is_detailed {
            write_first_fix(page, card, exercise, REPORT_ROWS);
        } else {
            write_heading(page, exercise);
        }

        if !lacks_completion && let Some(cap) = view::cap(exercise) {
            page.text(2, WARNING, &cap);
        }
        if is_detailed {
            page.blank();
        }
    }
}

/// Writes the gates and the overall mark, each coloured by its outcome.
fn write_result(page: &mut Page, card: &Scorecard, cap_remark: Option<&str>) {
    if let Some(mean) = overall::submitted_mean(card) {
        page.text(0, BOLD, &mean);
    }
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
    let headline = overall::headline_with(card, cap_remark);
    match card.unmet_gates() {
        // Not wrapped, so that the last line of a log names the gates.
        Some(_) => page.code(0, style.bold(), &headline),
        None => page.text(0, style.bold(), &headline),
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
