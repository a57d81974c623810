//! The errors of opening a class directory, and of looking things up in it.

use std::io;
use std::path::PathBuf;

use crate::StudentId;
use crate::disk::layout::{HAND_MARKS, STATE_FILE};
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
        "{HAND_MARKS} is an old copy from state {number}, which is of moulinette 1, so the work that \
         was marked is unknown; move the file away, rescore the class with `--apply`, and enter the \
         marks in the new file"
    )]
    SheetOfVersion1 { number: u32 },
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
        "`{dir}` was graded with the course in `{course}`, which is no longer there; give its new \
         place with `--course`"
    )]
    CourseMoved { dir: PathBuf, course: PathBuf },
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
