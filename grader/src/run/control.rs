//! The control for checks that fail without evidence. See [`crate::host::retry`].
//!
//! The control is a small program that uses the memory, stack, threads, disk and network that the
//! exercise's limits promise. It is built and started in the same way as a submission.

use std::time::Duration;

use runner::wire::{self, Hello, SpecOutcome, SpecReply};
use sandbox::{Job, Limits, Outcome, Profile, Termination};

use super::error::RunError;
use crate::build::context::Context;
use crate::build::control::failure;
use crate::build::programs::Executable;
use crate::build::reference;
use crate::build::rustc::{BuildError, BuildProfile};
use crate::build::scaffold::Scaffold;
use crate::model::exercise::Network;
use crate::submission::load::Sources;

/// The control program is trusted, so its token need not be secret.
const NONCE: u64 = 1;
/// Higher thread limits leave room for many cores. No solution needs that many.
const MAX_THREADS: u64 = 64;
/// The CPU and the wall-clock limit. Those of the exercise may be too low to fill its memory.
const TIME_LIMIT: Duration = Duration::from_secs(30);

/// Runs the control program, and builds it first if this grading has not needed it yet.
pub(super) fn run(context: &Context) -> Result<(), RunError> {
    let control = match context.control.get() {
        Some(control) => control,
        None => {
            let built = build(context)?;
            context.control.get_or_init(|| built)
        }
    };
    start(context, control)
}

fn build(context: &Context) -> Result<Executable, BuildError> {
    let exercise = &context.package.exercise;
    let id = exercise.id.crate_name();
    let (bytes, threads) = (
        exercise.limits.limits().memory,
        exercise.limits.threads.min(MAX_THREADS),
    );
    let loopback = exercise.network != Network::None;
    // rustc only loads the crates that are named.
    let crates = context.kit.allowed.iter().chain([&context.kit.protocol]);
    let imports: Vec<_> = crates.map(|library| format!("use {} as _;\n", library.name)).collect();
    let main = format!(
        "{}fn control() {{ {id}::use_resources({bytes}, {threads}, {loopback}) }}\n\
         static SPECS: &[(&str, fn())] = &[(\"control\", control)];\n\
         fn main() -> std::process::ExitCode {{\n    \
             runner::run(&runner::Runner {{ scripts: None, specs: SPECS, works: &[] }})\n\
         }}\n",
        imports.concat()
    );
    let plan = Scaffold {
        name: "control",
        main,
        checks: Vec::new(),
    };
    let sources = Sources {
        files: [(exercise.entry.clone(), include_str!("control/library.rs.in").to_owned())].into(),
        ..Sources::default()
    };
    let workdir = context.build_dir(BuildProfile::Checked)?;
    match reference::program(context, &workdir, sources, &plan, BuildProfile::Checked) {
        Ok(program) => Ok(Executable { program, workdir }),
        Err(BuildError::Checks { text, .. }) => Err(failure(context, &format!("does not compile: {text}"))),
        Err(error) => Err(error),
    }
}

/// Starts the program in both ways that a runner is started: directly, and as a judge does.
fn start(context: &Context, control: &Executable) -> Result<(), RunError> {
    let (exercise, workdir, sandbox) = (&context.package.exercise, context.workdir()?, context.sandbox());
    let mut hello = Vec::new();
    wire::send(&mut hello, &Hello { nonce: NONCE }).expect("writing to a Vec cannot fail");

    let limits = Limits {
        cpu: TIME_LIMIT,
        wall: TIME_LIMIT,
        ..exercise.limits.limits()
    };
    let mut job = Job::new(&control.program.path, workdir.scratch("run")?, limits, Profile::Run);
    job.args = vec!["spec".into(), "control".into()];
    job.network = exercise.network;
    job.channel = Some(hello.clone());
    let outcome = sandbox.run(&job)?;
    require_pass(context, &outcome, &outcome.channel)?;

    let launcher = sandbox.launcher(&job)?;
    let mut job = Job::new(
        &launcher.argv()[0],
        workdir.scratch("judge")?,
        job.limits,
        Profile::Trusted,
    );
    job.args = launcher.argv()[1..].to_vec();
    job.stdin = hello;
    let outcome = sandbox.run(&job)?;
    require_pass(context, &outcome, &outcome.stdout)
}

fn require_pass(context: &Context, outcome: &Outcome, mut reply: &[u8]) -> Result<(), RunError> {
    if outcome.ending == Termination::Exited(wire::status(NONCE, true)) {
        return Ok(());
    }
    let how = match wire::receive(&mut reply, u16::MAX.into()) {
        Ok(Some(SpecReply {
            outcome: SpecOutcome::Failed { message, .. },
            ..
        })) => format!("panicked: {message}"),
        _ => format!("{}\n{}", outcome.ending, String::from_utf8_lossy(&outcome.stderr)),
    };
    Err(failure(context, &how).into())
}
