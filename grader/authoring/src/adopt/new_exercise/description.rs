//! Derives the title, the summary, the root file and the statement of an exercise from its crates.

use cargo_metadata::Target;

use crate::adopt::Files;
use crate::adopt::crate_copy::CrateCopy;
use crate::adopt::crates::{Crate, Pair};
use crate::adopt::error::CrateError;
use crate::adopt::partners::Role;
use moulinette_course::suite::test_work::TestWork;

/// The root file of the empty library that a crate with nothing but tests gets.
const LIBRARY: &str = "src/lib.rs";

/// The summary of an exercise whose starter has no description.
const DEFAULT_SUMMARY: &str = "Make the tests pass";

/// The end of every statement. `{{points}}` is replaced with the rubric's criteria.
const POINTS_TABLE: &str = "| Criterion | Points | Requirements |\n|---|---:|---|\n{{points}}\n";

/// The keys of exercise.toml that describe an exercise.
pub(super) struct Description {
    /// The exercise's title, from the name of the starter's folder or Cargo package.
    pub(super) title: String,
    /// The first line of the description in the starter's manifest.
    pub(super) summary: String,
    /// The root file of the solution, such as `src/lib.rs`.
    pub(super) entry: String,
    /// The files that a statement without a README asks students to complete.
    task_files: Vec<String>,
}

impl Description {
    /// Describes the exercise of `pair`. Fails if the solution is a kind of crate that cannot be
    /// graded.
    pub(super) fn of(pair: &Pair) -> Result<Self, CrateError> {
        let entry = entry(&pair.solution)?;
        Ok(Self {
            title: title(pair),
            summary: summary(pair).to_owned(),
            task_files: vec![entry.clone()],
            entry,
        })
    }

    /// Makes the statement ask for the test files of the `starter` in which students write code.
    pub(super) fn name_work_files(&mut self, work: &TestWork, starter: &Files, solution: &Files) {
        if work.files.is_empty() {
            return;
        }

        let is_changed = |(path, bytes): (&String, &Vec<u8>)| {
            (path.starts_with("src/") || *path == self.entry) && starter.get(path) != Some(bytes)
        };
        if !solution.iter().any(is_changed) {
            self.task_files.clear();
        }
        let paths = work.files.keys().filter(|it| starter.contains_key(*it));
        self.task_files.extend(paths.cloned());
    }

    /// Returns the text of statement.md: the starter's `readme` and a table of points. Without a
    /// README, a title and one sentence take its place.
    pub(super) fn statement(&self, readme: Option<&[u8]>) -> String {
        let text = match readme {
            // A line that starts with `{{` would be read as a placeholder. A space prevents that.
            Some(bytes) => String::from_utf8_lossy(bytes).replace("\n{{", "\n {{"),
            None => match self.task_files.as_slice() {
                [file] => format!(
                    "# {}\n\nComplete `{file}` so that it compiles and its tests pass.",
                    self.title
                ),
                files => format!(
                    "# {}\n\nComplete these files so that they compile and their tests pass:\n\n- `{}`",
                    self.title,
                    files.join("`\n- `")
                ),
            },
        };
        format!("{}\n\n## Marking\n\n{POINTS_TABLE}", text.trim_end())
    }
}

/// Gives both crates an empty library if the solution consists only of integration tests. Every
/// exercise needs a library or a program.
pub(super) fn add_missing_library(template: &mut CrateCopy<'_>, reference: &mut CrateCopy<'_>) {
    if has_only_tests(reference.source) {
        for files in [&mut template.files, &mut reference.files] {
            files.entry(LIBRARY.to_owned()).or_default();
        }
    }
}

fn has_only_tests(solution: &Crate) -> bool {
    let has_other_targets = solution.package.targets.iter().any(|it| !it.is_test());
    !has_other_targets && !solution.test_roots().is_empty()
}

/// Returns the name of the starter's folder or Cargo package, without a word for its role: `lab` for
/// `lab_starter`, and `week1` for `week1/starter`.
fn title(pair: &Pair) -> String {
    let role = if pair.has_starter {
        Role::Starter
    } else {
        Role::Solution
    };
    let starter = &pair.starter;
    let own_name = starter.label().rsplit('/').next().unwrap_or_default();

    let folder_names = starter.dir.iter().rev().filter_map(|name| name.to_str());
    for name in [own_name].into_iter().chain(folder_names) {
        match role.stem(name) {
            Some(stem) if stem.is_empty() => {}
            // `exercise_1` is a better title than `1`.
            Some(stem) if stem.contains(char::is_alphabetic) => return stem,
            _ => return name.to_owned(),
        }
    }
    own_name.to_owned()
}

/// Returns the first line of the starter's description, or else [`DEFAULT_SUMMARY`]. The solution's
/// description is never used, because it may give away the method.
fn summary(pair: &Pair) -> &str {
    let description = match &pair.starter.package.description {
        Some(description) if pair.has_starter => description.trim(),
        _ => "",
    };
    description.lines().next().unwrap_or(DEFAULT_SUMMARY)
}

/// Returns the root file of the solution's library, or else of its first program.
fn entry(solution: &Crate) -> Result<String, CrateError> {
    if solution.package.targets.iter().any(Target::is_proc_macro) {
        return Err(CrateError::ProceduralMacro);
    }

    if has_only_tests(solution) {
        return Ok(LIBRARY.to_owned());
    }
    let first_root = solution.roots().into_iter().next();
    first_root.ok_or(CrateError::NoTarget)
}
