//! Build failures, other than errors in the submission's own crates.

use std::io;
use std::path::PathBuf;

use sandbox::SandboxError;

use moulinette_course::catalog::Invalid;
use moulinette_host::toolchain::ToolchainError;
use moulinette_host::workdir::WorkdirError;
use moulinette_model::advise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::run_results::CompileError;
use moulinette_model::verdict::Finding;

/// A fault of the grader, the course or the host during a build.
#[derive(Debug, thiserror::Error)]
pub enum BuildError {
    /// A source file could not be written.
    #[error("cannot write `{path}`: {source}")]
    Write {
        /// The path of the file that could not be written.
        path: PathBuf,
        /// The cause.
        source: io::Error,
    },
    /// A file of a build could not be read.
    #[error("cannot read a file in `{path}`: {source}")]
    Read {
        /// The folder of the file.
        path: PathBuf,
        /// The cause.
        source: io::Error,
    },
    /// The sandbox failed.
    #[error(transparent)]
    Sandbox(#[from] SandboxError),
    /// A working directory could not be created.
    #[error(transparent)]
    Workdir(#[from] WorkdirError),
    /// A file of the kit changed after the kit was validated. The variant holds the file's path.
    #[error("`{0}` of the kit is damaged, so no mark is given; try again, it will be rebuilt")]
    DamagedKit(PathBuf),
    /// The compiler succeeded, but the output file at this path is shorter than its headers say.
    #[error(
        "the compiler's output `{0}` is incomplete, so no mark is given; check that disk, or set TMPDIR"
    )]
    Truncated(PathBuf),
    /// The compiler ran out of time in an emulator, which says nothing about the code.
    #[error(
        "the compiler ran out of time in this emulator, so no mark is given; use `cargo test`, or a Linux machine with the handout's architecture"
    )]
    SlowEmulator,
    /// The control program failed.
    #[error(
        "cannot grade {exercise}: known-good code also fails on this host, so no mark is given\n{reason}\nrun `{doctor}`, or repeat the command with `-v`",
        doctor = advise!("doctor")
    )]
    Control {
        /// The exercise whose kit and limits were used.
        exercise: ExerciseId,
        /// The description of how the control program failed.
        reason: String,
        /// The error of the reference, if that was the control and an empty program does compile.
        /// The reference is then the likelier cause, unless it is known to be good.
        of_reference: Option<Box<BuildError>>,
    },
    /// The checks do not compile, even in part. This is the submission's fault only if the checks
    /// compile with the reference.
    #[error("the checks of {exercise} do not compile:\n{text}\nrun `{verify}`", verify = advise!("verify {}", exercise))]
    Checks {
        /// The exercise whose checks do not compile.
        exercise: ExerciseId,
        /// The text of the compiler's errors, or another description of the failure.
        text: String,
        /// The compiler's errors, trimmed for the student.
        errors: Vec<CompileError>,
        /// The policy's findings, if the cause is that the policy refuses the course's own code.
        refusals: Vec<Finding>,
    },
    /// A lint names something that does not exist, or the settings of its tool are invalid.
    #[error(transparent)]
    Lints(Invalid),
    /// Clippy or the compiler does not give lints the expected answer about known code. The variant
    /// holds the reason.
    #[error(
        "lints do not work with this toolchain, so no mark is given: {0}\nuse an older release of Rust, or a newer moulinette"
    )]
    LintTools(String),
    /// A tool that lints need, such as clippy, does not answer.
    #[error(transparent)]
    Tool(#[from] ToolchainError),
    /// Code that only unit tests compile is against the policy. The build phase turns this error
    /// into a refusal of the submission.
    #[error("the policy refuses code under `cfg(test)`")]
    Refused(Vec<Finding>),
    /// The program could not be moved out of the writable output directory.
    #[error("cannot keep the compiled program `{path}`: {source}")]
    Keep {
        /// The path of the compiled program.
        path: PathBuf,
        /// The cause.
        source: io::Error,
    },
}

/// The reason why a test program or a bench could not be built with a submission. Only the checks
/// of that program lose their points.
#[derive(Debug, Clone, thiserror::Error)]
pub enum NotCompiled {
    /// The compiler reported errors. The variant holds the first error.
    #[error("{}", .0.message)]
    FirstError(CompileError),
    /// The build for budgets was rejected without a compiler error.
    #[error("the submission does not compile without debug assertions")]
    WithoutDebugAssertions,
    /// The grader gave up on the program, for example because its root file is missing.
    #[error("{reason}")]
    Other {
        /// The explanation for the student.
        reason: String,
    },
}
