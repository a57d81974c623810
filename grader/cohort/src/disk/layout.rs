//! The names of the files in a class directory that several modules know, relative to that
//! directory.

use std::path::{Path, PathBuf};

/// The current state of the class.
pub(crate) const STATE_FILE: &str = "class.json";
/// The folder with a copy of each earlier state.
pub(crate) const HISTORY: &str = "history";
/// The instructor's adjustments, choices of attempts and excuses.
pub(crate) const ADJUSTMENTS: &str = "adjustments.toml";
/// The answers from the page that no update has recorded yet.
pub(crate) const ANSWERS: &str = "answers.json";
/// The folder in which each marker has a folder of points and comments.
pub(crate) const MARKS: &str = "marks";
/// The list of the outputs that moulinette wrote.
pub(crate) const LEDGER: &str = ".outputs.json";
/// The folder of the [memos](super::memo).
pub(crate) const MEMOS: &str = ".memos";
/// The folder of the outputs that wait until their state is recorded.
pub(crate) const STAGED: &str = ".staged";
/// The folder with a record of the rubrics that the marks were computed with.
pub(crate) const APPLIED_RUBRICS: &str = "applied-rubrics";

/// Returns the path of the state with this `number` in the history of the class in `dir`.
pub(crate) fn history_file(dir: &Path, number: u32) -> PathBuf {
    dir.join(format!("{HISTORY}/{number:04}.json"))
}

/// Returns the path of the scorecard of the student `id`.
pub(crate) fn scorecard_path(id: &str) -> String {
    format!("scorecards/{id}.json")
}

/// Returns the path of the report of the student `id`.
pub(crate) fn report_path(id: &str) -> String {
    format!("reports/{id}.html")
}
