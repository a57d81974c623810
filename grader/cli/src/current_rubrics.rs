//! Stops a command that would apply the course's rubrics, although the current folder has edited
//! copies of them.
//!
//! The copies are never applied without `--rubrics`, because the folder may be a student's.

use std::env;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use super::current_course::list_folders;
use super::{CliError, Common, class_course, session};
use moulinette_course::Course;
use moulinette_course::files::exported_rubrics;

/// Fails if `common` has no `--rubrics`, and the current folder or a folder directly below it has
/// exported rubrics that differ from those of the course.
pub(super) fn refuse_to_pass_over(common: &Common) -> Result<(), CliError> {
    refuse_edits_after(None, common)
}

/// Like [`refuse_to_pass_over`], for the class `dir`, which need not exist yet. `common` has the
/// folders that the class remembers.
///
/// An existing class has settled the choice for the edits that are older than its state.
pub(super) fn refuse_to_pass_over_in_class(dir: &Path, common: &Common) -> Result<(), CliError> {
    refuse_edits_after(modified(&dir.join("class.json")), common)
}

fn refuse_edits_after(time: Option<SystemTime>, common: &Common) -> Result<(), CliError> {
    let is_handout = common.course.is_none() && session::handout_root().is_some();
    if is_handout || common.rubrics.is_some() {
        return Ok(());
    }

    let current = env::current_dir().unwrap_or_default();
    let folders = find_exported(&current);
    if folders.is_empty() {
        return Ok(());
    }

    // The command itself reports a course that cannot be loaded.
    let Ok(course) = session::course(common) else {
        return Ok(());
    };
    for folder in folders {
        let edits = exported_rubrics::list_edits(&folder, &course);
        if let Some(file) = edits.iter().find(|file| modified(file) > time) {
            return Err(describe(file.strip_prefix(&current).unwrap_or(file)));
        }
    }
    Ok(())
}

/// Returns the folders of exported rubrics among `parent` and the folders directly below it.
fn find_exported(parent: &Path) -> Vec<PathBuf> {
    let mut folders = vec![parent.to_owned()];
    folders.extend(list_folders(parent));
    folders.retain(|folder| exported_rubrics::is_in(folder) && !has_owner(folder));
    folders
}

/// Returns whether `folder` holds the rubrics of a course, or a class's record of its rubrics.
fn has_owner(folder: &Path) -> bool {
    let is_owner = |parent: &Path| Course::is_in(parent) || class_course::is_class(parent);
    folder.ends_with("rubrics") && folder.parent().is_some_and(is_owner)
}

fn modified(file: &Path) -> Option<SystemTime> {
    file.metadata().ok()?.modified().ok()
}

/// Returns the error for the edited `file`, whose path is relative to the current folder.
fn describe(file: &Path) -> CliError {
    let parent = file.parent().filter(|it| !it.as_os_str().is_empty());
    CliError::Usage(format!(
        "`{}` differs from the course's rubrics, and would have no effect\n\
         Add `--rubrics {}` to apply it, or `--rubrics none` to keep the course's rubrics.",
        file.display(),
        parent.unwrap_or(Path::new(".")).display()
    ))
}
