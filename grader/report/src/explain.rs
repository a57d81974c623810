//! The detailed terminal report of the command `explain`.

use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::{self, tr};
use moulinette_model::points::Points;
use moulinette_model::run_results::CounterexampleStep;
use moulinette_model::verdict::{FindingKind, Verdict};
use moulinette_score::scorecard::{CheckScore, ExerciseScore, RequirementScore, Scorecard, State};

use super::failures::{self, Failure, Section};
use super::page::{BOLD, DIM, FAILED, PASSED, PLAIN, Page, WARNING};
use super::{
    Options, completion, excerpts, gates, hand_marks, lints, overall, reason, replay, view,
};

/// The most lines that are shown of each counterexample when a whole exercise is explained.
const MAX_STEP_LINES: usize = 20;
/// The number of lines that are kept from the start of a shortened counterexample.
const SETUP_LINES: usize = 5;
/// The number of undocumented items that are listed.
const MAX_UNDOCUMENTED: usize = 3;
/// The similarity, from 0 to 1, from which a check is suggested for a mistyped name.
const MIN_SIMILARITY: f32 = 0.6;

/// The error that the scorecard does not contain the requested exercise or check.
#[derive(Debug, thiserror::Error)]
pub enum ExplainError {
    /// The exercise was not part of the grading.
    #[error(
        "the scorecard does not include {0}; grade it first, or give another scorecard with `--scorecard`"
    )]
    Exercise(ExerciseId),
    /// No check has the given name.
    #[error("the scorecard has no check `{name}`; {advice}")]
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
    let card = &*card.in_language(locale::current());
    let exercises = match exercise {
        Some(id) => match card.exercise(id) {
            Some(exercise) => vec![exercise],
            None => return Err(ExplainError::Exercise(id.clone())),
        },
        None => view::submitted(card).collect(),
    };

    let mut page = Page::new(options);
    if let Some(name) = check {
        for (exercise, check) in find_checks(&exercises, name)? {
            if let Some(voided) = exercise.voided.iter().find(|it| it.check.id == check.id) {
                page.text(0, WARNING, &overall::voided_notice(exercise, voided));
            }
            write_check(&mut page, card, exercise, check, options);
        }
        return Ok(page.finish());
    }

    crate::crates::write_lacking(&mut page, exercises.iter().copied());
    for exercise in exercises {
        write_exercise(&mut page, card, exercise, options);
        hand_marks::write(&mut page, exercise);
    }
    if exercise.is_none() {
        write_overall_result(&mut page, card);
    }
    Ok(page.finish())
}

/// Writes the missing exercises, the notices, the gates and the overall mark.
fn write_overall_result(page: &mut Page, card: &Scorecard) {
    if let Some(missing) = overall::missing(card) {
        page.text(0, WARNING, &missing);
    }
    for exercise in card
        .exercises
        .iter()
        .filter(|it| it.state == State::Missing)
    {
        hand_marks::write(page, exercise);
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
        Some(id) => format!("did you mean `{id}`?"),
        None => "leave out the name to list the failed checks".to_owned(),
    }
}

/// Writes an exercise's mark, compiler errors, failures by requirement, lost points and findings to
/// the terminal report `page`. The first argument of `page.text` is the indentation.
fn write_exercise(page: &mut Page, card: &Scorecard, exercise: &ExerciseScore, options: &Options) {
    page.text(0, BOLD, &view::exercise_headline(card, exercise));
    if let Some(missing) = &exercise.missing_completion {
        page.text(2, WARNING, &tr!("completion-missing"));
        completion::write(page, missing);
    }

    write_errors(page, exercise);

    // A section must not repeat the hint of a requirement that has its own section.
    let sections = failures::sections(exercise);
    let with_own_section: Vec<&RequirementScore> =
        sections.iter().filter_map(|it| it.requirement).collect();
    for section in &sections {
        write_section(page, card, exercise, section, &with_own_section, options);
    }

    page.blank();
    for line in view::lost_points(exercise) {
        page.text(2, PLAIN, &format!("- {line}"));
    }
    write_findings(page, exercise);

    // End with the command that shows one check in full, using the first failed check as the
    // example.
    if let Some(section) = sections.first() {
        let example = section.failures[0].first();
        let command = view::explain_command(exercise, options).value(&example.id);
        page.text(0, DIM, &tr!("one-check-in-full", command = command));
        page.blank();
    }
}

/// Writes a *section*, which is a group of failures about the same requirement or invariant: its
/// heading, its failures with their counterexamples, and its hints. `with_own_section` lists the
/// requirements that have a section of their own, so that no other section repeats their hints.
///
/// A failure is a group of checks with the same cause. Its first check is shown in detail, and the
/// other checks are only named.
fn write_section(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    section: &Section<'_>,
    with_own_section: &[&RequirementScore],
    options: &Options,
) {
    page.blank();
    let heading = view::section_heading(exercise, section);
    for line in &heading {
        page.text(0, BOLD, line);
    }

    for failure in &section.failures {
        // State the invariant that the failure breaks, unless the heading already does.
        let invariant = view::invariant(exercise, failure).filter(|it| !heading.contains(it));
        write_failure(page, card, exercise, failure, invariant);
        write_steps(page, failure.first());

        let others = &failure.checks[1..];
        if !others.is_empty() {
            let names = view::first_checks(others.iter().map(|check| &check.id));
            page.text(4, DIM, &tr!("same-cause", names = names));
        }
    }

    // If the section is not about one known requirement, show the hints of the requirements that
    // are likely to be broken.
    let hints = match section.requirement {
        Some(requirement) => view::hint(card, exercise, requirement, options.has_course),
        None => view::likely_hints(exercise, &section.failures[0], with_own_section),
    };
    for line in hints {
        page.text(2, WARNING, &line);
    }
}

/// Writes the steps of the counterexample of `check`, if it has one.
///
/// If the steps take too many lines, the comparisons with expected values are left out. If the
/// steps are still too long, a note replaces the lines in the middle.
fn write_steps(page: &mut Page, check: &CheckScore) {
    let Some(example) = &check.counterexample else {
        return;
    };
    // The note about omitted lines takes a line itself.
    let max_lines = MAX_STEP_LINES + 1;

    let mut lines: Vec<String> = view::steps(example).collect();
    if lines.len() > max_lines {
        // Keep the calls and drop the comparisons. The failure message already shows the values of
        // the failing call.
        lines.clear();
        for step in &example.steps {
            let without_diff = CounterexampleStep {
                expected: None,
                ..step.clone()
            };
            lines.extend(view::step(&without_diff));
        }
    }

    if lines.len() > max_lines {
        let kept_at_start = SETUP_LINES;
        let kept_at_end = MAX_STEP_LINES - kept_at_start;
        let omitted = kept_at_start..lines.len() - kept_at_end;
        let note = format!("// {}", tr!("lines-omitted", count = omitted.len()));
        lines.splice(omitted, [note]);
    }

    for line in &lines {
        page.text(6, PLAIN, line);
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
    let invariant = view::invariant(exercise, &failure);
    write_failure(page, card, exercise, &failure, invariant);
    let sentence = view::sentence(check);
    if view::is_translated(exercise, check) && !sentence.is_empty() {
        page.text(4, DIM, &tr!("original-rule", text = sentence));
    }
    if let Some(example) = &check.counterexample {
        for line in view::steps(example) {
            page.code(6, PLAIN, &line);
        }
    }

    // If the exercise was not graded, the check did not run. The compiler errors and the findings
    // say why.
    if exercise.state != State::Graded {
        write_errors(page, exercise);
        write_findings(page, exercise);
        return;
    }

    // Suggest the command `replay` for a failed check, and the cargo command for a public test.
    if let Some((label, command)) = replay::suggestion(card, exercise, check, options) {
        page.text(4, DIM, &label);
        page.code(6, PLAIN, &command);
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

fn write_errors(page: &mut Page, exercise: &ExerciseScore) {
    for error in &exercise.errors {
        page.blank();
        for line in view::compile_error(error) {
            page.code(2, PLAIN, &line);
        }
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

/// Writes the verdict of `failure`, the points that its checks are worth, the failure message and
/// any measurement. A failure is a group of checks with the same cause, or a single check that may
/// even have passed. `invariant` is a line that states the broken invariant, if there is one.
fn write_failure(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    failure: &Failure<'_>,
    invariant: Option<String>,
) {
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
    page.text(2, style, &title);

    reason::write(page, 4, style, &view::rows(card, exercise, check));
    if let Some(invariant) = invariant {
        page.text(4, PLAIN, &invariant);
    }
    lints::write(page, 4, &check.findings, usize::MAX);
    excerpts::write(page, 4, &failure.excerpts());
}
