//! The report that ends an adoption.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use super::counts::Counts;
use super::new_exercise::NewExercise;
use moulinette_model::ids::ExerciseId;

/// The text that separates the summary's lines about one crate: a line break and an indentation.
const NEXT_LINE: &str = "\n    ";

/// The report that ends an adoption: the crates that were found, the settings that they need, and
/// the reasons for leaving some out.
#[derive(Debug, Default)]
pub struct Summary {
    /// The number of crates that were found among the starters.
    pub(super) starter_crates: usize,
    /// The number of crates that were found among the solutions.
    pub(super) solution_crates: usize,
    /// The description of each adopted exercise.
    adopted: BTreeMap<ExerciseId, String>,
    /// The number of graded tests in all exercises.
    tests: usize,
    /// The number of tests with `#[ignore]` that are not graded.
    ignored: usize,
    /// The names of the path crates in the course's `crates/` folder.
    helpers: BTreeSet<String>,
    /// For each unusual setting, such as `limits.threads = 2048`, the IDs of the exercises that
    /// need the setting.
    settings: BTreeMap<String, BTreeSet<String>>,
    /// The reason for leaving out each crate, by the crate's folder or Cargo package name.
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

    /// Returns the folders or Cargo package names of the crates that were left out so far.
    pub(super) fn left_out_labels(&self) -> Vec<String> {
        self.left_out.keys().cloned().collect()
    }

    /// Records the reason for leaving out the crate called `label`.
    ///
    /// Only the first reason for a label is kept, since later reasons may follow from it. For
    /// example, an unreadable starter also leaves the solution with the same label without a
    /// starter.
    pub(super) fn leave_out(&mut self, label: &str, reason: impl fmt::Display) {
        let entry = self.left_out.entry(label.to_owned());
        entry.or_insert_with(|| reason.to_string());
    }

    /// Adds an exercise that has passed its trial to the summary. `counts` holds the numbers of its
    /// tests.
    pub(super) fn add(&mut self, exercise: &NewExercise, counts: Counts) {
        let id = &exercise.name.id;
        let mut lines = vec![headline(exercise, &counts)];
        lines.extend(warnings(exercise, &counts));
        lines.extend(exercise.decisions.describe());
        lines.extend(exercise.notes.case_remarks.iter().cloned());
        lines.extend(counts.answer_remarks);
        lines.extend(counts.file_decisions);
        if counts.unit_tests > 0 {
            let tests = count(counts.unit_tests, "unit test");
            lines.push(format!("published: the solution's {tests}"));
        }
        self.adopted.insert(id.clone(), lines.join(NEXT_LINE));

        self.tests += counts.tests;
        self.ignored += counts.ignored;
        self.helpers.extend(exercise.helpers.iter().cloned());
        for setting in exercise.settings.describe() {
            self.settings
                .entry(setting)
                .or_default()
                .insert(id.to_string());
        }
    }

    /// Writes the adopted exercises, their path crates, and the number of ignored tests.
    fn write_adopted(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let exercises = count(self.adopted.len(), "exercise");
        writeln!(f, "adopted {exercises} with {}", count(self.tests, "test"))?;
        for (id, description) in &self.adopted {
            writeln!(f, "  {id}: {description}")?;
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
        Ok(())
    }

    fn write_settings(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.settings.is_empty() {
            writeln!(
                f,
                "settings that the solutions or their tests need (students' code gets them too)"
            )?;
        } else if !self.is_empty() {
            writeln!(f, "the solutions need no settings")?;
        }
        for (setting, ids) in &self.settings {
            writeln!(f, "  {setting}: {}", list(ids))?;
        }
        Ok(())
    }

    fn write_left_out(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "left out {}", count(self.left_out.len(), "crate"))?;
        for (label, reason) in &self.left_out {
            let lines: Vec<&str> = reason
                .lines()
                .filter(|line| !line.trim().is_empty())
                .collect();
            writeln!(f, "  {label}: {}", lines.join(NEXT_LINE))?;
        }
        Ok(())
    }
}

impl fmt::Display for Summary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let starters = count(self.starter_crates, "starter crate");
        let solutions = count(self.solution_crates, "solution crate");
        writeln!(f, "found {starters} and {solutions}")?;

        self.write_adopted(f)?;
        self.write_settings(f)?;
        self.write_left_out(f)
    }
}

/// Returns the first line about an exercise in the summary of an adoption, such as `5 tests (and 1
/// ignored); the starter passes 2`.
fn headline(exercise: &NewExercise, counts: &Counts) -> String {
    let mut line = match counts.tests {
        0 => "only has to compile".to_owned(),
        tests => count(tests, "test"),
    };
    if counts.cases > 0 {
        let cases = count(counts.cases, "case");
        line += &format!(" (with {cases}, {} secret)", counts.secret_cases);
    }
    if counts.ignored > 0 {
        line += &format!(" (and {} ignored)", counts.ignored);
    }
    if !exercise.failures.skipped.is_empty() {
        line += &format!(" (and {} skipped)", exercise.failures.skipped.len());
    }

    // An exercise without tests only has to compile, so it was adopted only if its starter does not
    // compile.
    match counts.starter_passes {
        Some(passes) if counts.tests > 0 => line += &format!("; the starter passes {passes}"),
        _ => line += "; the starter does not compile",
    }

    if let Some(mark) = counts.lazy_mark {
        line += &format!("; lazy work gets {mark} %");
    }

    // Name the starter's folder or Cargo package if the exercise got another ID.
    if exercise.label != exercise.name.id.as_str() {
        line += &format!("; from `{}`", exercise.label);
    }
    line
}

/// Returns a line for each way in which the exercise may not be graded as its author expects.
fn warnings(exercise: &NewExercise, counts: &Counts) -> Vec<String> {
    let mut warnings = exercise.failures.describe();
    if counts.is_solved_by_lazy_work {
        let warning =
            "the exercise is not valid while lazy work gets full marks; `verify` shows that work";
        warnings.push(warning.to_owned());
    }
    if exercise.failures.skipped.len() > counts.tests {
        let warning = "most tests are skipped; make sure that this solution is the right one";
        warnings.push(warning.to_owned());
    }

    let notes = &exercise.notes;
    warnings.extend(notes.config_warnings.iter().cloned());
    warnings.extend(warn_of_ungraded_tests(exercise, counts));
    warnings.extend(warn_of_unknown_items(counts));
    warnings.extend(warn_of_work_inside_tests(&notes.changed_tests));
    warnings
}

/// Returns the warnings about tests that the instructor's crates have, but that are not graded.
fn warn_of_ungraded_tests(exercise: &NewExercise, counts: &Counts) -> Vec<String> {
    let mut warnings = Vec::new();
    for path in &exercise.notes.ungraded_test_files {
        warnings.push(format!(
            "`{path}` is not graded, because only the starter has it"
        ));
    }
    warnings.extend(counts.unlisted_warning.clone());

    let kinds = &exercise.settings.kinds;
    if !kinds.is_empty() {
        warnings.push(format!(
            "the given tests replace the solution's own, and only these kinds are graded: {}",
            kinds.join(", ")
        ));
    }
    warnings
}

/// Returns a warning for each item that tests need and that students cannot know of.
fn warn_of_unknown_items(counts: &Counts) -> Vec<String> {
    let mut warnings = Vec::new();
    for (item, tests) in &counts.unknown_items {
        warnings.push(format!(
            "the starter never mentions `{item}`, so complete work may fail {}; ask for it in the \
             statement",
            crate::names::list_some(tests)
        ));
    }
    warnings
}

/// Returns warnings if the starter's tests differ from the solution's, as if students were meant to
/// edit the tests. Such edits earn nothing, because the grader runs the solution's copy of each
/// test.
fn warn_of_work_inside_tests(changed_tests: &BTreeMap<String, Vec<String>>) -> Vec<String> {
    let mut warnings = Vec::new();

    if !changed_tests.is_empty() {
        let warning = "work inside tests is not graded: students get the solution's version of \
                       these, unless they are skipped";
        warnings.push(warning.to_owned());
    }
    for (path, names) in changed_tests {
        warnings.push(format!("  {path}: `{}`", names.join("`, `")));
    }
    warnings
}

fn list(names: &BTreeSet<String>) -> String {
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    names.join(", ")
}

/// Returns a number with its noun in the singular or the plural, such as `1 test` or `2 tests`.
fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}
