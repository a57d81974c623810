//! The errors of opening a class directory, and of looking things up in it.

use std::io;
use std::path::{Path, PathBuf};

use super::folder;
use crate::StudentId;
use crate::disk::layout::{APPLIED_RUBRICS, STATE_FILE};
use moulinette_model::advise;

/// An argument names a class, or a part of a class, that cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum ClassError {
    #[error(
        "`{dir}` is a class of moulinette 1; first open it with moulinette 2.0, by running \
         `{rescore}` with that version (see docs/stability.md)",
        rescore = advise!("rescore {} --apply", dir.display())
    )]
    ClassOfVersion1 { dir: PathBuf },
    #[error("state {number} is of moulinette 1, and cannot be read; choose a later state")]
    StateOfVersion1 { number: u32 },
    #[error(
        "`{dir}` has {feature}, which version 4.0 does not read; finish this class with \
         moulinette 3.0 (see docs/stability.md)"
    )]
    ClassWithRemovedFeature { dir: PathBuf, feature: String },
    #[error("state {number} has {feature}, which version 4.0 does not read; choose another state")]
    StateWithRemovedFeature { number: u32, feature: String },
    #[error(
        "`{path}` has been filled in, but this version does not read that file; {}move the file \
         out of the class and enter its points and comments with `{mark}`",
        if *is_of_version_3 { "finish this class with moulinette 3.0, or " } else { "" },
        mark = advise!("mark {}", dir.display())
    )]
    FilledSheet {
        dir: PathBuf,
        path: PathBuf,
        /// Whether moulinette 3.0 can still open the class.
        is_of_version_3: bool,
    },
    #[error(
        "`{dir}` was scored by an earlier version of moulinette, in which caps and budgets counted \
         differently; preview the new marks with `{rescore}`, then add `--apply`, or finish the class \
         with that version (see docs/stability.md)",
        rescore = advise!("rescore {}", dir.display())
    )]
    OldScoring { dir: PathBuf },
    #[error(
        "state {number} was scored by an earlier version of moulinette, in which caps and budgets \
         counted differently; only states since the upgrade can be restored"
    )]
    StateWithOldScoring { number: u32 },
    #[error("you may not read `{dir}`; ask its owner to share it with a group of yours")]
    PermissionDenied { dir: PathBuf },
    #[error("`{dir}` has no {STATE_FILE}; give the `--output` of `cohort`")]
    NotAClass { dir: PathBuf },
    #[error(
        "cannot use `{dir}`: it is not a class directory, and its `{file}` would be overwritten; \
         give another `--output`"
    )]
    ForeignDirectory { dir: PathBuf, file: &'static str },
    #[error("cannot use `{dir}`: {source}; give another `--output`")]
    CannotLock { dir: PathBuf, source: io::Error },
    #[error(
        "`{dir}` was graded with the course in `{folder}`, which is no longer there; give its new \
         place with `--course`"
    )]
    CourseMoved { dir: PathBuf, folder: PathBuf },
    #[error(
        "`{dir}` takes its rubrics from `{folder}`, which is no longer there; run `{rescore}` with \
         `--rubrics` and the new place, or with `--rubrics none` for the course's rubrics",
        rescore = advise!("rescore {} --apply", dir.display())
    )]
    RubricsMoved { dir: PathBuf, folder: PathBuf },
    /// `names` lists the own rubrics, as in `course.toml, ex00.toml`.
    #[error(
        "`{dir}` has its own version of {names}, but rubrics now come only from the course or from \
         `--rubrics`; nothing was changed. Copy {names} from `{record}` to a new folder `{folder}`, \
         preview the marks with `{rescore}`, then add `--apply`. If you made the class or its folder \
         of classes with `--rubrics`, rescore that class or folder with the same option instead",
        folder = suggest_folder(dir),
        record = dir.join(APPLIED_RUBRICS).display(),
        rescore = advise!("rescore {} --rubrics {}", dir.display(), suggest_folder(dir))
    )]
    OwnRubrics { dir: PathBuf, names: String },
    #[error(
        "state {number} has its own version of {names}, but rubrics now come only from the course \
         or from `--rubrics`; give `--rubrics` a folder with {names}, or choose another state"
    )]
    StateWithOwnRubrics { number: u32, names: String },
    #[error(
        "`{path}` was edited, but is only a record; nothing was changed. Move the file to the \
         folder that the class takes its rubrics from, or to a folder that you give with \
         `--rubrics`. To drop the edit, delete the file"
    )]
    EditedRecord { path: PathBuf },
    #[error(
        "the class has no state {number}; `{command}` lists them",
        command = advise!("history {}", dir.display())
    )]
    UnknownState { dir: PathBuf, number: u32 },
    #[error("the class has no student `{id}`; give `{option}` an `id` from grades.csv")]
    UnknownStudent { id: String, option: &'static str },
    #[error("`{id}` has no upload to grade again; leave out `--regrade {id}`")]
    NothingToRegrade { id: StudentId },
}

/// Results that existed earlier are gone. No mark was changed.
#[derive(Debug, thiserror::Error)]
pub enum ResultsError {
    /// Another process replaced the results while the student was being scored.
    #[error("the results of {student} changed; run this again")]
    Changed { student: StudentId },
    /// `students` gives, for each student, the reason why the upload has no results.
    #[error(
        "these students would lose their marks, because their uploads lack results:\n{list}\nNo \
         grade was changed. Run `{command}` to grade them, or add `--confirm` to withdraw the marks.",
        list = list_reasons(students),
        command = advise!("cohort --output {}", dir.display())
    )]
    MarksWouldBeLost {
        dir: PathBuf,
        students: Vec<(StudentId, String)>,
    },
}

/// Returns a name for a new folder with the rubrics of the class in `dir`.
fn suggest_folder(dir: &Path) -> String {
    let dir = dir.canonicalize().unwrap_or_else(|_| dir.to_owned());
    format!("rubrics-of-{}", folder::name_of(&dir))
}

fn list_reasons(students: &[(StudentId, String)]) -> String {
    let mut lines = Vec::new();
    for (id, reason) in students {
        lines.push(format!("  {id}: {reason}"));
    }
    lines.join("\n")
}
