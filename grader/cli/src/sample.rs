//! `moulinette sample`: converts sample submissions between patches and crates.

use std::path::{Path, PathBuf};

use clap::Subcommand;

use super::{CliError, Common, Exit, output, session};
use moulinette_course::{Course, samples};

/// Explains where samples come from.
pub(super) const NO_SAMPLES: &str = "samples are not part of the program; run this in a checkout that has `tests/submissions`, or pass one with --course";

/// The subcommands of `moulinette sample`.
#[derive(Debug, Subcommand)]
pub enum SampleAction {
    /// Write samples as crates into DIR/exNN/NAME
    Export {
        /// The destination
        dir: PathBuf,
        /// The samples, as in `ex00/half-finished` or `ex00` [default: all]
        samples: Vec<String>,
    },
    /// Print the sample.patch that turns one crate into another
    Diff {
        /// The base, as in `ex00/perfect`, `ex00/starter`, `ex00/starter.fr` or `ex00/reference`
        base: String,
        /// The folder of the edited crate
        edited: PathBuf,
    },
}

/// Runs `moulinette sample`.
pub(super) fn run(action: &SampleAction, common: &Common) -> Result<Exit, CliError> {
    match action {
        SampleAction::Export { dir, samples } => {
            export(&course_with_samples(common)?, dir, samples)?
        }
        SampleAction::Diff { base, edited } => {
            reject_patch(edited)?;
            let original =
                samples::base_files(&course_with_samples(common)?, base).map_err(usage)?;
            let edited = samples::read_crate(edited).map_err(usage)?;
            let name = base.split_once('/').unwrap_or_default().1;
            output::print(&samples::diff(name, &original, &edited))?;
        }
    }
    Ok(Exit::Done)
}

/// Loads the course with the samples of `--course`, or of the checkout around the current
/// directory.
pub(super) fn course_with_samples(common: &Common) -> Result<Course, CliError> {
    let course = session::course(common)?;
    let current = std::env::current_dir().unwrap_or_default();
    let is_checkout =
        |root: &&Path| root.join(samples::FOLDER).is_dir() && root.join("exercises").is_dir();
    match common
        .course
        .as_deref()
        .or_else(|| current.ancestors().find(is_checkout))
    {
        Some(root) => course.with_samples(root).map_err(usage),
        None => Ok(course),
    }
}

/// Fails if `folder` is a sample stored as a patch, which would look like an empty submission.
pub(super) fn reject_patch(folder: &Path) -> Result<(), CliError> {
    if !(folder.join(samples::PATCH).is_file() && folder.join(samples::EXPECTED).is_file()) {
        return Ok(());
    }
    Err(usage(format!(
        "`{}` is a sample stored as a patch; write it out with `moulinette sample export DIR` and use the copy in DIR",
        folder.display()
    )))
}

fn export(course: &Course, directory: &Path, wanted: &[String]) -> Result<(), CliError> {
    if !course.has_samples() {
        return Err(usage(NO_SAMPLES));
    }
    let mut names = Vec::new();
    for exercise in course.entries(samples::FOLDER) {
        let samples = course.entries(&format!("{}/{exercise}", samples::FOLDER));
        names.extend(samples.iter().map(|name| format!("{exercise}/{name}")));
    }
    let selects = |wanted: &String, name: &String| Path::new(name).starts_with(wanted);
    if let Some(unknown) = wanted
        .iter()
        .find(|one| !names.iter().any(|name| selects(one, name)))
    {
        return Err(usage(format!(
            "there is no sample `{unknown}` in `{}`",
            samples::FOLDER
        )));
    }
    names.retain(|name| wanted.is_empty() || wanted.iter().any(|one| selects(one, name)));
    if let Some(taken) = names
        .iter()
        .map(|name| directory.join(name))
        .find(|path| path.exists())
    {
        return Err(usage(format!(
            "`{}` already exists; remove it or choose another directory",
            taken.display()
        )));
    }
    for name in &names {
        let folder = directory.join(name);
        samples::export(course, name, &folder)
            .map_err(|error| CliError::Failed(error.to_string()))?;
        output::print(&folder.display().to_string())?;
    }
    Ok(())
}

fn usage(error: impl ToString) -> CliError {
    CliError::Usage(error.to_string())
}
