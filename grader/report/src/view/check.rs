//! Wording about one check: its failure, requirements, measurement and counterexample.

use moulinette_model::advise;
use moulinette_model::ids::CheckKind;
use moulinette_model::locale::{decimal, tr};
use moulinette_model::run_results::{Counterexample, CounterexampleStep};
use moulinette_model::scorecard::{CheckScore, ExerciseScore, RequirementScore, Scorecard};

use super::{MAX_INLINE_CHARS, concept, on_one_line};
use crate::failures::Failure;
use crate::{escape, lints};

/// Describes a failure in plain text: verdict, reason, requirements and counterexample.
pub fn failure(card: &Scorecard, exercise: &ExerciseScore, failure: &Failure<'_>) -> Vec<String> {
    let check = failure.first();
    let mut lines = vec![failure.title()];
    lines.extend(failure.reason_lines());
    lines.extend(lints::lines(&check.findings));

    for excerpt in failure.excerpts() {
        lines.push(excerpt.heading);
        lines.extend(excerpt.lines);
    }

    lines.extend(measurement(card, exercise, check));
    lines.extend(requirements_of(exercise, check).map(requirement));
    lines.extend(check.counterexample.iter().flat_map(steps));
    lines
}

/// Returns the requirements that `check` tests.
pub fn requirements_of<'c>(
    exercise: &'c ExerciseScore,
    check: &CheckScore,
) -> impl Iterator<Item = &'c RequirementScore> {
    exercise
        .requirements
        .iter()
        .filter(|requirement| check.requirements.contains(&requirement.id))
}

/// Formats a requirement with its ID.
pub fn requirement(requirement: &RequirementScore) -> String {
    let text = on_one_line(&requirement.text);
    tr!("labelled", label = requirement.id, text = text)
}

/// Returns the lines that point to the reading and the concepts to review, never to a solution.
pub fn hint(
    card: &Scorecard,
    exercise: &ExerciseScore,
    requirement: &RequirementScore,
) -> Vec<String> {
    let text = match requirement.hint.as_str() {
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

/// Describes the measured value and the limit of a performance budget.
///
/// Returns `None` if `check` is not a budget, or was not measured.
pub fn measurement(
    card: &Scorecard,
    exercise: &ExerciseScore,
    check: &CheckScore,
) -> Option<String> {
    if check.id.kind() != CheckKind::Budget {
        return None;
    }
    let timing = card.timing.exercises.get(&exercise.id)?;
    let measured = timing.checks.get(&check.id)?.measurement.as_ref()?;

    let unit = match measured.unit.as_str() {
        "ratio" => tr!("unit-ratio"),
        "exponent" => tr!("unit-exponent"),
        other => other.to_owned(),
    };
    // `low` and `high` bound the uncertainty of the value. They are shown only if they differ.
    let is_exact = measured.low == measured.high;
    let message = if is_exact {
        "measured"
    } else {
        "measured-between"
    };
    Some(tr!(
        message,
        value = decimal(measured.value),
        unit = unit,
        low = decimal(measured.low),
        high = decimal(measured.high),
        limit = measured.limit
    ))
}

/// Returns the escaped lines of a counterexample.
pub fn steps(example: &Counterexample) -> impl Iterator<Item = String> {
    example.steps.iter().flat_map(step)
}

/// Returns the escaped lines of one step: the call, then the expected and actual values.
pub fn step(step: &CounterexampleStep) -> Vec<String> {
    let call = escape::line(&step.call);
    let actual = escape::line(&step.actual);
    let expected = match &step.expected {
        Some(expected) => escape::line(expected),
        None if actual.is_empty() => return vec![call],
        None => return vec![format!("{call}  // {actual}")],
    };

    let mut lines = vec![call];
    let longest = expected.chars().count().max(actual.chars().count());
    if longest <= MAX_INLINE_CHARS {
        lines.push(value_comment(&tr!("label-expected"), &expected));
        lines.push(value_comment(&tr!("label-actual"), &actual));
    } else {
        lines.push(format!("// {}", tr!("diff-legend")));
        lines.extend(diff(&expected, &actual));
    }

    lines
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
