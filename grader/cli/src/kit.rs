//! The command `kit`, which builds, lists and removes the precompiled parts of the course.

use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Subcommand;
use fs_err as fs;
use futures_util::future::try_join_all;
use sandbox::SandboxMode;

use super::session::{self, Machine};
use super::{CliError, Common, Exit, output, selection};
use moulinette_compile::context::Context;
use moulinette_compile::kit::Kit;
use moulinette_compile::prebuilt;
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, kit_key};
use moulinette_engine::grade::Grader;
use moulinette_engine::run::result_cache::ResultCache;
use moulinette_engine::run::{RunError, RunOptions};
use moulinette_host::{cache, owned};
use moulinette_model::ids::ExerciseId;
use moulinette_model::progress::Event;

/// `kit prune` removes the cached results that are older than this.
const MAX_RESULT_AGE: Duration = Duration::from_hours(30 * 24);

/// The subcommands of `moulinette kit`.
#[derive(Debug, Subcommand)]
pub enum KitAction {
    /// Build crates, judges and baselines now, so that grading compiles only submissions
    Build {
        /// The exercises to build.
        #[command(flatten)]
        named: selection::Named,
        /// Also build the general crates, which are otherwise built on first use
        #[arg(long)]
        all_crates: bool,
    },
    /// List the exercises that are built
    Status,
    /// Remove results older than 30 days, and the kits of other toolchains and other versions of
    /// the course
    Prune,
    /// Remove all kits; the next grading rebuilds the parts that it needs
    Clean,
}

/// Runs a subcommand of the command `kit`, which manages the precompiled parts of the course in the
/// cache, and prints the result.
pub(super) fn run(action: &KitAction, common: &Common) -> Result<Exit, CliError> {
    let course = session::course(common)?;
    let text = match action {
        KitAction::Build { named, all_crates } => {
            let catalog = selection::catalog(&course, &named.ids(&course)?, common)?;
            let no_gradings = |_: &_| 0;
            let (grader, built) = build(course, &catalog, no_gradings, common)?;
            if *all_crates {
                build_all_crates(&grader, &built)?;
            }

            let directory = directory(&grader.env.course, &grader.env.kit).display();
            match built.len() {
                1 => format!("the kit of 1 exercise is complete: {directory}"),
                count => format!("the kit of {count} exercises is complete: {directory}"),
            }
        }
        KitAction::Status => status(&course, common)?,
        KitAction::Prune => {
            // The listings of tests (`tests.lock`) must be current before the catalog can be read.
            let (listed_course, _) =
                selection::with_listings(&course, selection::ALL_EXERCISES, common)?;
            let catalog = Catalog::read(&listed_course, selection::ALL_EXERCISES)?;
            let machine = Machine::new(common, SandboxMode::Auto)?;
            prune(&machine, &course, &catalog).map_err(CliError::failed)?
        }
        KitAction::Clean => clean(common)?,
    };

    output::print(&text)?;
    Ok(Exit::Done)
}

/// Returns the directory that holds the kit. A handout has its kit inside, and not in the cache.
fn directory<'a>(course: &'a Course, kit: &'a Kit) -> &'a Path {
    match course.handout() {
        Some(handout) => &handout.root,
        None => kit.directory(),
    }
}

/// Returns the text of the command `kit status`: the kit's key and directory, and whether each
/// exercise is built.
fn status(course: &Course, common: &Common) -> Result<String, CliError> {
    let kit = Machine::new(common, SandboxMode::Auto)?.kit(course);
    let catalog = selection::catalog(course, &[], common)?;

    let directory = directory(course, &kit).display();
    let mut text = format!("kit {}\ndirectory {directory}\n", kit.key());
    for id in catalog.packages.keys() {
        let state = kit.find(course, id).map_or("not built", |_| "complete");
        text += &format!("{id}  {state}\n");
    }
    Ok(text)
}

/// Removes all kits, and returns the text to print.
fn clean(common: &Common) -> Result<String, CliError> {
    let kits = Machine::new(common, SandboxMode::Auto)?.cache.join("kit");
    for kit in owned::Kind::Kit.list(&kits) {
        fs::remove_dir_all(kit).map_err(CliError::failed)?;
    }
    Ok(format!("removed the kits in `{}`", kits.display()))
}

/// Builds the kit of each exercise in `catalog`, and checks that each reference passes its public
/// checks. Returns the grader, and a `Context` for each exercise, which gives access to the built
/// files.
///
/// `gradings` gives the number of gradings that are expected of an exercise.
pub(super) fn build(
    course: Course,
    catalog: &Catalog,
    gradings: impl Fn(&ExerciseId) -> usize,
    common: &Common,
) -> Result<(Grader, Vec<Context>), CliError> {
    let machine = Machine::new(common, SandboxMode::Auto)?;
    let grader = machine.into_grader(course, common, None, RunOptions::default(), false);

    // Warn of each reference that this host cannot run. A handout has no references.
    if grader.env.course.handout().is_none() {
        for (id, package) in &catalog.packages {
            if let Some(reason) = grader.unsupported(package) {
                let warning = format!("the reference of {id} is compiled but not tested: {reason}");
                output::warn(&warning, common);
            }
        }
    }

    let observer = &grader.env.observer;
    let exercises = catalog.packages.len();
    observer.on(Event::Planned { exercises });

    let builds = catalog.packages.values().map(|package| async {
        let expected = gradings(&package.exercise.id);
        grader.env.optimise_judge_for(package, expected).await?;

        grader.check_reference(package).await?;
        grader.check_starter(package).await?;
        let context = prebuilt::prebuild(&grader.env, package).await?;

        let exercise = package.exercise.id.clone();
        observer.on(Event::Prepared { exercise });
        Ok::<_, RunError>(context)
    });
    let built = session::run_interruptible(&grader, try_join_all(builds))??;
    Ok((grader, built))
}

/// Builds all general crates for the `exercises`, and returns contexts whose kits have the crates.
pub(super) fn build_all_crates(
    grader: &Grader,
    exercises: &[Context],
) -> Result<Vec<Context>, CliError> {
    let builds = try_join_all(exercises.iter().map(Context::with_all_crates));
    Ok(session::run_interruptible(grader, builds)?.map_err(RunError::from)?)
}

/// Removes from the cache the unused parts of the kit (the course's precompiled files), unused
/// toolchains and old grading results. Returns the text to print.
fn prune(machine: &Machine, course: &Course, catalog: &Catalog) -> io::Result<String> {
    let kit = machine.kit(course);

    // Wait for running builds, whose intermediate files would count as unused.
    let mut locks = Vec::new();
    for directory in kit.directories() {
        locks.push(cache::lock(&directory.join("lock"))?);
    }

    let mut keys_in_use = Vec::new();
    for (id, package) in &catalog.packages {
        // The kit stores its files under keys, which are digests of their sources. The baseline,
        // which is the reference's build for budgets, has another key than the rest of the
        // exercise's files.
        let files_key = kit_key(course, id);
        let baseline_key = package.key.clone();
        keys_in_use.extend([files_key, baseline_key]);

        // Each assignment that counts only a part of the exercise has a key too.
        for assignment in package.parts.keys() {
            if let Ok(part) = package.part(assignment) {
                keys_in_use.push(part.key);
            }
        }
    }
    let mut unused = kit.unused(&keys_in_use);
    unused.extend(unused_toolchains(machine));

    // `refresh` only matters when a result is looked up, which does not happen here.
    let refresh = false;
    let old_results = ResultCache::new(&machine.cache, refresh).older_than(MAX_RESULT_AGE);

    for path in unused.iter().chain(&old_results) {
        if path.is_dir() {
            fs::remove_dir_all(path)?;
        } else {
            fs::remove_file(path)?;
        }
    }
    drop(locks);

    Ok(format!(
        "removed {} unused kit entries and {} cached results",
        unused.len(),
        old_results.len()
    ))
}

/// Returns the toolchains that were copied into the cache, except for the toolchain in use.
fn unused_toolchains(machine: &Machine) -> Vec<PathBuf> {
    let mirrors = machine.cache.join("toolchain");
    let mut unused = owned::Kind::Toolchain.list(&mirrors);
    unused.retain(|mirror| !machine.toolchain.rustc().starts_with(mirror));
    unused
}
