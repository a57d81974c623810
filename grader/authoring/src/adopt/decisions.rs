//! The decisions that let a newly adopted exercise pass `verify`.
//!
//! Adoption takes them only once for each exercise. A later adoption keeps them, so that a mistake
//! in an edited starter or test is not accepted unseen.

use std::collections::BTreeMap;

use toml::Value;

/// The decisions that adoption writes into an exercise's rubric and settings.
#[derive(Debug, Clone, Default)]
pub(super) struct Decisions {
    /// Whether the decisions are those of an earlier adoption.
    pub(super) are_kept: bool,
    /// Whether making the starter compile is the task.
    pub(super) must_compile: bool,
    /// The accepted warnings, each with its reason.
    pub(super) weak_spots: BTreeMap<String, String>,
}

impl Decisions {
    /// Accepts the weaknesses that `descriptions` has by name, which the trial has found.
    pub(super) fn accept(&mut self, descriptions: BTreeMap<String, String>) {
        for (name, description) in descriptions {
            let reason = format!("Found at adoption: {description}.");
            self.weak_spots.insert(name, reason);
        }
    }

    /// Returns the table `[accepted_warnings]` of exercise.toml, or an empty text without weak spots.
    pub(super) fn to_toml(&self) -> String {
        if self.weak_spots.is_empty() {
            return String::new();
        }

        let mut text =
            "\n# Weak spots. `verify` fails for any other that would give wrong marks.\n\
                        [accepted_warnings]\n"
                .to_owned();
        for (name, reason) in &self.weak_spots {
            let name = Value::from(name.as_str());
            text += &format!("{name} = {}\n", Value::from(reason.as_str()));
        }
        text
    }

    /// Returns the lines for the summary of an adoption.
    pub(super) fn describe(&self) -> Vec<String> {
        let mut lines = Vec::new();
        if self.must_compile {
            lines.push("work must compile: the rubric has `compile_error = 100`".to_owned());
        }
        if !self.are_kept && !self.weak_spots.is_empty() {
            let names = crate::names::list_some(self.weak_spots.keys());
            lines.push(format!("weak spots, accepted in exercise.toml: {names}"));
        }
        lines
    }
}
