//! The warnings of `verify`: weaknesses of an exercise that its author may accept.
//!
//! Each warning has a name, such as `lazy/Stack::len`. The author accepts a warning by listing its
//! name with a reason in the table `[accepted_warnings]` of exercise.toml.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use moulinette_model::exercise::Exercise;

/// The name that accepts full marks for wholly lazy work or for the starter. Unless it is accepted,
/// such work makes the exercise invalid by passing every check.
pub(super) const FULL_MARKS: &str = "lazy-work/full-marks";

/// A weakness of an exercise, which does not make the exercise invalid.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Warning {
    /// The key that accepts the warning, as `KIND/SUBJECT`. The name has no line numbers or
    /// figures, so that it survives edits.
    name: String,
    /// The weakness and its remedy.
    message: String,
}

impl Warning {
    /// Creates the warning `KIND/SUBJECT`. `subject` is a function or a check.
    pub(super) fn new(kind: &str, subject: impl fmt::Display, message: impl ToString) -> Self {
        Self {
            name: format!("{kind}/{subject}"),
            message: message.to_string(),
        }
    }

    /// Returns the warning that the acceptance of [`FULL_MARKS`] matches.
    pub(super) fn full_marks() -> Self {
        Self {
            name: FULL_MARKS.to_owned(),
            message: "lazy work gets full marks".to_owned(),
        }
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
            let is_found = found.iter().any(|warning| warning.name == *name);
            if is_complete && !is_found {
                stale.push(name.clone());
            }
        }

        found.retain(|warning| !accepted.contains_key(&warning.name));
        Self {
            open: found,
            stale,
            settings_path,
        }
    }

    /// Returns the lines to print, without indentation.
    pub fn lines(&self) -> Vec<String> {
        let path = &self.settings_path;

        let mut lines = Vec::new();
        for Warning { name, message } in &self.open {
            lines.push(format!("warning {name:?}: {message}"));
        }
        if let Some(first) = self.open.first() {
            let advice = describe_line(&first.name, path);
            lines.push(format!("to accept a warning, {advice}"));
        }

        for name in &self.stale {
            lines.push(format!(
                "warning: {path} accepts {name:?}, but there is no such warning; remove that line"
            ));
        }
        lines
    }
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
        let accepted = ["lazy/len", "lazy/gone"];

        assert_eq!(lines(&accepted, false), [""; 0]);
        assert!(lines(&accepted, true)[0].contains(r#"accepts "lazy/gone", but"#));
    }
}
