//! `moulinette new`: starts a course, or adds an exercise to one.

use std::path::{Path, PathBuf};

use clap::Subcommand;

use super::{CliError, Common, Exit, output};
use crate::course::skeleton;
use crate::model::ids::ExerciseId;

/// The subcommands of `moulinette new`.
#[derive(Debug, Subcommand)]
pub enum NewAction {
    /// Start a course with one example exercise
    Course {
        /// The directory of the course
        dir: PathBuf,
        /// The ID of its first exercise
        #[arg(long, short, value_name = "ID", default_value = "example")]
        exercise: ExerciseId,
    },
    /// Add an example exercise to --course, or to the course around the current directory
    Exercise {
        /// The exercise ID, such as vector-clock
        id: ExerciseId,
    },
}

/// Writes the new files. Writes nothing if any of them exists.
pub(super) fn run(action: &NewAction, common: &Common) -> Result<Exit, CliError> {
    let (root, id, settings) = match action {
        NewAction::Course { dir, exercise } => (dir.clone(), exercise, Some(skeleton::COURSE)),
        NewAction::Exercise { id } => {
            let root = common.course.clone().or_else(enclosing_course);
            let message = "no course was found; pass `--course DIR`, or start one with `moulinette new course DIR`";
            let root = root.filter(|root| is_course(root));
            (root.ok_or_else(|| CliError::Usage(message.to_owned()))?, id, None)
        }
    };
    let exercise = skeleton::exercise(id);
    let files = exercise.iter().map(|(path, text)| (path.as_str(), text.as_str()));
    let files: Vec<_> = settings.into_iter().chain(files).collect();
    if let Some(path) = files
        .iter()
        .map(|(name, _)| root.join(name))
        .find(|path| path.symlink_metadata().is_ok())
    {
        return Err(CliError::Usage(format!(
            "`{}` already exists, so nothing was written; choose another name",
            path.display()
        )));
    }
    let mut report = String::new();
    for (name, text) in files {
        let path = root.join(name);
        fs_err::create_dir_all(path.parent().unwrap_or(&root))
            .and_then(|()| fs_err::write(&path, text))
            .map_err(|error| CliError::Failed(error.to_string()))?;
        report += &format!("wrote {name}\n");
    }
    output::print(&format!(
        "{report}next: edit these files, then run `moulinette verify {id} --course {}`",
        root.display()
    ))?;
    Ok(Exit::Done)
}

/// Returns the course that contains the current directory. Commands that grade must not use this,
/// because they may run inside a submission.
pub(super) fn enclosing_course() -> Option<PathBuf> {
    let current = std::env::current_dir().ok()?;
    current.ancestors().find(|root| is_course(root)).map(Path::to_owned)
}

fn is_course(root: &Path) -> bool {
    root.join(skeleton::COURSE.0).is_file() && root.join("reference").is_dir()
}
