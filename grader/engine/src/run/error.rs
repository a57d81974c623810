//! Failures that prevent a mark.

use std::path::PathBuf;

use moulinette_compile::context::{Context, PrepareError};
use moulinette_compile::kit::KitError;
use moulinette_compile::rustc::{BuildError, SelfTestError};
use moulinette_course::checks;
use moulinette_host::workdir::WorkdirError;
use moulinette_model::advise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;
use moulinette_model::verdict::{Finding, Verdict};
use sandbox::{SandboxError, Termination};

/// A fault of the host, the course or the grader. A submission's faults are verdicts instead.
#[derive(Debug, thiserror::Error)]
pub enum RunError {
    /// The kit could not be built or read.
    #[error(transparent)]
    Kit(#[from] KitError),
    /// A program could not be built.
    #[error(transparent)]
    Prepare(#[from] PrepareError),
    /// A process could not be sandboxed.
    #[error(transparent)]
    Sandbox(#[from] SandboxError),
    /// A judge failed.
    #[error(transparent)]
    Judge(#[from] JudgeError),
    /// The reference does not pass the exercise's public tests.
    #[error(
        "the course is broken: `reference/{exercise}` does not pass its own public tests, so no mark is given\n  {}\ncorrect the reference or the tests, and check them with `{verify}`",
        problems.join("\n  "),
        verify = advise!("verify {}", exercise)
    )]
    Reference {
        /// The exercise whose reference is broken.
        exercise: ExerciseId,
        /// A message for each test that did not pass, or the reason why no test could run.
        problems: Vec<String>,
        /// The policy's findings, if the policy refused the reference while its tests were listed.
        refusals: Vec<Finding>,
    },
    /// The untouched starter would earn points by having its compile errors replaced.
    #[error(
        "the course is broken: `templates/{exercise}` does not compile, and would earn {percentage} % with its errors replaced, so no mark is given\ncorrect the starter; or, if making it compile is the task, add `compile_error = 100` below `[penalties]` in rubrics/{exercise}.toml"
    )]
    Starter {
        /// The exercise whose starter does not compile.
        exercise: ExerciseId,
        /// The starter's percentage, after the penalty for compile errors.
        percentage: Points,
    },
    /// A check or a budget of a `checks.rs` goes wrong on the reference.
    #[error("{file}: `{name}` has a mistake, so no mark is given\n  {reason}")]
    Check {
        /// The path of the `checks.rs`, as shown to the course's author.
        file: String,
        /// The name of the check's or budget's function.
        name: String,
        /// The description of the mistake.
        reason: String,
    },
    /// The toolchain did not pass its self-test, although the host can run programs.
    #[error(
        "cannot grade with {toolchain}, so no mark is given: {reason}\nset RUSTC to the compiler of another Rust release, or install a newer moulinette"
    )]
    Toolchain {
        /// The release and the path of the compiler.
        toolchain: String,
        /// The step or the test that went wrong.
        reason: Box<VerdictTestError>,
    },
    /// The files that tests read could not be observed.
    #[error(
        "cannot observe which files the tests read: {0}; raise the host's limits on inotify, or list the files in `data` under `[tests]`"
    )]
    Observe(std::io::Error),
    /// A working directory could not be created.
    #[error(transparent)]
    Workdir(#[from] WorkdirError),
}

impl RunError {
    /// Converts the `error` of a judge. If a check or a budget of a `checks.rs` has a bug, the error
    /// names that file.
    pub(super) fn of_judge(error: JudgeError, context: &Context) -> Self {
        let course = &context.env.course;
        let id = &context.package.exercise.id;
        match error {
            JudgeError::Faulty { name, reason } if checks::declares(course, id, &name) => {
                Self::Check {
                    file: course.label(&checks::path(id)),
                    name,
                    reason,
                }
            }
            other => other.into(),
        }
    }
}

impl From<BuildError> for RunError {
    fn from(error: BuildError) -> Self {
        Self::Prepare(error.into())
    }
}

/// The reason why a toolchain did not pass its self-test.
#[derive(Debug, thiserror::Error)]
pub enum VerdictTestError {
    /// A working directory could not be created.
    #[error(transparent)]
    Workdir(#[from] WorkdirError),
    /// A test could not be started.
    #[error(transparent)]
    Sandbox(#[from] SandboxError),
    /// The tests could not be compiled.
    #[error(transparent)]
    Build(#[from] SelfTestError),
    /// The test with this description is missing from the program's list.
    #[error("libtest did not list {0}")]
    Unlisted(&'static str),
    /// A test did not get its known verdict.
    #[error("{test} got the verdict `{}` instead of `{}`", actual.as_str(), expected.as_str())]
    Verdict {
        /// The description of the test.
        test: &'static str,
        /// The right verdict.
        expected: Verdict,
        /// The verdict that the test got.
        actual: Verdict,
    },
    /// The test with this description failed, but its message was lost.
    #[error("the message of {0} was lost")]
    Message(&'static str),
}

/// The reason why a judge produced no results.
#[derive(Debug, thiserror::Error)]
pub enum JudgeError {
    /// The judge could not be started.
    #[error(transparent)]
    Sandbox(#[from] SandboxError),
    /// The judge failed or printed invalid output.
    #[error("the judge `{program}` {termination}: {stderr}")]
    Failed {
        /// The judge's path.
        program: PathBuf,
        /// The description of how the judge failed.
        termination: String,
        /// The end of the judge's standard error.
        stderr: String,
    },
    /// A check or a budget has a bug.
    #[error("bug in the check `{name}`: {reason}; report it to the author of the course")]
    Faulty {
        /// The name of the check or budget.
        name: String,
        /// The description of the bug.
        reason: String,
    },
    /// Another process killed or stopped the judge or its runner.
    #[error(
        "the judge `{program}` {termination}, so no mark is given; check that the host has enough memory, and try again"
    )]
    Interrupted {
        /// The judge's path.
        program: PathBuf,
        /// The way in which the judge's job ended.
        termination: Termination,
    },
    /// The judge at this path did not report a result for every check.
    #[error("the judge `{0}` did not answer every check; run `{clean}` and try again", clean = advise!("kit clean"))]
    Incomplete(PathBuf),
    /// This path is not UTF-8, so it cannot be sent in the judge's JSON request.
    #[error("the path `{0}` is not UTF-8; use another cache or temporary directory")]
    NotUtf8(PathBuf),
}
