//! The control program, which uses the resources that a submission may rely on. The self-test of a
//! host builds and runs that program without a kit.

use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use sandbox::{Job, Limits, Network, Outcome, Profile, Sandbox, SandboxError, Termination};

use super::failed_call::error_messages;
use super::flags;
use crate::harness::HarnessError;
use moulinette_host::permissions;
use moulinette_host::toolchain::{self, Toolchain};
use moulinette_host::workdir::{Workdir, WorkdirError, take_over};
use moulinette_model::exercise::{Exercise, ProcessLimits};

/// The bytes that the control program receives, and must send back to show that it works.
const GREETING: &[u8] = b"hello";
/// The most threads that the control starts, unless the exercise is about using many threads. In
/// other exercises, a higher limit is only a safety margin.
const MAX_THREADS: u64 = 64;
/// The wall-clock limit of the control. The exercise's own limit may be too short for the control
/// to fill the allowed memory.
const WALL_LIMIT: Duration = Duration::from_secs(120);
/// The CPU limit of the control. Under gVisor, a thread uses CPU time while it waits, so the limit
/// allows every thread to wait for the whole wall-clock limit.
const CPU_LIMIT: Duration = Duration::from_secs(WALL_LIMIT.as_secs() * MAX_THREADS);

/// The step of the self-test that failed, with the reason.
#[derive(Debug, thiserror::Error)]
#[error("cannot {step}: {reason}")]
pub struct SelfTestError {
    step: &'static str,
    reason: Reason,
}

/// The reason why a step failed.
#[derive(Debug, thiserror::Error)]
pub(super) enum Reason {
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error(transparent)]
    Workdir(#[from] WorkdirError),
    #[error(transparent)]
    Sandbox(#[from] SandboxError),
    #[error(transparent)]
    Harness(#[from] HarnessError),
    #[error("the compiler {termination}\n{log}")]
    Compiler {
        termination: Termination,
        log: String,
    },
    #[error("it {termination} without answering\n{stderr}")]
    NoAnswer {
        termination: Termination,
        stderr: String,
    },
}

/// A program that uses these resources, to show that the host provides them.
pub struct ControlProgram<'a> {
    limits: &'a ProcessLimits,
    network: Network,
    starts_programs: bool,
}

impl<'a> ControlProgram<'a> {
    /// Returns the resources that `exercise` allows.
    pub fn of(exercise: &'a Exercise) -> Self {
        Self {
            limits: &exercise.limits,
            network: exercise.network,
            starts_programs: exercise.starts_programs(),
        }
    }

    /// Returns the source of a program that uses the resources, and then echoes its input.
    pub fn source(&self) -> String {
        let bytes = self.limits.limits().memory;
        let threads = if self.limits.has_many_threads() {
            self.limits.threads
        } else {
            self.limits.threads.min(MAX_THREADS)
        };
        let loopback = self.network != Network::None;
        let children = self.starts_programs;
        format!(
            "{}\nfn main() {{ use_resources({bytes}, {threads}, {loopback}, {children}); echo() }}",
            include_str!("control.rs.in")
        )
    }

    /// Runs the compiled `program` in both ways that a submission's program is started: directly
    /// in the sandbox, and through a judge's launcher.
    pub fn run(
        &self,
        program: &Path,
        workdir: &Workdir,
        sandbox: &dyn Sandbox,
    ) -> Result<(), SelfTestError> {
        let limits = Limits {
            cpu: CPU_LIMIT,
            wall: WALL_LIMIT,
            ..self.limits.limits()
        };
        let run_directory = workdir.scratch("run").map_err(at("run jobs"))?;
        let mut job = Job::new(program, run_directory, limits, Profile::Run);
        job.network = self.network;
        job.allows_children = self.starts_programs;
        job.channel = Some(GREETING.to_vec());
        run_directly(&job, sandbox).map_err(at("run in the sandbox"))?;

        let judge_directory = workdir.scratch("judge").map_err(at("run jobs"))?;
        run_as_judge(&job, judge_directory, sandbox).map_err(at("run under a judge"))
    }
}

/// Compiles, links and runs a control program with the default limits, below `scratch`.
pub fn self_test(
    toolchain: &Toolchain,
    sandbox: &dyn Sandbox,
    scratch: &Path,
) -> Result<(), SelfTestError> {
    let control = ControlProgram {
        limits: &ProcessLimits::default(),
        network: if sandbox.has_loopback() {
            Network::Loopback
        } else {
            Network::None
        },
        starts_programs: false,
    };

    let workdir = Workdir::create(scratch).map_err(at("run jobs"))?;
    let program = build(toolchain, sandbox, &workdir, &control.source(), &[])
        .map_err(at("compile and link a program"))?;
    control.run(&program, &workdir, sandbox)
}

/// Compiles the program `source` with further `flags`, and returns the path of the executable. The
/// compiler can read the folder `src` of `workdir`.
pub(super) fn build(
    toolchain: &Toolchain,
    sandbox: &dyn Sandbox,
    workdir: &Workdir,
    source: &str,
    flags: &[OsString],
) -> Result<PathBuf, Reason> {
    let sources = workdir.scratch("src")?;
    let out = workdir.scratch("out")?;
    let main = sources.join("main.rs");
    let built = out.join("main");
    permissions::write(&main, source)?;

    let limits = ProcessLimits::default().compiling();
    let mut job = Job::new(toolchain.rustc(), out, limits, Profile::Compile);
    job.args = flags::COMMON.iter().map(OsString::from).collect();
    job.args.extend_from_slice(flags);
    job.args.extend([
        "--edition=2024".into(),
        "-o".into(),
        built.clone().into(),
        main.into(),
    ]);
    job.reads = vec![sources];
    job.reads.extend(toolchain.readable());
    job.env = vec![("PATH".into(), toolchain::PATH.into())];

    let outcome = sandbox.run(&job)?;
    if !outcome.termination.success() {
        return Err(compiler_error(&outcome));
    }

    let program = workdir.path().join("bin/main");
    take_over(&built, &program)?;
    Ok(program)
}

/// Returns the compiler's first error or, if it printed none, its raw output.
fn compiler_error(outcome: &Outcome) -> Reason {
    let text = match error_messages(outcome).into_iter().next() {
        Some(first) => first.rendered,
        None => String::from_utf8_lossy(&outcome.stderr).into_owned(),
    };

    // The linker's command line is longer than everything else together.
    let lines: Vec<_> = text
        .lines()
        .filter(|line| !line.contains("\"cc\""))
        .collect();
    Reason::Compiler {
        termination: outcome.termination,
        log: lines.join("\n").trim_end().to_owned(),
    }
}

fn run_directly(job: &Job, sandbox: &dyn Sandbox) -> Result<(), Reason> {
    let outcome = sandbox.run(job)?;
    require_echo(&outcome, &outcome.channel)
}

/// Starts `job` through a launcher in `directory`, whose standard streams are the channel.
fn run_as_judge(job: &Job, directory: PathBuf, sandbox: &dyn Sandbox) -> Result<(), Reason> {
    let launcher = sandbox.launcher(job)?;
    let argv = launcher.argv();
    let mut launch = Job::new(&argv[0], directory, job.limits, Profile::Trusted);
    launch.args = argv[1..].to_vec();
    launch.stdin = GREETING.to_vec();

    let outcome = sandbox.run(&launch)?;
    require_echo(&outcome, &outcome.stdout)
}

/// Fails unless the program succeeded and its `reply` is the greeting.
fn require_echo(outcome: &Outcome, reply: &[u8]) -> Result<(), Reason> {
    if outcome.termination.success() && reply == GREETING {
        return Ok(());
    }
    Err(Reason::NoAnswer {
        termination: outcome.termination,
        stderr: String::from_utf8_lossy(&outcome.stderr).trim().to_owned(),
    })
}

/// Returns a function that attributes an error to a step.
pub(super) fn at<E: Into<Reason>>(step: &'static str) -> impl FnOnce(E) -> SelfTestError {
    move |error| SelfTestError {
        step,
        reason: error.into(),
    }
}
