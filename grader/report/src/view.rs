//! Wording shared by all formats. Callers escape the text unless it is documented as escaped.

use std::collections::BTreeSet;

use moulinette_model::adjustment::AppliedAdjustment;
use moulinette_model::advise;
use moulinette_model::command_line::CommandLine;
use moulinette_model::exact::Exact;
use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::locale::{decimal, tr, translate_stored};
use moulinette_model::points::{Points, Weight};
use moulinette_score::scorecard::{ConceptScore, ExerciseScore, Scorecard, State};

use super::{Options, escape, failures};
use crate::next_step::{self, NextStep};

mod amount;
mod check;
mod deductions;
mod warning;

pub(crate) use amount::Amount;
pub(crate) use check::{budget_line, measurement, passed_budgets, rows, rule, stage_requirements};
pub use check::{
    failure, hint, invariant, likely_hints, needs_diff, requirement, section_heading, step, steps,
    subject,
};
pub(crate) use deductions::late_rule;
pub use deductions::{
    cap, compile_error, compiler_note, costs_points, deductions, describe_due_date, finding,
    findings, lateness, lost_points, penalty_cause,
};
pub(crate) use warning::add_warning;

/// Maximum number of checks, functions or lines that are named in a sentence.
const MAX_NAMED: usize = 3;
/// The most characters of a value or name that is shown inline. Longer values are shown as a diff,
/// and longer names are truncated.
pub(crate) const MAX_INLINE_CHARS: usize = 60;

/// Returns the exercises that were submitted, whether graded or not.
pub(crate) fn submitted(card: &Scorecard) -> impl Iterator<Item = &ExerciseScore> {
    card.exercises
        .iter()
        .filter(|exercise| exercise.state != State::Missing)
}

/// Returns the exercises that have a row in a report: the submitted ones, and the missing ones that
/// have an adjustment, a hand mark or a comment.
pub(crate) fn listed(card: &Scorecard) -> impl Iterator<Item = &ExerciseScore> {
    card.exercises.iter().filter(|exercise| {
        // A missing exercise keeps only the criteria that have hand marks.
        let is_marked_by_hand = !exercise.criteria.is_empty() || !exercise.comments.is_empty();
        let is_adjusted = adjustments(card, exercise).next().is_some();
        exercise.state != State::Missing || is_marked_by_hand || is_adjusted
    })
}

/// Returns the adjustments of `exercise`, in the order in which they were applied.
pub(crate) fn adjustments<'c>(
    card: &'c Scorecard,
    exercise: &'c ExerciseScore,
) -> impl Iterator<Item = &'c AppliedAdjustment> {
    let all = card.adjustments.iter();
    all.filter(|applied| applied.exercise.as_ref() == Some(&exercise.id))
}

/// Formats a mark. If the mark has a higher upper bound, `at_most`, the result is a range.
pub(crate) fn range((mark, at_most): (Points, Option<Points>)) -> String {
    let first = decimal(mark.number());
    match at_most.filter(|at_most| *at_most > mark) {
        Some(at_most) => tr!("range", first = first, last = decimal(at_most.number())),
        None => first,
    }
}

/// Returns the reason why an exercise was not graded, with the remedy.
pub(crate) fn ungraded_reason(exercise: &ExerciseScore) -> String {
    exercise
        .reason
        .as_ref()
        .map(translate_stored)
        .unwrap_or_default()
}

/// Returns the escaped ID and title of an exercise.
pub(crate) fn name(exercise: &ExerciseScore) -> String {
    id_and_title(&exercise.id, &exercise.title)
}

/// Joins an exercise's ID and its escaped title. An adopted exercise may have its ID as its title,
/// which is then not repeated.
pub fn id_and_title(id: &ExerciseId, title: &str) -> String {
    if title == id.as_str() {
        return id.to_string();
    }
    format!("{id} {}", escape::line(title))
}

/// Returns the text for an exercise in the column "Checks passed": a count such as "3 of 5", or the
/// reason why no check ran.
pub(crate) fn state(exercise: &ExerciseScore) -> String {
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
pub(crate) fn summary(exercise: &ExerciseScore) -> String {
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
pub(crate) fn exercise_headline(card: &Scorecard, exercise: &ExerciseScore) -> String {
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

/// Returns a few words that tell the cap beside the mark of `exercise`, if the cap is certain
/// and no deduction follows the cap.
pub(crate) fn cap_remark(exercise: &ExerciseScore) -> Option<String> {
    let cap = exercise.cap.as_ref().filter(|_| exercise.is_capped())?;
    if exercise.provisional || !deductions(exercise).is_empty() {
        return None;
    }

    Some(tr!("before-cap", mark = decimal(cap.uncapped.number())))
}

/// Returns a few words that name the cap of `exercise`, if it has one that is certain.
pub(crate) fn name_cap(exercise: &ExerciseScore) -> Option<String> {
    let cap = exercise.cap.as_ref()?;
    if exercise.state != State::Graded {
        return Some(tr!("cap-unchecked-summary", limit = cap.limit));
    }
    exercise.is_capped().then(|| tr!("is-capped"))
}

/// Returns whether there is more to report about an exercise than its [`summary`].
pub(crate) fn has_details(exercise: &ExerciseScore) -> bool {
    !matches!(exercise.state, State::Missing | State::Unfinished)
        && (exercise.passed() < exercise.checks.len()
            || !exercise.findings.is_empty()
            || exercise.late.is_some())
}

/// Returns the stage of the next step, and the functions to write if they are the next step.
pub(crate) fn stage_lines(exercise: &ExerciseScore) -> Vec<String> {
    let mut lines = Vec::from_iter(next_step::describe_stage(exercise));
    if let Some(NextStep::Write(due)) = next_step::choose(exercise) {
        let names = due.describe().join(", ");
        lines.push(tr!("stage-unfinished-functions", names = names));
    }
    lines
}

/// Returns the command that shows the details of an exercise.
pub(crate) fn explain_command(exercise: &ExerciseScore, options: &Options) -> CommandLine {
    match &options.card_file {
        Some(file) => advise!("explain --scorecard {} {}", file, exercise.id),
        None => advise!("explain {}", exercise.id),
    }
}

/// Returns the path of an exercise's `file` in the repository. `directory` is the submission's path
/// in the repository. An empty `file` stands for the exercise's root file, such as `src/lib.rs`.
pub(crate) fn repository_path(directory: &str, exercise: &ExerciseScore, file: &str) -> String {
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

/// Returns a phrase that names the first few of the checks `ids`, and counts the others.
pub(crate) fn first_checks<'c>(ids: impl Iterator<Item = &'c CheckId>) -> String {
    first_names(ids.map(ToString::to_string))
}

/// Returns a phrase that has the first few of `all`, and counts the others.
pub(crate) fn first_names(mut all: impl Iterator<Item = String>) -> String {
    let names: Vec<String> = all.by_ref().take(MAX_NAMED).collect();
    match all.count() {
        0 => names.join(", "),
        others => tr!("and-more", names = names.join(", "), count = others),
    }
}

/// Formats a concept as `title (code)`, or as its code if it has no title.
fn concept(card: &Scorecard, code: &str) -> String {
    match card
        .concepts
        .get(code)
        .filter(|concept| !concept.title.is_empty())
    {
        Some(concept) => format!("{} ({code})", concept.title),
        None => code.to_owned(),
    }
}

/// Returns the concepts that a student should review: those of the requirements that failed checks
/// point to. The concept with the lowest share of passed checks comes first.
///
/// A concept is a syllabus item that requirements refer to. Each is returned as its text for
/// display, with its counts of checks.
pub(crate) fn weak_concepts(card: &Scorecard) -> Vec<(String, &ConceptScore)> {
    let mut codes: BTreeSet<&String> = BTreeSet::new();
    for exercise in submitted(card) {
        if exercise.state == State::Unfinished {
            continue;
        }

        for check in exercise.open() {
            for requirement in failures::likely_requirements(exercise, check) {
                codes.extend(&requirement.concepts);
            }
        }
    }

    let mut weak = Vec::new();
    for code in codes {
        if let Some(score) = card.concepts.get(code) {
            weak.push((concept(card, code), score));
        }
    }

    // The pass rate in millionths, since a float cannot be a key.
    weak.sort_by_key(|(_, score)| {
        u64::from(score.passed) * 1_000_000 / u64::from(score.total.max(1))
    });
    weak
}

/// Formats a number with an English noun that has a regular plural, as in `3 students`. This is for
/// instructors' text, which is not translated.
pub fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// Formats the mark of an exercise, or a dash if it was not graded.
pub(crate) fn mark(card: &Scorecard, exercise: &ExerciseScore) -> String {
    match exercise.state {
        State::Unfinished => "-".to_owned(),
        _ => range(card.marks_of(exercise)),
    }
}

/// Formats the mark of an exercise like [`mark`], but writes a range with a dash, to fit a narrow
/// column.
pub(crate) fn short_mark(card: &Scorecard, exercise: &ExerciseScore) -> String {
    match exercise.state {
        State::Unfinished => mark(card, exercise),
        _ => short_range(card.marks_of(exercise)),
    }
}

/// Formats a mark like [`range`], but with a dash.
pub(crate) fn short_range((mark, at_most): (Points, Option<Points>)) -> String {
    let first = decimal(mark.number());
    match at_most.filter(|at_most| *at_most > mark) {
        Some(at_most) => format!("{first}–{}", decimal(at_most.number())),
        None => first,
    }
}

/// Formats points with their unit.
pub(crate) fn points(points: Points) -> String {
    tr!("points", count = points)
}

/// Returns whether an exercise was graded and passed all its checks.
pub(crate) fn is_solved(exercise: &ExerciseScore) -> bool {
    exercise.state == State::Graded
        && exercise.errors.is_empty()
        && exercise.open().next().is_none()
}

/// Returns the sum of the weights of all exercises.
pub(crate) fn total_weight(card: &Scorecard) -> Exact {
    card.exercises
        .iter()
        .map(|exercise| Exact::from(exercise.weight))
        .sum()
}

/// Returns the rounded mean of `marks`, unless there are none.
pub(crate) fn mean(marks: impl Iterator<Item = Points>) -> Option<Points> {
    let weighted: Vec<_> = marks.map(|mark| (Exact::from(mark), Weight::ONE)).collect();
    if weighted.is_empty() {
        return None;
    }
    Some(Exact::mean(weighted).round())
}

/// Replaces each run of white space with one space, and trims the ends.
pub(crate) fn on_one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Joins phrases with the separator of the current language.
pub(crate) fn join_phrases(phrases: Vec<String>) -> String {
    phrases
        .into_iter()
        .reduce(|first, second| tr!("joined", first = first, second = second))
        .unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use moulinette_model::run_results::CompileError;

    use super::compile_error;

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
                ..CompileError::default()
            };
            assert_eq!(compile_error(&error)[1..].concat(), expected);
        }
    }
}
