//! The errors of opening a class directory, and of looking things up in it.

use std::io;
use std::path::PathBuf;

use super::version::TooOld;
use crate::StudentId;
use crate::disk::layout::STATE_FILE;
use moulinette_model::advise;

/// An argument names a class, or a part of a class, that cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum ClassError {
    #[error(transparent)]
    TooOld(#[from] TooOld),
    #[error(
        "another version of moulinette gave the marks of `{dir}`, and this version gives other \
         marks; preview them with `{rescore}`, then add `--apply`",
        rescore = advise!("rescore {}", dir.display())
    )]
    MovedMarks { dir: PathBuf },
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
    #[error(
        "`{path}` is only a record; copy its files to a new folder, and give that folder to \
         `--rubrics`"
    )]
    RecordAsRubrics { path: PathBuf },
    #[error(
        "`{dir}` uses {rubrics}; leave out `--rubrics`, or first run `{rescore}`",
        rescore = advise!("rescore {} --apply", dir.display())
    )]
    OtherRubrics { dir: PathBuf, rubrics: String },
    #[error(
        "the class has not applied your edit of the course ({edits}); preview the edit with \
         `{rescore}`, then add `--apply`",
        edits = edits.join("; "),
        rescore = advise!("rescore {}", dir.display())
    )]
    UnappliedEdits { dir: PathBuf, edits: Vec<String> },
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

fn list_reasons(students: &[(StudentId, String)]) -> String {
    let mut lines = Vec::new();
    for (id, reason) in students {
        lines.push(format!("  {id}: {reason}"));
    }
    lines.join("\n")
}
