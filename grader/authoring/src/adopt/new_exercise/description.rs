//! Derives the title, the summary, the root file and the statement of an exercise from its crates.

use cargo_metadata::Target;

use crate::adopt::crates::{Crate, Pair};
use crate::adopt::error::CrateError;

/// The summary of an exercise whose starter has no description.
const DEFAULT_SUMMARY: &str = "Make the tests pass";

/// The end of every statement. `{{points}}` is replaced with the rubric's criteria.
const POINTS_TABLE: &str = "| Criterion | Points | Requirements |\n|---|---:|---|\n{{points}}\n";

/// The keys of exercise.toml that describe an exercise.
pub(super) struct Description {
    /// The exercise's title: the name of the starter's folder, or else the starter's Cargo package
    /// name.
    pub(super) title: String,
    /// The first line of the description in the starter's manifest.
    pub(super) summary: String,
    /// The root file of the solution, such as `src/lib.rs`.
    pub(super) entry: String,
}

impl Description {
    /// Describes the exercise of `pair`. Fails if the solution is a kind of crate that cannot be
    /// graded.
    pub(super) fn of(pair: &Pair) -> Result<Self, CrateError> {
        let title = pair.starter.label().rsplit('/').next().unwrap_or_default();
        Ok(Self {
            title: title.to_owned(),
            summary: summary(pair).to_owned(),
            entry: entry(&pair.solution)?,
        })
    }

    /// Returns the text of statement.md: the starter's `readme` and a table of points. Without a
    /// README, a title and one sentence take its place.
    pub(super) fn statement(&self, readme: Option<&[u8]>) -> String {
        let text = match readme {
            // A line that starts with `{{` would be read as a placeholder. A space prevents that.
            Some(bytes) => String::from_utf8_lossy(bytes).replace("\n{{", "\n {{"),
            None => format!(
                "# {}\n\nComplete `{}` so that it compiles and its tests pass.",
                self.title, self.entry
            ),
        };
        format!("{}\n\n## Marking\n\n{POINTS_TABLE}", text.trim_end())
    }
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

    let Some(entry) = solution.roots().into_iter().next() else {
        return Err(CrateError::NoTarget);
    };
    if !entry.starts_with("src/") {
        return Err(CrateError::EntryOutsideSources { entry });
    }
    Ok(entry)
}
