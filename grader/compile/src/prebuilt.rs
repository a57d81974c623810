//! The programs that are built once from a reference solution, and kept in the kit.

use std::fs::Permissions;
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use fs_err as fs;

use super::context::{Context, Environment, PrepareError};
use super::kit::file_error;
use super::partial::{Disabled, Losses};
use super::rustc::{BuildError, Builder, Crates, Program, flags};
use super::scaffold::{self, Parts, Scaffold};
use super::{reference, suite};
use moulinette_course::catalog::Package;
use moulinette_host::scheduler::Stage;
use moulinette_host::{cache, permissions};
use moulinette_submission::policy::Admitted;

/// Returns the reference's runner, and builds it if needed. A public-only handout has none.
pub fn runner(context: &Context) -> Result<Option<Program>, PrepareError> {
    let package = &context.package;
    let mut path = context.kit.reference_runner.clone();
    if path.is_none() && context.env.course.handout().is_none() {
        let plan = scaffold::runner(package, Parts::Driver);
        path = Some(scaffolded(context, &plan, false)?);
    }
    Ok(path.map(|path| Program {
        path,
        lost: Losses::default(),
    }))
}

/// Returns the reference's test program with this index in the listing, and builds it if needed
/// and `may_build` is set. A handout may have none.
pub fn test_program(
    context: &Context,
    index: usize,
    may_build: bool,
) -> Result<Option<PathBuf>, PrepareError> {
    let prebuilt = context.kit.reference_tests.get(&index);
    if prebuilt.is_some() || context.env.course.handout().is_some() {
        return Ok(prebuilt.cloned());
    }
    let name = format!("tests{index}");
    if !may_build {
        return Ok(Some(stored_path(context, &name)).filter(|path| is_intact(path)));
    }
    let build = |builder: &Builder<'_>, admitted: &Admitted, crates: &Crates| {
        let listed = &context.package.suite.listing.programs[index];
        Ok(suite::build_one(builder, admitted, crates, listed)?.path)
    };
    build_once(context, &name, false, build).map(Some)
}

/// Returns the path of the baseline: the reference's workloads, which budgets are measured
/// against. Builds it if it is missing or damaged.
pub fn baseline(context: &Context) -> Result<PathBuf, PrepareError> {
    let plan = scaffold::runner(&context.package, Parts::Workloads);
    context
        .kit
        .baseline
        .clone()
        .map_or_else(|| scaffolded(context, &plan, true), Ok)
}

fn scaffolded(
    context: &Context,
    plan: &Scaffold,
    is_measured: bool,
) -> Result<PathBuf, PrepareError> {
    let name = format!("{:.8}", blake3::hash(plan.main.as_bytes()).to_hex());
    build_once(context, &name, is_measured, |builder, _, crates| {
        let program = builder.program(plan, crates)?;
        match program.lost.parts.first() {
            None => Ok(program.path),
            Some(Disabled { name, loss, .. }) => Err(reference::invalid(
                &context.package.exercise,
                format!(
                    "`{name}` does not compile with the reference: {}",
                    loss.message
                ),
            )),
        }
    })
}

/// Stores the program that `build` makes from the reference in the kit, unless an intact copy is
/// there.
fn build_once(
    context: &Context,
    name: &str,
    is_measured: bool,
    build: impl FnOnce(&Builder<'_>, &Admitted, &Crates) -> Result<PathBuf, BuildError>,
) -> Result<PathBuf, PrepareError> {
    let (package, path) = (&context.package, stored_path(context, name));
    if is_intact(&path) {
        return Ok(path);
    }
    let directory = path.parent().unwrap_or(&path);
    permissions::create_dir_all(directory).map_err(file_error("create", directory))?;
    let _lock = cache::lock(&path.with_extension("lock")).map_err(file_error("lock", &path))?;
    if !is_intact(&path) {
        let (workdir, sources) = (
            context.build_dir()?,
            reference::sources(&context.env.course, package),
        );
        let builder = Builder {
            is_measured,
            ..context.builder(&workdir)
        };
        let (admitted, crates) = reference::crates(&builder, &package.exercise, sources)?;
        install(&build(&builder, &admitted, &crates)?, &path)
            .map_err(file_error("write", &path))?;
    }
    Ok(path)
}

fn stored_path(context: &Context, name: &str) -> PathBuf {
    let (Package { exercise, key, .. }, kit) = (&*context.package, &context.env.kit);
    let file = format!(
        "{}-{key}-{}-{}-{name}",
        exercise.id,
        kit.key(),
        flags::digest()
    );
    kit.directory().join("baselines").join(file)
}

fn is_intact(path: &Path) -> bool {
    let recorded = fs::read_to_string(path.with_extension("digest"));
    recorded.is_ok_and(|recorded| cache::digest(path).is_ok_and(|actual| actual == recorded))
}

fn install(built: &Path, path: &Path) -> io::Result<()> {
    let staged = path.with_extension("new");
    fs::copy(built, &staged)?;
    fs::set_permissions(&staged, Permissions::from_mode(0o755))?;
    fs::rename(&staged, path)?;
    cache::write_atomically(
        &path.with_extension("digest"),
        cache::digest(built)?.as_bytes(),
    )
}

/// Builds everything for an exercise that does not depend on a submission. The kit of the returned
/// context includes the reference's programs.
pub async fn prebuild(env: &Arc<Environment>, package: &Package) -> Result<Context, PrepareError> {
    let build = |context: &Context| {
        let mut built = context.clone();
        let kit = Arc::make_mut(&mut built.kit);
        // Without a judge, a handout needs no program that contains the solution.
        if kit.judged.is_none() {
            return Ok(built);
        }
        for index in 0..context.package.suite.listing.programs.len() {
            kit.reference_tests
                .extend(test_program(context, index, true)?.map(|path| (index, path)));
        }
        kit.reference_runner = runner(context)?.map(|program| program.path);
        if context.package.workload.is_some() {
            kit.baseline = Some(baseline(context)?);
        }
        Ok(built)
    };
    let context = Context::prepare(env, package, &env.scheduler.queue()).await?;
    context.job(Stage::Kit, build).await
}
