//! Calls rustc directly, inside the sandbox.
//!
//! The submission and the checks are separate crates. In a single crate the checks could see
//! private items, and a forgotten `pub` would go unnoticed.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use sandbox::{Job, Outcome, Profile, Sandbox, Termination};

use crate::diagnostics::{self, Message};
use crate::instrumentation::{COMPILER_FLAGS, LINKER_FLAG};
use crate::kit::{ExerciseKit, Library};
use moulinette_course::suite::Suite;
use moulinette_host::toolchain::{self, Toolchain};
use moulinette_host::{permissions, retry};
use moulinette_model::ids::ExerciseId;
use moulinette_model::limits::Limits;
use moulinette_model::run_results::CompileError;

mod artifact;
mod causes;
mod doctests;
mod error;
mod evidence;
pub(super) mod flags;
mod integration_test;
mod library;
mod program;
mod self_test;
mod test_program;
mod unit_tests;

pub use error::BuildError;
pub use library::{Compiled, Emit};
pub use program::{Executable, Program};
pub use self_test::{SelfTestError, self_test};
pub use test_program::{Crates, TestProgram, test_files};

/// The only folder of a working directory that the compiler may write to.
pub const OUT: &str = "out";

/// A build that shows whether the host can compile at all. See [`moulinette_host::retry`].
pub trait Control {
    /// Builds known-good code into the programs of the checks.
    fn compile(&self) -> Result<(), BuildError>;
}

/// Compiles the crates of one exercise in one working directory.
pub struct Builder<'a> {
    /// The exercise.
    pub exercise: &'a ExerciseId,
    /// Its targets and tests.
    pub suite: &'a Suite,
    /// The compiler.
    pub toolchain: &'a Toolchain,
    /// The prebuilt crates.
    pub kit: &'a ExerciseKit,
    /// The sandbox that runs the compiler.
    pub sandbox: &'a dyn Sandbox,
    /// The working directory for sources and output.
    pub directory: &'a Path,
    /// The limits of each compiler call.
    pub limits: Limits,
    /// The folder for rustc's incremental state, inside the output directory. Only for watch mode.
    pub incremental: Option<&'a Path>,
    /// Whether debug assertions are off, as in the baseline, whatever the manifest says.
    pub is_measured: bool,
    /// Whether backtraces have line numbers.
    pub has_debug_info: bool,
    /// The control for a call that fails without evidence. With `None`, such a call is not repeated.
    pub control: Option<&'a dyn Control>,
}

impl Builder<'_> {
    /// Returns a compiler job with the common settings. Paths in its output are relative to `root`.
    fn job(&self, name: &str, root: &Path) -> Job {
        let mut job = Job::new(
            self.toolchain.rustc(),
            self.out(),
            self.limits,
            Profile::Compile,
        );
        job.args = vec!["--crate-name".into(), name.into()];
        job.args.extend(flags::COMMON.iter().map(OsString::from));
        job.args
            .extend(self.is_measured.then_some(flags::MEASURED.into()));
        if self.has_debug_info {
            job.args
                .extend(flags::DEBUG_INFO.iter().map(OsString::from));
        }
        if let Some(state) = self.incremental {
            job.args.push(flag("-Cincremental=", state));
        } else {
            job.args.push("-Ccodegen-units=1".into());
        }
        job.args.push(flag("--remap-path-prefix=", &root.join("=")));
        if let Some(judged) = self
            .kit
            .judged
            .as_ref()
            .filter(|_| self.kit.is_instrumented)
        {
            // A program that does not import the runner takes only its callbacks from the archive.
            job.args
                .extend([LINKER_FLAG.into(), flag("-Clink-arg=", &judged.runner.path)]);
        }
        // Backtraces join relative paths to the compiler's working directory.
        job.args
            .push(flag("--remap-path-prefix=", &self.out().join("=.")));
        job.args.push(flag("-Ldependency=", &self.kit.dependencies));
        job.reads = vec![self.kit.dependencies.clone()];
        job.reads.extend(self.toolchain.readable());
        job.env = vec![("PATH".into(), toolchain::PATH.into())];
        if let Some(generated) = &self.kit.generated {
            job.reads.push(generated.clone());
            job.env.push(("OUT_DIR".into(), generated.into()));
            job.env.extend(
                self.kit
                    .script_env
                    .iter()
                    .map(|(name, value)| (name.into(), value.into())),
            );
            job.args.extend(
                self.kit
                    .script_cfgs
                    .iter()
                    .map(|cfg| format!("--cfg={cfg}").into()),
            );
        }
        job
    }

    /// Lets the runner preempt threads in the code that `job` generates, if the exercise has races.
    fn instrument(&self, job: &mut Job) {
        if self.kit.is_instrumented && self.kit.has_races {
            job.args.extend(COMPILER_FLAGS.map(OsString::from));
            // Reports name the line at which a thread was preempted.
            if !self.has_debug_info {
                job.args
                    .extend(["-Cdebuginfo=line-tables-only", "-Cstrip=none"].map(OsString::from));
            }
        }
    }

    /// Lets a job import the submission's library and the prebuilt `libraries`.
    fn link_crates(&self, job: &mut Job, crates: &Crates, libraries: &[&[Library]]) {
        let prebuilt = libraries.iter().copied().flatten();
        let mut named: BTreeMap<_, _> = prebuilt
            .map(|library| (&library.name, &library.path))
            .collect();
        if let Some(library) = &crates.library {
            named.insert(&self.suite.crate_name, library);
            job.reads.extend(library.parent().map(Path::to_owned));
        }
        job.args.extend(
            named
                .iter()
                .map(|(name, path)| flag(&format!("--extern={name}="), path)),
        );
    }

    /// Runs a compiler job that writes the file `output`. Unless this fails, the host is not the
    /// cause of the outcome.
    fn run(&self, job: &Job, output: &Path) -> Result<Outcome, BuildError> {
        let is_built = |outcome: &Outcome| outcome.termination.success() && output.is_file();
        let attempt = || {
            let outcome = self.sandbox.run(job)?;
            if is_built(&outcome) {
                let truncated = || BuildError::Truncated(output.to_owned());
                // The metadata of a program is an empty file.
                let is_empty = output.extension() == Some("rmeta".as_ref())
                    && job.args.contains(&"--crate-type=bin".into());
                return (is_empty || artifact::is_complete(output))
                    .then_some(outcome)
                    .ok_or_else(truncated);
            }
            // A damaged library or generated file can cause errors anywhere.
            self.kit
                .damaged()
                .pop()
                .map(BuildError::DamagedKit)
                .map_or(Ok(outcome), Err)
        };
        let is_final = |outcome: &Outcome| {
            is_built(outcome) || evidence::has_evidence(outcome, &job.limits, self.sandbox)
        };
        match self.control {
            Some(control) => retry::with_control(attempt, is_final, || control.compile()),
            None => attempt(),
        }
    }

    /// Returns the only directory that the compiler may write to.
    fn out(&self) -> PathBuf {
        self.directory.join(OUT)
    }
}

fn write(path: &Path, content: impl AsRef<[u8]>) -> Result<(), BuildError> {
    let failed = |source| BuildError::Write {
        path: path.to_owned(),
        source,
    };
    permissions::write(path, content).map_err(failed)
}

/// Appends a path to a command-line flag.
fn flag(prefix: &str, path: &Path) -> OsString {
    let mut argument = OsString::from(prefix);
    argument.push(path);
    argument
}

/// Returns the compiler's errors or, if it printed none, how it terminated.
fn errors(messages: &[Message], outcome: &Outcome, root: &Path, entry: &str) -> Vec<CompileError> {
    let mut errors = diagnostics::errors(messages, root);
    if errors.is_empty() {
        errors.push(CompileError {
            file: entry.to_owned(),
            line: 0,
            code: String::new(),
            message: format!("the compiler did not finish: {}", describe(outcome)),
            rendered: String::new(),
        });
    }
    errors
}

/// Describes how the compiler ended, with the cause if it printed one outside its diagnostics.
fn describe(outcome: &Outcome) -> String {
    let stderr = String::from_utf8_lossy(&outcome.stderr);
    // The text of a crash has paths and thread IDs, which would vary between scorecards.
    let is_crash = !matches!(outcome.termination, Termination::Exited(status) if status != 101);
    let mut lines = stderr
        .lines()
        .filter(|line| !line.is_empty() && !line.starts_with('{'));
    match lines.find(|line| !is_crash || runner::os_error::is_mentioned(line)) {
        Some(line) => format!(
            "it {}: {}",
            outcome.termination,
            diagnostics::plain(line, 400)
        ),
        None => format!("it {}", outcome.termination),
    }
}
