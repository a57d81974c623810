//! Wording shared by all formats. Callers escape the text unless it is documented as escaped.

use std::collections::BTreeSet;

use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::locale::{decimal, tr, translate_stored};
use moulinette_model::points::Points;
use moulinette_model::run_results::{
    CompileError, Counterexample, CounterexampleStep, Measurement,
};
use moulinette_model::scorecard::{
    CheckScore, ConceptScore, ExerciseScore, Lateness, PenaltyScore, RequirementScore, Score,
    Scorecard, State,
};
use moulinette_model::verdict::{Finding, FindingKind, Verdict};

use super::failures::Failure;
use super::{Options, escape};

/// Maximum number of checks that are named in a sentence.
const MAX_NAMED: usize = 3;
/// Longer values are shown as a diff, and longer names are truncated.
pub const MAX_INLINE_CHARS: usize = 60;

/// Returns the exercises that were submitted, whether graded or not.
pub fn submitted(card: &Scorecard) -> impl Iterator<Item = &ExerciseScore> {
    card.exercises
        .iter()
        .filter(|exercise| exercise.state != State::Missing)
}

/// Formats a mark, as a range if it has a higher upper bound.
pub fn range((mark, at_most): (Points, Option<Points>)) -> String {
    let first = decimal(mark.number());
    match at_most.filter(|at_most| *at_most > mark) {
        Some(at_most) => tr!("range", first = first, last = decimal(at_most.number())),
        None => first,
    }
}

/// Returns the reason why an exercise was not graded, with the remedy.
pub fn ungraded_reason(exercise: &ExerciseScore) -> String {
    exercise
        .reason
        .as_ref()
        .map(translate_stored)
        .unwrap_or_default()
}

/// Returns the escaped ID and title of an exercise. An adopted exercise may have its ID as a title.
pub fn name(exercise: &ExerciseScore) -> String {
    if exercise.title == exercise.id.as_str() {
        return exercise.id.to_string();
    }
    format!("{} {}", exercise.id, escape::line(&exercise.title))
}

/// Returns the "Checks passed" cell of an exercise.
pub fn state(exercise: &ExerciseScore) -> String {
    match exercise.state {
        State::Missing => tr!("state-missing"),
        State::Unfinished => tr!("state-unfinished"),
        State::Refused => tr!("state-refused"),
        State::BuildFailed => tr!("state-build-failed"),
        State::Graded => tr!(
            "part-of",
            part = exercise.passed(),
            total = exercise.checks.len()
        ),
    }
}

/// Describes the outcome of an exercise in one phrase.
pub fn summary(exercise: &ExerciseScore) -> String {
    match exercise.state {
        State::Graded => tr!(
            "summary-graded",
            count = exercise.passed(),
            total = exercise.checks.len()
        ),
        State::Unfinished => tr!(
            "labelled",
            label = state(exercise),
            text = ungraded_reason(exercise)
        ),
        State::Refused => tr!("summary-refused"),
        State::Missing | State::BuildFailed => state(exercise),
    }
}

/// States the name, mark and outcome of an exercise.
pub fn exercise_headline(card: &Scorecard, exercise: &ExerciseScore) -> String {
    let text = match exercise.state {
        State::Unfinished => summary(exercise),
        _ => format!(
            "{} / {}, {}",
            mark(card, exercise),
            tr!("number", value = card.scale),
            summary(exercise)
        ),
    };
    tr!("labelled", label = name(exercise), text = text)
}

/// Returns whether there is more to report about an exercise than its [`summary`].
pub fn has_details(exercise: &ExerciseScore) -> bool {
    !matches!(exercise.state, State::Missing | State::Unfinished)
        && (exercise.passed() < exercise.checks.len()
            || !exercise.findings.is_empty()
            || exercise.late.is_some())
}

/// Returns the command that shows the details of an exercise.
pub fn explain_command(exercise: &ExerciseScore, options: &Options) -> String {
    match &options.card_file {
        Some(file) => format!("moulinette explain --scorecard {file} {}", exercise.id),
        None => format!("moulinette explain {}", exercise.id),
    }
}

/// Returns the path of an exercise's `file` in the repository. Empty means the entry file.
pub fn repository_path(directory: &str, exercise: &ExerciseScore, file: &str) -> String {
    let file = if file.is_empty() {
        &exercise.entry
    } else {
        file
    };
    let parts = [directory, &exercise.folder, file];
    parts
        .into_iter()
        .filter(|part| !part.is_empty())
        .collect::<Vec<_>>()
        .join("/")
}

/// Lists the criteria that did not earn full points, then the [`cap`] and the [`deductions`].
pub fn lost_points(exercise: &ExerciseScore) -> Vec<String> {
    if exercise.state != State::Graded {
        return Vec::new();
    }
    let criteria = exercise.criteria.iter().filter(|criterion| {
        !criterion.manual && criterion.points.earned < criterion.points.possible
    });
    let lines = criteria.map(|criterion| {
        let bonus = if criterion.bonus { " (bonus)" } else { "" };
        let Score { earned, possible } = criterion.points;
        let mut share = tr!("part-of", part = earned, total = points(possible));
        let mut checks = exercise
            .open()
            .filter(|check| check.criterion.as_ref() == Some(&criterion.id));
        if checks.any(|check| check.verdict == Verdict::Inconclusive) {
            share = tr!("at-least", text = share);
        }
        tr!(
            "labelled",
            label = format!("{}{bonus}", criterion.title),
            text = share
        )
    });
    lines
        .chain(cap(exercise))
        .chain(deductions(exercise))
        .collect()
}

/// States the cap, the uncapped points and the critical checks that caused it.
pub fn cap(exercise: &ExerciseScore) -> Option<String> {
    let cap = exercise.cap.as_ref()?;
    Some(tr!(
        if exercise.is_cap_undecided() {
            "capped-undecided"
        } else {
            "capped"
        },
        limit = cap.limit,
        uncapped = points(cap.uncapped),
        count = cap.checks.len(),
        names = first_checks(cap.checks.iter())
    ))
}

/// Names the first few checks, and counts the others.
pub fn first_checks<'c>(mut ids: impl Iterator<Item = &'c CheckId>) -> String {
    let names: Vec<String> = ids
        .by_ref()
        .take(MAX_NAMED)
        .map(ToString::to_string)
        .collect();
    match ids.count() {
        0 => names.join(", "),
        others => tr!("and-more", names = names.join(", "), count = others),
    }
}

/// Counts the findings behind a penalty, as in `3 compiler warnings`.
pub fn penalty_cause(penalty: &PenaltyScore) -> String {
    let message = match penalty.kind {
        FindingKind::Files => "file-problems",
        FindingKind::Policy => "policy-violations",
        FindingKind::Warning => "compiler-warnings",
        FindingKind::MissingDocs => "undocumented-items",
    };
    tr!(message, count = penalty.count)
}

/// Lists the penalties for findings and for lateness.
pub fn deductions(exercise: &ExerciseScore) -> Vec<String> {
    let penalties = exercise.penalties.iter().map(|penalty| {
        let message = if penalty.capped {
            "penalty-capped"
        } else {
            "penalty"
        };
        tr!(
            message,
            cause = penalty_cause(penalty),
            points = points(penalty.lost)
        )
    });
    penalties
        .chain(exercise.late.iter().map(lateness))
        .collect()
}

/// Describes a late penalty.
pub fn lateness(late: &Lateness) -> String {
    let kind = match &late.time_zone {
        Some(zone) => tr!("calendar-days", zone = zone),
        None => tr!("days-of-24-hours"),
    };
    tr!(
        "lateness",
        days = tr!("days", count = late.days),
        kind = kind,
        due = late.due,
        points = points(late.lost),
        kept = late.kept_percent
    )
}

/// Returns whether a finding was penalised or got the exercise refused.
pub fn costs_points(exercise: &ExerciseScore, finding: &Finding) -> bool {
    if exercise.state != State::Refused {
        return exercise
            .penalties
            .iter()
            .any(|penalty| penalty.kind == finding.kind);
    }
    // The policy is checked only after loading succeeds, so findings from loading are then notes.
    let by_policy = exercise
        .findings
        .iter()
        .any(|finding| finding.kind == FindingKind::Policy);
    finding.kind
        == if by_policy {
            FindingKind::Policy
        } else {
            FindingKind::Files
        }
}

/// Returns the findings of an exercise, with those that cost points first.
pub fn findings(exercise: &ExerciseScore) -> Vec<&Finding> {
    let mut findings: Vec<&Finding> = exercise.findings.iter().collect();
    findings.sort_by_cached_key(|finding| (!costs_points(exercise, finding), finding.kind));
    findings
}

/// Formats a finding as `file:line:column: message [policy rule]`.
pub fn finding(finding: &Finding) -> String {
    let location = match (finding.file.as_str(), finding.line, finding.column) {
        ("", ..) => String::new(),
        (file, 0, _) => format!("{file}: "),
        (file, line, 0) => format!("{file}:{line}: "),
        (file, line, column) => format!("{file}:{line}:{column}: "),
    };
    let message = translate_stored(&finding.message);
    match finding.kind {
        FindingKind::Policy => format!("{location}{message} [{}]", finding.rule),
        _ => location + &message,
    }
}

/// Describes a failure in plain text: verdict, reason, requirements and counterexample.
pub fn failure(card: &Scorecard, exercise: &ExerciseScore, failure: &Failure<'_>) -> Vec<String> {
    let check = failure.first();
    let mut lines = vec![failure.title()];
    lines.extend(failure.reason_lines());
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
    tr!(
        "labelled",
        label = requirement.id,
        text = requirement
            .text
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" ")
    )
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
            exercise = exercise.id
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

/// Formats a concept as `title (code)`, or as its code if it has no title.
pub fn concept(card: &Scorecard, code: &str) -> String {
    match card
        .concepts
        .get(code)
        .filter(|concept| !concept.title.is_empty())
    {
        Some(concept) => format!("{} ({code})", concept.title),
        None => code.to_owned(),
    }
}

/// Returns the concepts of failed requirements in submitted exercises, lowest pass rate first.
pub fn weak_concepts(card: &Scorecard) -> Vec<(String, &ConceptScore)> {
    let graded = submitted(card).filter(|exercise| exercise.state != State::Unfinished);
    let failed = graded
        .flat_map(|exercise| &exercise.requirements)
        .filter(|score| score.passed < score.total);
    let codes: BTreeSet<&String> = failed
        .flat_map(|requirement| &requirement.concepts)
        .collect();
    let mut weak: Vec<_> = codes
        .into_iter()
        .filter_map(|code| Some((concept(card, code), card.concepts.get(code)?)))
        .collect();
    weak.sort_by_key(|(_, score)| {
        u64::from(score.passed) * 1_000_000 / u64::from(score.total.max(1))
    });
    weak
}

/// Formats a number with an English noun that has a regular plural, for instructors.
pub fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// Formats the mark of an exercise, or a dash if it was not graded.
pub fn mark(card: &Scorecard, exercise: &ExerciseScore) -> String {
    match exercise.state {
        State::Unfinished => "-".to_owned(),
        _ => range(card.marks_of(exercise)),
    }
}

/// Like [`mark`], but writes a range with a dash, to fit a narrow column.
pub fn short_mark(card: &Scorecard, exercise: &ExerciseScore) -> String {
    match card.marks_of(exercise) {
        (low, Some(high)) if high > low => [low, high].map(|mark| decimal(mark.number())).join("–"),
        _ => mark(card, exercise),
    }
}

/// Describes the measured value and the limit of a performance budget.
pub fn measurement(
    card: &Scorecard,
    exercise: &ExerciseScore,
    check: &CheckScore,
) -> Option<String> {
    if check.id.kind() != CheckKind::Budget {
        return None;
    }
    let Measurement {
        unit,
        value,
        low,
        high,
        limit,
        ..
    } = card
        .timing
        .exercises
        .get(&exercise.id)?
        .checks
        .get(&check.id)?
        .measurement
        .as_ref()?;
    let unit = match unit.as_str() {
        "ratio" => tr!("unit-ratio"),
        "exponent" => tr!("unit-exponent"),
        other => other.to_owned(),
    };
    let message = if low == high {
        "measured"
    } else {
        "measured-between"
    };
    Some(tr!(
        message,
        value = decimal(*value),
        unit = unit,
        low = decimal(*low),
        high = decimal(*high),
        limit = limit
    ))
}

/// Returns the escaped lines of the compiler's message.
pub fn compile_error(error: &CompileError) -> Vec<String> {
    if !error.rendered.trim().is_empty() {
        return escape::lines(error.rendered.trim_end()).collect();
    }
    let code = match error.code.as_str() {
        "" => String::new(),
        code => format!("[{code}]"),
    };
    let location = match (error.file.as_str(), error.line) {
        ("", _) => None,
        (file, 0) => Some(format!("at {file}")),
        (file, line) => Some(format!("at {file}:{line}")),
    };
    let lines = std::iter::once(format!("error{code}: {}", error.message)).chain(location);
    lines.map(|line| escape::line(&line)).collect()
}

/// Returns the escaped lines of a counterexample.
pub fn steps(example: &Counterexample) -> impl Iterator<Item = String> {
    example.steps.iter().flat_map(step)
}

/// Returns the escaped lines of one step: the call, then the expected and actual values.
pub fn step(line: &CounterexampleStep) -> Vec<String> {
    let call = escape::line(&line.call);
    let actual = escape::line(&line.actual);
    match &line.expected {
        Some(expected) => {
            let expected = escape::line(expected);
            let mut lines = vec![call];
            if expected.chars().count().max(actual.chars().count()) <= MAX_INLINE_CHARS {
                lines.push(format!(
                    "// {:9} {}",
                    tr!("label-expected"),
                    value_or_unit(&expected)
                ));
                lines.push(format!(
                    "// {:9} {}",
                    tr!("label-actual"),
                    value_or_unit(&actual)
                ));
            } else {
                lines.push(format!("// {}", tr!("diff-legend")));
                lines.extend(diff(&expected, &actual));
            }
            lines
        }
        None if actual.is_empty() => vec![call],
        None => vec![format!("{call}  // {actual}")],
    }
}

/// Returns `answer`, or a placeholder for a call that returns no value.
pub fn value_or_unit(answer: &str) -> String {
    if answer.is_empty() {
        tr!("returns-normally")
    } else {
        answer.to_owned()
    }
}

/// Returns a unified diff of two values, with one comma-separated element per line.
fn diff(expected: &str, actual: &str) -> Vec<String> {
    let parts = |text: &str| text.replace(", ", ",\n") + "\n";
    let (expected, actual) = (parts(expected), parts(actual));
    let diff = similar::TextDiff::from_lines(expected.as_str(), actual.as_str());
    let text = diff.unified_diff().context_radius(2).to_string();
    text.lines().map(|line| format!("// {line}")).collect()
}

/// Formats points with their unit.
pub fn points(points: Points) -> String {
    tr!("points", count = points)
}

#[cfg(test)]
mod tests {
    use super::{CompileError, compile_error};

    #[test]
    fn compile_error_gives_only_the_known_part_of_its_location() {
        for (file, line, expected) in [
            ("a.rs", 3, "at a.rs:3"),
            ("a.rs", 0, "at a.rs"),
            ("", 0, ""),
        ] {
            let error = CompileError {
                file: file.to_owned(),
                line,
                code: String::new(),
                message: "m".to_owned(),
                rendered: String::new(),
            };
            assert_eq!(compile_error(&error)[1..].concat(), expected);
        }
    }
}
