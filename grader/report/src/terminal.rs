//! The default report: a table of exercises, the first thing to fix in each, and the mark.

use moulinette_model::gate::GateOutcome;
use moulinette_model::locale::tr;
use moulinette_model::points::Points;
use moulinette_model::scorecard::{ExerciseScore, Scorecard, State};
use moulinette_model::verdict::MISPLACED_ENTRY;

use super::failures::{self, Failure};
use super::page::{self, BOLD, DIM, FAILED, PASSED, PLAIN, Page, WARNING};
use super::{Options, gates, overall, view};

/// Width of a progress bar.
const BAR_CELLS: usize = 20;
/// Columns that the table needs for a mark that is not a range.
const MARK_COLUMNS: usize = 8;
/// Columns that the table needs for the state.
const STATE_COLUMNS: usize = 19;
/// With more exercises to fix than this, each gets only a heading.
const MAX_DETAILED: usize = 6;
/// Lines shown of a counterexample or a compiler error.
const MAX_CODE_LINES: usize = 6;
/// Lines shown of a failure message: enough for a rule, a call and two values.
const MAX_REASON_LINES: usize = 6;

/// Renders the summary.
pub fn render(card: &Scorecard, options: &Options) -> String {
    let mut page = Page::new(options);
    let submitted: Vec<&ExerciseScore> = view::submitted(card).collect();
    write_table(&mut page, card, &submitted);
    page.text(0, FAILED, &overall::missing(card).unwrap_or_default());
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
            &tr!(
                "labelled",
                label = exercise.id,
                text = heading(exercise, &failures)
            ),
            2,
        );
        page.text(2, WARNING, &view::cap(exercise).unwrap_or_default());
        if to_fix.len() <= MAX_DETAILED {
            write_first_fix(&mut page, card, exercise, &failures);
            page.blank();
        }
    }
    page.blank();
    for notice in overall::notices(card) {
        page.text(0, WARNING, &notice);
    }
    page.text(0, DIM, &overall::trust(card).unwrap_or_default());
    if let Some(exercise) = to_fix.first() {
        page.text(
            0,
            DIM,
            &tr!(
                "details-and-hints",
                command = view::explain_command(exercise, options)
            ),
        );
    }
    for (outcome, line) in gates::lines(card) {
        let style = match outcome {
            GateOutcome::Met => DIM,
            GateOutcome::Failed => FAILED,
            GateOutcome::NotApplicable | GateOutcome::Undecided => WARNING,
        };
        page.text(0, style, &line);
    }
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
    let [name, mark, checks] =
        ["column-exercise", "column-mark", "column-checks"].map(|id| tr!(id));
    let late = format!(", {}", tr!("late"));
    let marks = exercises
        .iter()
        .map(|exercise| view::short_mark(card, exercise).chars().count() + 1);
    let mark_width = marks.fold(MARK_COLUMNS, usize::max);
    let results = mark_width + STATE_COLUMNS;
    let width = longest
        .min(page.width.saturating_sub(results))
        .max(name.len());
    let has_bars = width + BAR_CELLS + 2 + results <= page.width;
    let left = if has_bars {
        width + BAR_CELLS + 2
    } else {
        width
    };
    page.code(
        0,
        DIM,
        &format!("{name:left$}{mark:>mark_width$}  {checks}"),
    );
    for exercise in exercises {
        let style = match exercise.state {
            State::Unfinished => WARNING,
            _ if exercise.provisional => WARNING,
            _ if card.scale.mark(&exercise.exact) < card.pass_mark => FAILED,
            _ if exercise.failed_critical() => WARNING,
            _ => PASSED,
        };
        let bar = if has_bars {
            bar(exercise.percentage)
        } else {
            String::new()
        };
        page.row(&[
            (
                BOLD,
                &format!("{:width$}", page::clip(&view::name(exercise), width)),
            ),
            (
                style,
                &format!("{bar}{:>mark_width$}  ", view::short_mark(card, exercise)),
            ),
            (PLAIN, &view::state(exercise)),
            (
                WARNING,
                if exercise.late.is_some() && exercise.state == State::Graded {
                    &late
                } else {
                    ""
                },
            ),
        ]);
    }
}

fn bar(mark: Points) -> String {
    let full = (mark.min(Points::FULL).hundredths() * BAR_CELLS as u64 / Points::FULL.hundredths())
        as usize;
    format!("  {}{}", "█".repeat(full), "░".repeat(BAR_CELLS - full))
}

/// Names the first thing to fix.
pub(super) fn heading(exercise: &ExerciseScore, failures: &[Failure<'_>]) -> String {
    if let Some(error) = exercise.errors.first() {
        return tr!(
            "labelled",
            label = tr!("state-build-failed"),
            text = error.message
        );
    }
    match failures.first() {
        Some(failure) => match failure.location() {
            Some((file, line)) => format!("{} ({file}:{line})", failure.title()),
            None => failure.title(),
        },
        None if !exercise.penalties.is_empty() => {
            let causes: Vec<String> = exercise.penalties.iter().map(view::penalty_cause).collect();
            let lost = exercise.penalties.iter().map(|penalty| penalty.lost).sum();
            tr!(
                "summary-penalised",
                summary = view::summary(exercise),
                points = view::points(lost),
                causes = causes.join(", ")
            )
        }
        None => view::summary(exercise),
    }
}

pub(super) fn write_first_fix(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    failures: &[Failure<'_>],
) {
    // The errors and failures may be those of the wrong file.
    let misplaced = exercise
        .findings
        .iter()
        .find(|finding| finding.rule == MISPLACED_ENTRY);
    if let Some(finding) = misplaced.filter(|_| !exercise.errors.is_empty() || !failures.is_empty())
    {
        page.excerpt(2, PLAIN, &view::finding(finding), MAX_CODE_LINES);
    }
    let (total, others) = if let Some(error) = exercise.errors.first() {
        // The heading already has the first line.
        for line in view::compile_error(error)
            .iter()
            .skip(1)
            .take(MAX_CODE_LINES)
        {
            page.clipped(2, PLAIN, line);
        }
        (exercise.errors.len(), "other-errors")
    } else if let Some(failure) = failures.first() {
        write_failure(page, card, exercise, failure);
        (
            failures
                .iter()
                .filter(|failure| !failure.is_inconclusive())
                .count(),
            "other-failures",
        )
    } else {
        if let Some(finding) = view::findings(exercise).first() {
            page.excerpt(2, PLAIN, &view::finding(finding), MAX_CODE_LINES);
        }
        (exercise.findings.len(), "other-findings")
    };
    // Without a failure, the heading already states the penalties.
    let mut rest = match failures {
        [] => exercise.late.iter().map(view::lateness).collect(),
        _ => view::deductions(exercise),
    };
    if total > 1 {
        rest.insert(0, tr!(others, count = total - 1));
    }
    if let Some(text) = rest
        .into_iter()
        .reduce(|first, second| tr!("joined", first = first, second = second))
    {
        page.text(2, DIM, &tr!("also", text = text));
    }
}

fn write_failure(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    failure: &Failure<'_>,
) {
    let check = failure.first();
    let reason = failure.reason_lines();
    if failure.is_todo() {
        return page.clipped(2, FAILED, &reason.join(" "));
    }
    if !failure.is_labelled() {
        page.excerpt(2, PLAIN, &check.summary, 2);
    }
    let style = if failure.is_inconclusive() {
        WARNING
    } else {
        FAILED
    };
    // The turns of a race follow the message.
    let is_shown =
        |(at, line): &(usize, &String)| *at < MAX_REASON_LINES || line.starts_with("thread ");
    for (_, line) in reason.iter().enumerate().filter(is_shown) {
        page.excerpt(2, style, line, if reason.len() == 1 { 3 } else { 2 });
    }
    page.text(
        2,
        PLAIN,
        &view::measurement(card, exercise, check).unwrap_or_default(),
    );
    // The message has the failing call and its values, so only a short script adds to it. The turns
    // of a race need the step that starts its threads.
    let steps = check
        .counterexample
        .as_ref()
        .map_or(&[][..], |example| &example.steps);
    if (2..=MAX_CODE_LINES + 1).contains(&steps.len())
        || reason.iter().any(|line| line.starts_with("thread "))
    {
        steps
            .iter()
            .for_each(|step| page.text(4, PLAIN, &step.call));
    }
}
