//! `moulinette new`: starts a course, or adds an exercise to one.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use sandbox::SandboxMode;

use super::{CliError, Common, Exit, Program, output, session};
use moulinette_authoring::adopt::{self, AdoptError, Adoption, Files, Inputs};
use moulinette_course::skeleton;
use moulinette_engine::run::RunOptions;
use moulinette_model::ids::ExerciseId;

/// The subcommands of `moulinette new`.
#[derive(Debug, Subcommand)]
pub enum NewAction {
    /// Make a course from starter and solution crates, or start one with an example exercise
    Course {
        /// The directory of the course. With --starters, an existing course gets the new exercises
        dir: PathBuf,
        /// The ID of the example exercise
        #[arg(
            long,
            short,
            value_name = "ID",
            default_value = "example",
            conflicts_with = "starters"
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
    /// The starters: a crate, a workspace or a folder of crates
    #[arg(long, value_name = "DIR", requires = "solutions")]
    starters: Option<PathBuf>,
    /// The solutions, with the same folder names or package names as the starters
    #[arg(long, value_name = "DIR", requires = "starters")]
    solutions: Option<PathBuf>,
    /// Grade the tests in this folder [default: those of the solutions]
    #[arg(long, value_name = "DIR", requires = "starters")]
    tests: Option<PathBuf>,
    /// Also grade the tests that are marked #[ignore]
    #[arg(long, requires = "starters")]
    include_ignored: bool,
}

impl From<AdoptError> for CliError {
    fn from(error: AdoptError) -> Self {
        match error {
            AdoptError::Input(message) => Self::Usage(message),
            AdoptError::Run(error) => error.into(),
            AdoptError::Host(_) | AdoptError::Io(_) => Self::Failed(error.to_string()),
        }
    }
}

/// Writes the new files. Writes nothing if any of them exists.
pub(super) fn run(action: &NewAction, common: &Common) -> Result<Exit, CliError> {
    let (root, id, settings) = match action {
        NewAction::Course {
            dir,
            exercise,
            crates,
        } => {
            if let (Some(starters), Some(solutions)) = (&crates.starters, &crates.solutions) {
                let inputs = Inputs {
                    runtimes: Program::current().embedded.runtimes,
                    starters,
                    solutions,
                    tests: crates.tests.as_deref(),
                    include_ignored: crates.include_ignored,
                    course: is_course(dir).then_some(dir),
                };
                return adopt(dir, &inputs, common);
            }
            (dir.clone(), exercise, Some(skeleton::COURSE))
        }
        NewAction::Exercise { id } => {
            let root = common.course.clone().or_else(enclosing_course);
            let message = "no course was found; pass `--course DIR`, or start one with `moulinette new course DIR`";
            let root = root.filter(|root| is_course(root));
            (
                root.ok_or_else(|| CliError::Usage(message.to_owned()))?,
                id,
                None,
            )
        }
    };
    let settings = settings.map(|(path, text)| (path.to_owned(), text.to_owned()));
    let files = settings.into_iter().chain(skeleton::exercise(id));
    let files: Files = files
        .map(|(path, text)| (path, text.into_bytes()))
        .collect();
    write(&root, &files)?;
    let report: String = files.keys().map(|name| format!("wrote {name}\n")).collect();
    output::print(&format!(
        "{report}next: edit these files, then run `moulinette verify {id} --course {}`",
        root.display()
    ))?;
    Ok(Exit::Done)
}

/// Tries each pair of crates, writes the course of those that can be graded, and prints a summary.
fn adopt(root: &Path, inputs: &Inputs<'_>, common: &Common) -> Result<Exit, CliError> {
    // Checked first, because the trials can take minutes.
    if inputs.course.is_none() {
        let names = [
            "exercises",
            "reference",
            "templates",
            "rubrics",
            "crates",
            "Cargo.toml",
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
    while let Some((course, _folder)) = adoption.pending_course()? {
        let machine = session::Machine::new(common, SandboxMode::Auto)?;
        let grader = machine.into_grader(course, common, None, RunOptions::default(), false);
        session::run_interruptible(&grader, adoption.try_pending(&grader))??;
    }
    let (mut files, summary) = adoption.finish();
    if summary.is_empty() {
        output::print(&summary.to_string())?;
        return Err(CliError::Invalid(
            "no exercise could be adopted, so nothing was written".to_owned(),
        ));
    }
    // Earlier exercises may use the same helpers.
    files.retain(|path, bytes| !adopt::has_file(root, path, bytes));
    write(root, &files)?;
    output::print(&format!(
        "{summary}next: run `moulinette verify --course {}`",
        root.display()
    ))?;
    Ok(Exit::Done)
}

fn refuse_existing<'a>(
    root: &Path,
    names: impl IntoIterator<Item = &'a str>,
) -> Result<(), CliError> {
    let mut paths = names.into_iter().map(|name| root.join(name));
    paths
        .find(|path| path.symlink_metadata().is_ok())
        .map_or(Ok(()), |path| {
            Err(CliError::Usage(format!(
                "`{}` already exists, so nothing was written; choose another name",
                path.display()
            )))
        })
}

fn write(root: &Path, files: &Files) -> Result<(), CliError> {
    refuse_existing(root, files.keys().map(String::as_str))?;
    adopt::write(root, files).map_err(|error| CliError::Failed(error.to_string()))
}

/// Returns the course that contains the current directory. Commands that grade must not use this,
/// because they may run inside a submission.
pub(super) fn enclosing_course() -> Option<PathBuf> {
    let current = std::env::current_dir().ok()?;
    current
        .ancestors()
        .find(|root| is_course(root))
        .map(Path::to_owned)
}

fn is_course(root: &Path) -> bool {
    root.join(skeleton::COURSE.0).is_file() && root.join("reference").is_dir()
}
