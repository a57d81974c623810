//! Groups the failed checks of an exercise by cause, and orders the groups.

use std::cmp::Reverse;

use crate::model::ids::CheckKind;
use crate::model::scorecard::{CheckScore, ExerciseScore, RequirementScore, State};
use crate::model::verdict::{Resource, Verdict};

/// Checks that did not pass for the same reason.
pub struct Failure<'c> {
    /// The checks in scorecard order; never empty.
    pub checks: Vec<&'c CheckScore>,
}

/// A requirement and its failures.
pub struct Section<'c> {
    /// `None` for checks that name no requirement.
    pub requirement: Option<&'c RequirementScore>,
    /// The failures whose first check tests this requirement.
    pub failures: Vec<Failure<'c>>,
}

fn group(exercise: &ExerciseScore) -> Vec<Failure<'_>> {
    let mut failures: Vec<Failure<'_>> = Vec::new();
    if exercise.state != State::Graded {
        return failures;
    }
    for check in exercise.checks.iter().filter(|check| check.verdict != Verdict::Passed) {
        match failures.iter_mut().find(|failure| same_cause(failure.first(), check)) {
            Some(failure) => failure.checks.push(check),
            None => failures.push(Failure { checks: vec![check] }),
        }
    }
    failures
}

/// Returns the failures in the order in which to fix them: those that cap the mark first, then
/// those that affect the most checks, then those with the shortest counterexample. Budgets, which
/// need correct results, and inconclusive checks come last.
pub fn by_priority(exercise: &ExerciseScore) -> Vec<Failure<'_>> {
    let mut failures = group(exercise);
    failures.sort_by_key(|failure| {
        let check = failure.first();
        let steps = check.story.as_ref().map_or(usize::MAX, |example| example.lines.len());
        (
            failure.is_inconclusive(),
            check.verdict == Verdict::NotRun,
            check.id.kind() == CheckKind::Budget,
            exercise.cap.is_some() && !failure.checks.iter().any(|check| check.critical),
            Reverse(failure.checks.len()),
            steps,
        )
    });
    failures
}

/// Returns the failures by requirement, in the order of the statement.
pub fn sections(exercise: &ExerciseScore) -> Vec<Section<'_>> {
    let mut failures = group(exercise);
    let requirements = exercise.requirements.iter().map(Some).chain([None]);
    requirements
        .map(|requirement| Section {
            requirement,
            failures: failures
                .extract_if(.., |failure| failure.requirement(exercise) == requirement)
                .collect(),
        })
        .filter(|section| !section.failures.is_empty())
        .collect()
}

fn same_cause(left: &CheckScore, right: &CheckScore) -> bool {
    if left.verdict != right.verdict || left.resource != right.resource {
        return false;
    }
    if is_todo(left) && is_todo(right) {
        return true;
    }
    if let (Some(first), Some(second)) = (location(left), location(right)) {
        return first == second;
    }
    if let (Some(first), Some(second)) = (panic_message(left), panic_message(right)) {
        return first == second;
    }
    let same_reason = !reason(left).is_empty() && reason(left) == reason(right);
    same_reason
        && match (&left.story, &right.story) {
            _ if left.verdict != Verdict::Failed => true,
            (Some(left), Some(right)) => left.lines == right.lines,
            (None, None) => left.requirements.first() == right.requirements.first(),
            _ => false,
        }
}

fn reason(check: &CheckScore) -> &str {
    check.story.as_ref().map_or(&check.detail, |example| &example.violation)
}

fn is_todo(check: &CheckScore) -> bool {
    reason(check).contains("not yet implemented")
}

/// Returns the file and line of a panic in the submission, from `message (src/lib.rs:7)`.
fn location(check: &CheckScore) -> Option<(&str, u32)> {
    let (_, location) = reason(check).strip_suffix(')')?.rsplit_once(" (")?;
    let (file, line) = location.split_once(':')?;
    file.starts_with("src/").then_some((file, line.parse().ok()?))
}

/// Returns the message of a panic in the submission, which public and hidden checks word
/// differently.
fn panic_message(check: &CheckScore) -> Option<&str> {
    match location(check) {
        Some(_) => Some(reason(check).rsplit_once(" (")?.0.trim_start_matches("panicked: ")),
        None => reason(check).strip_prefix("panicked: "),
    }
}

impl<'c> Failure<'c> {
    /// Returns the check that represents the group.
    pub fn first(&self) -> &'c CheckScore {
        self.checks[0]
    }

    /// Returns the first requirement of the representative check.
    pub fn requirement(&self, exercise: &'c ExerciseScore) -> Option<&'c RequirementScore> {
        let id = self.first().requirements.first()?;
        exercise.requirements.iter().find(|requirement| requirement.id == *id)
    }

    /// Returns the failure message, which may span several lines.
    pub fn reason(&self) -> &'c str {
        reason(self.first())
    }

    /// Returns the file and line at which the submission panicked, if known.
    pub fn location(&self) -> Option<(&'c str, u32)> {
        self.checks.iter().find_map(|check| location(check))
    }

    /// Returns whether the checks ran into a `todo!()`.
    pub fn is_todo(&self) -> bool {
        is_todo(self.first())
    }

    /// Returns whether the checks were inconclusive, which costs no points.
    pub fn is_inconclusive(&self) -> bool {
        self.first().verdict == Verdict::Inconclusive
    }

    /// Returns a heading such as `spec/test_merge and 2 more failed`.
    pub fn title(&self) -> String {
        let tag = if self.first().critical { " (critical)" } else { "" };
        match self.checks.len() - 1 {
            0 => format!("{} {}{tag}", self.first().id, self.outcome()),
            others => format!("{} and {others} more {}{tag}", self.first().id, self.outcome()),
        }
    }

    /// Returns the verdict as a verb phrase.
    pub fn outcome(&self) -> &'static str {
        let check = self.first();
        match (check.verdict, check.resource) {
            (Verdict::Passed, _) => "passed",
            (Verdict::Failed, _) if self.is_todo() => "reached a todo!()",
            (Verdict::Failed, _) => "failed",
            (Verdict::TimedOut, _) => "timed out",
            (Verdict::Crashed, _) => "crashed",
            (Verdict::Exhausted, Some(Resource::Memory)) => "ran out of memory",
            (Verdict::Exhausted, Some(Resource::Output)) => "printed too much",
            (Verdict::Exhausted, Some(Resource::Processes)) => "started too many threads",
            (Verdict::Exhausted, Some(Resource::Disk)) => "exceeded the disk limit",
            (Verdict::Exhausted, None) => "exceeded a resource limit",
            (Verdict::NotCompiled, _) => "did not compile against your code",
            (Verdict::NotRun, _) => "did not run",
            (Verdict::Inconclusive, _) => "gave an inconclusive result (no points lost)",
        }
    }
}
