//! Compiles known-good code, such as the reference solution, the same way as a submission.

use std::collections::BTreeMap;
use std::fs::Permissions;
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use fs_err as fs;

use super::context::{Context, Environment, PrepareError};
use super::kit::file_error;
use super::rustc::{BuildError, BuildProfile, Builder, Compiled, Program};
use super::scaffold::{self, Scaffold};
use crate::course::Course;
use crate::course::catalog::Package;
use crate::host::scheduler::Stage;
use crate::host::workdir::Workdir;
use crate::host::{cache, permissions};
use crate::model::exercise::Exercise;
use crate::submission::load::Sources;
use crate::submission::policy::{self, Admission};

/// Returns the reference solution as a submission. It has no files if the course omits references.
pub fn sources(course: &Course, package: &Package) -> Sources {
    sources_below(course, &format!("reference/{}/", package.exercise.id))
}

/// Returns the starter crate as a submission.
pub(super) fn starter(course: &Course, package: &Package) -> Sources {
    sources_below(course, &format!("templates/{}/", package.exercise.id))
}

fn sources_below(course: &Course, root: &str) -> Sources {
    let folder = format!("{root}src");
    let files = course.below(&folder).filter(|(path, _)| path.ends_with(".rs"));
    let files = files.map(|(path, bytes)| {
        (
            path[root.len()..].to_owned(),
            String::from_utf8_lossy(bytes).into_owned(),
        )
    });
    Sources {
        files: files.collect(),
        ..Sources::default()
    }
}

/// Returns whether `checks` compile with the reference. A course without references is assumed to
/// have been verified before it was published.
pub(super) fn checks_are_valid(
    context: &Context,
    checks: &Scaffold,
    profile: BuildProfile,
) -> Result<bool, PrepareError> {
    let sources = sources(&context.env.course, &context.package);
    if sources.files.is_empty() {
        return Ok(true);
    }
    match program(context, &context.build_dir(profile)?, sources, checks, profile) {
        Ok(_) => Ok(true),
        Err(BuildError::Checks { .. }) => Ok(false),
        Err(error) => Err(error.into()),
    }
}

/// Builds `plan` against known-good `sources` in `workdir`.
///
/// # Errors
///
/// Returns [`BuildError::Checks`] if any part of either does not compile.
pub fn program(
    context: &Context,
    workdir: &Workdir,
    sources: Sources,
    plan: &Scaffold,
    profile: BuildProfile,
) -> Result<Program, BuildError> {
    let exercise = &context.package.exercise;
    let program = partial_program(&context.builder(workdir), exercise, sources, plan, profile)?;
    match program.lost.first_key_value() {
        None => Ok(program),
        Some(((_, name), loss)) => Err(invalid(
            exercise,
            format!("`{name}` does not compile with the reference: {}", loss.message),
        )),
    }
}

/// Like [`program`], but removes the checks that need items which `sources` lack.
pub(super) fn partial_program(
    builder: &Builder<'_>,
    exercise: &Exercise,
    sources: Sources,
    plan: &Scaffold,
    profile: BuildProfile,
) -> Result<Program, BuildError> {
    let refused = |findings| Err(invalid(exercise, format!("refused by the policy: {findings:?}")));
    let admitted = match policy::scan(sources, exercise) {
        Admission::Admitted(admitted) => admitted,
        Admission::Refused(findings) => return refused(findings),
    };
    match builder.submission(&admitted, &exercise.entry, profile)? {
        Compiled::Library { path, .. } => builder.program(plan, &path, profile),
        Compiled::Refused(findings) => refused(findings),
        Compiled::Rejected(errors) => {
            let errors = errors.into_iter().map(|error| {
                if error.rendered.is_empty() {
                    error.message
                } else {
                    error.rendered
                }
            });
            Err(invalid(exercise, errors.collect::<Vec<_>>().join("\n")))
        }
    }
}

fn invalid(exercise: &Exercise, text: String) -> BuildError {
    BuildError::Checks {
        exercise: exercise.id.clone(),
        text,
        errors: Vec::new(),
    }
}

/// Returns the reference's runner, and builds it if needed. A public-only handout has none.
pub fn runner(context: &Context) -> Result<Option<Program>, PrepareError> {
    let package = &context.package;
    let mut path = context.kit.reference_runner.clone();
    if path.is_none() && context.env.course.handout().is_none() {
        let plan = scaffold::runner(&package.exercise.id, &package.driver, Some(&package.specs));
        path = Some(build_once(context, &plan, BuildProfile::Checked)?);
    }
    Ok(path.map(|path| Program {
        path,
        lost: BTreeMap::new(),
    }))
}

/// Returns the path of the baseline: the reference's bench, which budgets are measured against.
/// Builds it if it is missing or damaged.
pub fn baseline(context: &Context) -> Result<PathBuf, PrepareError> {
    if let Some(prebuilt) = &context.kit.baseline {
        return Ok(prebuilt.clone());
    }
    let package = &context.package;
    let plan = scaffold::bench(&package.exercise.id, package.workload.as_deref().unwrap_or_default());
    build_once(context, &plan, BuildProfile::of_budgets(&package.exercise))
}

/// Builds `plan` against the reference and stores it in the kit, unless an intact copy is there.
fn build_once(context: &Context, plan: &Scaffold, profile: BuildProfile) -> Result<PathBuf, PrepareError> {
    let (package, kit) = (&context.package, &context.env.kit);
    let (id, main) = (&package.exercise.id, blake3::hash(plan.main.as_bytes()).to_hex());
    let directory = kit.directory().join("baselines");
    let path = directory.join(format!(
        "{id}-{}-{}-{}-{main:.8}",
        package.key,
        kit.key(),
        profile.key()
    ));
    if is_intact(&path) {
        return Ok(path);
    }
    permissions::create_dir_all(&directory).map_err(file_error("create", &directory))?;
    let _lock = cache::lock(&path.with_extension("lock")).map_err(file_error("lock", &path))?;
    if !is_intact(&path) {
        let workdir = context.build_dir(profile)?;
        let built = program(context, &workdir, sources(&context.env.course, package), plan, profile)?;
        install(&built.path, &path).map_err(file_error("write", &path))?;
    }
    Ok(path)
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
    cache::write_atomically(&path.with_extension("digest"), cache::digest(built)?.as_bytes())
}

/// Builds everything for an exercise that does not depend on a submission. The kit of the returned
/// context includes the reference's programs.
pub async fn prebuild(env: &Arc<Environment>, package: &Package) -> Result<Context, PrepareError> {
    let build = |context: &Context| {
        let mut built = context.clone();
        let kit = Arc::make_mut(&mut built.kit);
        kit.reference_runner = runner(context)?.map(|program| program.path);
        if context.package.workload.is_some() {
            kit.baseline = Some(baseline(context)?);
        }
        Ok(built)
    };
    let context = Context::prepare(env, package, &env.scheduler.queue()).await?;
    context.job(Stage::Kit, build).await
}
