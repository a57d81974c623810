//! Failures to build, read or repair a kit.

use std::io;
use std::path::{Path, PathBuf};

use crate::harness::HarnessError;
use crate::instrumentation::ToolchainTestError;
use moulinette_course::files::handout::Damaged;
use moulinette_model::advise;
use moulinette_model::crates::GeneralCrate;
use moulinette_model::ids::ExerciseId;

/// A failure to provide a kit. Such a failure is never the submission's fault.
#[derive(Debug, thiserror::Error)]
pub enum KitError {
    /// The kit belongs to a damaged handout.
    #[error(transparent)]
    Handout(#[from] Damaged),
    /// An I/O error whose message includes the path.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// An I/O error from a function that does not report the path.
    #[error("cannot {action} `{path}`: {source}")]
    File {
        /// The operation that failed, as a verb such as `read`.
        action: &'static str,
        /// The file or directory on which the operation failed.
        path: PathBuf,
        /// The cause.
        source: io::Error,
    },
    /// The course's Cargo.toml cannot be used.
    #[error("Cargo.toml of the course: {0}")]
    Manifest(ManifestError),
    /// The harness cannot be compiled.
    #[error(transparent)]
    Harness(#[from] HarnessError),
    /// The test of whether the toolchain supports race checks gave no answer.
    #[error(transparent)]
    ToolchainTest(#[from] ToolchainTestError),
    /// Cargo cannot be started.
    #[error("cannot start cargo ({0}); install Rust with rustup, or set CARGO to the cargo to use")]
    NoCargo(io::Error),
    /// The exercise's own files do not compile.
    #[error("`exercises/{exercise}` or `reference/{exercise}` does not compile:\n{log}")]
    Exercise {
        /// The exercise being built.
        exercise: ExerciseId,
        /// The compiler's first error.
        log: String,
    },
    /// Cargo failed.
    #[error(
        "cargo could not build the kit of {exercise}:\n{log}\nthe kit's first build needs the crates of the course: check the network, or that they are in cargo's cache"
    )]
    Build {
        /// The exercise being built.
        exercise: ExerciseId,
        /// The end of cargo's output.
        log: String,
    },
    /// General crates are needed, and could not be built.
    #[error(
        "cannot build the general crates {crates} for {exercise}: {source}\nto build them in advance, run `{build}` with cargo, a network and write access to the cache",
        build = advise!("kit build {} --all-crates", exercise)
    )]
    General {
        /// The exercise being built.
        exercise: ExerciseId,
        /// The names and versions of the crates.
        crates: String,
        /// The cause.
        source: Box<Self>,
    },
    /// A build of extra crates would have to read the reference in this folder.
    #[error(
        "the exercise's own crates depend on `{0}`, which an extra crate must not read; if you trust the crate, list it in `templates/general-crates/Cargo.toml`"
    )]
    NeedsReference(String),
    /// Cargo chose a version of a general crate that is incompatible with the offered version.
    #[error(
        "cargo did not choose version {} of `{}`; write one version, and no range, in `templates/general-crates/Cargo.toml`",
        .0.series, .0.package
    )]
    OtherVersion(Box<GeneralCrate>),
    /// Code that is compiled in advance needs a crate that students write.
    #[error(
        "`{package}` needs the student's code inside a procedural macro, a build script, a protocol or a patched crate, which cannot be graded; move the code that it needs to a crate that students do not edit"
    )]
    NeedsStudentsCode {
        /// The name of the Cargo package.
        package: String,
    },
    /// Cargo succeeded but did not report an expected artifact.
    #[error(
        "cargo built the kit of {exercise} but named no library for `{library}`; run `{clean}` and try again",
        clean = advise!("kit clean")
    )]
    NotBuilt {
        /// The exercise being built.
        exercise: ExerciseId,
        /// The name of the missing library, or `judge` or `generated code`.
        library: String,
    },
}

/// The reason why the course's Cargo.toml cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum ManifestError {
    /// The course has no Cargo.toml.
    #[error("the file is missing")]
    Missing,
    /// The file is not valid TOML.
    #[error(transparent)]
    Invalid(Box<toml::de::Error>),
    /// The file describes no workspace.
    #[error("it has no `[workspace]`")]
    NoWorkspace,
}

/// Returns a function that adds the `action` and the `path` to an I/O error.
pub(crate) fn file_error(action: &'static str, path: &Path) -> impl FnOnce(io::Error) -> KitError {
    let path = path.to_owned();
    move |source| KitError::File {
        action,
        path,
        source,
    }
}
