//! The reasons why no totals can be computed from the given classes and files.

use std::error::Error;
use std::io;
use std::path::PathBuf;

use crate::uploads::roster::RosterError;
use moulinette_course::catalog::Invalid;
use moulinette_model::advise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::scale::Scale;

/// The classes, files and settings of a term do not fit together.
#[derive(Debug, thiserror::Error)]
pub enum TermError {
    #[error("give at least one class")]
    NoClasses,
    #[error(transparent)]
    InvalidRules(#[from] Invalid),
    #[error(
        "the rubrics of `{dir}` do not fit this course; give the `--course` that it was graded \
         with\n\n{source}"
    )]
    WrongCourse {
        dir: PathBuf,
        source: Box<dyn Error + Send + Sync>,
    },
    #[error(
        "`{dir}` was graded with other checks for {exercise}; use the same program and `--course`, \
         or grade again with `{command}`",
        command = advise!("cohort --output {}", dir.display())
    )]
    OtherChecks { dir: PathBuf, exercise: ExerciseId },
    #[error(
        "`{first}` and `{second}` both hold `{assignment}`; give one class per assignment, with \
         all its students"
    )]
    RepeatedAssignment {
        first: PathBuf,
        second: PathBuf,
        assignment: String,
    },
    #[error("`{dir}` holds the assignment `{assignment}`, which `{file}` lacks; add it there")]
    UnknownAssignment {
        dir: PathBuf,
        assignment: String,
        file: String,
    },
    #[error(
        "`{dir}` has marks out of {class_scale}, but `{file}` has `scale = {file_scale}`; apply \
         that file with `{command}`",
        command = advise!("rescore {} --apply", dir.display())
    )]
    OtherScale {
        dir: PathBuf,
        class_scale: Scale,
        file: String,
        file_scale: Scale,
    },
    #[error(
        "`{assignment}` is in none of the term's categories; in course.toml, give the \
         `[[assignment]]` of that name a `category`"
    )]
    NoCategory { assignment: String },
    #[error(
        "`{first}` and `{second}` were graded with different {settings}; give the course.toml of \
         the term with `--rubrics`"
    )]
    SettingsDiffer {
        first: PathBuf,
        second: PathBuf,
        settings: &'static str,
    },
    #[error(transparent)]
    External(#[from] ExternalError),
    #[error("cannot use `{dir}`: {source}; give another `--output`")]
    OutputDir {
        dir: PathBuf,
        source: OutputDirError,
    },
}

/// A CSV file of external marks cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum ExternalError {
    #[error(transparent)]
    Unreadable(io::Error),
    #[error("invalid marks in `{path}`: {source}")]
    Invalid { path: PathBuf, source: RosterError },
    #[error(
        "`{path}` has no marks that the term counts; add a `[[term.external]]` to course.toml, \
         with the heading of its column as `name`, and `out_of`"
    )]
    NoneDeclared { path: PathBuf },
    #[error(
        "`{path}` has no marks that the term counts; head their column `{names}`, as in \
         `[[term.external]]`",
        names = declared.join("` or `")
    )]
    NoDeclaredColumn {
        path: PathBuf,
        declared: Vec<String>,
    },
    #[error("`{path}` has several columns headed `{heading}`; keep one")]
    RepeatedColumn { path: PathBuf, heading: String },
    #[error(
        "`{first}` and `{second}` both have marks for `{name}`; give one file with all students"
    )]
    InTwoFiles {
        first: PathBuf,
        second: PathBuf,
        name: String,
    },
}

/// The reason why a directory cannot take the outputs of a term.
#[derive(Debug, thiserror::Error)]
pub enum OutputDirError {
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("none of its folders can be read")]
    Unreadable,
    #[error("`..` follows a folder that does not exist")]
    ParentOfMissingFolder,
    #[error("it would change the class in `{class}`")]
    InClass { class: PathBuf },
}
