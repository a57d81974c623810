//! Supplies `--rubrics` from the class, or the folder of classes, that a command works on.

use std::path::{Path, PathBuf};

use crate::{CliError, Common};
use moulinette_cohort::FolderLink;
use moulinette_cohort::class::folder;
use moulinette_model::advise;

/// The value of `--rubrics` that returns a class to the course's rubrics.
const NONE: &str = "none";

/// Returns the folder of rubrics for the class or folder of classes `dir`: the folder of
/// `--rubrics`, or else the remembered folder. `None` stands for the course's rubrics.
///
/// # Errors
///
/// Fails if the remembered folder is gone, or if `--rubrics` names the record of a class.
pub(super) fn choose(dir: &Path, common: &Common) -> Result<Option<PathBuf>, CliError> {
    let Some(given) = &common.rubrics else {
        return Ok(FolderLink::Rubrics.find(dir)?);
    };
    if given.as_os_str() == NONE {
        return Ok(None);
    }

    // The class would read its own outputs, and would miss all edits of the real rubrics.
    if folder::is_record_of_rubrics(given) {
        return Err(CliError::Usage(format!(
            "`{}` is only a record; copy its files to a new folder, and give that folder to \
             `--rubrics`",
            given.display()
        )));
    }
    Ok(Some(given.clone()))
}

/// Fails unless the rubrics that `dir` remembers exist, and are the rubrics that `common` selects.
pub(super) fn require_remembered(dir: &Path, common: &Common) -> Result<(), CliError> {
    let remembered = FolderLink::Rubrics.find(dir)?;
    let chosen = choose(dir, common)?;
    let chosen = chosen.map(|folder| folder.canonicalize().unwrap_or(folder));
    if chosen == remembered {
        return Ok(());
    }

    Err(CliError::Usage(format!(
        "`{}` uses {}; leave out `--rubrics`, or first run `{}`",
        dir.display(),
        describe(remembered.as_deref()),
        advise!("rescore {} --apply", dir.display())
    )))
}

/// Names the rubrics in `folder`, or else the course's rubrics, for a message.
pub(super) fn describe(folder: Option<&Path>) -> String {
    match folder {
        Some(folder) => format!("the rubrics in `{}`", folder.display()),
        None => "the course's rubrics".to_owned(),
    }
}
