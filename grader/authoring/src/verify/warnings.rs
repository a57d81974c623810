//! The warnings of `verify`: weaknesses of an exercise that its author may accept.
//!
//! Each warning has a name, such as `lazy/Stack::len`. The author accepts a warning by listing its
//! name with a reason in the table `[accepted_warnings]` of exercise.toml. Warnings with the same
//! message are printed as one, under a pattern such as `lazy/*` that accepts them all.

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

/// A weakness of an exercise, which does not make the exercise invalid.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Warning {
    /// The key that accepts the warning, as `KIND/SUBJECT`. The name has no line numbers or
    /// figures, so that it survives edits.
    name: String,
    /// The weakness and its remedy, in words that suit every subject.
    message: String,
    /// The facts that are particular to the subject.
    detail: Option<String>,
}

impl Warning {
    /// Creates the warning `KIND/SUBJECT`. `subject` is a function or a check.
    pub(super) fn new(kind: &str, subject: impl fmt::Display, message: impl ToString) -> Self {
        Self {
            name: format!("{kind}/{subject}"),
            message: message.to_string(),
            detail: None,
        }
    }

    /// Adds the facts that are particular to the subject, such as a line or a figure.
    pub(super) fn with_detail(mut self, detail: impl ToString) -> Self {
        self.detail = Some(detail.to_string());
        self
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
        for name in accepted.keys() {
            let is_found = found
                .iter()
                .any(|warning| matches_pattern(name, &warning.name));
            if is_complete && !is_found {
                stale.push(name.clone());
            }
        }

        found.retain(|warning| {
            !accepted
                .keys()
                .any(|name| matches_pattern(name, &warning.name))
        });
        Self {
            open: found,
            stale,
            settings_path,
        }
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
            lines.push(format!(
                "warning {:?}: {}",
                name_group(group),
                group[0].message
            ));
            lines.extend(list_subjects(group));
        }
        if let Some(first) = groups.first() {
            let advice = describe_line(&name_group(first), path);
            lines.push(format!("to accept a warning, {advice}"));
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
