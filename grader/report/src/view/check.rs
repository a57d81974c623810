//! Wording about one check: its failure, requirements, measurement and counterexample.

use moulinette_model::advise;
use moulinette_model::locale::tr;
use moulinette_model::run_results::{Counterexample, CounterexampleStep, Measurement};
use moulinette_score::scorecard::{CheckScore, ExerciseScore, RequirementScore, Scorecard};

use super::{MAX_INLINE_CHARS, add_warning, concept, on_one_line};
use crate::failures::{Failure, Section, likely_requirements, possible_requirements, shares_panic};
use crate::reason::{self, Facts, Row};
use crate::{escape, lints, next_step, stages};

/// The most requirements whose hints are shown for one failure. A failure that may be about more
/// requirements gets no hint, because most of the hints would mislead.
const MAX_HINTS: usize = 2;

/// Describes a failure in plain text: verdict, reason, requirements and counterexample.
pub fn failure(card: &Scorecard, exercise: &ExerciseScore, failure: &Failure<'_>) -> Vec<String> {
    let check = failure.first();
    let mut lines = vec![failure.title()];
    lines.extend(reason::lines(&rows(card, exercise, check)));
    lines.extend(lints::lines(&check.findings));

    for excerpt in failure.excerpts() {
        lines.push(excerpt.heading);
        lines.extend(excerpt.lines);
    }

    lines.extend(subject(exercise, failure));
    lines.extend(check.counterexample.iter().flat_map(steps));
    lines
}

/// Returns lines that state the requirement and the invariant that a failure is about. If the
/// failure may be about several requirements, a last line lists their IDs in place of their text.
pub fn subject(exercise: &ExerciseScore, failure: &Failure<'_>) -> Vec<String> {
    let mut lines = Vec::from_iter(failure.requirement(exercise).map(requirement));
    lines.extend(invariant(exercise, failure));

    let tested = possible_requirements(exercise, failure.first());
    if tested.len() > 1 {
        let mut text = tr!("several-requirements", ids = list_ids(&tested));
        let likely = likely_requirements(exercise, failure.first());
        if likely != tested {
            let remark = tr!("likely-requirements", ids = list_ids(&likely));
            text = tr!("joined", first = text, second = remark);
        }
        lines.push(text);
    }
    lines
}

/// Returns the lines of the heading for a section, a group of failures about the same requirements.
/// A section about one requirement is headed by that requirement alone, because its failures may
/// break different invariants.
pub fn section_heading(exercise: &ExerciseScore, section: &Section<'_>) -> Vec<String> {
    let first = &section.failures[0];
    match possible_requirements(exercise, first.first()).as_slice() {
        [] => Vec::new(),
        [only] => vec![requirement(only)],
        _ => subject(exercise, first),
    }
}

fn list_ids(requirements: &[&RequirementScore]) -> String {
    let ids: Vec<&str> = requirements.iter().map(|it| it.id.as_str()).collect();
    ids.join(", ")
}

/// States the invariant that a failure breaks, if there is one.
pub fn invariant(exercise: &ExerciseScore, failure: &Failure<'_>) -> Option<String> {
    let invariant = failure.invariant(exercise)?;
    let text = on_one_line(&invariant.text);
    Some(tr!("invariant", id = invariant.id, text = text))
}

/// Returns the hints of the requirements that a failure is likely to be about. Returns none if more
/// than [`MAX_HINTS`] requirements are likely. `shown` lists the requirements whose hints the
/// report already has; these hints are left out.
pub fn likely_hints(
    exercise: &ExerciseScore,
    failure: &Failure<'_>,
    shown: &[&RequirementScore],
) -> Vec<String> {
    let likely = likely_requirements(exercise, failure.first());
    if likely.len() > MAX_HINTS {
        return Vec::new();
    }

    let mut hints = Vec::new();
    for requirement in likely {
        if !requirement.hint.is_empty() && !shown.contains(&requirement) {
            let RequirementScore { id, hint, .. } = requirement;
            hints.push(tr!("hint-for", requirement = id, text = hint));
        }
    }
    hints
}

/// Formats the requirements of the open tests in the stage of the next step.
pub(crate) fn stage_requirements(exercise: &ExerciseScore) -> Vec<String> {
    let tests = stages::list_open_tests(exercise, next_step::find_stage(exercise));
    let is_tested = |it: &&RequirementScore| {
        tests
            .iter()
            .any(|test| test.requirements.first() == Some(&it.id))
    };
    exercise
        .requirements
        .iter()
        .filter(is_tested)
        .map(requirement)
        .collect()
}

/// Formats a requirement with its ID.
pub fn requirement(requirement: &RequirementScore) -> String {
    let text = on_one_line(&requirement.text);
    tr!("requirement", id = requirement.id, text = text)
}

/// Returns the lines of the hint for `requirement`: the course's hint, or else the advice to read
/// the statement again, followed by the concepts to review. `has_course` says whether the reader
/// can run the command that shows the statement.
pub fn hint(
    card: &Scorecard,
    exercise: &ExerciseScore,
    requirement: &RequirementScore,
    has_course: bool,
) -> Vec<String> {
    let text = match requirement.hint.as_str() {
        "" if !has_course => tr!("hint-reread-statement", requirement = requirement.id),
        "" => tr!(
            "hint-reread",
            requirement = requirement.id,
            command = advise!("show {}", exercise.id)
        ),
        text => text.to_owned(),
    };
    let mut lines = vec![tr!("hint", text = text)];
    let concepts: Vec<String> = requirement
        .concepts
        .iter()
        .map(|code| concept(card, code))
        .collect();
    if !concepts.is_empty() {
        lines.push(tr!("hint-concepts", concepts = concepts.join(", ")));
    }
    lines
}

/// Returns the rows that tell the outcome of `check`, for a report that also states its [`subject`].
pub(crate) fn rows(card: &Scorecard, exercise: &ExerciseScore, check: &CheckScore) -> Vec<Row> {
    let rule = sentence(exercise, check).unwrap_or_default();
    let mut rows = Facts::of_score(check, rule, measurement(card, exercise, check)).rows();
    add_warning(&mut rows, exercise, check);
    rows
}

/// Returns the rule that `check` tests: the sentence of its author, or else its only requirement.
pub(crate) fn rule(exercise: &ExerciseScore, check: &CheckScore) -> String {
    match (
        sentence(exercise, check),
        possible_requirements(exercise, check).as_slice(),
    ) {
        (Some(""), [only]) => on_one_line(&only.text),
        (sentence, _) => sentence.unwrap_or_default().to_owned(),
    }
}

/// Returns the author's sentence on `check`, which may be empty, or `None` if no rule applies.
fn sentence<'c>(exercise: &ExerciseScore, check: &'c CheckScore) -> Option<&'c str> {
    let text = reason::sentence(check.reason.as_deref(), &check.summary);
    (!shares_panic(exercise, check)).then_some(text)
}

/// Returns the figures of `check`, if it is a budget that was measured.
pub(crate) fn measurement<'c>(
    card: &'c Scorecard,
    exercise: &ExerciseScore,
    check: &CheckScore,
) -> Option<&'c Measurement> {
    let timing = card.timing.exercises.get(&exercise.id)?;
    timing.checks.get(&check.id)?.measurement.as_ref()
}

/// Returns each budget of `exercise` that has passed, with its figures.
pub(crate) fn passed_budgets<'c>(
    card: &'c Scorecard,
    exercise: &'c ExerciseScore,
) -> Vec<(&'c CheckScore, &'c Measurement)> {
    let passed = exercise.checks.iter().filter(|it| it.verdict.is_pass());
    passed
        .filter_map(|check| Some((check, measurement(card, exercise, check)?)))
        .collect()
}

/// Returns the line that compares the `measurement` of a budget with its limit and the reference.
pub(crate) fn budget_line(check: &CheckScore, measurement: &Measurement) -> String {
    let figures = reason::budget::figures(measurement);
    escape::line(&tr!("labelled", label = check.id, text = figures))
}

/// Returns the escaped lines of a counterexample.
pub fn steps(example: &Counterexample) -> impl Iterator<Item = String> {
    example.steps.iter().flat_map(step)
}

/// Returns the escaped lines of one step of a counterexample: the call, then the expected and
/// actual values as Rust comments.
pub fn step(step: &CounterexampleStep) -> Vec<String> {
    let call = escape::line(&step.call);
    let actual = escape::line(&step.actual);
    let expected = match &step.expected {
        Some(expected) => escape::line(expected),
        None if actual.is_empty() => return vec![call],
        None => return vec![format!("{call} => {actual}")],
    };

    let mut lines = vec![call];
    if !needs_diff(step) {
        lines.push(value_comment(&tr!("label-expected"), &expected));
        lines.push(value_comment(&tr!("label-actual"), &actual));
    } else {
        lines.push(format!("// {}", tr!("diff-legend")));
        lines.extend(diff(&expected, &actual));
    }

    lines
}

/// Returns whether `step` has an expected and an actual value that are too long to compare by eye.
pub fn needs_diff(step: &CounterexampleStep) -> bool {
    let is_long = |value: &str| value.chars().count() > MAX_INLINE_CHARS;

    // A call that must only return has no value to compare.
    let expected = step.expected.as_deref().filter(|value| !value.is_empty());
    expected.is_some_and(|expected| is_long(expected) || is_long(&step.actual))
}

/// Formats a comment such as `// expected: 3`, with a placeholder for a call that returns no value.
fn value_comment(label: &str, value: &str) -> String {
    if value.is_empty() {
        format!("// {label:9} {}", tr!("returns-normally"))
    } else {
        format!("// {label:9} {value}")
    }
}

/// Returns a unified diff of two values, with one comma-separated element per line.
fn diff(expected: &str, actual: &str) -> Vec<String> {
    let expected_lines = expected.replace(", ", ",\n") + "\n";
    let actual_lines = actual.replace(", ", ",\n") + "\n";

    let diff = similar::TextDiff::from_lines(expected_lines.as_str(), actual_lines.as_str());
    let text = diff.unified_diff().context_radius(2).to_string();
    text.lines().map(|line| format!("// {line}")).collect()
}
