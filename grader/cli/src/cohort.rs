//! `moulinette cohort` and `moulinette merge`: a whole class to a class directory.

use std::path::PathBuf;
use std::sync::Arc;

use clap::Args;
use jiff::Timestamp;

use super::export::ExportArgs;
use super::update::{self, UpdateArgs};
use super::{CliError, Common, Exit, output, selection, session};
use moulinette_cohort::{
    self as cohort, Class, CohortError, Completion, Concern, Input, Partition, Platform,
    RosterFiles, Settings, Upload,
};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_host::signals;
use moulinette_model::ids::ExerciseId;

mod display;
mod engine;

pub use engine::TaskArgs;
pub(super) use engine::run_task;

/// The arguments of `moulinette cohort`.
#[derive(Debug, Args)]
pub struct CohortArgs {
    /// A folder of submissions or git clones, or a download from Moodle, Canvas, Gradescope or Classroom 50
    /// [default: only the uploads that DIR has]
    input: Option<PathBuf>,
    /// The class directory to create or add to; finished work in it is not repeated
    #[arg(long, short, value_name = "DIR")]
    output: PathBuf,
    /// A CSV file with identities, teams, submission times and extensions [default: the last one given]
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
    #[arg(long, value_name = "I/N", conflicts_with_all = ["engine", "ExportArgs", "regrade", "remove", "reinstate"])]
    partition: Option<Partition>,
    /// Grade this student's uploads again, ignoring stored and cached results; can be repeated
    #[arg(long, value_name = "ID")]
    regrade: Vec<String>,
    #[command(flatten)]
    update: UpdateArgs,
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
    update: UpdateArgs,
    #[command(flatten)]
    exports: ExportArgs,
}

/// Runs `moulinette cohort`.
pub(super) fn run(args: &CohortArgs, common: &Common) -> Result<Exit, CliError> {
    args.engine.validate()?;
    let exports = args.exports.open()?;
    if args.input.is_none() && Class::open_if_present(&args.output)?.is_none() {
        return Err(CliError::Usage(format!(
            "`{}` holds no class yet; give a folder of submissions or an LMS download",
            args.output.display()
        )));
    }
    let mut update = args.update.begin(&args.output, common)?;
    let course = update.apply_rubrics(session::course(common)?, &[])?;
    let catalog = Arc::new(select(args, update.existing(), &course, common)?);
    let exercises: Vec<_> = catalog.packages.keys().cloned().collect();
    let seed = choose_seed(args, update.existing())?;
    let input = args
        .input
        .as_ref()
        .map(|path| Input::open(path, args.from, &exercises, &args.output));
    let input = input.transpose()?;
    let files = roster_files(args, input.as_ref(), &update.class);
    let roster = files.read(
        update.class.manifest.latest_roster().as_ref(),
        &catalog.rules,
        &exercises,
    )?;
    let roster = match &input {
        Some(input) if roster.is_none() && update.class.manifest.roster.is_none() => {
            input.roster()?
        }
        _ => roster,
    };
    let mut grader = args.engine.grader(course.clone(), seed, common)?;

    let settings = Settings::of(&grader, &catalog);
    let difference = update
        .existing()
        .and_then(|class| class.manifest.settings.difference(&settings));
    update.set_settings(settings)?;
    if update.existing().is_none() {
        update.class.manifest.language = common.language();
    }
    let download = input
        .map(|input| update.class.copy_in(&input, &catalog))
        .transpose();
    update
        .class
        .manifest
        .take_in(download.map_err(CohortError::Host)?, roster);
    update.class.discard_results(&args.regrade)?;
    args.update
        .prepare(&mut update, &course, &catalog, common)?;
    update.save()?;
    if let Some(path) = cohort::write_suggestions(&mut update, files).map_err(CohortError::Host)? {
        let path = path.display();
        update.note(
            Concern::Doubtful,
            format!("to confirm doubtful uploads, check `{path}` and give it as `--roster`"),
        );
    }
    if let Some(difference) = difference {
        output::warn(
            &format!("{difference} changed, so the class is graded again"),
            common,
        );
    }

    if let Some(part) = args.partition {
        // Parts may share the directory: from here on they write only their own results.
        let class = update.into_class();
        let uploads = unfinished(&class, Some(part), common);
        let graded = args
            .engine
            .grade(&class, &uploads, &mut grader, &catalog, common);
        stop_if_interrupted(common)?;
        graded.and_then(|()| engine::require_marks(&class, &uploads))?;
        output::print(&format!(
            "part {part} is graded; `moulinette merge` writes the grades"
        ))?;
        return Ok(Exit::Done);
    }
    let uploads = unfinished(&update.class, None, common);
    let graded = args
        .engine
        .grade(&update.class, &uploads, &mut grader, &catalog, common);
    stop_if_interrupted(common)?;
    // The marks that exist are written even if the engine failed.
    let gaps = graded.and(update::finish(
        &mut update,
        &catalog,
        "cohort",
        &exports,
        common,
    ))?;
    update::require_no_gaps(
        gaps,
        &update.class,
        "fix the cause and run the same command again",
    )
}

/// Runs `moulinette merge`.
pub(super) fn merge(args: &MergeArgs, common: &Common) -> Result<Exit, CliError> {
    let parts = args.parts.iter().map(|dir| Class::open(dir));
    let parts = parts.collect::<Result<Vec<_>, _>>()?;
    let exports = args.exports.open()?;
    let mut update = args.update.begin(&args.output, common)?;
    // Parts that name no assignment leave the class its own.
    let assignment = parts
        .iter()
        .find_map(|part| part.manifest.assignment.clone());
    let assignment = assignment.or_else(|| update.class.manifest.assignment.clone());
    update.merge(&parts)?;
    let (course, catalog) = update::catalog(&update, &parts, assignment, common)?;
    args.update
        .prepare(&mut update, &course, &catalog, common)?;
    let gaps = update::finish(&mut update, &catalog, "merge", &exports, common)?;
    update::require_no_gaps(
        gaps,
        &update.class,
        "grade the missing parts and merge again",
    )
}

/// Returns the uploads that have no final results.
fn unfinished<'a>(class: &'a Class, part: Option<Partition>, common: &Common) -> Vec<&'a Upload> {
    let mut uploads = class.uploads();
    uploads.retain(|upload| part.is_none_or(|part| part.contains(upload)));
    uploads.retain(|upload| {
        let completion = class.completion(upload);
        if completion == Completion::Damaged {
            let message = format!(
                "the results of `{}` cannot be read, so it is graded again",
                upload.name
            );
            output::warn(&message, common);
        }
        completion < Completion::Final
    });
    uploads
}

fn stop_if_interrupted(common: &Common) -> Result<(), CliError> {
    if signals::received().is_some() {
        output::warn(
            "finished work is kept; run the same command to continue",
            common,
        );
        return Err(CliError::Failed("interrupted".to_owned()));
    }
    Ok(())
}

/// A class keeps its assignment and its exercises, even if more have been released since.
fn select(
    args: &CohortArgs,
    earlier: Option<&Class>,
    course: &Course,
    common: &Common,
) -> Result<Catalog, CliError> {
    if let Some(earlier) = earlier.filter(|class| {
        common.assignment.is_none() || common.assignment == class.manifest.assignment
    }) {
        let common = Common {
            assignment: earlier.manifest.assignment.clone(),
            ..common.clone()
        };
        let named = Some(args.exercises.clone()).filter(|named| !named.is_empty());
        return selection::catalog(
            course,
            &named.unwrap_or_else(|| earlier.exercises()),
            &common,
        );
    }
    let mut catalog = selection::catalog(course, &args.exercises, common)?;
    if args.exercises.is_empty() {
        selection::retain_released(&mut catalog, Timestamp::now(), common)?;
    }
    Ok(catalog)
}

fn choose_seed(args: &CohortArgs, earlier: Option<&Class>) -> Result<u64, CohortError> {
    match args
        .seed
        .or(earlier.map(|class| class.manifest.settings.seed))
    {
        Some(seed) => Ok(seed),
        None if args.partition.is_some() => Err(CohortError::Input(
            "all parts need the same seed; give each the same private number with `--seed`"
                .to_owned(),
        )),
        None => Ok(cohort::random_seed()?),
    }
}

/// A Moodle worksheet completes the roster if it describes the uploads, and is not only filled in.
fn roster_files<'a>(args: &'a CohortArgs, input: Option<&Input>, class: &Class) -> RosterFiles<'a> {
    let described = input
        .map(Input::platform)
        .or(args.roster.as_ref().map(|_| class.manifest.platform));
    RosterFiles {
        roster: args.roster.as_deref(),
        worksheet: args
            .exports
            .worksheet()
            .filter(|_| described == Some(Platform::Moodle)),
        time_zone: args.time_zone.as_deref(),
    }
}
