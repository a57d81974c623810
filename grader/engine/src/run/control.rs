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
use moulinette_host::advice;
use moulinette_model::exercise::{Exercise, Network};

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

/// Runs the control program, which is built first if this grading has not needed it yet. Fails if
/// the host cannot provide the resources that the exercise's limits promise.
pub(super) fn run(context: &Context) -> Result<(), RunError> {
    let control = match context.control.get() {
        Some(control) => control,
        None => {
            let built = build(context)?;
            context.control.get_or_init(|| built)
        }
    };
    start(context, control)?;
    require_disk_space(context)
}

/// Fails if the host has less free disk space than one check may use. The control program does not
/// write that much itself, because that would take too long.
fn require_disk_space(context: &Context) -> Result<(), RunError> {
    let limits = &context.package.exercise.limits;
    let scratch = &context.env.scratch;
    if !advice::lacks_space(scratch, limits.limits().disk) {
        return Ok(());
    }

    let how = format!(
        "lacks the {} MiB in `{}` that a check may write; free some space or set TMPDIR",
        limits.disk_mib,
        scratch.display()
    );
    Err(failure(context, &how).into())
}

/// Compiles the control: a known-good program that uses the resources which the exercise allows.
/// The control links the same prebuilt crates as a submission's runner: the crates that the
/// exercise allows, and the exercise's protocol if the exercise has a judge.
fn build(context: &Context) -> Result<Executable, BuildError> {
    let kit = &context.kit;
    let mut crates: Vec<_> = kit
        .allowed
        .iter()
        .map(|library| library.name.as_str())
        .collect();
    if let Some(judged) = &kit.judged {
        crates.push(&judged.protocol.name);
    }
    let sources = scaffold::control(&crates, &main_source(&context.package.exercise));

    let workdir = context.build_dir()?;
    let built = context
        .builder(&workdir)
        .program(&sources, &Crates::default());
    match built {
        Ok(program) => Ok(Executable {
            program,
            workdir: Arc::new(workdir),
        }),
        // The control's source is known to be good, so a compile error is the host's fault.
        Err(BuildError::Checks { text, .. }) => {
            Err(failure(context, &format!("does not compile: {text}")))
        }
        Err(error) => Err(error),
    }
}

/// Returns the source of a program that uses the resources which `exercise` allows, and then echoes
/// its input.
fn main_source(exercise: &Exercise) -> String {
    let bytes = exercise.limits.limits().memory;
    let threads = if exercise.limits.has_many_threads() {
        exercise.limits.threads
    } else {
        exercise.limits.threads.min(MAX_THREADS)
    };
    let loopback = exercise.network != Network::None;
    let children = exercise.starts_programs();

    format!(
        "{}\nfn main() {{ use_resources({bytes}, {threads}, {loopback}, {children}); echo() }}",
        include_str!("control/program.rs.in")
    )
}

/// Runs the compiled `control` program in both ways that a submission's program is started:
/// directly in the sandbox, and through a judge's launcher. Fails unless the control succeeds and
/// echoes the bytes `GREETING` each time.
fn start(context: &Context, control: &Executable) -> Result<(), RunError> {
    let exercise = &context.package.exercise;
    let workdir = context.workdir()?;
    let sandbox = context.sandbox();
    let limits = Limits {
        cpu: CPU_LIMIT,
        wall: WALL_LIMIT,
        ..exercise.limits.limits()
    };

    // First run the control directly in the sandbox. The greeting travels over the job's channel, a
    // connection to the grader that is separate from standard input and output.
    let mut job = Job::new(
        &control.program.path,
        workdir.scratch("run")?,
        limits,
        Profile::Run,
    );
    job.network = exercise.network;
    job.allows_children = exercise.starts_programs();
    job.channel = Some(GREETING.to_vec());
    let outcome = sandbox.run(&job)?;
    require_pass(context, &outcome, &outcome.channel)?;

    // Then run the control as a judge starts a runner: through a trusted launcher command, which
    // sets up the same sandbox. The greeting now travels over standard input and output.
    let launcher = sandbox.launcher(&job)?;
    let argv = launcher.argv();
    let mut launch = Job::new(
        &argv[0],
        workdir.scratch("judge")?,
        limits,
        Profile::Trusted,
    );
    launch.args = argv[1..].to_vec();
    launch.stdin = GREETING.to_vec();
    let outcome = sandbox.run(&launch)?;
    require_pass(context, &outcome, &outcome.stdout)
}

/// Fails unless the control program ended with a successful `outcome`, and its `reply` is the bytes
/// that it was sent.
fn require_pass(context: &Context, outcome: &Outcome, reply: &[u8]) -> Result<(), RunError> {
    if outcome.termination.success() && reply == GREETING {
        return Ok(());
    }

    let stderr = String::from_utf8_lossy(&outcome.stderr);
    let how = format!("{}\n{}", outcome.termination, stderr.trim());
    Err(failure(context, &how).into())
}
