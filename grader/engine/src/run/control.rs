//! The control for checks that fail without evidence. See [`moulinette_host::retry`].
//!
//! The control is a small program that uses the memory, stack, threads, disk, network and processes
//! that the exercise's limits promise. It is built and started in the same way as a submission.

use std::sync::Arc;
use std::time::Duration;

use sandbox::{Job, Limits, Outcome, Profile};

use super::error::RunError;
use moulinette_compile::context::Context;
use moulinette_compile::control::failure;
use moulinette_compile::rustc::{BuildError, Crates, Executable};
use moulinette_compile::scaffold;
use moulinette_model::exercise::Network;

/// The control program echoes this over its channel.
const GREETING: &[u8] = b"hello";
/// Higher thread limits only leave room, unless an exercise asks for many threads.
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
    let (bytes, children) = (exercise.limits.limits().memory, exercise.starts_programs());
    let threads = if exercise.limits.has_many_threads() {
        exercise.limits.threads
    } else {
        exercise.limits.threads.min(MAX_THREADS)
    };
    let loopback = exercise.network != Network::None;
    let protocol = context.kit.judged.iter().map(|judged| &judged.protocol);
    let crates: Vec<_> = context
        .kit
        .allowed
        .iter()
        .chain(protocol)
        .map(|it| it.name.as_str())
        .collect();
    let main = format!(
        "{}\nfn main() {{ use_resources({bytes}, {threads}, {loopback}, {children}); echo() }}",
        include_str!("control/program.rs.in")
    );
    let (plan, workdir) = (scaffold::control(&crates, &main), context.build_dir()?);
    let built = context.builder(&workdir).program(&plan, &Crates::default());
    match built {
        Ok(program) => Ok(Executable {
            program,
            workdir: Arc::new(workdir),
        }),
        Err(BuildError::Checks { text, .. }) => {
            Err(failure(context, &format!("does not compile: {text}")))
        }
        Err(error) => Err(error),
    }
}

/// Starts the program in both ways that a runner is started: directly, and as a judge does.
fn start(context: &Context, control: &Executable) -> Result<(), RunError> {
    let (exercise, workdir, sandbox) = (
        &context.package.exercise,
        context.workdir()?,
        context.sandbox(),
    );
    let limits = Limits {
        cpu: TIME_LIMIT,
        wall: TIME_LIMIT,
        ..exercise.limits.limits()
    };
    let mut job = Job::new(
        &control.program.path,
        workdir.scratch("run")?,
        limits,
        Profile::Run,
    );
    job.network = exercise.network;
    job.children = exercise.starts_programs();
    job.channel = Some(GREETING.to_vec());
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
    job.stdin = GREETING.to_vec();
    let outcome = sandbox.run(&job)?;
    require_pass(context, &outcome, &outcome.stdout)
}

fn require_pass(context: &Context, outcome: &Outcome, reply: &[u8]) -> Result<(), RunError> {
    if outcome.termination.success() && reply == GREETING {
        return Ok(());
    }
    let how = format!(
        "{}\n{}",
        outcome.termination,
        String::from_utf8_lossy(&outcome.stderr).trim()
    );
    Err(failure(context, &how).into())
}
