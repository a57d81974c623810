//! The detailed terminal report of `moulinette explain`.

use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::{self, tr};
use moulinette_model::points::Points;
use moulinette_model::run_results::CounterexampleStep;
use moulinette_model::scorecard::{CheckScore, ExerciseScore, Scorecard, State};
use moulinette_model::verdict::{Finding, FindingKind, Verdict};

use super::failures::{self, Failure, Section};
use super::page::{BOLD, DIM, FAILED, PASSED, PLAIN, Page, WARNING};
use super::{Options, overall, replay, view};

/// Lines shown of each counterexample when a whole exercise is explained.
const MAX_STEP_LINES: usize = 20;
/// Those of them that are taken from its start.
const SETUP_LINES: usize = 5;
/// The number of hints that a section shows besides its own.
const MAX_OTHER_HINTS: usize = 2;
/// The number of undocumented items that are listed.
const MAX_UNDOCUMENTED: usize = 3;

/// The scorecard does not contain the requested item.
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
        /// A similar name, or how to list the checks.
        advice: String,
    },
}

/// Renders the details of one exercise, or of all submitted ones, optionally for one check only.
///
/// `check` is a check ID, with or without its `spec/`, `hidden/` or `budget/` prefix.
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
        Some(id) => vec![
            card.exercise(id)
                .ok_or_else(|| ExplainError::Exercise(id.clone()))?,
        ],
        None => view::submitted(card).collect(),
    };
    let mut page = Page::new(options);
    if let Some(name) = check {
        for (exercise, check) in find_checks(&exercises, name)? {
            write_check(&mut page, card, exercise, check, options);
        }
        return Ok(page.finish());
    }
    for exercise in exercises {
        write_exercise(&mut page, card, exercise, options);
    }
    if exercise.is_none() {
        for line in overall::missing(card)
            .into_iter()
            .chain(overall::notices(card))
            .chain(super::gates::texts(card))
        {
            page.text(0, WARNING, &line);
        }
        page.text(0, BOLD, &overall::headline(card));
    }
    Ok(page.finish())
}

/// Returns the checks called `name`, with or without their prefix. Fails if there are none.
pub fn find_checks<'c>(
    exercises: &[&'c ExerciseScore],
    name: &str,
) -> Result<Vec<(&'c ExerciseScore, &'c CheckScore)>, ExplainError> {
    let all = exercises
        .iter()
        .flat_map(|&exercise| exercise.checks.iter().map(move |check| (exercise, check)));
    let found: Vec<_> = all
        .clone()
        .filter(|(_, check)| check.id.name() == name || check.id.to_string() == name)
        .collect();
    if !found.is_empty() {
        return Ok(found);
    }
    let ids: Vec<String> = all.map(|(_, check)| check.id.to_string()).collect();
    let ids: Vec<&str> = ids.iter().map(String::as_str).collect();
    let close = similar::get_close_matches(name, &ids, 1, 0.6);
    let advice = match close
        .first()
        .or_else(|| ids.iter().find(|id| id.contains(name)))
    {
        Some(id) => format!("did you mean `{id}`?"),
        None => "`moulinette explain` lists the failed checks".to_owned(),
    };
    Err(ExplainError::Check {
        name: name.to_owned(),
        advice,
    })
}

fn write_exercise(page: &mut Page, card: &Scorecard, exercise: &ExerciseScore, options: &Options) {
    page.text(0, BOLD, &view::exercise_headline(card, exercise));
    let cap = view::cap(exercise);
    page.text(2, PLAIN, cap.as_deref().unwrap_or_default());
    write_errors(page, exercise);
    let mut sections = failures::sections(exercise);
    // The failures that cap the mark cost the most, so they come first.
    for section in &mut sections {
        section
            .failures
            .sort_by_key(|failure| !failure.is_critical());
    }
    sections.sort_by_key(|section| !section.failures[0].is_critical());
    for section in &sections {
        page.blank();
        if let Some(requirement) = section.requirement {
            page.text(0, BOLD, &view::requirement(requirement));
        }
        for failure in &section.failures {
            write_failure(page, card, exercise, failure);
            write_steps(page, failure.first());
            if failure.checks.len() > 1 {
                let names = view::first_checks(failure.checks[1..].iter().map(|check| &check.id));
                page.text(4, DIM, &tr!("same-cause", names = names));
            }
        }
        if let Some(requirement) = section.requirement {
            for line in view::hint(card, exercise, requirement) {
                page.text(2, WARNING, &line);
            }
        }
        write_other_hints(page, exercise, section, &sections);
    }
    page.blank();
    for line in view::lost_points(exercise) {
        if Some(&line) != cap.as_ref() {
            page.text(2, PLAIN, &format!("- {line}"));
        }
    }
    write_findings(page, exercise);
    if !sections.is_empty() {
        page.text(
            0,
            DIM,
            &tr!(
                "one-check-in-full",
                command = view::explain_command(exercise, options)
            ),
        );
        page.blank();
    }
}

/// Writes the hints of the further requirements that a section's checks test, unless they have a
/// section of their own.
fn write_other_hints(
    page: &mut Page,
    exercise: &ExerciseScore,
    section: &Section<'_>,
    all: &[Section<'_>],
) {
    let is_tested = |id| {
        section
            .failures
            .iter()
            .any(|it| it.first().requirements.contains(id))
    };
    let others = exercise.requirements.iter().filter(|requirement| {
        is_tested(&requirement.id)
            && !requirement.hint.is_empty()
            && all.iter().all(|it| it.requirement != Some(requirement))
    });
    for requirement in others.take(MAX_OTHER_HINTS) {
        let text = tr!(
            "hint-for",
            requirement = requirement.id,
            text = requirement.hint
        );
        page.text(2, WARNING, &text);
    }
}

/// Writes a counterexample. A long one keeps its set-up and its end.
fn write_steps(page: &mut Page, check: &CheckScore) {
    let mut steps: Vec<String> = check.counterexample.iter().flat_map(view::steps).collect();
    if steps.len() > MAX_STEP_LINES + 1 {
        // The message has the values of the failing call, so the calls matter more than the diffs.
        let lines = check
            .counterexample
            .iter()
            .flat_map(|example| example.steps.iter().cloned());
        let plain = lines.map(|line| CounterexampleStep {
            expected: None,
            ..line
        });
        steps = plain.flat_map(|line| view::step(&line)).collect();
    }
    if steps.len() > MAX_STEP_LINES + 1 {
        let omitted = SETUP_LINES..steps.len() - (MAX_STEP_LINES - SETUP_LINES);
        let note = format!("// {}", tr!("lines-omitted", count = omitted.len()));
        steps.splice(omitted, [note]);
    }
    steps.iter().for_each(|line| page.text(6, PLAIN, line));
}

fn write_check(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    check: &CheckScore,
    options: &Options,
) {
    page.text(0, BOLD, &view::name(exercise));
    write_failure(
        page,
        card,
        exercise,
        &Failure {
            checks: vec![check],
        },
    );
    check
        .counterexample
        .iter()
        .flat_map(view::steps)
        .for_each(|line| page.code(6, PLAIN, &line));
    if exercise.state != State::Graded {
        write_errors(page, exercise);
        return write_findings(page, exercise);
    }
    if let Some((label, command)) =
        replay::suggestion(exercise, check, options.card_file.as_deref())
    {
        page.text(4, DIM, &label);
        page.code(6, PLAIN, &command);
    }
    if let Some(command) = &check.command {
        page.text(4, DIM, &tr!("run-public-test", command = command.as_str()));
    }
    for requirement in view::requirements_of(exercise, check) {
        page.blank();
        page.text(0, BOLD, &view::requirement(requirement));
        if check.verdict != Verdict::Passed {
            for line in view::hint(card, exercise, requirement) {
                page.text(2, WARNING, &line);
            }
        }
    }
    page.blank();
}

fn write_errors(page: &mut Page, exercise: &ExerciseScore) {
    for error in &exercise.errors {
        page.blank();
        view::compile_error(error)
            .iter()
            .for_each(|line| page.code(2, PLAIN, line));
    }
}

fn write_findings(page: &mut Page, exercise: &ExerciseScore) {
    page.blank();
    let is_undocumented = |finding: &Finding| finding.kind == FindingKind::MissingDocs;
    let total = exercise
        .findings
        .iter()
        .filter(|finding| is_undocumented(finding))
        .count();
    let mut undocumented = 0;
    for finding in view::findings(exercise) {
        undocumented += usize::from(is_undocumented(finding));
        if is_undocumented(finding) && undocumented > MAX_UNDOCUMENTED {
            if undocumented == total {
                let text = tr!("other-undocumented", count = total - MAX_UNDOCUMENTED);
                page.text(2, PLAIN, &format!("- {text}"));
            }
            continue;
        }
        let mut text = view::finding(finding);
        if !view::costs_points(exercise, finding) {
            text = tr!("finding-note", text = text);
        }
        page.text(2, PLAIN, &format!("- {text}"));
    }
    page.blank();
}

fn write_failure(
    page: &mut Page,
    card: &Scorecard,
    exercise: &ExerciseScore,
    failure: &Failure<'_>,
) {
    let check = failure.first();
    let (symbol, style) = match check.verdict {
        Verdict::Passed => ('✓', PASSED),
        Verdict::Inconclusive => ('?', WARNING),
        _ => ('✗', FAILED),
    };
    // A student's scorecard omits the points of hidden checks, and then no sum is shown.
    let points: Option<Points> = failure
        .checks
        .iter()
        .map(|check| Some(check.points?.possible))
        .sum();
    let points = points
        .map(|points| format!(" ({})", view::points(points)))
        .unwrap_or_default();
    page.text(2, style, &format!("{symbol} {}{points}", failure.title()));
    if !failure.is_labelled() {
        page.text(4, PLAIN, &check.summary);
    }
    failure
        .reason_lines()
        .iter()
        .for_each(|line| page.text(4, style, line));
    page.text(
        4,
        PLAIN,
        &view::measurement(card, exercise, check).unwrap_or_default(),
    );
}
