//! The programs that are built once from a reference solution, and kept in the kit.
//!
//! The *kit* is the folder with everything that is compiled ahead of grading.

use std::fs::Permissions;
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use fs_err as fs;

use super::context::{Context, Environment, PrepareError};
use super::kit::file_error;
use super::partial::{Disabled, Losses};
use super::reference;
use super::rustc::{BuildError, Builder, Crates, Program, flags};
use super::scaffold::{self, Parts};
use moulinette_course::catalog::Package;
use moulinette_course::checks;
use moulinette_host::scheduler::Phase;
use moulinette_host::{cache, permissions};

/// The purpose of a program that is built from the reference, which decides the compiler flags.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Purpose {
    /// The program runs checks, and has debug assertions.
    Checking,
    /// The program is measured for budgets, and has no debug assertions.
    Measuring,
}

/// Returns the reference's runner, which is built if needed. Returns `None` for a handout without a
/// prebuilt runner, such as a handout with only public checks.
pub fn runner(context: &Context) -> Result<Option<Program>, PrepareError> {
    let path = match &context.kit.reference_runner {
        Some(prebuilt) => prebuilt.clone(),
        None if context.env.course.handout().is_some() => return Ok(None),
        None => build_runner(context, Parts::Driver, Purpose::Checking)?,
    };
    Ok(Some(Program {
        path,
        lost: Losses::default(),
    }))
}

/// Returns the path of the acceptor, the program that calls the `accept` functions of the cases.
/// The acceptor is built if it is missing or damaged.
pub fn acceptor(context: &Context) -> Result<PathBuf, PrepareError> {
    if let Some(prebuilt) = &context.kit.acceptor {
        return Ok(prebuilt.clone());
    }

    let scaffold = scaffold::Scaffold {
        name: "acceptor",
        main: checks::acceptor::source(&context.env.course, &context.package.exercise.id),
        checks: Vec::new(),
    };
    build_once(context, "acceptor", Purpose::Checking, |builder, crates| {
        Ok(builder.program(&scaffold, crates)?.path)
    })
}

/// Returns the path of the baseline: the reference's workloads, which budgets are measured against.
/// The baseline is built if it is missing or damaged.
pub fn baseline(context: &Context) -> Result<PathBuf, PrepareError> {
    match &context.kit.baseline {
        Some(prebuilt) => Ok(prebuilt.clone()),
        None => build_runner(context, Parts::Workloads, Purpose::Measuring),
    }
}

/// Returns the path of a runner built with the reference, and builds the runner if the kit lacks
/// it. `parts` says whether the runner has the driver, the workloads or both.
fn build_runner(
    context: &Context,
    parts: Parts,
    purpose: Purpose,
) -> Result<PathBuf, PrepareError> {
    let scaffold = scaffold::runner(&context.package, parts);
    let name = format!("{:.8}", blake3::hash(scaffold.main.as_bytes()).to_hex());

    build_once(context, &name, purpose, |builder, crates| {
        let program = builder.program(&scaffold, crates)?;
        // Only a submission may lack an item that the checks need.
        if let Some(Disabled { name, loss, .. }) = program.lost.parts.first() {
            let problem = format!(
                "`{name}` does not compile with the reference: {}",
                loss.message
            );
            return Err(reference::invalid(&context.package.exercise, problem));
        }
        Ok(program.path)
    })
}

/// Returns the path of the reference's program `name` in the kit, and builds the program unless the
/// kit has an intact copy.
///
/// To build it, this compiles the reference and calls `build` with the reference's
/// compiled crates. `build` returns the path of the new program, which is then copied into the kit.
fn build_once(
    context: &Context,
    name: &str,
    purpose: Purpose,
    build: impl FnOnce(&Builder<'_>, &Crates) -> Result<PathBuf, BuildError>,
) -> Result<PathBuf, PrepareError> {
    let path = stored_path(context, name);
    if is_intact(&path) {
        return Ok(path);
    }

    let directory = path.parent().unwrap_or(&path);
    permissions::create_dir_all(directory).map_err(file_error("create", directory))?;
    let _lock = cache::lock(&path.with_extension("lock")).map_err(file_error("lock", &path))?;
    // Another job may have built the program while this job waited for the lock.
    if is_intact(&path) {
        return Ok(path);
    }

    let context = &context.for_reference();
    let workdir = context.build_dir()?;

    // A program whose performance is measured is built without debug assertions.
    let builder = Builder {
        is_measured: purpose == Purpose::Measuring,
        ..context.builder(&workdir)
    };
    let sources = reference::sources(&context.env.course, &context.package);
    let (_, crates) = reference::crates(&builder, &context.package.exercise, sources)?;
    let built = build(&builder, &crates)?;

    install(&built, &path).map_err(file_error("write", &path))?;
    Ok(path)
}

/// Returns the path at which the kit stores the reference's file `name`. The path depends on the version of
/// the exercise, on the kit and on the compiler flags.
pub fn stored_path(context: &Context, name: &str) -> PathBuf {
    let Package { exercise, key, .. } = &*context.package;
    let kit = &context.env.kit;
    let file = format!(
        "{}-{key}-{}-{}-{name}",
        exercise.id,
        kit.key(),
        flags::digest()
    );
    kit.directory().join("baselines").join(file)
}

/// Returns whether the program at `path` exists and has the digest that [`install`] recorded.
fn is_intact(path: &Path) -> bool {
    let Ok(recorded) = fs::read_to_string(path.with_extension("digest")) else {
        return false;
    };
    cache::digest(path).is_ok_and(|actual| actual == recorded)
}

/// Copies the program `built` to `path` atomically, and records its digest.
fn install(built: &Path, path: &Path) -> io::Result<()> {
    let staged = path.with_extension("new");
    fs::copy(built, &staged)?;
    fs::set_permissions(&staged, Permissions::from_mode(0o755))?;
    fs::rename(&staged, path)?;

    let digest = cache::digest(built)?;
    cache::write_atomically(&path.with_extension("digest"), digest.as_bytes())
}

/// Builds everything that grading an exercise needs, apart from a submission. The kit of the
/// returned context includes the reference's programs.
pub async fn prebuild(env: &Arc<Environment>, package: &Package) -> Result<Context, PrepareError> {
    let context = Context::prepare(env, package, &env.scheduler.queue()).await?;
    context.job(Phase::Kit, with_reference_programs).await
}

/// Builds the reference's runner, and adds its path to the kit of `context`. Only a replay needs
/// that runner, but a handout has no reference to build the runner from later.
pub async fn add_runner(context: &mut Context) -> Result<(), PrepareError> {
    if context.kit.judged.is_some() {
        let program = context.job(Phase::Kit, runner).await?;
        Arc::make_mut(&mut context.kit).reference_runner = program.map(|it| it.path);
    }
    Ok(())
}

/// Builds the acceptor and the baseline, and returns a copy of `context` whose kit has
/// their paths.
fn with_reference_programs(context: &Context) -> Result<Context, PrepareError> {
    let mut extended = context.clone();
    let kit = Arc::make_mut(&mut extended.kit);
    let suite = &context.package.suite;
    if suite.graded_cases().any(|case| case.accept.is_some()) {
        kit.acceptor = Some(acceptor(context)?);
    }

    // Without a judge, a handout needs no program that contains the solution.
    if kit.judged.is_none() {
        return Ok(extended);
    }

    if context.package.workload.is_some() {
        kit.baseline = Some(baseline(context)?);
    }
    Ok(extended)
}
