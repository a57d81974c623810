//! The warnings of `verify`: weaknesses of an exercise that its author may accept.
//!
//! Each warning has a name, such as `lazy/Stack::len`. The author accepts a warning by listing its
//! name with a reason in the table `[accepted_warnings]` of exercise.toml. Warnings with the same
//! message are printed as one, under a pattern such as `lazy/*` that accepts them all.
//!
//! A *blocking* warning shows that students would get wrong marks. The exercise is not valid until
//! that warning is accepted.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::names::list_some;
use moulinette_course::config::matches_pattern;
use moulinette_model::exercise::Exercise;

/// The name that accepts full marks for wholly lazy work or for the starter. Unless it is accepted,
/// such work makes the exercise invalid by passing every check.
pub(super) const FULL_MARKS: &str = "lazy-work/full-marks";

/// The most lines of details that one warning shows.
const MAX_DETAILS: usize = 8;

/// A weakness of an exercise.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Warning {
    /// The key that accepts the warning, as `KIND/SUBJECT`. The name has no line numbers or
    /// figures, so that it survives edits.
    name: String,
    /// The weakness and its remedy, in words that suit every subject.
    message: String,
    /// The facts that are particular to the subject.
    detail: Option<String>,
    /// Whether the exercise is invalid until the warning is accepted.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_blocking: bool,
    /// The description of each cause, by its name. Accepting all causes accepts the warning, but
    /// only until there is a further cause.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    causes: BTreeMap<String, String>,
}

impl Warning {
    /// Creates the warning `KIND/SUBJECT`. `subject` is a function or a check.
    pub(super) fn new(kind: &str, subject: impl fmt::Display, message: impl ToString) -> Self {
        Self {
            name: format!("{kind}/{subject}"),
            message: message.to_string(),
            detail: None,
            is_blocking: false,
            causes: BTreeMap::new(),
        }
    }

    /// Adds the facts that are particular to the subject, such as a line or a figure.
    pub(super) fn with_detail(mut self, detail: impl ToString) -> Self {
        self.detail = Some(detail.to_string());
        self
    }

    /// Makes the exercise invalid until this warning is accepted.
    pub(super) fn blocking(mut self) -> Self {
        self.is_blocking = true;
        self
    }

    /// Adds the description of each cause, by its name.
    pub(super) fn with_causes(mut self, causes: BTreeMap<String, String>) -> Self {
        self.causes = causes;
        self
    }

    /// Returns the key that accepts this warning.
    pub(super) fn name(&self) -> &str {
        &self.name
    }

    fn subject(&self) -> &str {
        self.name.split_once('/').unwrap_or_default().1
    }
}

/// The warnings about one exercise, compared with the warnings that its author has accepted.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Warnings {
    /// The warnings that the author has not accepted.
    open: Vec<Warning>,
    /// The accepted names that match no warning.
    stale: Vec<String>,
    /// The path of exercise.toml in the course.
    settings_path: String,
}

impl Warnings {
    /// Leaves out the `found` warnings that `exercise` accepts.
    ///
    /// `is_complete` says whether `verify` has looked for every warning. Only then can an
    /// acceptance be known to match nothing.
    pub(super) fn new(exercise: &Exercise, found: Vec<Warning>, is_complete: bool) -> Self {
        let accepted = &exercise.accepted_warnings;
        Self::compare(accepted, found, is_complete, settings_path(exercise))
    }

    fn compare(
        accepted: &BTreeMap<String, String>,
        mut found: Vec<Warning>,
        is_complete: bool,
        settings_path: String,
    ) -> Self {
        let mut stale = Vec::new();
        for pattern in accepted.keys() {
            let mut names = found
                .iter()
                .flat_map(|warning| warning.causes.keys().chain([&warning.name]));
            if is_complete && !names.any(|name| matches_pattern(pattern, name)) {
                stale.push(pattern.clone());
            }
        }

        let is_accepted = |name: &str| accepted.keys().any(|it| matches_pattern(it, name));
        found.retain_mut(|warning| {
            let had_causes = !warning.causes.is_empty();
            warning.causes.retain(|name, _| !is_accepted(name));
            let are_causes_accepted = had_causes && warning.causes.is_empty();
            !is_accepted(&warning.name) && !are_causes_accepted
        });

        // The advice on how to accept a warning uses the first warning as its example.
        found.sort_by_key(|warning| !warning.is_blocking);
        Self {
            open: found,
            stale,
            settings_path,
        }
    }

    /// Returns whether a warning that makes the exercise invalid is not accepted.
    pub fn is_blocking(&self) -> bool {
        self.open.iter().any(|warning| warning.is_blocking)
    }

    /// Returns the narrowest names that accept all blocking warnings, each with a description.
    pub(crate) fn list_weak_spots(&self) -> BTreeMap<String, String> {
        let mut spots = BTreeMap::new();
        for warning in self.open.iter().filter(|warning| warning.is_blocking) {
            if warning.causes.is_empty() {
                // The part after the semicolon is advice.
                let weakness = warning.message.split(';').next().unwrap_or_default();
                spots.insert(warning.name.clone(), weakness.to_owned());
            }
            spots.extend(warning.causes.clone());
        }
        spots
    }

    /// Returns the lines to print, without indentation.
    pub fn lines(&self) -> Vec<String> {
        let path = &self.settings_path;

        let mut groups: Vec<Vec<&Warning>> = Vec::new();
        for warning in &self.open {
            match groups
                .iter_mut()
                .find(|it| it[0].message == warning.message)
            {
                Some(group) => group.push(warning),
                None => groups.push(vec![warning]),
            }
        }

        let mut lines = Vec::new();
        for group in &groups {
            let first = group[0];
            let level = if first.is_blocking {
                "error"
            } else {
                "warning"
            };
            lines.push(format!(
                "{level} {:?}: {}",
                name_group(group),
                first.message
            ));
            lines.extend(list_subjects(group));
            lines.extend(list_causes(first));
        }
        if let Some(first) = groups.first() {
            let advice = describe_line(&name_group(first), path);
            let kind = if self.is_blocking() {
                "such an error"
            } else {
                "a warning"
            };
            lines.push(format!("to accept {kind}, {advice}"));
        }

        if !self.stale.is_empty() {
            let names = self.stale.join("`, `");
            lines.push(format!(
                "warning: {path} accepts warnings that do not occur; remove `{names}`"
            ));
        }
        lines
    }
}

/// Returns the name or the pattern that accepts a `group` of warnings with the same message.
fn name_group(group: &[&Warning]) -> String {
    let name = &group[0].name;
    if group.iter().all(|warning| warning.name == *name) {
        return name.clone();
    }

    let (kind, _) = name.split_once('/').unwrap_or_default();
    format!("{kind}/*")
}

/// Returns the indented lines that name the subjects of a `group` of warnings.
fn list_subjects(group: &[&Warning]) -> Vec<String> {
    let mut lines = Vec::new();
    let mut others = Vec::new();
    for warning in group {
        match &warning.detail {
            Some(detail) if lines.len() < MAX_DETAILS => {
                lines.push(format!("  `{}`: {detail}", warning.subject()))
            }
            _ => others.push(warning.subject()),
        }
    }

    others.dedup();
    if group.len() > 1 && !others.is_empty() {
        let start = if lines.is_empty() { "for" } else { "also" };
        lines.push(format!("  {start} {}", list_some(others)));
    }
    lines
}

/// Returns the indented lines that name the causes of `warning`.
fn list_causes(warning: &Warning) -> Vec<String> {
    let mut lines = Vec::new();
    for (name, description) in warning.causes.iter().take(MAX_DETAILS) {
        lines.push(format!("  {name:?}: {description}"));
    }
    if warning.causes.len() > MAX_DETAILS {
        let others = warning.causes.keys().skip(MAX_DETAILS);
        lines.push(format!("  also {}", list_some(others)));
    }
    lines
}

fn settings_path(exercise: &Exercise) -> String {
    format!("exercises/{}/exercise.toml", exercise.id)
}

/// Returns the advice on how to accept the warning `name` of `exercise`.
pub(super) fn describe_acceptance(name: &str, exercise: &Exercise) -> String {
    describe_line(name, &settings_path(exercise))
}

fn describe_line(name: &str, settings_path: &str) -> String {
    format!("add `{name:?} = \"your reason\"` below `[accepted_warnings]` in {settings_path}")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(accepted: &[&str], is_complete: bool) -> Vec<String> {
        let accept = |name: &&str| (name.to_string(), "a reason".to_owned());
        let accepted = accepted.iter().map(accept).collect();
        let found = vec![Warning::new("lazy", "len", "it is weak")];
        Warnings::compare(&accepted, found, is_complete, "x.toml".to_owned()).lines()
    }

    #[test]
    fn a_warning_shows_the_line_that_accepts_it() {
        assert_eq!(
            lines(&[], true),
            [
                r#"warning "lazy/len": it is weak"#,
                r#"to accept a warning, add `"lazy/len" = "your reason"` below `[accepted_warnings]` in x.toml"#
            ]
        );
        assert_eq!(lines(&["lazy/len"], true), [""; 0]);
    }

    #[test]
    fn accepted_causes_accept_a_warning_until_it_has_a_further_cause() {
        let compare = |accepted: &[&str], causes: &[&str]| {
            let with_text = |names: &[&str]| {
                BTreeMap::from_iter(names.iter().map(|it| (it.to_string(), String::new())))
            };
            let warning = Warning::new("lazy-work", "pass-mark", "it passes").blocking();
            let found = vec![warning.with_causes(with_text(causes))];
            Warnings::compare(&with_text(accepted), found, true, String::new())
        };

        assert_eq!(compare(&["lazy/a"], &["lazy/a"]).lines(), [""; 0]);
        assert!(!compare(&["lazy-work/pass-mark"], &["lazy/a"]).is_blocking());

        let further = compare(&["lazy/a"], &["lazy/a", "lazy/b"]);
        assert!(further.is_blocking());
        assert_eq!(Vec::from_iter(further.list_weak_spots().keys()), ["lazy/b"]);
    }

    #[test]
    fn only_a_complete_run_reports_a_stale_acceptance() {
        let accepted = ["lazy/len", "lazy/gone", "step/*"];

        assert_eq!(lines(&accepted, false), [""; 0]);
        assert!(lines(&accepted, true)[0].ends_with("remove `lazy/gone`, `step/*`"));
    }

    #[test]
    fn one_cause_gives_one_warning_that_is_accepted_once() {
        let found = Vec::from_iter((0..50).map(|it| Warning::new("critical", it, "no reason")));
        let print =
            |accepted| Warnings::compare(&accepted, found.clone(), true, String::new()).lines();

        let lines = print(BTreeMap::new());
        assert_eq!(lines.len(), 3);
        assert_eq!(lines[0], r#"warning "critical/*": no reason"#);
        assert!(lines[1].ends_with("`7` and 42 more"));

        let accepted = [("critical/*".to_owned(), "a reason".to_owned())];
        assert_eq!(print(accepted.into()), [""; 0]);
    }
}
