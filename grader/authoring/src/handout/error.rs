//! The failures of writing or packing a handout.

use std::io;

use crate::leaks::Leaks;
use crate::repository::RepositoryError;
use moulinette_course::catalog::Invalid;
use moulinette_course::files::handout::Damaged;
use moulinette_course::starters::portable_manifest::SolutionCrate;
use moulinette_host::glibc::FormatError;
use moulinette_model::advise;
use moulinette_model::ids::ExerciseId;

/// A failure to write or pack a handout.
#[derive(Debug, thiserror::Error)]
pub enum HandoutError {
    /// All of an exercise's points are in checks that the handout leaves out.
    #[error(
        "the published checks of {exercise} carry no points; leave it out{}",
        if *public_only { " or drop --public-only" } else { "" }
    )]
    NoPoints {
        /// The exercise.
        exercise: ExerciseId,
        /// Whether `--public-only` was given, which leaves hidden checks and budgets out of the
        /// handout.
        public_only: bool,
    },
    /// Two different files belong at this path of the handout.
    #[error(
        "two exercises use different builds of `{0}`; run `{clean}` and try again",
        clean = advise!("kit clean")
    )]
    ConflictingBuilds(String),
    /// The `strip` program cannot be started.
    #[error("cannot run `strip`: {0}; install binutils")]
    StripMissing(io::Error),
    /// The `strip` program failed.
    #[error("cannot strip `{path}`: {stderr}")]
    StripFailed {
        /// The program's path in the handout.
        path: String,
        /// The error output of `strip`.
        stderr: String,
    },
    /// The glibc that a compiled file needs cannot be determined.
    #[error(
        "cannot read the compiled file `{path}`: {reason}; run `{clean}` and try again",
        clean = advise!("kit clean")
    )]
    Unreadable {
        /// The file's path in the handout.
        path: String,
        /// The fault of the file.
        reason: FormatError,
    },
    /// SIGINT or SIGTERM was received.
    #[error("interrupted")]
    Interrupted,
    /// The course's rules are invalid.
    #[error(transparent)]
    Rules(#[from] Invalid),
    /// A settings file of the course is not valid TOML.
    #[error(transparent)]
    Settings(#[from] toml::de::Error),
    /// A rubric cannot be written as TOML.
    #[error(transparent)]
    Rubric(#[from] toml::ser::Error),
    /// The index of the handout or of a kit cannot be written as JSON.
    #[error(transparent)]
    Json(#[from] serde_json::Error),
    /// The handout would contain part of a solution.
    #[error(transparent)]
    Solution(#[from] SolutionCrate),
    /// A published file has a passage of a solution.
    #[error(transparent)]
    Leaks(#[from] Leaks),
    /// The starting repository cannot be written.
    #[error(transparent)]
    Repository(#[from] RepositoryError),
    /// The finished handout cannot be read back.
    #[error(transparent)]
    Damaged(#[from] Damaged),
    /// A file cannot be read or written.
    #[error(transparent)]
    Io(#[from] io::Error),
}
