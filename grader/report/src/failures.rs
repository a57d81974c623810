//! Groups the failed checks of an exercise by cause, and words each group.

use moulinette_model::locale::tr;
use moulinette_model::verdict::{Resource, Verdict};
use moulinette_score::scorecard::{
    CheckScore, ExerciseScore, InvariantScore, RequirementScore, State,
};

use super::escape;
use super::excerpts::{self, Excerpt};

mod order;
mod requirements;

pub(crate) use order::{Section, by_priority, sections};
pub(crate) use requirements::{candidates, suspects};

/// The labels with which a judge begins the lines that describe a violated property. Each label is
/// paired with the ID of the message that translates it.
const LABELS: [(&str, &str); 4] = [
    ("rule:", "label-rule"),
    ("call:", "label-call"),
    ("expected:", "label-expected"),
    ("actual:", "label-actual"),
];

/// Checks that did not pass for the same reason.
pub struct Failure<'c> {
    /// The checks; never empty. The checks that can be about only one requirement come first.
    pub(crate) checks: Vec<&'c CheckScore>,
}

/// Groups the checks of `exercise` that did not pass by their apparent cause. Each group is a
/// `Failure`. An exercise that was not graded has no failures.
fn group(exercise: &ExerciseScore) -> Vec<Failure<'_>> {
    if exercise.state != State::Graded {
        return Vec::new();
    }

    let mut failures: Vec<Failure<'_>> = Vec::new();
    for check in &exercise.checks {
        if check.verdict == Verdict::Passed {
            continue;
        }

        let known = failures
            .iter_mut()
            .find(|failure| same_cause(failure.first(), check));
        match known {
            Some(failure) => failure.checks.push(check),
            None => failures.push(Failure::of(check)),
        }
    }

    // The first check represents its group in reports. Prefer a check that can be about only one
    // requirement, which then tells the student what is broken.
    for failure in &mut failures {
        let has_several_requirements = |check: &&CheckScore| candidates(exercise, check).len() > 1;
        failure.checks.sort_by_cached_key(has_several_requirements);
    }
    failures
}

/// Returns whether two checks seem to fail because of the same mistake, so that a report can show
/// them together.
fn same_cause(left: &CheckScore, right: &CheckScore) -> bool {
    // `resource` is the limit that was exhausted, if any, and `findings` are those of a lint.
    if left.verdict != right.verdict || left.resource != right.resource {
        return false;
    }
    if left.findings != right.findings {
        return false;
    }
    // All checks that reach a `todo!()` count as one cause. Other panics are compared by their
    // source location if both have one, and otherwise by their message.
    if is_todo(left) && is_todo(right) {
        return true;
    }
    if let (Some(first), Some(second)) = (location(left), location(right)) {
        return first == second;
    }
    if let (Some(first), Some(second)) = (panic_message(left), panic_message(right)) {
        return first == second;
    }

    // `reason` is the failure message.
    let same_reason = !reason(left).is_empty() && reason(left) == reason(right);
    if !same_reason {
        return false;
    }
    // For a timeout, a crash or any other verdict that is not a wrong answer, the same message is
    // enough.
    if left.verdict != Verdict::Failed {
        return true;
    }

    // Different mistakes can give the same wrong answer, so the message alone is not enough.
    match (&left.counterexample, &right.counterexample) {
        (Some(left), Some(right)) => left.steps == right.steps,
        (None, None) => {
            let same_text = left.printed == right.printed && left.transcript == right.transcript;
            same_text && left.requirements.first() == right.requirements.first()
        }
        _ => false,
    }
}

/// Returns the failure message of `check`: the violated property if the check has a counterexample,
/// and otherwise the check's `detail`.
fn reason(check: &CheckScore) -> &str {
    match &check.counterexample {
        Some(example) => &example.violation,
        None => &check.detail,
    }
}

/// Splits the failure message `reason` into escaped lines. Labels such as `expected:` are
/// translated into the current language.
pub(crate) fn reason_lines(reason: &str) -> Vec<String> {
    // A judge escapes the line breaks of an `assert_eq!` in the submission.
    let mut text = reason
        .replace("\\n  left: ", "\n  left: ")
        .replace("\\n right: ", "\n right: ");
    // After the last value, the location would look like a part of it.
    if let Some((heading, rest)) = text.split_once("\n  left: ")
        && let Some((values, location)) = rest.rsplit_once(" (")
        && location.contains(".rs:")
    {
        text = format!("{heading} ({location}\n  left: {values}");
    }

    escape::lines(&text).map(translate_label).collect()
}

/// Translates and pads the label with which `line` begins, if it is one of [`LABELS`].
fn translate_label(line: String) -> String {
    for (label, message) in LABELS {
        if let Some(rest) = line.strip_prefix(label) {
            return format!("{:9} {}", tr!(message), rest.trim_start());
        }
    }
    line
}

fn is_todo(check: &CheckScore) -> bool {
    reason(check).contains("not yet implemented")
}

/// Returns the file and line at which the submission panicked, if the failure message of `check`
/// ends like `message (src/lib.rs:7)`.
fn location(check: &CheckScore) -> Option<(&str, u32)> {
    let (_, location) = reason(check).strip_suffix(')')?.rsplit_once(" (")?;
    let (file, line) = location.split_once(':')?;
    if !file.starts_with("src/") {
        return None;
    }
    Some((file, line.parse().ok()?))
}

/// Returns the message of a panic in the submission, without its location and without the prefix
/// `panicked: `. This lets public and hidden checks be compared, which word a panic differently.
fn panic_message(check: &CheckScore) -> Option<&str> {
    if location(check).is_none() {
        return reason(check).strip_prefix("panicked: ");
    }

    let (message, _location) = reason(check).rsplit_once(" (")?;
    Some(message.trim_start_matches("panicked: "))
}

impl<'c> Failure<'c> {
    /// Returns a `Failure`, a group of checks with the same cause, that holds only `check`.
    pub(crate) fn of(check: &'c CheckScore) -> Self {
        Self {
            checks: vec![check],
        }
    }

    /// Returns the first check of the group, which represents the group in reports.
    pub(crate) fn first(&self) -> &'c CheckScore {
        self.checks[0]
    }

    /// Returns the requirement that the failure is about, if that is known.
    pub(crate) fn requirement(&self, exercise: &'c ExerciseScore) -> Option<&'c RequirementScore> {
        requirements::only_candidate(exercise, self.first())
    }

    /// Returns the invariant that the group's first check shows to be broken. Code that is missing,
    /// or gives no answer, breaks no invariant.
    pub(crate) fn invariant(&self, exercise: &'c ExerciseScore) -> Option<&'c InvariantScore> {
        let check = self.first();
        if check.verdict != Verdict::Failed || self.is_todo() {
            return None;
        }
        let mut invariants = exercise.invariants.iter();
        invariants.find(|invariant| invariant.checks.contains(&check.id))
    }

    /// Returns the failure message, which may span several lines.
    fn reason(&self) -> &'c str {
        reason(self.first())
    }

    /// Returns the escaped lines of the failure message, with its labels in the current language.
    pub(crate) fn reason_lines(&self) -> Vec<String> {
        // A lint's message only counts its findings, because the caller shows the findings
        // themselves.
        match (self.first().findings.len(), self.first().verdict) {
            (0, _) => {}
            (count, Verdict::Failed) => return vec![tr!("lint-findings", count = count)],
            _ => return Vec::new(),
        }
        reason_lines(self.labelled().as_deref().unwrap_or(self.reason()))
    }

    /// Returns the blocks of text to quote below the failure message, such as the output of a test.
    pub(crate) fn excerpts(&self) -> Vec<Excerpt> {
        excerpts::of(self.first())
    }

    /// Returns whether [`Self::reason_lines`] consists of labelled lines, such as `rule:`, `call:`,
    /// `expected:` and `actual:`.
    pub(crate) fn is_labelled(&self) -> bool {
        self.labelled().is_some()
    }

    /// Returns the failure message as lines with the labels `rule:`, `call:`, `expected:` and
    /// `actual:`. The check's summary supplies a missing rule. For a panic, crash or hang, the
    /// counterexample supplies the call. Returns `None` if the message cannot be put in this form.
    fn labelled(&self) -> Option<String> {
        let reason = self.reason();
        let has_labels = reason.contains("\nexpected: ");
        let message = if has_labels {
            reason.to_owned()
        } else {
            self.label_last_call()?
        };

        let rule = &self.first().summary;
        if message.starts_with("rule:") || rule.is_empty() {
            return Some(message);
        }
        Some(format!("rule: {rule}\n{message}"))
    }

    /// Returns the lines `call:`, `expected:` and `actual:` for the last call of the counterexample
    /// that has a response. The failure message serves as the actual outcome. Returns `None` if
    /// there is no such call, or if the check reached a `todo!()`.
    fn label_last_call(&self) -> Option<String> {
        if self.is_todo() {
            return None;
        }

        let example = self.first().counterexample.as_ref()?;
        let step = example.steps.iter().rfind(|step| !step.actual.is_empty())?;
        let expected = match step.expected.as_deref() {
            None | Some("") => "the call returns",
            Some(value) => value,
        };
        Some(format!(
            "call: {}\nexpected: {expected}\nactual: {}",
            step.call,
            self.reason()
        ))
    }

    /// Returns the file and line at which the submission panicked, if known.
    pub(crate) fn location(&self) -> Option<(&'c str, u32)> {
        self.checks.iter().find_map(|check| location(check))
    }

    /// Returns whether the checks ran into a `todo!()`.
    pub(crate) fn is_todo(&self) -> bool {
        is_todo(self.first())
    }

    /// Returns whether one of the checks is critical.
    fn is_critical(&self) -> bool {
        self.checks.iter().any(|check| check.critical)
    }

    /// Returns whether the checks were inconclusive.
    pub(crate) fn is_inconclusive(&self) -> bool {
        self.first().verdict == Verdict::Inconclusive
    }

    /// Returns a heading such as `spec/test_merge and 2 more failed`.
    pub(crate) fn title(&self) -> String {
        let checks = match self.checks.len() - 1 {
            0 => self.first().id.to_string(),
            others => tr!("and-more", names = self.first().id, count = others),
        };
        let title = tr!("failure-title", checks = checks, outcome = self.outcome());
        if self.first().critical {
            tr!("critical", text = title)
        } else {
            title
        }
    }

    /// Returns the verdict as a phrase that can follow the names of the checks, such as "failed".
    pub(crate) fn outcome(&self) -> String {
        let check = self.first();
        match (check.verdict, check.resource) {
            (Verdict::Passed, _) => tr!("outcome-passed"),
            (Verdict::Failed, _) if self.is_todo() => tr!("outcome-todo"),
            (Verdict::Failed, _) => tr!("outcome-failed"),
            (Verdict::TimedOut, _) => tr!("outcome-timed-out"),
            (Verdict::Crashed, _) => tr!("outcome-crashed"),
            (Verdict::Exhausted, Some(Resource::Memory)) => tr!("outcome-memory"),
            (Verdict::Exhausted, Some(Resource::Output)) => tr!("outcome-output"),
            (Verdict::Exhausted, Some(Resource::Processes)) => tr!("outcome-threads"),
            (Verdict::Exhausted, Some(Resource::Disk)) => tr!("outcome-disk"),
            (Verdict::Exhausted, None) => tr!("outcome-resource"),
            (Verdict::NotCompiled, _) => tr!("outcome-not-compiled"),
            (Verdict::NotRun, _) => tr!("outcome-not-run"),
            (Verdict::Inconclusive, _) => tr!("outcome-inconclusive"),
        }
    }
}
