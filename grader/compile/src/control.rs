//! The control for a compiler call that fails without evidence. See [`moulinette_host::retry`].
//!
//! The control is a whole build of the reference solution, which needs about as much memory and
//! disk as a submission. A handout has no reference, so it builds the starter.

use std::sync::Arc;

use super::context::Context;
use super::programs::{Programs, build_checks};
use super::rustc::{BuildError, Builder, Control, Crates, NotCompiled};
use super::{reference, scaffold};
use moulinette_host::advice;
use moulinette_host::workdir::Workdir;
use moulinette_model::repetition::Repetition;
use moulinette_model::scope::Scope;

impl Control for Context {
    fn compile(&self) -> Result<(), BuildError> {
        let context = &self.for_reference();
        let workdir = Arc::new(self.build_dir()?);
        let builder = Builder {
            control: None,
            ..context.builder(&workdir)
        };
        let built = build_known_code(context, &builder, &workdir);
        let Err(BuildError::Checks { text, .. }) = &built else {
            return built;
        };

        let mut error = failure(self, &format!("does not compile: {text}"));
        if let BuildError::Control { of_reference, .. } = &mut error
            && !advice::is_full(&self.env.scratch)
            && build_empty_program(&builder).is_ok()
        {
            *of_reference = built.err().map(Box::new);
        }
        Err(error)
    }

    fn record(&self, repetition: Repetition) {
        self.queue.add_build_repetition(repetition);
    }
}

/// Builds code that is known to be good, to find out whether this host can compile at all. That
/// code is the exercise's checks with the reference solution, or with the starter if the course is
/// a handout and so has no reference.
fn build_known_code(
    context: &Context,
    builder: &Builder<'_>,
    workdir: &Arc<Workdir>,
) -> Result<(), BuildError> {
    let course = &context.env.course;
    let package = &context.package;
    let mut sources = reference::sources(course, package);
    let is_starter = sources.files.is_empty();
    if is_starter {
        sources = reference::starter(course, package);
    }

    // Success needs the policy to admit the sources, the build to succeed, and every test to
    // compile. `?` passes on a failure to carry out the build, and `Err(rejected)` means that the
    // compiler refused the code.
    let admitted = reference::admit(&package.exercise, sources)?;

    let error = match build_checks(context, builder, workdir, &admitted, &Scope::WithoutBudgets)? {
        Err(rejected) => reference::rejection(&package.exercise, &rejected),
        Ok(programs) => match first_test_error(&programs) {
            Some(error) => reference::invalid(&package.exercise, error),
            None => return Ok(()),
        },
    };
    if !is_starter {
        return Err(error);
    }

    // Some starters are meant not to compile, so their failure says nothing about the host.
    build_empty_program(builder)
}

/// Builds a program that has no code and no dependencies.
fn build_empty_program(builder: &Builder<'_>) -> Result<(), BuildError> {
    let empty = scaffold::control(&[], "fn main() {}");
    builder.program(&empty, &Crates::default())?;
    Ok(())
}

/// Returns the error of the first test program that did not compile.
fn first_test_error(programs: &Programs) -> Option<&NotCompiled> {
    let tests = programs.tests.as_ref()?;
    tests
        .programs
        .values()
        .find_map(|program| program.as_ref().err())
}

/// Returns the error for a failure of the control, the known-good program that tells host faults
/// from faults of a submission. `how` completes the sentence "the control program ...", as in "does
/// not compile: ...". A hint is added if the disk is full.
pub fn failure(context: &Context, how: &str) -> BuildError {
    // The linker's command line is longer than a screen, and hides its error.
    let is_command =
        |line: &&str| line.contains("\"cc\" \"") || line.contains("some arguments are omitted");
    let lines: Vec<_> = how
        .trim_end()
        .lines()
        .filter(|line| !is_command(line))
        .collect();
    let mut reason = format!("the control program {}", lines.join("\n"));

    let scratch = &context.env.scratch;
    if advice::is_full(scratch) {
        reason += &format!(
            "\n`{}` is on a full disk; free some space or set TMPDIR",
            scratch.display()
        );
    }

    BuildError::Control {
        exercise: context.package.exercise.id.clone(),
        reason,
        of_reference: None,
    }
}
