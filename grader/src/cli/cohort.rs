//! `moulinette cohort` and `moulinette merge`: a whole class to a class directory.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use jiff::Timestamp;

use super::export::{ExportArgs, Exports};
use super::rescore::{keep_rubrics, with_applied_rubrics};
use super::{CliError, Common, Exit, output, selection, session};
use crate::cohort::{
    self, Class, CohortError, Completion, Input, Manifest, Partition, Platform, Roster, RosterFiles, Settings,
};
use crate::course::Course;
use crate::course::catalog::Catalog;
use crate::host::signals;
use crate::model::ids::ExerciseId;

mod display;
mod engine;

pub use engine::TaskArgs;
pub(super) use engine::run_task;

/// The arguments of `moulinette cohort`.
#[derive(Debug, Args)]
pub struct CohortArgs {
    /// A folder of submissions or git clones, or a download from Moodle, Canvas or Gradescope
    input: PathBuf,
    /// The class directory to create or update; finished work in it is not repeated
    #[arg(long, short, value_name = "DIR")]
    output: PathBuf,
    /// A CSV file with identities, teams, submission times and extensions
    #[arg(long, value_name = "FILE")]
    roster: Option<PathBuf>,
    /// The zone of the times in the roster and the Moodle worksheet [default: as before, or the course's]
    #[arg(long, value_name = "ZONE")]
    time_zone: Option<String>,
    /// The layout of the input [default: detected]
    #[arg(long, value_name = "PLATFORM")]
    from: Option<Platform>,
    /// Grade these exercises only [default: those of the earlier run, or all released ones]
    #[arg(long = "exercise", short, value_name = "ID")]
    exercises: Vec<ExerciseId>,
    /// Seed for generated test cases [default: drawn once and recorded in DIR]
    #[arg(long, value_name = "N")]
    seed: Option<u64>,
    /// Grade only part I of N; `moulinette merge` then writes the grades
    #[arg(long, value_name = "I/N", conflicts_with_all = ["engine", "ExportArgs"])]
    partition: Option<Partition>,
    #[command(flatten)]
    exports: ExportArgs,
    #[command(flatten)]
    engine: engine::EngineArgs,
}

/// The arguments of `moulinette merge`.
#[derive(Debug, Args)]
pub struct MergeArgs {
    /// The directories written by `cohort --partition`
    #[arg(required = true)]
    parts: Vec<PathBuf>,
    /// The class directory to create or update; it may be one of the parts
    #[arg(long, short, value_name = "DIR")]
    output: PathBuf,
    #[command(flatten)]
    exports: ExportArgs,
}

/// Runs `moulinette cohort`.
pub(super) fn run(args: &CohortArgs, common: &Common) -> Result<Exit, CliError> {
    args.engine.validate()?;
    let exports = args.exports.open()?;
    let lock = lock(&args.output, common)?;
    let earlier = Class::open_if_present(&args.output)?;
    let common = &with_applied_rubrics(common, &args.output);
    let course = session::course(common)?;
    let catalog = Arc::new(select(args, earlier.as_ref(), &course, common)?);
    let exercises: Vec<_> = catalog.packages.keys().cloned().collect();
    let seed = choose_seed(args, earlier.as_ref())?;
    let input = Input::open(&args.input, args.from, &exercises, &args.output)?;
    let files = RosterFiles {
        roster: args.roster.as_deref(),
        worksheet: args
            .exports
            .worksheet()
            .filter(|_| input.platform() == Platform::Moodle),
        time_zone: args.time_zone.as_deref(),
    };
    let roster = read_roster(args, files, earlier.as_ref(), &catalog, common)?;
    let grader = args.engine.grader(course, seed, common)?;

    let settings = Settings::of(&grader, &catalog);
    if let Some(earlier) = &earlier {
        earlier.require_same(seed, &exercises)?;
        if let Some(difference) = earlier.manifest.settings.difference(&settings) {
            output::warn(&format!("{difference} changed, so the class is graded again"), common);
        }
    }
    let mut class = Class {
        dir: args.output.clone(),
        manifest: Manifest {
            settings,
            assignment: catalog.rules.selected_assignment.clone(),
            language: match &earlier {
                Some(earlier) if common.lang.is_none() => earlier.manifest.language,
                _ => common.language(),
            },
            ..Manifest::default()
        },
    };
    class
        .take_in(&input, roster.as_ref(), &catalog)
        .map_err(CohortError::Host)?;
    drop(input);
    keep_rubrics(&class, common)?;
    if let Some(path) = cohort::write_suggestions(&class, files).map_err(CohortError::Host)? {
        let path = path.display();
        output::warn(
            &format!("to confirm doubtful uploads, check `{path}` and give it as `--roster`"),
            common,
        );
    }
    display::warn_about_input(&class, &catalog, common);

    // Parts may share the directory: from here on they write only their own results.
    let _lock = args.partition.is_none().then_some(lock);
    let mut uploads = class.uploads();
    uploads.retain(|upload| args.partition.is_none_or(|part| part.contains(upload)));
    uploads.retain(|upload| class.completion(upload) < Completion::Final);
    let graded = args.engine.grade(&class, &uploads, &grader, &catalog, common);
    if signals::received().is_some() {
        output::warn("finished work is kept; run the same command to continue", common);
        return Err(CliError::Failed("interrupted".to_owned()));
    }
    if let Some(part) = args.partition {
        graded.and_then(|()| engine::require_marks(&class, &uploads))?;
        output::print(&format!("part {part} is graded; `moulinette merge` writes the grades"))?;
        return Ok(Exit::Done);
    }
    // The marks that exist are written even if the engine failed.
    graded.and(finish(
        &class,
        &catalog,
        &exports,
        common,
        "fix the cause and run the same command again",
    ))
}

/// Runs `moulinette merge`.
pub(super) fn merge(args: &MergeArgs, common: &Common) -> Result<Exit, CliError> {
    let parts = args
        .parts
        .iter()
        .map(|dir| Class::open(dir))
        .collect::<Result<Vec<_>, _>>()?;
    let (first, others) = parts.split_first().expect("clap requires one part");
    let exports = args.exports.open()?;
    let common = &with_applied_rubrics(&with_applied_rubrics(common, &args.output), &first.dir);
    let catalog = selection::catalog(&session::course(common)?, &first.exercises(), common)?;
    let graded = &first.manifest.settings.exercises;
    if let Some((id, _)) = catalog
        .packages
        .iter()
        .find(|(id, package)| graded.get(*id) != Some(&package.key))
    {
        return Err(CliError::Usage(format!(
            "`{}` was graded with another course version (the checks of {id} differ); merge with the same program and `--course`",
            first.dir.display()
        )));
    }
    let _lock = lock(&args.output, common)?;
    let mut class = first.merge(others, &args.output)?;
    class.set_language(common.lang)?;
    keep_rubrics(&class, common)?;
    finish(
        &class,
        &catalog,
        &exports,
        common,
        "grade the missing parts and merge again",
    )
}

/// Writes all outputs and prints a summary. Fails if an upload has no mark.
fn finish(
    class: &Class,
    catalog: &Catalog,
    exports: &Exports,
    common: &Common,
    remedy: &str,
) -> Result<Exit, CliError> {
    let rows = cohort::write_outputs(class, catalog)?;
    output::print(&display::summary(class, &rows))?;
    exports.write(class, &rows, &catalog.rules, common)?;
    match rows
        .iter()
        .filter(|row| row.student.upload.is_some() && row.mark.is_none())
        .count()
    {
        0 => Ok(Exit::Done),
        gaps => Err(CliError::Failed(format!(
            "no grade yet for {gaps} of {} students; {remedy}",
            rows.len()
        ))),
    }
}

pub(super) fn lock(dir: &Path, common: &Common) -> Result<File, CohortError> {
    Class::lock(dir, || {
        output::warn(
            &format!("waiting for another run that uses `{}`", dir.display()),
            common,
        )
    })
}

/// Without a selection, a class keeps its exercises, even if more have been released since.
fn select(args: &CohortArgs, earlier: Option<&Class>, course: &Course, common: &Common) -> Result<Catalog, CliError> {
    if let Some(earlier) = earlier.filter(|_| args.exercises.is_empty() && common.assignment.is_none()) {
        let mut catalog = selection::catalog(course, &earlier.exercises(), common)?;
        catalog
            .rules
            .selected_assignment
            .clone_from(&earlier.manifest.assignment);
        return Ok(catalog);
    }
    let mut catalog = selection::catalog(course, &args.exercises, common)?;
    if args.exercises.is_empty() {
        selection::retain_released(&mut catalog, Timestamp::now(), common)?;
    }
    Ok(catalog)
}

fn choose_seed(args: &CohortArgs, earlier: Option<&Class>) -> Result<u64, CohortError> {
    match args.seed.or(earlier.map(|class| class.manifest.settings.seed)) {
        Some(seed) => Ok(seed),
        None if args.partition.is_some() => Err(CohortError::Input(
            "all parts need the same seed; give each the same private number with `--seed`".to_owned(),
        )),
        None => Ok(cohort::random_seed()?),
    }
}

fn read_roster(
    args: &CohortArgs,
    files: RosterFiles<'_>,
    earlier: Option<&Class>,
    catalog: &Catalog,
    common: &Common,
) -> Result<Option<Roster>, CliError> {
    let Some(roster) = files.read(None, &catalog.rules, &Vec::from_iter(catalog.packages.keys().cloned()))? else {
        // Forgetting the option would silently drop extensions and late deductions.
        if earlier.is_some_and(|class| class.manifest.has_roster) {
            return Err(CliError::Usage(format!(
                "`{}` was graded with a roster; give `--roster` again, or another `--output`",
                args.output.display()
            )));
        }
        return Ok(None);
    };
    roster.warnings.iter().for_each(|warning| output::warn(warning, common));
    Ok(Some(roster))
}
