//! The report that ends an adoption.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use super::draft::Draft;
use super::trial::Counts;
use moulinette_model::ids::ExerciseId;

/// The crates that were found, the settings that they need, and the reasons for leaving some out.
#[derive(Debug, Default)]
pub struct Summary {
    /// The numbers of starter crates and of solution crates.
    pub(super) found: (usize, usize),
    adopted: BTreeMap<ExerciseId, String>,
    tests: usize,
    ignored: usize,
    helpers: BTreeSet<String>,
    settings: BTreeMap<String, BTreeSet<String>>,
    left_out: BTreeMap<String, String>,
}

impl Summary {
    /// Returns whether no exercise was adopted.
    pub fn is_empty(&self) -> bool {
        self.adopted.is_empty()
    }

    pub(super) fn has_left_out(&self) -> bool {
        !self.left_out.is_empty()
    }

    /// Keeps only the first reason: the partner of an unreadable crate is not worth another.
    pub(super) fn leave_out(&mut self, label: &str, reason: String) {
        self.left_out.entry(label.to_owned()).or_insert(reason);
    }

    pub(super) fn add(&mut self, draft: &Draft, counts: Counts) {
        let id = &draft.name.id;
        let mut line = match counts.tests {
            0 => "only has to compile".to_owned(),
            tests => count(tests, "test"),
        };
        if counts.ignored > 0 {
            line += &format!(" (and {} ignored)", counts.ignored);
        }
        line += &match counts.starter_passes {
            Some(passes) if counts.tests > 0 => format!("; the starter passes {passes}"),
            _ => "; the starter does not compile".to_owned(),
        };
        if draft.label != id.as_str() {
            line += &format!("; from `{}`", draft.label);
        }
        for path in &draft.unused_tests {
            line += &format!("\n    `{path}` is not graded, because only the starter has it");
        }
        if let Some(unlisted) = &counts.unlisted {
            line += &format!("\n    {unlisted}");
        }
        if counts.unit_tests > 0 && !draft.shows_unit_tests {
            let tests = count(counts.unit_tests, "unit test");
            line += &format!(
                "\n    the starter lacks the solution's {tests}; if students cannot know what is tested, \
                 set `kinds` under `[tests]` in exercise.toml"
            );
        } else if counts.unit_tests > 0 && !draft.differences.unknown_items.is_empty() {
            let names = draft.differences.unknown_items.join("`, `");
            line += &format!(
                "\n    the solution's unit tests use `{names}`, which the starter never mentions; \
                 correct work fails them until you change the tests or the statement"
            );
        }
        if draft.differences.changes_tests && !draft.differences.changes_code {
            line += "\n    the starter already has the solution's code, and work inside tests is not graded";
        }
        self.adopted.insert(id.clone(), line);
        self.tests += counts.tests;
        self.ignored += counts.ignored;
        self.helpers.extend(draft.helpers.iter().cloned());
        for setting in draft.settings.describe() {
            self.settings
                .entry(setting)
                .or_default()
                .insert(id.to_string());
        }
    }
}

impl fmt::Display for Summary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let list =
            |names: &BTreeSet<String>| Vec::from_iter(names.iter().map(String::as_str)).join(", ");
        let (starters, solutions) = (
            count(self.found.0, "starter crate"),
            count(self.found.1, "solution crate"),
        );
        writeln!(f, "found {starters} and {solutions}")?;
        writeln!(
            f,
            "adopted {} with {}",
            count(self.adopted.len(), "exercise"),
            count(self.tests, "test")
        )?;
        for (id, line) in &self.adopted {
            writeln!(f, "  {id}: {line}")?;
        }
        if !self.helpers.is_empty() {
            writeln!(
                f,
                "path crates, whose sources students get: {}",
                list(&self.helpers)
            )?;
        }
        if self.ignored > 0 {
            writeln!(
                f,
                "not graded: {} marked `#[ignore]`; adopt with `--include-ignored`, or set `ignored = true` in `[tests]`",
                count(self.ignored, "test")
            )?;
        }
        if !self.settings.is_empty() {
            writeln!(
                f,
                "settings that the solutions need (SECURITY.md describes their risks)"
            )?;
        } else if !self.is_empty() {
            writeln!(f, "the solutions need no settings")?;
        }
        for (setting, ids) in &self.settings {
            writeln!(f, "  {setting}: {}", list(ids))?;
        }
        writeln!(f, "left out {}", count(self.left_out.len(), "crate"))?;
        for (label, reason) in &self.left_out {
            let lines = reason.lines().filter(|line| !line.trim().is_empty());
            writeln!(f, "  {label}: {}", Vec::from_iter(lines).join("\n    "))?;
        }
        Ok(())
    }
}

fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}
