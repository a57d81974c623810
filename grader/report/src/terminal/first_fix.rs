//! The first thing to fix in an exercise, as the summary and watch mode show it.

use moulinette_model::locale::tr;
use moulinette_model::verdict::{MISPLACED_ENTRY, UNPLACED_FILE, Verdict};
use moulinette_score::scorecard::{ExerciseScore, Scorecard};

use crate::failures::Failure;
use crate::page::{BOLD, DIM, FAILED, PLAIN, Page, WARNING};
use crate::{lints, values, view};

/// The most lines that are shown of a finding or a compiler error.
const MAX_CODE_LINES: usize = 6;
/// The most calls that a counterexample may have to be shown in the summary.
const MAX_CALLS: usize = 7;
/// The most lines that the calls of a counterexample may take in the summary, once they are
/// wrapped.
const MAX_CALL_LINES: usize = 10;
/// The most lines that are shown of a failure message: enough for a rule, a call and two values.
const MAX_REASON_LINES: usize = 6;
/// The most lines that are shown of a test's output: enough for a small difference from a snapshot.
const MAX_PRINTED_LINES: usize = 14;
/// The indentation, in columns, of the second line of a wrapped message and of each line of quoted
/// output.
const WRAPPED_INDENT: usize = 4;
/// The most findings that are shown of each lint.
const MAX_LINT_FINDINGS: usize = 3;

/// Returns a heading that names the first thing to fix in `exercise`: the first compiler error, or
/// else the first of `failures`, or else the penalties. A failure is a group of checks with the
/// same cause.
pub(crate) fn heading(exercise: &ExerciseScore, failures: &[Failure<'_>]) -> String {
    if let Some(error) = exercise.errors.first() {
        let label = tr!("state-build-failed");
        return tr!("labelled", label = label, text = error.message);
    }
    if let Some(failure) = failures.first() {
        return match failure.location() {
            Some((file, line)) => format!("{} ({file}:{line})", failure.title()),
            None => failure.title(),
        };
    }
    if exercise.penalties.is_empty() {
        return view::summary(exercise);
    }

    let causes: Vec<String> = exercise.penalties.iter().map(view::penalty_cause).collect();
    let lost = exercise.penalties.iter().map(|penalty| penalty.lost).sum();
    tr!(
        "summary-penalised",
        summary = view::summary(exercise),
        points = view::points(lost),
        causes = causes.join(", ")
    )
}

/// Writes the first thing to fix in `exercise`, below its [`heading`]: the first compiler error, or
/// else the first failure, or else the first finding. One more line counts the other problems of
/// that kind, and lists the penalties and the late deduction.
///
/// `failures` has the failed checks, grouped by cause, in the order in which to fix them.
pub(crate) fn write_first_fix(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    failures: &[Failure<'_>],
) {
    // If the work seems to be in a file that was not graded, such as `src/lib (1).rs`, say so
    // first. The errors and failures may then come from grading the wrong file.
    let has_problems = !exercise.errors.is_empty() || !failures.is_empty();
    let misplaced = exercise
        .findings
        .iter()
        .find(|finding| [MISPLACED_ENTRY, UNPLACED_FILE].contains(&finding.rule.as_str()));
    if has_problems && let Some(finding) = misplaced {
        page.excerpt(2, PLAIN, &view::finding(finding), MAX_CODE_LINES);
    }

    if let Some(error) = exercise.errors.first() {
        // The heading already has the first line.
        let lines = view::compile_error(error);
        for line in lines.iter().skip(1).take(MAX_CODE_LINES) {
            page.clipped(2, PLAIN, line);
        }
    } else if let Some(failure) = failures.first() {
        write_failure(page, card, exercise, failure);
    } else if let Some(finding) = view::findings(exercise).first() {
        page.excerpt(2, PLAIN, &view::finding(finding), MAX_CODE_LINES);
    }

    let remarks = further_problems(exercise, failures);
    if !remarks.is_empty() {
        page.text(2, DIM, &tr!("also", text = view::join_phrases(remarks)));
    }

    // Also show the findings of failed lints (`has_own_section`). They are quick to fix, and need
    // not wait until all tests pass.
    for failure in failures.iter().skip(1) {
        if has_own_section(failure) {
            page.text(2, BOLD, &failure.title());
            lints::write(page, 4, &failure.first().findings, MAX_LINT_FINDINGS);
        }
    }
}

/// Returns whether a failure is a lint with findings, which is shown even if it is not the first
/// failure.
fn has_own_section(failure: &Failure<'_>) -> bool {
    let check = failure.first();
    !check.findings.is_empty() && check.verdict != Verdict::NotRun
}

/// Returns phrases about the problems of `exercise` besides the first, which is shown in detail.
/// The phrases count the other problems of the same kind (compiler errors, failures or findings),
/// and list the penalties and the late deduction.
fn further_problems(exercise: &ExerciseScore, failures: &[Failure<'_>]) -> Vec<String> {
    let (message, total) = if !exercise.errors.is_empty() {
        ("other-errors", exercise.errors.len())
    } else if !failures.is_empty() {
        let decided = failures.iter().filter(|failure| !failure.is_inconclusive());
        ("other-failures", decided.count())
    } else {
        ("other-findings", exercise.findings.len())
    };

    let mut remarks = Vec::new();
    if total > 1 {
        remarks.push(tr!(message, count = total - 1));
    }

    // Without a failure, the heading already states the penalties.
    if !failures.is_empty() {
        remarks.extend(view::deductions(exercise));
    } else if let Some(late) = &exercise.late {
        remarks.push(view::lateness(late));
    }
    remarks
}

/// Writes the start of a failure's message and any measurement, for the summary in a terminal. A
/// failure is a group of checks with the same cause, which its first check represents. The calls of
/// the counterexample follow if there are only a few, or if the failure is a race between threads.
fn write_failure(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    failure: &Failure<'_>,
) {
    let check = failure.first();
    let mut reason = failure.reason_lines();

    // Code that reached a `todo!()` needs only one line.
    if failure.is_todo() {
        page.clipped(2, FAILED, &reason.join(" "));
        return;
    }

    // The summary states the rule that the check tests. A labelled reason, which has the lines
    // `rule:`, `call:`, `expected:` and `actual:`, already includes it.
    if !failure.is_labelled() {
        page.excerpt(2, PLAIN, &check.summary, 2);
    }

    let style = if failure.is_inconclusive() {
        WARNING
    } else {
        FAILED
    };
    // `fit` shortens the lines with expected and actual values to about two terminal lines each,
    // around their difference, and returns their indices. Other lines are cut off after
    // `max_wrapped_lines`.
    let value_lines = values::fit(&mut reason, 2 * (page.width - WRAPPED_INDENT));
    let max_wrapped_lines = if reason.len() == 1 { 3 } else { 2 };
    for (index, line) in reason.iter().enumerate() {
        let is_value = value_lines.contains(&index);
        let max_lines = if is_value {
            usize::MAX
        } else {
            max_wrapped_lines
        };

        // The message of a race ends with one line for each turn that a thread took. These lines
        // are shown even beyond the limit.
        if index < MAX_REASON_LINES || is_turn_of_race(line) {
            page.excerpt(2, style, line, max_lines);
        }
    }

    // Excerpts are quoted text, such as the output of a test. Only lints have findings.
    write_excerpts(page, failure);
    lints::write(page, 2, &check.findings, MAX_LINT_FINDINGS);
    if let Some(measurement) = view::measurement(card, exercise, check) {
        page.text(2, PLAIN, &measurement);
    }

    let Some(example) = &check.counterexample else {
        return;
    };
    // A single call is already in the message, and a long script would take too much room. A race
    // always gets its calls, because they show how its threads were started.
    let columns = page.width - WRAPPED_INDENT;
    let call_lines: usize = example
        .steps
        .iter()
        .map(|step| step.call.chars().count().div_ceil(columns))
        .sum();
    let has_few_calls = (2..=MAX_CALLS).contains(&example.steps.len());
    let is_short_script = has_few_calls && call_lines <= MAX_CALL_LINES;
    let is_race = reason.iter().any(|line| is_turn_of_race(line));
    if is_short_script || is_race {
        for step in &example.steps {
            page.text(4, PLAIN, &step.call);
        }
    }
}

/// Writes the most useful lines of each block of text that is quoted below `failure`, such as the
/// output of a test.
fn write_excerpts(page: &mut Page, failure: &Failure<'_>) {
    for mut excerpt in failure.excerpts() {
        page.text(2, PLAIN, &excerpt.heading);
        values::fit(&mut excerpt.lines, page.width - WRAPPED_INDENT);
        for line in excerpt.shorten(MAX_PRINTED_LINES) {
            page.clipped(WRAPPED_INDENT, DIM, line);
        }
    }
}

/// Returns whether `line` describes one turn that a thread took. Such lines end the failure message
/// of a race.
fn is_turn_of_race(line: &str) -> bool {
    line.starts_with("thread ")
}
