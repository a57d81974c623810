//! The command `new`, which starts a course, or adds an exercise to a course.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};

use super::current_course::Usage;
use super::{CliError, Common, Exit, Program, current_course, output, session};
use moulinette_authoring::adopt::{self, Adoption, Files, Inputs};
use moulinette_course::loading::skeleton;
use moulinette_model::advise;
use moulinette_model::ids::{CheckId, ExerciseId};

mod workflows;

/// The subcommands of `moulinette new`.
#[derive(Debug, Subcommand)]
pub enum NewAction {
    /// Make a course from starter and solution crates, or start one with an example exercise
    Course {
        /// The directory of the course. With --solutions, an existing course is extended and
        /// updated
        dir: PathBuf,
        /// The ID of the example exercise
        #[arg(
            long,
            short,
            value_name = "ID",
            default_value = "example",
            conflicts_with = "solutions"
        )]
        exercise: ExerciseId,
        /// The crates to adopt.
        #[command(flatten)]
        crates: AdoptArgs,
    },
    /// Add an example exercise to --course, or to the course around the current directory
    Exercise {
        /// The exercise ID, such as vector-clock
        id: ExerciseId,
    },
}

/// The options of `moulinette new course` that adopt existing crates.
#[derive(Debug, Args)]
pub struct AdoptArgs {
    /// The starters: a crate, a workspace or a folder of crates [default: empty crates]
    #[arg(long, value_name = "DIR", requires = "solutions")]
    starters: Option<PathBuf>,
    /// The solutions, named like the starters, or with an ending such as _ref
    #[arg(long, value_name = "DIR")]
    solutions: Option<PathBuf>,
    /// Grade the tests in this folder [default: those of the solutions]
    #[arg(long, value_name = "DIR", requires = "solutions")]
    tests: Option<PathBuf>,
    /// Also grade the tests that are marked #[ignore]
    #[arg(long, requires = "solutions")]
    include_ignored: bool,
    /// Leave out a test, such as stack/spec/pops (can be repeated)
    #[arg(long, value_name = "TEST", requires = "solutions", value_parser = parse_test)]
    skip: Vec<(ExerciseId, CheckId)>,
}

fn parse_test(text: &str) -> Result<(ExerciseId, CheckId), &'static str> {
    let (exercise, check) = text.split_once('/').unwrap_or_default();
    let test = exercise.parse().ok().zip(check.parse().ok());
    test.ok_or("write the exercise and the test, as in `stack/spec/pops`")
}

/// Runs the command `new`, which starts a course, adopts existing crates as a course, or adds an
/// example exercise to a course. Existing files are never changed, except when crates are adopted
/// into a course that exists.
pub(super) fn run(action: &NewAction, common: &Common) -> Result<Exit, CliError> {
    match action {
        NewAction::Course {
            dir,
            exercise,
            crates,
        } => {
            // With `--solutions`, existing crates become the exercises. Otherwise
            // the course starts with an example exercise.
            if let Some(solutions) = &crates.solutions {
                let inputs = Inputs {
                    runtimes: Program::current().embedded.runtimes,
                    starters: crates.starters.as_deref(),
                    solutions,
                    tests: crates.tests.as_deref(),
                    include_ignored: crates.include_ignored,
                    skip: &crates.skip,
                    course: is_course(dir).then_some(dir),
                };
                return adopt(dir, &inputs, common);
            }

            let (path, text) = skeleton::COURSE;
            refuse_existing(dir, [path])?;

            let mut files = workflows::missing_in(dir, common);
            files.insert(path.to_owned(), text.into());
            let exit = write_example(dir, exercise, files)?;
            workflows::keep_line_ends(dir).map_err(CliError::failed)?;
            Ok(exit)
        }
        NewAction::Exercise { id } => write_example(&find_course(common)?, id, Files::new()),
    }
}

/// Returns the course's root folder, which `--course` gives. Without that option, it is the course
/// that contains the current directory.
fn find_course(common: &Common) -> Result<PathBuf, CliError> {
    match current_course::select(Usage::Author, common)?.course {
        Some(root) if is_course(&root) => Ok(root),
        _ => Err(CliError::Usage(format!(
            "no course was found; pass `--course DIR`, or start one with `{}`",
            advise!("new course my-course")
        ))),
    }
}

/// Writes `files` and the example exercise `id` into the folder `root`, and prints their paths.
fn write_example(root: &Path, id: &ExerciseId, mut files: Files) -> Result<Exit, CliError> {
    for (path, text) in skeleton::exercise(id) {
        files.insert(path, text.into_bytes());
    }
    write(root, &files)?;
    write_schemas(root)?;

    let report: String = files.keys().map(|name| format!("wrote {name}\n")).collect();
    output::print(&format!(
        "{report}next: edit these files, then run `{}`",
        advise!("verify {} --course {}", id, root.display())
    ))?;
    Ok(Exit::Done)
}

/// Turns existing crates, a starter and a solution for each exercise, into exercises of the course
/// in `root`. Grades each pair as a trial, writes the exercises that can be graded, and prints a
/// summary.
fn adopt(root: &Path, inputs: &Inputs<'_>, common: &Common) -> Result<Exit, CliError> {
    // A new course must not overwrite anything. This is checked first, because the trials can take
    // minutes.
    let is_new_course = inputs.course.is_none();
    if is_new_course {
        let names = [
            "exercises",
            "reference",
            "templates",
            "rubrics",
            "crates",
            "Cargo.toml",
            adopt::RECORD,
        ];
        refuse_existing(root, names)?;
    }
    if root.exists() && !root.is_dir() {
        return Err(CliError::Usage(format!(
            "`{}` is not a folder",
            root.display()
        )));
    }

    let mut adoption = Adoption::start(inputs)?;
    // Each round grades the pending exercises in a temporary course. An exercise stays pending if
    // it is to be tried again with other settings.
    while let Some((course, _folder)) = adoption.pending_course()? {
        let grader = session::default_grader(course, common)?;
        session::run_interruptible(&grader, adoption.try_pending(&grader))??;
    }

    // The summary is printed even if nothing was adopted, because the summary says why.
    let (update, summary) = adoption.finish()?;
    if summary.is_empty() {
        output::print(&summary.to_string())?;
        return Err(CliError::Invalid(
            "no exercise could be adopted, so nothing was written".to_owned(),
        ));
    }

    let changes = update.apply(root, inputs.runtimes)?;
    write_schemas(root)?;
    if is_new_course {
        write(root, &workflows::missing_in(root, common))?;
        workflows::keep_line_ends(root).map_err(CliError::failed)?;
    }
    output::print(&format!(
        "{summary}{changes}next: run `{}`",
        advise!("verify --course {}", root.display())
    ))?;
    Ok(Exit::Done)
}

/// Fails if the folder `root` has a file, a folder or a link (even a broken link) with one of these
/// `names`.
fn refuse_existing<'a>(
    root: &Path,
    names: impl IntoIterator<Item = &'a str>,
) -> Result<(), CliError> {
    for name in names {
        let path = root.join(name);
        if path.symlink_metadata().is_ok() {
            return Err(CliError::Usage(format!(
                "`{}` already exists, so nothing was written; choose another name",
                path.display()
            )));
        }
    }
    Ok(())
}

/// Writes `files` below `root`. Fails without writing anything if one of them exists.
fn write(root: &Path, files: &Files) -> Result<(), CliError> {
    refuse_existing(root, files.keys().map(String::as_str))?;
    adopt::write(root, files).map_err(CliError::failed)
}

fn write_schemas(root: &Path) -> Result<(), CliError> {
    crate::schema::write_for_editors(&root.join("rubrics")).map_err(CliError::failed)
}

/// Returns whether the folder `root` has the settings and the references of a course.
fn is_course(root: &Path) -> bool {
    root.join(skeleton::COURSE.0).is_file() && root.join("reference").is_dir()
}
