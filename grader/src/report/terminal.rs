//! The default report: a table of exercises, the first thing to fix in each, and the mark.

use crate::model::points::Points;
use crate::model::scorecard::{ExerciseScore, Scorecard, State};

use super::failures::{self, Failure};
use super::page::{self, BOLD, DIM, FAILED, PASSED, PLAIN, Page, WARNING};
use super::{Options, view};

/// Width of a progress bar.
const BAR_CELLS: usize = 20;
/// Columns that the table needs for the mark and the state.
const RESULT_COLUMNS: usize = 26;
/// With more exercises to fix than this, each gets only a heading.
const MAX_DETAILED: usize = 6;
/// Lines shown of a counterexample or a compiler error.
const MAX_CODE_LINES: usize = 6;

/// Renders the summary.
pub fn render(card: &Scorecard, options: &Options) -> String {
    let mut page = Page::new(options);
    let submitted: Vec<&ExerciseScore> = view::submitted(card).collect();
    write_table(&mut page, card, &submitted);
    page.text(0, FAILED, &view::missing(card).unwrap_or_default());
    page.blank();
    let to_fix: Vec<_> = submitted
        .into_iter()
        .filter(|exercise| view::has_details(exercise))
        .collect();
    for exercise in &to_fix {
        let failures = failures::by_priority(exercise);
        page.excerpt(
            0,
            BOLD,
            &format!("{}: {}", exercise.id, heading(exercise, &failures)),
            2,
        );
        page.text(2, WARNING, &view::cap(exercise).unwrap_or_default());
        if to_fix.len() <= MAX_DETAILED {
            write_first_fix(&mut page, card, exercise, &failures);
            page.blank();
        }
    }
    page.blank();
    for notice in view::notices(card) {
        page.text(0, WARNING, &notice);
    }
    page.text(0, DIM, &view::trust(card).unwrap_or_default());
    if let Some(exercise) = to_fix.first() {
        page.text(
            0,
            DIM,
            &format!("Details and hints: {}", view::explain_command(exercise, options)),
        );
    }
    let style = if card.passed { PASSED } else { FAILED };
    page.text(0, style.bold(), &view::headline(card));
    page.finish()
}

fn write_table(page: &mut Page, card: &Scorecard, exercises: &[&ExerciseScore]) {
    let Some(longest) = exercises
        .iter()
        .map(|exercise| view::name(exercise).chars().count())
        .max()
    else {
        return;
    };
    let width = longest.clamp("Exercise".len(), page.width - RESULT_COLUMNS);
    let has_bars = width + BAR_CELLS + 2 + RESULT_COLUMNS <= page.width;
    let left = if has_bars { width + BAR_CELLS + 2 } else { width };
    page.code(0, DIM, &format!("{:left$}    Mark  Checks passed", "Exercise"));
    for exercise in exercises {
        let style = match exercise.state {
            State::Unfinished => WARNING,
            _ if exercise.percentage >= card.pass_mark => PASSED,
            _ => FAILED,
        };
        let bar = if has_bars {
            bar(exercise.percentage)
        } else {
            String::new()
        };
        page.row(&[
            (BOLD, &format!("{:width$}", page::clip(&view::name(exercise), width))),
            (style, &format!("{bar}{:>8}  ", view::mark(exercise))),
            (PLAIN, &view::state(exercise)),
            (
                WARNING,
                if exercise.late.is_some() && exercise.state == State::Graded {
                    ", late"
                } else {
                    ""
                },
            ),
        ]);
    }
}

fn bar(mark: Points) -> String {
    let full = (mark.min(Points::FULL).hundredths() * BAR_CELLS as u64 / Points::FULL.hundredths()) as usize;
    format!("  {}{}", "█".repeat(full), "░".repeat(BAR_CELLS - full))
}

/// Names the first thing to fix.
fn heading(exercise: &ExerciseScore, failures: &[Failure<'_>]) -> String {
    if let Some(error) = exercise.errors.first() {
        return format!("does not compile: {}", error.message);
    }
    match (failures.first(), view::findings(exercise).first()) {
        (Some(failure), _) => match failure.location() {
            Some((file, line)) => format!("{} ({file}:{line})", failure.title()),
            None => failure.title(),
        },
        (None, Some(finding)) if view::costs_points(exercise, finding) => {
            format!("{} ({})", view::summary(exercise), finding.rule)
        }
        _ => view::summary(exercise),
    }
}

fn write_first_fix(page: &mut Page, card: &Scorecard, exercise: &ExerciseScore, failures: &[Failure<'_>]) {
    let (total, noun) = if let Some(error) = exercise.errors.first() {
        // The heading already has the first line.
        for line in view::compile_error(error).iter().skip(1).take(MAX_CODE_LINES) {
            page.clipped(2, PLAIN, line);
        }
        (exercise.errors.len(), "other error")
    } else if let Some(failure) = failures.first() {
        write_failure(page, card, exercise, failure);
        (
            failures.iter().filter(|failure| !failure.is_inconclusive()).count(),
            "other failure",
        )
    } else {
        if let Some(finding) = view::findings(exercise).first() {
            page.excerpt(2, PLAIN, &view::finding(finding), MAX_CODE_LINES);
        }
        (exercise.findings.len(), "other finding")
    };
    let mut rest = view::deductions(exercise);
    if total > 1 {
        rest.insert(0, view::count(total - 1, noun));
    }
    if !rest.is_empty() {
        page.text(2, DIM, &format!("Also: {}", rest.join("; ")));
    }
}

fn write_failure(page: &mut Page, card: &Scorecard, exercise: &ExerciseScore, failure: &Failure<'_>) {
    let check = failure.first();
    let reason = failure.reason().lines().map(str::trim).collect::<Vec<_>>().join(" ");
    if failure.is_todo() {
        return page.clipped(2, FAILED, &reason);
    }
    page.excerpt(2, PLAIN, &check.summary, 2);
    page.excerpt(2, if failure.is_inconclusive() { WARNING } else { FAILED }, &reason, 3);
    page.text(2, PLAIN, &view::measurement(card, exercise, check).unwrap_or_default());
    let steps: Vec<String> = check.story.iter().flat_map(view::steps).collect();
    if steps.len() <= MAX_CODE_LINES {
        steps.iter().for_each(|line| page.clipped(4, PLAIN, line));
    } else if let Some((last, earlier)) = check.story.as_ref().and_then(|example| example.lines.split_last()) {
        if !earlier.is_empty() {
            page.clipped(4, DIM, &format!("// after {}:", view::count(earlier.len(), "step")));
        }
        let mut lines = view::step(last);
        if lines.len() >= MAX_CODE_LINES {
            // Keeps the changed lines of a long diff, and drops the context.
            lines.retain(|line| !line.starts_with("//  ") && !line.starts_with("// @@"));
        }
        lines
            .iter()
            .take(MAX_CODE_LINES - 1)
            .for_each(|line| page.clipped(4, PLAIN, line));
    }
}
