//! `moulinette kit`: builds, lists and removes the precompiled parts of the course.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use clap::{Args, Subcommand};
use fs_err as fs;
use futures_util::future::try_join_all;
use sandbox::SandboxMode;
use walkdir::WalkDir;

use super::session::{self, Machine};
use super::{CliError, Common, Exit, output, selection};
use moulinette_compile::context::{Context, Environment};
use moulinette_compile::prebuilt;
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, exercise_key};
use moulinette_engine::run::result_cache::ResultCache;
use moulinette_engine::run::{RunError, RunOptions};
use moulinette_host::cache;

/// The subcommands of `moulinette kit`.
#[derive(Debug, Subcommand)]
pub enum KitAction {
    /// Build crates, judges and baselines now, so that grading compiles only submissions
    Build(selection::Named),
    /// List the exercises that are built
    Status,
    /// Remove old results, and the kits of other toolchains and other versions of the course
    Prune(PruneArgs),
    /// Remove all kits; the next grading rebuilds the parts that it needs
    Clean,
}

/// The arguments of `moulinette kit prune`.
#[derive(Debug, Args)]
pub struct PruneArgs {
    /// Keep the cached results of the last N days
    #[arg(long, value_name = "N", default_value_t = 30)]
    keep_days: u16,
    /// List the paths without removing them
    #[arg(long)]
    dry_run: bool,
}

/// Runs `moulinette kit`.
pub(super) fn run(action: &KitAction, common: &Common) -> Result<Exit, CliError> {
    let course = session::course(common)?;
    let machine = || Machine::new(common, SandboxMode::Auto);
    let failed = |error: io::Error| CliError::Failed(error.to_string());
    let text = match action {
        KitAction::Build(named) => {
            let catalog = selection::catalog(&course, &named.ids(), common)?;
            let (env, built) = build(course, &catalog, common)?;
            let directory = env
                .course
                .handout()
                .map_or(env.kit.directory(), |handout| &handout.root);
            format!(
                "the kit of {} exercises is complete: {}",
                built.len(),
                directory.display()
            )
        }
        KitAction::Status => {
            let kit = machine()?.kit(&course);
            let directory = course
                .handout()
                .map_or(kit.directory(), |handout| &handout.root);
            let mut text = format!("kit {}\ndirectory {}\n", kit.key(), directory.display());
            for id in selection::catalog(&course, &[], common)?.packages.keys() {
                text += &format!(
                    "{id}  {}\n",
                    kit.find(&course, id).map_or("not built", |_| "complete")
                );
            }
            text
        }
        KitAction::Prune(args) => {
            let catalog = Catalog::read(&selection::with_listings(&course, &[], common)?.0, &[])?;
            prune(args, &machine()?, &course, &catalog).map_err(failed)?
        }
        KitAction::Clean => {
            let all = machine()?.cache.join("kit");
            if all.exists() {
                fs::remove_dir_all(&all).map_err(failed)?;
            }
            format!("removed `{}`", all.display())
        }
    };
    output::print(&text)?;
    Ok(Exit::Done)
}

/// Builds everything for the exercises of `catalog` that does not depend on a submission, and
/// checks their references.
pub(super) fn build(
    course: Course,
    catalog: &Catalog,
    common: &Common,
) -> Result<(Arc<Environment>, Vec<Context>), CliError> {
    let grader = Machine::new(common, SandboxMode::Auto)?.into_grader(
        course,
        common,
        None,
        RunOptions::default(),
        false,
    );
    for (id, package) in catalog
        .packages
        .iter()
        .filter(|_| grader.env.course.handout().is_none())
    {
        if let Some(reason) = grader.unsupported(package) {
            output::warn(
                &format!("the reference of {id} is compiled but not tested: {reason}"),
                common,
            );
        }
    }
    let builds = catalog.packages.values().map(|package| async {
        grader.check_reference(package).await?;
        Ok::<_, RunError>(prebuilt::prebuild(&grader.env, package).await?)
    });
    let built = session::run_interruptible(&grader, try_join_all(builds))??;
    Ok((Arc::clone(&grader.env), built))
}

/// Removes unused files from the cache, and returns the text to print.
fn prune(
    args: &PruneArgs,
    machine: &Machine,
    course: &Course,
    catalog: &Catalog,
) -> io::Result<String> {
    let kit = machine.kit(course);
    // Wait for running builds, whose intermediate files would count as unused.
    let directories = kit.directories().into_iter().filter(|_| !args.dry_run);
    let _locks = directories
        .map(|directory| cache::lock(&directory.join("lock")))
        .collect::<io::Result<Vec<_>>>()?;
    // Kits are named after the first key, and baselines after the second.
    let keys = catalog
        .packages
        .iter()
        .flat_map(|(id, package)| [exercise_key(course, id), package.key.clone()]);
    let mut unused = kit.unused(&keys.collect::<Vec<_>>());
    let mirrors = WalkDir::new(machine.cache.join("toolchain"))
        .min_depth(1)
        .max_depth(1);
    let mirrors = mirrors
        .into_iter()
        .flatten()
        .map(walkdir::DirEntry::into_path);
    unused.extend(
        mirrors.filter(|path| path.is_dir() && !machine.toolchain.rustc().starts_with(path)),
    );
    let results = ResultCache::new(&machine.cache, false)
        .older_than(Duration::from_hours(24 * u64::from(args.keep_days)));
    let mut text = String::new();
    for path in unused.iter().chain(&results) {
        if args.dry_run {
            text += &format!("{}\n", path.display());
        } else if path.is_dir() {
            fs::remove_dir_all(path)?;
        } else {
            fs::remove_file(path)?;
        }
    }
    let verb = if args.dry_run {
        "would remove"
    } else {
        "removed"
    };
    Ok(format!(
        "{text}{verb} {} unused kit entries and {} cached results",
        unused.len(),
        results.len()
    ))
}
