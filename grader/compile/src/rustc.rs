//! Calls rustc directly, inside the sandbox.
//!
//! The submission and the checks are separate crates. In a single crate the checks could see
//! private items, and a forgotten `pub` would go unnoticed.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, OnceLock};

use sandbox::{Job, Outcome, Profile, Sandbox, Termination};

use crate::artifact;
use crate::instrumentation::{COMPILER_FLAGS, LINKER_FLAG};
use crate::kit::{ExerciseKit, Library};
use moulinette_course::suite::Suite;
use moulinette_host::toolchain::{self, Toolchain};
use moulinette_host::{isolation, permissions, retry};
use moulinette_model::ids::ExerciseId;
use moulinette_model::limits::Limits;
use moulinette_model::repetition::Repetition;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::student_manifest::StudentManifest;

mod causes;
mod compilation;
mod dead_code;
mod doctests;
mod error;
mod error_places;
mod failed_call;
pub(super) mod flags;
mod integration_test;
mod known_tests;
mod library;
mod limits;
mod lint_tools;
mod lints;
mod manifest_settings;
mod merge_search;
mod own_tests;
mod path_crates;
mod probe;
mod program;
mod restrictions;
mod self_test;
mod test_program;
mod unit_tests;
mod work_tests;

pub use compilation::Compilation;
pub(crate) use compilation::Purpose;
pub use error::{BuildError, NotCompiled};
pub use integration_test::TestRejected;
pub use known_tests::{KnownTest, build_known_tests, known_tests, known_tests_digest};
pub use library::{Compiled, Emit};
pub(crate) use lint_tools::{CRATE, ClippyOptions};
pub use program::{Executable, Program};
pub(crate) use restrictions::to_compiled_text;
pub use self_test::{ControlProgram, SelfTestError, self_test};
pub(crate) use test_program::is_test_data;
pub use test_program::{Crates, TestProgram, test_files};

/// The only folder of a working directory that the compiler may write to.
pub const OUT: &str = "out";

/// A build of known-good code, which shows whether the host can compile at all. See
/// [`moulinette_host::retry`].
pub trait Control: Sync {
    /// Builds known-good code into the programs of the checks.
    fn compile(&self) -> Result<(), BuildError>;

    /// Records for the scorecard that a compiler call was repeated.
    fn record(&self, repetition: Repetition);
}

/// Compiles the crates of one exercise in one working directory.
pub struct Builder<'a> {
    /// The ID of the exercise that is being built.
    pub exercise: &'a ExerciseId,
    /// The exercise's Cargo targets and public checks.
    pub suite: &'a Suite,
    /// The toolchain whose compiler is called.
    pub toolchain: &'a Toolchain,
    /// The exercise's kit, which has the prebuilt crates.
    pub kit: &'a ExerciseKit,
    /// The sandbox that runs the compiler.
    pub sandbox: &'a dyn Sandbox,
    /// The working directory for sources and output.
    pub directory: &'a Path,
    /// The limits of each compiler call.
    pub limits: Limits,
    /// The folder for rustc's incremental state, inside the output directory. Only the command
    /// `watch` sets this folder.
    pub incremental: Option<&'a Path>,
    /// Whether debug assertions are off, as in the baseline, whatever the manifest says.
    pub is_measured: bool,
    /// Whether backtraces have line numbers.
    pub has_debug_info: bool,
    /// The build of known-good code that runs before a failed compiler call is repeated. Only a
    /// call that fails without evidence is repeated. With `None`, no call is repeated.
    pub control: Option<&'a dyn Control>,
    /// Stores the outcome of the first compiler call that reaches a limit. Later calls return that
    /// outcome without running. With `None`, every call runs.
    pub exhausted: Option<&'a OnceLock<Outcome>>,
    /// Receives each time or resource limit that has ended a compiler call. Adoption raises these
    /// limits.
    pub reached_limits: &'a Mutex<Vec<Termination>>,
}

impl Builder<'_> {
    /// Returns a sandboxed call of rustc for the crate `name`, with the settings that all crates
    /// share. `root` is the folder of the crate's sources, and paths in the compiler's output are
    /// relative to `root`. The caller adds the input, the output and the crates to import.
    fn job(&self, name: &str, root: &Path) -> Job {
        let mut job = Job::new(
            self.toolchain.rustc(),
            self.out(),
            self.limits,
            Profile::Compile,
        );
        job.args = vec!["--crate-name".into(), name.into()];
        self.add_codegen_flags(&mut job);

        // `--remap-path-prefix` takes `FROM=TO`. `root.join("=")` gives `ROOT/=`, whose empty `TO`
        // strips `root` from the start of paths. The files of a path crate start with its name.
        let shown = self.kit.subject.as_ref().map_or("", |it| &it.name);
        job.args.push(flag(
            "--remap-path-prefix=",
            &root.join(format!("={shown}")),
        ));

        if self.kit.is_instrumented
            && let Some(judged) = &self.kit.judged
        {
            // Instrumented crates call into the `runner` library at each atomic operation, so that
            // thread schedules can be controlled. Every program must therefore link that library.
            job.args.push(LINKER_FLAG.into());
            job.args.push(flag("-Clink-arg=", &judged.runner.path));
        }

        // Backtraces put the compiler's working directory in front of relative paths. Remap it to
        // `.` so that they stay relative.
        job.args
            .push(flag("--remap-path-prefix=", &self.out().join("=.")));
        job.args.push(flag("-Ldependency=", &self.kit.dependencies));

        job.reads = vec![self.kit.dependencies.clone()];
        job.reads.extend(self.toolchain.readable());
        if !self.kit.rebuilt.is_empty() {
            job.args.push(flag("-Ldependency=", &self.out()));
            job.reads.push(self.out());
        }
        job.env = vec![("PATH".into(), toolchain::PATH.into())];

        // Apply the exercise's table `[cargo]`, which stands in for cargo's configuration file.
        let config = &self.suite.cargo;
        job.args
            .extend(config.flags().into_iter().map(OsString::from));
        job.env.extend(config.variables(root));

        self.add_build_script_output(&mut job);
        job
    }

    /// Adds to `job` the flags that every compiler call gets. Also adds the flags that this
    /// builder's settings ask for: those for measuring budgets, for debug information and for
    /// incremental compilation.
    fn add_codegen_flags(&self, job: &mut Job) {
        job.args.extend(flags::COMMON.iter().map(OsString::from));
        if self.is_measured {
            job.args.push(flags::MEASURED.into());
        }
        if self.has_debug_info {
            job.args
                .extend(flags::DEBUG_INFO.iter().map(OsString::from));
        }
        match self.incremental {
            Some(state) => job.args.push(flag("-Cincremental=", state)),
            None => job.args.push("-Ccodegen-units=1".into()),
        }
    }

    /// Gives a job the files and settings from the reference's build script, if the exercise has
    /// generated code.
    fn add_build_script_output(&self, job: &mut Job) {
        if let Some(generated) = &self.kit.generated {
            job.reads.push(generated.clone());
            job.env.push(("OUT_DIR".into(), generated.into()));
        }
        for (name, value) in &self.kit.script_env {
            job.env.push((name.into(), value.into()));
        }
        for cfg in &self.kit.script_cfgs {
            job.args.push(format!("--cfg={cfg}").into());
        }
    }

    /// Returns the conditions that `#[cfg]` sees when a submission is built with these `features`.
    fn cfg(&self, manifest: &StudentManifest, features: &[&str]) -> Cfg {
        let debug_assertions = manifest_settings::has_debug_assertions(manifest);
        Cfg::new(self.toolchain.host(), features, debug_assertions)
            .with_options(&self.suite.cargo.cfg)
            .with_options(&self.kit.script_cfgs)
    }

    /// Adds the flags that let the runner preempt threads in the code that `job` generates, if the
    /// exercise has race checks.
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
        // A later crate replaces an earlier one of the same name.
        let mut externs = BTreeMap::new();
        for library in libraries.iter().copied().flatten() {
            externs.insert(&library.name, &library.path);
        }
        // If the reference has no library, the tests cannot refer to a library that the student has
        // added.
        if let Some(library) = &crates.library
            && self.suite.library().is_some()
        {
            externs.insert(&self.suite.crate_name, library);
            job.reads.extend(library.parent().map(Path::to_owned));
        }

        for (name, path) in externs {
            self.link_crate(job, name, path);
        }
    }

    /// Lets a job import the compiled `library` as `name`.
    fn link_crate(&self, job: &mut Job, name: &str, library: &Path) {
        // Only a rebuilt crate has a relative path.
        job.args.push(extern_flag(name, &self.out().join(library)));

        // The kit has a separate `.rmeta` file only if the library itself lacks the metadata.
        let metadata = library.with_extension("rmeta");
        if self.kit.digests.contains_key(&metadata) {
            job.args.push(extern_flag(name, &metadata));
        }
    }

    /// Runs a compiler job that writes the file `output`, and repeats the job if it fails without
    /// evidence. If this function returns an outcome and not an error, the host did not cause that
    /// outcome.
    fn run(&self, job: &Job, output: &Path) -> Result<Outcome, BuildError> {
        if let Some(outcome) = self.exhausted.and_then(OnceLock::get) {
            return Ok(outcome.clone());
        }

        let is_final = |outcome: &Outcome| {
            is_built(outcome, output)
                || self.has_filled_disk(outcome)
                || failed_call::has_evidence(outcome, job, self.sandbox)
        };
        let outcome = self.with_retries(|| self.run_once(job, output), is_final)?;
        self.require_libraries(job, &outcome)?;
        self.record_exhaustion(&outcome);
        Ok(outcome)
    }

    /// Runs a compiler job once. Fails if the job's file `output` is truncated, or if the kit is
    /// damaged.
    fn run_once(&self, job: &Job, output: &Path) -> Result<Outcome, BuildError> {
        let mut outcome = self.sandbox.run(job)?;
        self.limit_total_output(&mut outcome);

        // A probe always fails, and hashing the kit takes as long as the probe itself.
        if output.ends_with(probe::OUTPUT) {
            return Ok(outcome);
        }

        if is_built(&outcome, output) {
            // The metadata of a program is an empty file.
            let may_be_empty = output.extension() == Some("rmeta".as_ref())
                && job.args.contains(&"--crate-type=bin".into());
            if !may_be_empty && !artifact::is_complete(output) {
                return Err(BuildError::Truncated(output.to_owned()));
            }
        } else if let Some(file) = self.kit.damaged().pop() {
            // A damaged library or generated file can cause errors anywhere.
            return Err(BuildError::DamagedKit(file));
        }
        Ok(outcome)
    }

    /// Calls `call_compiler`, and repeats the call until `is_final` accepts the outcome or the same
    /// failure recurs. The control, a build of known-good code, runs before each repetition.
    /// Without a control, the call is made only once.
    ///
    /// The same sources always compile in the same way. A failure that does not recur was therefore
    /// the host's fault, even if its cause is unknown.
    fn with_retries(
        &self,
        call_compiler: impl Fn() -> Result<Outcome, BuildError>,
        is_final: impl Fn(&Outcome) -> bool,
    ) -> Result<Outcome, BuildError> {
        let Some(control) = self.control else {
            return call_compiler();
        };

        let call = |_pending_steps: &[usize]| -> Result<_, BuildError> {
            let outcome = call_compiler()?;
            let has_timed_out = matches!(outcome.termination, Termination::TimedOut(_));
            if has_timed_out && isolation::is_emulated(self.sandbox) {
                return Err(BuildError::SlowEmulator);
            }

            let stands = is_final(&outcome);
            Ok(vec![failed_call::Call::new(outcome, stands)])
        };
        let is_crowded = || retry::is_crowded(self.sandbox, self.directory);
        let settled = retry::settle(1, call, || control.compile(), is_crowded)?.remove(0);

        // Note the failed calls in the scorecard.
        for discarded in settled.earlier {
            control.record(Repetition {
                cause: discarded.cause,
                verdict: None,
            });
        }
        Ok(settled.last.outcome)
    }

    /// Fails if the `outcome` of the call `failed` has errors without evidence, and the compiler
    /// cannot load that call's libraries. The control may have needed fewer libraries.
    fn require_libraries(&self, failed: &Job, outcome: &Outcome) -> Result<(), BuildError> {
        let is_in_doubt = outcome.termination == Termination::Exited(1)
            && !failed_call::has_evidence(outcome, failed, self.sandbox);
        if !is_in_doubt || self.control.is_none() || self.has_filled_disk(outcome) {
            return Ok(());
        }

        let mut job = self.job("libraries", self.directory);
        job.args.extend([
            "--crate-type=lib".into(),
            "--edition=2024".into(),
            flag("--emit=metadata=", &self.out().join("libraries.rmeta")),
            "-".into(),
        ]);

        // The submission's manifest may have chosen the names, so they are replaced.
        let kit_libraries = failed.args.iter().filter_map(|argument| {
            let (_, path) = argument
                .to_str()?
                .strip_prefix("--extern=")?
                .split_once('=')?;
            let path = Path::new(path);
            let is_metadata = path.extension() == Some("rmeta".as_ref());
            (path.starts_with(&self.kit.dependencies) && !is_metadata).then_some(path)
        });
        for (number, path) in kit_libraries.enumerate() {
            let name = format!("library_{number}");
            self.link_crate(&mut job, &name, path);
            job.stdin.extend(format!("extern crate {name};\n").bytes());
        }

        let outcome = self.sandbox.run(&job)?;
        if outcome.termination.success() {
            return Ok(());
        }
        let cause = match failed_call::error_messages(&outcome).into_iter().next() {
            Some(error) => error.text,
            None => failed_call::describe(&outcome),
        };
        Err(BuildError::Control {
            exercise: self.exercise.clone(),
            reason: format!("the compiler cannot load the libraries: {cause}"),
            of_reference: None,
        })
    }

    /// Returns the only directory that the compiler may write to.
    fn out(&self) -> PathBuf {
        self.directory.join(OUT)
    }
}

fn is_built(outcome: &Outcome, output: &Path) -> bool {
    outcome.termination.success() && output.is_file()
}

pub(crate) fn write(path: &Path, content: impl AsRef<[u8]>) -> Result<(), BuildError> {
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

/// Returns the flag that makes the compiled `library` available as the crate `name`.
fn extern_flag(name: &str, library: &Path) -> OsString {
    flag(&format!("--extern={name}="), library)
}
