//! The control for checks that fail without evidence. See [`moulinette_host::retry`].
//!
//! The control is a small program that uses the memory, stack, threads, disk, network and processes
//! that the exercise's limits promise. It is built and started in the same way as a submission.

use std::sync::Arc;

use super::error::RunError;
use moulinette_compile::context::Context;
use moulinette_compile::control::failure;
use moulinette_compile::rustc::{BuildError, ControlProgram, Crates, Executable};
use moulinette_compile::scaffold;
use moulinette_host::advice;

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
    ControlProgram::of(&context.package.exercise)
        .run(
            &control.program.path,
            &context.workdir()?,
            context.sandbox(),
        )
        .map_err(|error| failure(context, &error.to_string()))?;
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
    let control = ControlProgram::of(&context.package.exercise);
    let sources = scaffold::control(&crates, &control.source());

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
