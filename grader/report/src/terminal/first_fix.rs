//! The first thing to fix in an exercise, as the summary and watch mode show it.

use moulinette_model::locale::tr;
use moulinette_model::run_results::Counterexample;
use moulinette_model::verdict::{MISPLACED_ENTRY, UNPLACED_FILE, Verdict};
use moulinette_score::scorecard::{ExerciseScore, Scorecard};

use crate::failures::Failure;
use crate::page::{BOLD, DIM, FAILED, PLAIN, Page, WARNING};
use crate::reason::{self, Facts, Label};
use crate::{lints, values, view};

/// The most lines that are shown of a finding or a compiler error.
const MAX_CODE_LINES: usize = 6;
/// The most lines that the calls of a counterexample may take in the summary, once they are
/// wrapped.
const MAX_CALL_LINES: usize = 14;
/// The most further lines that are shown of a message that has several.
const MAX_FURTHER_LINES: usize = 5;
/// The most lines of the terminal that one row of a reason may take, unless the row has a value.
const MAX_WRAPPED_LINES: usize = 3;
/// The most lines that are shown of a test's output: enough for a small difference from a snapshot.
const MAX_PRINTED_LINES: usize = 14;
/// The indentation, in columns, of the second line of a wrapped message and of each line of quoted
/// output.
const WRAPPED_INDENT: usize = 4;
/// The most findings that are shown of each lint.
const MAX_LINT_FINDINGS: usize = 3;

/// The file name of a crate's manifest.
const MANIFEST: &str = "Cargo.toml";

/// Returns a heading that names the first thing to fix in `exercise`: a missing completion, or
/// else the first compiler error, or else the first of `failures`, or else the penalties. A failure
/// is a group of checks with the same cause.
pub(crate) fn heading(exercise: &ExerciseScore, failures: &[Failure<'_>]) -> String {
    if exercise.missing_completion.is_some() {
        return tr!("completion-missing");
    }
    if let Some(error) = exercise.errors.first() {
        let label = tr!("state-build-failed");
        return tr!("labelled", label = label, text = error.message);
    }
    if let Some(failure) = failures.first() {
        return match failure.location() {
            Some(location) => format!("{} ({location})", failure.title()),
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
    if let Some(missing) = &exercise.missing_completion {
        crate::completion::write(page, missing);

        // The code may also have an error of its own.
        let of_compiler = exercise.errors.iter().find(|it| !it.rendered.is_empty());
        let lines = of_compiler.map(view::compile_error).unwrap_or_default();
        for line in lines.iter().take(MAX_CODE_LINES) {
            page.clipped(2, PLAIN, line);
        }
        return;
    }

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

        // A problem of the manifest, such as another version of a crate, may be the cause.
        if let Some(cause) = exercise.errors[1..].iter().find(|it| it.file == MANIFEST) {
            page.text(2, WARNING, &view::compile_error(cause).join(" "));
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

    // Findings of lints are quick to fix, and need not wait until all tests pass.
    for failure in failures.iter().skip(1) {
        if is_lint_with_findings(failure) {
            page.text(2, BOLD, &failure.title());
            write_reason(page, 4, card, exercise, failure);
            lints::write(page, 4, &failure.first().findings, MAX_LINT_FINDINGS);
        }
    }
}

/// Returns whether a failure is a lint with findings, which is shown even if it is not the first
/// failure.
fn is_lint_with_findings(failure: &Failure<'_>) -> bool {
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
        let findings = exercise.findings.iter();
        let penalised = findings.filter(|it| view::costs_points(exercise, it));
        ("other-findings", penalised.count())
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
    write_reason(page, 2, card, exercise, failure);
    if failure.is_todo() {
        return;
    }

    // Excerpts are quoted text, such as the output of a test. Only lints have findings.
    write_excerpts(page, failure);
    lints::write(page, 2, &check.findings, MAX_LINT_FINDINGS);

    if let Some(example) = &check.counterexample {
        let is_race = check.reason.as_ref().is_some_and(|it| !it.turns.is_empty());
        let is_repetition = check
            .reason
            .as_ref()
            .is_some_and(|it| is_whole_trace(&it.call, example));
        if is_race || !is_repetition {
            write_calls(page, example, is_race);
        }
    }
}

/// Returns whether `call` has all the statements of `example`, as it does for a check in a
/// `checks.rs` that has several statements.
fn is_whole_trace(call: &str, example: &Counterexample) -> bool {
    let steps = example.steps.iter();
    let words_of_trace = steps.flat_map(|step| step.call.split_whitespace());
    words_of_trace.eq(call.split_whitespace())
}

/// Writes the last calls of `example` that fit the summary. A race gets all its calls, because they
/// show how its threads were started.
fn write_calls(page: &mut Page, example: &Counterexample, is_race: bool) {
    let steps = &example.steps;
    let columns = page.width - WRAPPED_INDENT;

    let mut shown = 0;
    let mut lines = 0;
    for step in steps.iter().rev() {
        lines += step.call.chars().count().div_ceil(columns);
        if lines > MAX_CALL_LINES && !is_race {
            break;
        }
        shown += 1;
    }

    // A single call is already in the message.
    if shown < 2 && !is_race {
        return;
    }

    page.text(2, DIM, &tr!("calls-heading"));
    let omitted = steps.len() - shown;
    if omitted > 0 {
        let remark = tr!("lines-omitted", count = omitted);
        page.text(4, DIM, &format!("// {remark}"));
    }
    for step in &steps[omitted..] {
        page.text(4, PLAIN, &step.call);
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

/// Writes the rows that tell why `failure` happened, shortened for the summary.
fn write_reason(
    page: &mut Page,
    indent: usize,
    card: &Scorecard,
    exercise: &ExerciseScore,
    failure: &Failure<'_>,
) {
    let check = failure.first();
    let rule = view::rule(exercise, check);
    let rows = Facts::of_score(check, &rule, view::measurement(card, exercise, check)).rows();

    let style = if failure.is_inconclusive() {
        WARNING
    } else {
        FAILED
    };

    // Values get about two lines each, which show the place where they differ.
    let mut lines = reason::lines(&rows);
    let value_width = 2 * (page.width - indent - 2);
    let values = values::fit_rows(&rows, &mut lines, value_width);

    let mut further_lines = 0;
    let mut is_rule = false;
    for (index, (row, line)) in rows.iter().zip(&lines).enumerate() {
        let is_further = matches!(row.label, Label::Continued | Label::Remark);
        further_lines += usize::from(is_further);
        is_rule = row.label == Label::Rule || (is_rule && row.label == Label::Continued);

        if is_rule {
            page.excerpt(indent, PLAIN, line, usize::MAX);
        } else if values.contains(&index) {
            page.excerpt(indent, row.style(style), line, usize::MAX);
        } else if !is_further || further_lines <= MAX_FURTHER_LINES {
            page.excerpt(indent, row.style(style), line, MAX_WRAPPED_LINES);
        }
    }
}
