//! The first thing to fix in an exercise, as the summary and watch mode show it.

use moulinette_model::locale::tr;
use moulinette_model::verdict::{FindingKind, MISPLACED_ENTRY, UNPLACED_FILE, Verdict};
use moulinette_score::scorecard::{ExerciseScore, Scorecard};

use super::{Diagnostic, compile_error};
use crate::failures::{self, Failure};
use crate::next_step::{self, NextStep};
use crate::page::{BOLD, DIM, PLAIN, Page, WARNING};
use crate::reason::Facts;
use crate::unwritten::DueFunctions;
use crate::{completion, lints, stages, view};

/// The most rows of a heading.
const MAX_HEADING_ROWS: usize = 2;
/// The most rows of a remark that accompanies the first problem.
const MAX_REMARK_ROWS: usize = 3;
/// The most lines of a compiler error that follow a missing completion.
const MAX_ERROR_LINES: usize = 6;
/// The most findings that are shown of a lint that is not the first failure.
const MAX_LINT_FINDINGS: usize = 3;

/// The file name of a crate's manifest.
const MANIFEST: &str = "Cargo.toml";

/// Writes the ID of `exercise`, and names the first thing to fix.
pub(super) fn write_heading(page: &mut Page, exercise: &ExerciseScore) {
    let problem = heading(exercise);
    let title = tr!("labelled", label = exercise.id, text = problem);
    page.excerpt(0, BOLD, &title, MAX_HEADING_ROWS);
}

/// Names a missing completion, or else the first compiler error, or else the next step, or else the
/// penalties.
fn heading(exercise: &ExerciseScore) -> String {
    if exercise.missing_completion.is_some() {
        return tr!("completion-missing");
    }
    if let Some(error) = exercise.errors.first() {
        let text = match error.code.as_str() {
            "" => error.message.clone(),
            code => format!("{} [{code}]", error.message),
        };
        return tr!("labelled", label = tr!("state-build-failed"), text = text);
    }
    match next_step::choose(exercise) {
        Some(NextStep::Write(_)) => return tr!("unwritten-heading"),
        Some(NextStep::Fix(failure)) => return name_failure(&failure),
        None => {}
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

/// Writes the first thing to fix in `exercise`, with a heading and a remark on other problems, in
/// at most `max_rows` rows. Only a compiler error may take more rows, since its help comes last.
pub(crate) fn write_first_fix(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    max_rows: usize,
) {
    let mut draft = page.draft();
    let mut remark = page.draft();
    let has_built = exercise.errors.is_empty() && exercise.missing_completion.is_none();
    if has_built && let Some(stage) = next_step::describe_stage(exercise) {
        draft.excerpt(0, PLAIN, &stage, MAX_REMARK_ROWS);
    }
    write_heading(&mut draft, exercise);

    if let Some(missing) = &exercise.missing_completion {
        completion::write(&mut draft, missing);

        // The code may also have an error of its own.
        let of_compiler = exercise.errors.iter().find(|it| !it.rendered.is_empty());
        let lines = of_compiler.map(view::compile_error).unwrap_or_default();
        for line in lines.iter().take(MAX_ERROR_LINES) {
            remark.clipped(2, PLAIN, line);
        }

        if draft.height() + remark.height() > max_rows {
            remark.text(2, WARNING, &tr!("completion-cut"));
        }
        page.append_start(&draft, max_rows.saturating_sub(remark.height()));
        page.append(&remark);
        return;
    }

    let failures = failures::by_priority(exercise);
    if !exercise.errors.is_empty() || !failures.is_empty() {
        write_likely_cause(&mut draft, exercise);
    }

    if !exercise.errors.is_empty() {
        write_compile_error(&mut draft, card, exercise);
        return page.append(&draft);
    }

    let others = further_problems(exercise, &failures);
    if !others.is_empty() {
        let mut text = view::join_phrases(others);
        let is_only_late = view::is_solved(exercise) && exercise.findings.is_empty();
        if !is_only_late {
            text = tr!("also", text = text);
        }
        remark.excerpt(2, DIM, &text, MAX_REMARK_ROWS);
    }

    let room = max_rows.saturating_sub(draft.height() + remark.height());
    write_problem(&mut draft, card, exercise, &failures, room);
    draft.append(&remark);
    page.append_start(&draft, max_rows);
}

/// Writes the facts about the files of `exercise` that may explain all its errors and failures.
fn write_likely_cause(page: &mut Page, exercise: &ExerciseScore) {
    // The work may be in a file that was not graded, such as `src/lib (1).rs`.
    let mut findings = exercise.findings.iter();
    let misplaced =
        findings.find(|it| [MISPLACED_ENTRY, UNPLACED_FILE].contains(&it.rule.as_str()));
    if let Some(finding) = misplaced {
        page.text(2, WARNING, &view::finding(finding));
    }

    // The manifest may ask for another version of a crate.
    if let Some(cause) = exercise
        .errors
        .iter()
        .skip(1)
        .find(|it| it.file == MANIFEST)
    {
        page.text(2, WARNING, &view::compile_error(cause).join(" "));
    }
}

/// Writes the first compiler error of `exercise` in full, and what the errors have cost.
fn write_compile_error(page: &mut Page, card: &Scorecard, exercise: &ExerciseScore) {
    // The heading already has the first line.
    let lines = view::compile_error(&exercise.errors[0]);
    for line in compile_error::fit(&lines[1..], page.width - 2) {
        page.code(2, PLAIN, &line);
    }
    if let Some(note) = view::compiler_note(card, exercise) {
        page.text(2, DIM, &note);
    }

    let removed = exercise.removed_items().join(", ");
    let replaced = exercise.replaced_functions().join(", ");
    if removed.is_empty() && replaced.is_empty() {
        let mut findings = exercise.findings.iter();
        if let Some(finding) = findings.find(|it| it.kind == FindingKind::CompileError) {
            page.text(2, WARNING, &view::finding(finding));
        }
    }
    if !removed.is_empty() {
        page.text(2, WARNING, &tr!("removed-items", names = removed));
    }
    if !replaced.is_empty() {
        page.text(2, WARNING, &tr!("replaced-functions", names = replaced));
    }

    let mut remarks = view::deductions(exercise);
    if exercise.errors.len() > 1 {
        remarks.insert(0, tr!("other-errors", count = exercise.errors.len() - 1));
    }
    if !remarks.is_empty() {
        page.text(2, DIM, &tr!("also", text = view::join_phrases(remarks)));
    }
}

/// Writes the next step, or else the first finding. The lints among `failures` follow.
fn write_problem(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    failures: &[Failure<'_>],
    max_rows: usize,
) {
    let mut draft = page.draft();
    let next_step = next_step::choose(exercise);
    if let Some(NextStep::Write(due)) = &next_step {
        write_functions(&mut draft, exercise, due, max_rows);
    } else if let Some(NextStep::Fix(failure)) = &next_step {
        let check = failure.first();
        let rule = view::rule(exercise, check);
        let measurement = view::measurement(card, exercise, check);

        let mut rows = Facts::of_score(check, &rule, measurement).rows();
        view::add_warning(&mut rows, exercise, check);
        Diagnostic::of_score(check, &rows).write_within(&mut draft, 2, max_rows);
    } else if let Some(finding) = view::findings(exercise).first() {
        draft.text(2, PLAIN, &view::finding(finding));
    }
    page.append_start(&draft, max_rows);

    // Findings of lints are quick to fix, and need not wait until all tests pass.
    let shown_failures = usize::from(matches!(next_step, Some(NextStep::Fix(_))));
    let mut of_lints = page.draft();
    for failure in failures.iter().skip(shown_failures) {
        let check = failure.first();
        if !check.findings.is_empty() && check.verdict != Verdict::NotRun {
            of_lints.text(2, BOLD, &failure.title());
            lints::write(&mut of_lints, 4, &check.findings, MAX_LINT_FINDINGS);
        }
    }
    page.append_start(&of_lints, max_rows.saturating_sub(draft.height()));
}

/// Writes the `due` functions, and the open tests of their stage, in `max_rows` rows.
pub(crate) fn write_functions(
    page: &mut Page,
    exercise: &ExerciseScore,
    due: &DueFunctions<'_>,
    max_rows: usize,
) {
    let functions = due.describe();
    let open_tests = stages::list_open_tests(exercise, due.stage);

    let mut tests = page.draft();
    let names = Vec::from_iter(open_tests.iter().map(|it| it.id.name()));
    if !names.is_empty() {
        tests.excerpt(
            2,
            DIM,
            &tr!("stage-tests", names = names.join(", ")),
            MAX_REMARK_ROWS,
        );
    }

    let room = max_rows.saturating_sub(tests.height());
    let shown = if functions.len() > room {
        room.saturating_sub(1)
    } else {
        functions.len()
    };
    for function in &functions[..shown] {
        page.text(2, PLAIN, function);
    }
    if shown < functions.len() {
        let count = functions.len() - shown;
        page.text(2, DIM, &tr!("and-more", names = "...", count = count));
    }
    page.append(&tests);
}

/// Returns phrases about the problems of `exercise` that the number of passed checks does not
/// tell: other findings, deductions, and the step after the next step.
fn further_problems(exercise: &ExerciseScore, failures: &[Failure<'_>]) -> Vec<String> {
    if !failures.is_empty() {
        let mut remarks = view::deductions(exercise);
        remarks.extend(next_step::list(exercise).get(1).map(name_step));
        return remarks;
    }

    let findings = exercise.findings.iter();
    let total = findings
        .filter(|it| view::costs_points(exercise, it))
        .count();

    // The heading already states the penalties.
    let mut remarks = Vec::new();
    if total > 1 {
        remarks.push(tr!("other-findings", count = total - 1));
    }
    if let Some(late) = &exercise.late {
        remarks.push(view::lateness(late));
    }
    remarks
}

/// Names `step` in a few words.
fn name_step(step: &NextStep<'_>) -> String {
    match step {
        NextStep::Fix(failure) => name_failure(failure),
        NextStep::Write(due) => {
            let names = view::first_names(due.functions.iter().map(|it| it.name.clone()));
            tr!("labelled", label = tr!("unwritten-heading"), text = names)
        }
    }
}

fn name_failure(failure: &Failure<'_>) -> String {
    tr!(
        "failure-title",
        checks = failure.first().id,
        outcome = failure.outcome()
    )
}
