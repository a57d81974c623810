//! The command `sample`, which converts sample submissions between patches and crates.

use std::path::{Path, PathBuf};

use clap::Subcommand;

use super::{CliError, Common, Exit, output, session};
use moulinette_authoring::samples;
use moulinette_course::Course;
use moulinette_model::advise;

/// The message for a command that needs samples but finds none.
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

/// Runs the command `sample`, which writes samples as crates or prints the patch for a crate.
pub(super) fn run(action: &SampleAction, common: &Common) -> Result<Exit, CliError> {
    match action {
        SampleAction::Export { dir, samples } => {
            export(&course_with_samples(common)?, dir, samples)?
        }
        SampleAction::Diff { base, edited } => {
            reject_sample_stored_as_patch(edited)?;
            let original = samples::base_files(&course_with_samples(common)?, base)
                .map_err(CliError::usage)?;
            let edited = samples::read_crate(edited).map_err(CliError::usage)?;
            let name = base.split_once('/').unwrap_or_default().1;
            output::print(&samples::diff(name, &original, &edited))?;
        }
    }
    Ok(Exit::Done)
}

/// Loads the course with the samples of `--course`.
pub(super) fn course_with_samples(common: &Common) -> Result<Course, CliError> {
    let course = session::course(common)?;
    match &common.course {
        Some(root) => course.with_samples(root).map_err(CliError::usage),
        None => Ok(course),
    }
}

/// Fails if `folder` is a sample stored as a patch, which would look like an empty submission.
pub(super) fn reject_sample_stored_as_patch(folder: &Path) -> Result<(), CliError> {
    if !(folder.join(samples::PATCH).is_file() && folder.join(samples::EXPECTED).is_file()) {
        return Ok(());
    }
    Err(CliError::usage(format!(
        "`{}` is a sample stored as a patch; write it out with `{}` and use the copy in `samples`",
        folder.display(),
        advise!("sample export samples")
    )))
}

/// Writes the `wanted` samples as crates into `directory`, or all samples if `wanted` is empty.
/// Prints the folder of each. Nothing is written if one of the folders exists.
///
/// Each element of `wanted` is a sample's name, such as `ex00/perfect`, or an exercise's ID, which
/// selects all samples of that exercise.
fn export(course: &Course, directory: &Path, wanted: &[String]) -> Result<(), CliError> {
    if !course.has_samples() {
        return Err(CliError::usage(NO_SAMPLES));
    }

    let mut names = Vec::new();
    for exercise in course.entries(samples::FOLDER) {
        for sample in course.entries(&format!("{}/{exercise}", samples::FOLDER)) {
            names.push(format!("{exercise}/{sample}"));
        }
    }

    for prefix in wanted {
        if !names.iter().any(|name| Path::new(name).starts_with(prefix)) {
            return Err(CliError::usage(format!(
                "there is no sample `{prefix}` in `{}`",
                samples::FOLDER
            )));
        }
    }
    if !wanted.is_empty() {
        names.retain(|name| {
            wanted
                .iter()
                .any(|prefix| Path::new(name).starts_with(prefix))
        });
    }

    for name in &names {
        let folder = directory.join(name);
        if folder.exists() {
            return Err(CliError::usage(format!(
                "`{}` already exists; remove it or choose another directory",
                folder.display()
            )));
        }
    }

    for name in &names {
        let folder = directory.join(name);
        samples::export(course, name, &folder).map_err(CliError::failed)?;
        output::print(&folder.display().to_string())?;
    }
    Ok(())
}
