//! Chooses the folders from which a class, or a folder of classes, takes its course and its rubrics.
//!
//! An option comes first, and then the folder that the class remembers. `None` stands for the
//! built-in course, or for the course's own rubrics.

use std::path::{Path, PathBuf};

use super::{ClassError, folder};
use crate::{CohortError, FolderLink};

/// The value of `--rubrics` that selects the course's rubrics.
pub const NONE: &str = "none";

/// Returns the folder of the course for `dir`. `given` is the value of `--course`.
///
/// # Errors
///
/// Fails if the remembered folder is gone.
pub fn choose_course(dir: &Path, given: Option<&Path>) -> Result<Option<PathBuf>, CohortError> {
    match given {
        Some(folder) => Ok(Some(folder.to_owned())),
        None => FolderLink::Course.find(dir),
    }
}

/// Returns the folder of the rubrics for `dir`. `given` is the value of `--rubrics`.
///
/// # Errors
///
/// Fails if the remembered folder is gone, or if `given` is the record of a class.
pub fn choose_rubrics(dir: &Path, given: Option<&Path>) -> Result<Option<PathBuf>, CohortError> {
    let Some(given) = given else {
        return FolderLink::Rubrics.find(dir);
    };
    if given.as_os_str() == NONE {
        return Ok(None);
    }

    // The class would read its own outputs, and would miss all edits of the real rubrics.
    let path = given.to_owned();
    if folder::is_record_of_rubrics(given) {
        return Err(ClassError::RecordAsRubrics { path }.into());
    }
    Ok(Some(path))
}

/// Fails unless the rubrics that `dir` remembers exist, and are the `chosen` rubrics of
/// [`choose_rubrics`]. Only `rescore`, which has a preview, gives a synced class other rubrics.
pub fn require_remembered_rubrics(dir: &Path, chosen: Option<&Path>) -> Result<(), CohortError> {
    let remembered = FolderLink::Rubrics.find(dir)?;
    let chosen = chosen.map(|folder| folder.canonicalize().unwrap_or(folder.to_owned()));
    if chosen == remembered {
        return Ok(());
    }

    let dir = dir.to_owned();
    let rubrics = describe_rubrics(remembered.as_deref());
    Err(ClassError::OtherRubrics { dir, rubrics }.into())
}

/// Returns whether the folders that `dir` remembers may be used without the user's say.
///
/// A course runs as trusted code, and anyone could send a scorecard inside a forged class. So the
/// class must have been created at `dir`, and not copied there.
pub fn has_trusted_folders(dir: &Path) -> Result<bool, CohortError> {
    let is_from_elsewhere =
        FolderLink::Course.is_from_elsewhere(dir)? || FolderLink::Rubrics.is_from_elsewhere(dir)?;
    Ok(!is_from_elsewhere)
}

/// Names the rubrics in `folder`, or else the course's rubrics, for a message.
pub fn describe_rubrics(folder: Option<&Path>) -> String {
    match folder {
        Some(folder) => format!("the rubrics in `{}`", folder.display()),
        None => "the course's rubrics".to_owned(),
    }
}
