//! The detailed terminal report of the command `explain`.

use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::{self, tr};
use moulinette_model::points::Points;
use moulinette_model::verdict::{FindingKind, Verdict};
use moulinette_score::scorecard::{CheckScore, ExerciseScore, RequirementScore, Scorecard, State};

use super::failures::{self, Failure, Section};
use super::next_step::{self, NextStep};
use super::page::{BOLD, DIM, FAILED, PASSED, PLAIN, Page, WARNING};
use super::terminal::{Diagnostic, write_functions};
use super::unwritten::DueFunctions;
use super::{
    Options, breakdown, completion, gates, hand_marks, overall, practice, replay_advice, stages,
    view,
};

/// The most rows of calls in each failure of an exercise but the first.
const MAX_CALL_ROWS: usize = 8;
/// The number of undocumented items that are listed.
const MAX_UNDOCUMENTED: usize = 3;
/// The similarity, from 0 to 1, from which a check is suggested for a mistyped name.
const MIN_SIMILARITY: f32 = 0.6;

/// The error that the scorecard does not contain the requested exercise or check.
#[derive(Debug, thiserror::Error)]
pub enum ExplainError {
    /// The exercise was not part of the grading.
    #[error("{}", tr!("exercise-not-in-card", name = .0))]
    Exercise(ExerciseId),
    /// No check has the given name.
    #[error("{}", tr!("usage-unknown-check", name = .name, advice = .advice))]
    Check {
        /// The requested name.
        name: String,
        /// The end of the message, which suggests a check with a similar name, or says how to list
        /// the checks.
        advice: String,
    },
}

/// Renders the details of `exercise` for a terminal or, if that is `None`, the details of all
/// submitted exercises and the overall result.
///
/// If `check` is given, only that check is shown, in full. `check` is a check ID, with or without
/// its prefix, such as `spec/`.
///
/// # Errors
///
/// Fails if the exercise or the check is not in `card`.
pub fn explain(
    card: &Scorecard,
    exercise: Option<&ExerciseId>,
    check: Option<&str>,
    options: &Options,
) -> Result<String, ExplainError> {
    let card = &*card.for_display(locale::current());
    let exercises = match exercise {
        Some(id) => match card.exercise(id) {
            Some(exercise) => vec![exercise],
            None => return Err(ExplainError::Exercise(id.clone())),
        },
        None => view::listed(card).collect(),
    };

    let mut page = Page::new(options);
    if let Some(name) = check {
        for (exercise, check) in find_checks(&exercises, name)? {
            let voided = exercise.voided.iter().filter(|it| it.check.id == check.id);
            for notice in overall::describe_voided(exercise, voided) {
                page.text(0, WARNING, &notice);
            }
            write_check(&mut page, card, exercise, check, options);
        }
        return Ok(page.finish());
    }

    crate::crates::write_lacking(&mut page, exercises.iter().copied());
    for &exercise in &exercises {
        write_exercise(&mut page, card, exercise, options);
        hand_marks::write(&mut page, card, exercise);
    }
    if practice::is_marked(card) {
        return Ok(page.finish());
    }

    if exercise.is_none() {
        write_overall_result(&mut page, card);
    } else {
        for rule in overall::describe_late_rules(exercises, card.scale) {
            page.text(0, WARNING, &rule);
        }
    }
    Ok(page.finish())
}

/// Writes the steps to the overall mark, the missing exercises, the notices, the gates and that mark.
fn write_overall_result(page: &mut Page, card: &Scorecard) {
    if let Some(table) = breakdown::closing_table(card) {
        breakdown::write(page, &table);
    }
    if let Some(missing) = overall::missing(card) {
        page.text(0, WARNING, &missing);
    }
    for notice in overall::closing_notices(card) {
        page.text(0, WARNING, &notice);
    }
    for gate in gates::texts(card) {
        page.text(0, WARNING, &gate);
    }
    page.text(0, BOLD, &overall::headline(card));
}

/// Returns the checks of `exercises` whose ID is `name`, with or without a prefix such as `spec/`.
/// Each check comes with its exercise. Fails if there is no such check.
pub fn find_checks<'c>(
    exercises: &[&'c ExerciseScore],
    name: &str,
) -> Result<Vec<(&'c ExerciseScore, &'c CheckScore)>, ExplainError> {
    let mut matches = Vec::new();
    let mut other_ids = Vec::new();
    for &exercise in exercises {
        let uncounted = exercise.voided.iter().map(|voided| &voided.check);
        for check in exercise.checks.iter().chain(uncounted) {
            let id = check.id.to_string();
            if check.id.name() == name || id == name {
                matches.push((exercise, check));
            } else {
                other_ids.push(id);
            }
        }
    }

    if matches.is_empty() {
        return Err(ExplainError::Check {
            name: name.to_owned(),
            advice: suggest_check(name, &other_ids),
        });
    }
    Ok(matches)
}

/// Returns advice for a mistyped check `name`. The advice suggests the most similar of `ids`, or
/// else the first ID that contains `name`.
fn suggest_check(name: &str, ids: &[String]) -> String {
    let candidates: Vec<&str> = ids.iter().map(String::as_str).collect();
    let closest = similar::get_close_matches(name, &candidates, 1, MIN_SIMILARITY);
    let containing = candidates.iter().find(|id| id.contains(name));

    match closest.first().or(containing) {
        Some(id) => tr!("usage-similar-check", check = id),
        None => tr!("usage-omit-check"),
    }
}

/// Writes an exercise's mark with its table, compiler errors, failures by requirement and findings to
/// the terminal report `page`. The first argument of `page.text` is the indentation.
fn write_exercise(page: &mut Page, card: &Scorecard, exercise: &ExerciseScore, options: &Options) {
    if practice::is_marked(card) {
        page.text(0, BOLD, &view::name(exercise));
        page.text(0, PLAIN, &practice::summary(exercise));
    } else {
        page.text(0, BOLD, &view::exercise_headline(card, exercise));
        if let Some(table) = breakdown::table(card, exercise) {
            breakdown::write(page, &table);
        }
    }
    if let Some(missing) = &exercise.missing_completion {
        page.text(2, WARNING, &tr!("completion-missing"));
        completion::write(page, missing);
    }

    write_errors(page, card, exercise);

    if let Some(stage) = next_step::describe_stage(exercise) {
        page.text(0, PLAIN, &stage);
    }

    // The stage and the list of functions stand for the failures that only further work can mend.
    let mut sections = failures::sections(exercise);
    let due = DueFunctions::find(exercise);
    if !due.functions.is_empty() || stages::find_current(exercise).is_some() {
        let shown = next_step::find_shown_check(exercise).map(|it| &it.id);
        for section in &mut sections {
            section.failures.retain(|failure| {
                let check = failure.first();
                let waits =
                    failures::must_wait(exercise, check) || check.verdict == Verdict::NotRun;
                !waits || shown == Some(&check.id)
            });
        }
        sections.retain(|section| !section.failures.is_empty());
    }

    if let Some(NextStep::Write(_)) = next_step::choose(exercise) {
        write_unfinished(page, exercise, &due);
        for line in view::stage_requirements(exercise) {
            page.text(2, PLAIN, &line);
        }
        write_sections(page, card, exercise, &sections, options);
    } else {
        write_sections(page, card, exercise, &sections, options);
        write_unfinished(page, exercise, &due);
    }

    write_passed_budgets(page, card, exercise);
    write_findings(page, exercise);

    // End with the command that shows one check in full, using the first failed check as the
    // example.
    if let Some(section) = sections.first() {
        let example = section.failures[0].first();
        let command = view::explain_command(exercise, options).value(&example.id);
        page.text(0, DIM, &tr!("one-check-in-full", command = command));
        replay_advice::write(page, card, exercise, options);
        page.blank();
    }
}

fn write_passed_budgets(page: &mut Page, card: &Scorecard, exercise: &ExerciseScore) {
    let budgets = view::passed_budgets(card, exercise);
    if budgets.is_empty() {
        return;
    }

    page.blank();
    page.text(0, BOLD, &tr!("budgets-heading"));
    for (check, measurement) in budgets {
        let line = view::budget_line(check, measurement);
        page.text(2, PLAIN, &format!("✓ {line}"));
    }
}

fn write_unfinished(page: &mut Page, exercise: &ExerciseScore, due: &DueFunctions<'_>) {
    if due.functions.is_empty() {
        return;
    }

    let heading = tr!(
        "labelled",
        label = exercise.id,
        text = tr!("unwritten-heading")
    );
    page.blank();
    page.text(0, BOLD, &heading);
    write_functions(page, exercise, due, usize::MAX);
}

/// Writes one failure for each broken requirement, with the whole requirement and its hint, and
/// counts the other failures.
fn write_sections(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    sections: &[Section<'_>],
    options: &Options,
) {
    let mut covered: Vec<&RequirementScore> =
        sections.iter().filter_map(|it| it.requirement).collect();
    let mut omitted = 0;

    for (index, section) in sections.iter().enumerate() {
        let first = &section.failures[0];
        let likely = failures::likely_requirements(exercise, first.first());
        let mut uncovered = likely.clone();
        uncovered.retain(|requirement| !covered.contains(requirement));

        // The summary sends its reader here for all steps of the very first failure.
        let is_in_summary = index == 0;
        let max_call_rows = if is_in_summary {
            usize::MAX
        } else {
            MAX_CALL_ROWS
        };

        // Failures that name no requirement may be unrelated, so none stands for the others.
        let adds_requirement = section.requirement.is_some() || !uncovered.is_empty();
        let shown = if likely.is_empty() {
            section.failures.len()
        } else if is_in_summary || adds_requirement {
            1
        } else {
            0
        };
        omitted += section.failures.len() - shown;
        if shown == 0 {
            continue;
        }

        for failure in &section.failures[..shown] {
            write_failure(page, card, exercise, failure, max_call_rows);
        }
        for requirement in &uncovered {
            page.text(2, PLAIN, &view::requirement(requirement));
        }

        let hints = match section.requirement {
            Some(requirement) => view::hint(card, exercise, requirement, options.has_course),
            None => view::likely_hints(exercise, first, &covered),
        };
        for line in hints {
            page.text(2, WARNING, &line);
        }
        covered.extend(uncovered);
    }

    if omitted > 0 {
        page.blank();
        page.text(
            0,
            DIM,
            &tr!("also", text = tr!("other-failures", count = omitted)),
        );
    }
}

/// Writes `failure` with its last calls, and with the requirement or invariant that it is about.
fn write_failure(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    failure: &Failure<'_>,
    max_call_rows: usize,
) {
    page.blank();
    write_title(page, failure);

    let check = failure.first();
    let rows = view::rows(card, exercise, check);
    Diagnostic::of_score(check, &rows).write(page, 4, max_call_rows);

    for line in view::subject(exercise, failure) {
        page.text(2, PLAIN, &line);
    }
}

/// Writes one check in full: its verdict, its whole counterexample, the commands that run it again,
/// and the requirements that it tests.
fn write_check(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    check: &CheckScore,
    options: &Options,
) {
    page.text(0, BOLD, &view::name(exercise));

    let failure = Failure::from_check(check);
    write_title(page, &failure);
    Diagnostic::of_score(check, &view::rows(card, exercise, check)).write_all(page, 4);
    if let Some(invariant) = view::invariant(exercise, &failure) {
        page.text(4, PLAIN, &invariant);
    }

    // If the exercise was not graded, the check did not run. The compiler errors and the findings
    // say why.
    if exercise.state != State::Graded {
        write_errors(page, card, exercise);
        write_findings(page, exercise);
        return;
    }

    // Suggest the command `replay` for a failed check, and the cargo command for a public test.
    if let Some((label, command)) = replay_advice::suggestion(card, exercise, check, options) {
        page.text(4, DIM, &label);
        page.code(6, PLAIN, &command.to_string());
    }
    if let Some(command) = &check.command {
        page.text(4, DIM, &tr!("run-public-test", command = command.as_str()));
    }

    for requirement in failures::possible_requirements(exercise, check) {
        page.blank();
        page.text(0, BOLD, &view::requirement(requirement));
        if check.verdict != Verdict::Passed {
            for line in view::hint(card, exercise, requirement, options.has_course) {
                page.text(2, WARNING, &line);
            }
        }
    }
    page.blank();
}

fn write_errors(page: &mut Page, card: &Scorecard, exercise: &ExerciseScore) {
    for error in &exercise.errors {
        page.blank();
        for line in view::compile_error(error) {
            page.code(2, PLAIN, &line);
        }
    }
    if let Some(note) = view::compiler_note(card, exercise) {
        page.text(2, DIM, &note);
    }
}

/// Lists the findings, which are remarks about the submission's files.
///
/// Only the first `MAX_UNDOCUMENTED` findings about missing documentation are listed. One line
/// counts the rest.
fn write_findings(page: &mut Page, exercise: &ExerciseScore) {
    let findings = view::findings(exercise);
    let undocumented_total = findings
        .iter()
        .filter(|finding| finding.kind == FindingKind::MissingDocs)
        .count();
    let mut undocumented_seen = 0;

    page.blank();
    for finding in findings {
        if finding.kind == FindingKind::MissingDocs {
            undocumented_seen += 1;
            if undocumented_seen > MAX_UNDOCUMENTED {
                let is_last = undocumented_seen == undocumented_total;
                if is_last {
                    let omitted = undocumented_total - MAX_UNDOCUMENTED;
                    let text = tr!("other-undocumented", count = omitted);
                    page.text(2, PLAIN, &format!("- {text}"));
                }
                continue;
            }
        }

        // A finding that costs no points is labelled as a note.
        let mut text = view::finding(finding);
        if !view::costs_points(exercise, finding) {
            text = tr!("finding-note", text = text);
        }
        page.text(2, PLAIN, &format!("- {text}"));
    }
    page.blank();
}

/// Writes the verdict of `failure`, and the points that its checks are worth. A failure is a group
/// of checks with the same cause, or a single check that may even have passed.
fn write_title(page: &mut Page, failure: &Failure<'_>) {
    let check = failure.first();
    let (symbol, style) = match check.verdict {
        Verdict::Passed => ('✓', PASSED),
        Verdict::Inconclusive => ('?', WARNING),
        _ => ('✗', FAILED),
    };

    // A student's scorecard omits the points of hidden checks, and then no sum is shown.
    let worth: Option<Points> = failure
        .checks
        .iter()
        .map(|check| Some(check.points?.possible))
        .sum();
    let mut title = format!("{symbol} {}", failure.title());
    if let Some(points) = worth {
        title += &format!(" ({})", view::points(points));
    }
    page.text(0, style.bold(), &title);
}
