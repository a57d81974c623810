//! Builds and runs a small program the way a submission is, but without a kit.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use sandbox::{Job, Network, Outcome, Profile, Sandbox};

use super::flags;
use crate::diagnostics;
use moulinette_host::permissions;
use moulinette_host::toolchain::{self, Toolchain};
use moulinette_host::workdir::{Workdir, take_over};
use moulinette_model::exercise::ProcessLimits;

/// The program echoes this over its channel.
const GREETING: &[u8] = b"hello";

/// The step of the self-test that failed, with the reason.
#[derive(Debug, thiserror::Error)]
#[error("cannot {step}: {reason}")]
pub struct SelfTestError {
    step: &'static str,
    reason: String,
}

/// Compiles and links a program in the sandbox, below `scratch`. Then starts it in both ways that a
/// runner is started: directly, and as a judge does.
pub fn self_test(
    toolchain: &Toolchain,
    sandbox: &dyn Sandbox,
    scratch: &Path,
) -> Result<(), SelfTestError> {
    let workdir = Workdir::create(scratch).map_err(at("run jobs"))?;
    let program = build(toolchain, sandbox, &workdir)?;
    let directory = |name| workdir.scratch(name).map_err(at("run jobs"));

    let mut job = Job::new(
        program,
        directory("run")?,
        ProcessLimits::default().limits(),
        Profile::Run,
    );
    job.args = vec![(job.limits.memory / 2).to_string().into()];
    if sandbox.has_loopback() {
        job.network = Network::Loopback;
        job.args.push("loopback".into());
    }
    job.channel = Some(GREETING.to_vec());
    let step = "run a program";
    let outcome = sandbox.run(&job).map_err(at(step))?;
    require_echo(&outcome, &outcome.channel).map_err(at(step))?;

    let step = "run a program as a judge does";
    let launcher = sandbox.launcher(&job).map_err(at(step))?;
    let mut job = Job::new(
        &launcher.argv()[0],
        directory("judge")?,
        job.limits,
        Profile::Trusted,
    );
    job.args = launcher.argv()[1..].to_vec();
    job.stdin = GREETING.to_vec();
    let outcome = sandbox.run(&job).map_err(at(step))?;
    require_echo(&outcome, &outcome.stdout).map_err(at(step))
}

fn build(
    toolchain: &Toolchain,
    sandbox: &dyn Sandbox,
    workdir: &Workdir,
) -> Result<PathBuf, SelfTestError> {
    let step = "compile and link a program";
    let sources = workdir.scratch("src").map_err(at(step))?;
    let out = workdir.scratch("out").map_err(at(step))?;
    let (main, built) = (sources.join("main.rs"), out.join("main"));
    permissions::write(&main, include_str!("self_test.rs.in")).map_err(at(step))?;

    let limits = ProcessLimits::default().compiling();
    let mut job = Job::new(toolchain.rustc(), out, limits, Profile::Compile);
    let flags = flags::COMMON.iter();
    job.args = flags
        .chain(&["--edition=2024", "-o"])
        .map(OsString::from)
        .collect();
    job.args.extend([built.clone().into(), main.into()]);
    job.reads = vec![sources];
    job.reads.extend(toolchain.readable());
    job.env = vec![("PATH".into(), toolchain::PATH.into())];
    let outcome = sandbox.run(&job).map_err(at(step))?;
    if !outcome.termination.success() {
        return Err(at(step)(compiler_error(&outcome)));
    }
    let program = workdir.path().join("bin/main");
    take_over(&built, &program).map_err(at(step))?;
    Ok(program)
}

/// Returns the compiler's first error or, if it printed none, its raw output.
fn compiler_error(outcome: &Outcome) -> String {
    let messages = diagnostics::read(&outcome.stderr);
    let first = messages.iter().find(|message| message.is_error());
    let text = first.map_or_else(
        || String::from_utf8_lossy(&outcome.stderr),
        |it| (&it.rendered).into(),
    );
    // The linker's command line is longer than everything else together.
    let lines: Vec<_> = text
        .lines()
        .filter(|line| !line.contains("\"cc\""))
        .collect();
    format!(
        "the compiler {}\n{}",
        outcome.termination,
        lines.join("\n").trim_end()
    )
}

fn require_echo(outcome: &Outcome, reply: &[u8]) -> Result<(), String> {
    if outcome.termination.success() && reply == GREETING {
        return Ok(());
    }
    let stderr = String::from_utf8_lossy(&outcome.stderr);
    Err(format!(
        "it {} without answering\n{}",
        outcome.termination,
        stderr.trim()
    ))
}

/// Returns a function that attributes an error to a step.
fn at<E: ToString>(step: &'static str) -> impl FnOnce(E) -> SelfTestError {
    move |error| SelfTestError {
        step,
        reason: error.to_string(),
    }
}
