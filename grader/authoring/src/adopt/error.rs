//! The reasons why an adoption fails, or leaves out an exercise.
//!
//! The summary prints most of these messages after the name of a crate, which "it" then refers to.

use std::io;
use std::path::PathBuf;

use moulinette_course::catalog::Invalid;
use moulinette_course::{CourseError, MAX_FILE_BYTES};
use moulinette_engine::grade;
use moulinette_engine::run::RunError;
use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::message::Message;
use moulinette_model::run_results::RunResults;

/// A failure to adopt a course or one of its exercises.
#[derive(Debug, thiserror::Error)]
pub enum AdoptError {
    /// A given folder or crate is unusable.
    #[error(transparent)]
    Crate(#[from] CrateError),
    /// The given tests cannot replace the tests of a solution.
    #[error(transparent)]
    Tests(#[from] TestsError),
    /// The existing course is invalid, or conflicts with a new exercise.
    #[error(transparent)]
    Existing(#[from] ExistingError),
    /// An exercise has failed its trial.
    #[error(transparent)]
    Trial(#[from] TrialError),
    /// The host cannot describe the crates or run a trial.
    #[error(transparent)]
    Host(#[from] HostError),
    /// A file could not be read or written. The message includes its path.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The grader failed.
    #[error(transparent)]
    Run(#[from] RunError),
}

impl AdoptError {
    /// Returns whether the instructor's files are at fault. If such an error concerns one exercise,
    /// only that exercise is left out. Any other error ends the adoption.
    pub fn is_input_fault(&self) -> bool {
        match self {
            Self::Crate(_) | Self::Tests(_) | Self::Existing(_) | Self::Trial(_) => true,
            Self::Host(_) | Self::Io(_) | Self::Run(_) => false,
        }
    }

    /// Returns the error for a solution whose grading ended with `results` before any test ran.
    pub(super) fn for_rejected_solution(results: RunResults) -> Self {
        if let RunResults::Unfinished { reason } = results {
            return HostError::Unsupported { reason }.into();
        }
        let problems = grade::reference_problems(results);
        TrialError::SolutionRejected { problems }.into()
    }
}

/// A fault in a given folder or crate.
#[derive(Debug, thiserror::Error)]
pub enum CrateError {
    /// A given path is not a folder.
    #[error("`{}` is not a folder", path.display())]
    NotAFolder {
        /// The path as it was given.
        path: PathBuf,
    },
    /// The folder of the starters or of the solutions contains no crate.
    #[error(
        "`{}` holds no crate; give a folder with a Cargo.toml in it or below it",
        folder.display()
    )]
    NoCrates {
        /// The folder.
        folder: PathBuf,
    },
    /// Starters and solutions share a folder, and their names do not tell them apart.
    #[error(
        "`{}` holds both the starters and the solutions, but no crate is named like the \
         solution of another; name them as in `lab` and `lab_ref`, or give two folders",
        folder.display()
    )]
    NoNamedSolutions {
        /// The shared folder.
        folder: PathBuf,
    },
    /// The manifest in a folder has no `[package]` table.
    #[error("`{}` holds no package", folder.display())]
    NoPackage {
        /// The folder.
        folder: PathBuf,
    },
    /// `cargo metadata` rejects the crate's manifest.
    #[error("cargo cannot read it: {}", stderr.trim())]
    RejectedByCargo {
        /// The error output of cargo.
        stderr: String,
    },
    /// A manifest is not valid TOML.
    #[error("{}: {error}", path.display())]
    InvalidManifest {
        /// The manifest.
        path: PathBuf,
        /// The syntax error.
        error: Box<toml::de::Error>,
    },
    /// A `.cargo/config.toml` that applies to the crate is not valid TOML.
    #[error("`{}` is invalid: {error}", path.display())]
    InvalidCargoConfig {
        /// The configuration file.
        path: PathBuf,
        /// The syntax error.
        error: Box<toml::de::Error>,
    },
    /// A file is too large for a course.
    #[error("`{}` is larger than {} MiB", path.display(), MAX_FILE_BYTES >> 20)]
    FileTooLarge {
        /// The file.
        path: PathBuf,
    },
    /// The solution is a procedural macro.
    #[error("it is a procedural macro, which would run inside the compiler")]
    ProceduralMacro,
    /// The solution has no target that can be graded.
    #[error("it has neither a Rust library nor a program")]
    NoTarget,
    /// The path of a dependency leads nowhere.
    #[error("its dependency `{}` does not exist", path.display())]
    MissingDependency {
        /// The path.
        path: PathBuf,
    },
    /// The crate depends on a solution that has no starter to take its place.
    #[error("it needs `{package}`, which only the solutions have and students must not get")]
    PrivateDependency {
        /// The Cargo package name of the dependency.
        package: String,
    },
    /// A given folder is or contains a problem package of a programming contest.
    #[error(
        "`{}` is a contest package, which cannot be adopted; replace the package by a crate with \
         the solution in `src` and the test data in `cases` (see docs/programs.md)",
        path.display()
    )]
    ContestPackage {
        /// The folder or the archive of the package.
        path: PathBuf,
    },
}

/// A fault in the tests that are to replace the tests of a solution.
#[derive(Debug, thiserror::Error)]
pub enum TestsError {
    /// The folder of tests has nothing that is named like the exercise.
    #[error("`{}` has no tests named `{starter}`", folder.display())]
    NotFound {
        /// The folder that `--tests` names.
        folder: PathBuf,
        /// The name of the exercise's starter.
        starter: String,
    },
    /// `--skip` names an exercise that the crates do not give.
    #[error(
        "`--skip` names `{0}`, which is none of the exercises; copy the option from the summary"
    )]
    UnknownExercise(ExerciseId),
    /// The crate of tests has a build script.
    #[error(
        "its tests in `{tests}` have a build script; put the files that it generates into that crate"
    )]
    BuildScript {
        /// The name of the crate of tests.
        tests: String,
    },
    /// Two files of the crate of tests would get the same path in the reference.
    #[error("two files of its tests in `{tests}` would become `{new_path}`; rename `{old_path}`")]
    PathCollision {
        /// The name of the crate of tests.
        tests: String,
        /// The path that the second of the two colliding files has in the crate of tests.
        old_path: String,
        /// The path that both files would get.
        new_path: String,
    },
    /// The given unit tests are in a module that the solution does not have.
    #[error("the solution lacks the module `crate::{module}` of `{root}`, which has unit tests")]
    MissingModule {
        /// The path of the module, without `crate::`.
        module: String,
        /// The root file of the module's library or program.
        root: String,
    },
}

/// A fault in the course that exercises are adopted into, or a conflict with that course.
#[derive(Debug, thiserror::Error)]
pub enum ExistingError {
    /// The course's files cannot be read.
    #[error(transparent)]
    Unreadable(CourseError),
    /// The course's rules are invalid.
    #[error(transparent)]
    InvalidRules(Invalid),
    /// The `exercise.toml` of one of the course's exercises is not valid TOML.
    #[error("{file}: {error}")]
    InvalidSettings {
        /// The path of the file.
        file: String,
        /// The syntax error.
        error: Box<toml::de::Error>,
    },
    /// One of the copies of `exercise.toml` that adoption merges cannot be parsed.
    #[error("exercise.toml is invalid: {0}")]
    ParseSettings(Box<toml::de::Error>),
    /// An `exercise.toml` cannot be edited in a way that keeps its comments.
    #[error("exercise.toml is invalid: {0}")]
    EditSettings(Box<toml_edit::TomlError>),
    /// The file `adopted.lock` is invalid.
    #[error("`{}` is damaged; restore or delete it\n{error}", path.display())]
    DamagedRecord {
        /// The path of the file.
        path: PathBuf,
        /// The syntax error.
        error: Box<toml::de::Error>,
    },
    /// A different exercise of the course has the ID of the new exercise.
    #[error(
        "the course has an exercise `{id}` from the folder `{folder}`; if this is that exercise, \
         change `folder` in exercises/{id}/exercise.toml, and if not, rename its package"
    )]
    IdTaken {
        /// The course's exercise.
        id: ExerciseId,
        /// The folder in which students submit the course's exercise.
        folder: String,
    },
    /// Work on the new exercise would be graded as a different exercise of the course.
    #[error(
        "work in `{folder}` is graded as the course's `{id}`; if this is another exercise, rename \
         its folder, or write a longer `folder` in exercises/{id}/exercise.toml"
    )]
    FolderTaken {
        /// The course's exercise.
        id: ExerciseId,
        /// The folder in which students submit the course's exercise.
        folder: String,
    },
    /// The new exercise changes a path crate that another exercise of the course uses too, and that
    /// other exercise has not passed a trial with the change.
    #[error(
        "it changes `{path}`, with which the course's `{user}` has not passed a trial; adopt both \
         together, rename the crate, or update the course's copy by hand"
    )]
    ChangesSharedHelper {
        /// The changed file of the path crate.
        path: String,
        /// The course's exercise that uses the path crate.
        user: ExerciseId,
    },
}

/// The reason why an exercise has failed its trial.
#[derive(Debug, thiserror::Error)]
pub enum TrialError {
    /// The files of the exercise are invalid.
    #[error("{}", describe_problems(.0))]
    InvalidExercise(Invalid),
    /// The solution, its dependencies or its tests do not compile.
    #[error("the solution or its tests cannot be built:\n{log}")]
    NotBuilt {
        /// The errors of cargo or of the compiler.
        log: String,
    },
    /// The policy refuses the solution, or the solution does not compile as a submission.
    #[error("the solution fails:\n{}", problems.join("\n"))]
    SolutionRejected {
        /// A heading, and a line for each finding or compiler error.
        problems: Vec<String>,
    },
    /// The grader fails tests that cargo does not fail.
    #[error("the solution fails these tests only because of a limit of the grader:\n{}\nchange the tests, or adopt the exercise without them by adding: {}", causes.join("\n"), options.join(" "))]
    GraderLimit {
        /// A line for each test.
        causes: Vec<String>,
        /// The option that leaves out each test.
        options: Vec<String>,
    },
    /// A crate that has only tests was taken for an exercise, and is not found in uploads.
    #[error(
        "it has only the tests of another crate, so even your own tree loses points as an upload; give the tested crate's folders as `--starters` and `--solutions`, and this crate as `--tests`"
    )]
    OnlyTests,
    /// A build script writes code that a submission would lack.
    #[error(
        "{script} writes `{file}`, but the grader does not run it on submissions; write to `OUT_DIR`, or commit that file to the starter and the solution"
    )]
    GeneratedSource {
        /// The words that name the script.
        script: String,
        /// The path of the file in the workspace.
        file: String,
    },
    /// Every test would have to be skipped.
    #[error("the solution passes no test:\n{}", causes.join("\n"))]
    NoTestPasses {
        /// A line for each skipped test, and for each private file that the tests use.
        causes: Vec<String>,
    },
    /// The solution fails a test that the instructor has stopped skipping.
    #[error(
        "you removed `{test}` from `[tests.skip]`, but {reason} ({detail}); \
         correct that, or list the test again"
    )]
    SkipRemoved {
        /// The test.
        test: CheckId,
        /// The reason why the test must be skipped.
        reason: String,
        /// The first line of the test's failure.
        detail: String,
    },
    /// The grader refuses the starter.
    #[error("the starter cannot be graded:\n{}", problems.join("\n"))]
    StarterRejected {
        /// A heading, and a line for each finding.
        problems: Vec<String>,
    },
    /// The starter passes every graded test, so students have nothing to do.
    #[error("the starter would get full marks: {cause}{}", on_new_lines(skipped))]
    StarterPassesAll {
        /// The likely cause.
        cause: FullMarksCause,
        /// A line for each skipped test.
        skipped: Vec<String>,
    },
}

/// The likely reason why a starter passes every graded test.
#[derive(Debug, Clone, Copy, thiserror::Error)]
pub enum FullMarksCause {
    /// Some tests are skipped, and the starter passes the others.
    #[error("it passes all the tests that the solution passes")]
    SkippedTests,
    /// The students' task is to edit the tests. Such work cannot be graded, because the solution's
    /// tests replace the student's.
    #[error(
        "it passes the solution's tests, which replace its own; work inside tests cannot be \
         graded, so move the task into a function that the tests call"
    )]
    WorkInsideTests,
    /// The exercise only has to compile.
    #[error(
        "it compiles, and there are no tests; benchmarks are not graded, and the output of a \
         program is graded only with cases"
    )]
    NoTests,
    /// The starter is already solved, or the tests are too weak.
    #[error("it passes all the tests")]
    AlreadySolved,
    /// Some tests have `#[ignore]`, and the starter passes the others.
    #[error("it passes all the tests without `#[ignore]`; try `--include-ignored`")]
    IgnoredTests,
}

/// A fault of the host. Another host may be able to adopt the same crates.
#[derive(Debug, thiserror::Error)]
pub enum HostError {
    /// `cargo metadata` failed for a reason other than a manifest.
    #[error("{0}; install Rust with rustup, or set CARGO to the cargo to use")]
    Cargo(cargo_metadata::Error),
    /// The temporary course for the trials cannot be read back.
    #[error(transparent)]
    TemporaryCourse(CourseError),
    /// The host cannot run an exercise with the settings that the exercise needs.
    #[error("{}", reason.text)]
    Unsupported {
        /// The cause and its remedy.
        reason: Message,
    },
}

/// Returns a line for each problem of an exercise, with the problem's remedy. The files are not
/// named, because they exist only in the temporary course.
fn describe_problems(Invalid(problems): &Invalid) -> String {
    let mut lines = Vec::new();
    for problem in problems {
        let mut line = format!("{}; {}", problem.message, problem.remedy);

        // The cases are the instructor's own files, and keep their names in the course.
        if let Some((_, case_file)) = problem.file.split_once("/cases/") {
            line = format!("`{case_file}` among the cases: {line}");
        }
        lines.push(line);
    }
    lines.join("\n")
}

/// Joins `lines`, with a line break before each line.
fn on_new_lines(lines: &[String]) -> String {
    let mut text = String::new();
    for line in lines {
        text += "\n";
        text += line;
    }
    text
}
