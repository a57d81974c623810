//! Builds and runs a small program the way a submission is, but without a kit.

use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};

use sandbox::{Job, Network, Outcome, Profile, Sandbox, SandboxError, Termination};

use super::failed_call::error_messages;
use super::flags;
use crate::harness::HarnessError;
use moulinette_host::permissions;
use moulinette_host::toolchain::{self, Toolchain};
use moulinette_host::workdir::{Workdir, WorkdirError, take_over};
use moulinette_model::exercise::ProcessLimits;

/// The program echoes this over its channel.
const GREETING: &[u8] = b"hello";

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

/// Compiles and links a program in the sandbox, below `scratch`. Then starts it in both ways that a
/// runner is started: directly, and as a judge does.
pub fn self_test(
    toolchain: &Toolchain,
    sandbox: &dyn Sandbox,
    scratch: &Path,
) -> Result<(), SelfTestError> {
    let workdir = Workdir::create(scratch).map_err(at("run jobs"))?;
    let source = include_str!("self_test.rs.in");
    let program = build(toolchain, sandbox, &workdir, source, &[])
        .map_err(at("compile and link a program"))?;

    let run_directory = workdir.scratch("run").map_err(at("run jobs"))?;
    let job = runner_job(program, run_directory, sandbox);
    run_directly(&job, sandbox).map_err(at("run a program"))?;

    let judge_directory = workdir.scratch("judge").map_err(at("run jobs"))?;
    run_as_judge(&job, judge_directory, sandbox).map_err(at("run a program as a judge does"))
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

/// Returns a job in which the program uses half of its memory, and the loopback if there is one.
fn runner_job(program: PathBuf, directory: PathBuf, sandbox: &dyn Sandbox) -> Job {
    let limits = ProcessLimits::default().limits();
    let mut job = Job::new(program, directory, limits, Profile::Run);
    job.args = vec![(limits.memory / 2).to_string().into()];
    if sandbox.has_loopback() {
        job.network = Network::Loopback;
        job.args.push("loopback".into());
    }
    job.channel = Some(GREETING.to_vec());
    job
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
