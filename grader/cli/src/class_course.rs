//! Supplies `--course` from the class that a command works on.

use std::path::Path;

use super::{CliError, Common, class_rubrics, current_course};
use moulinette_cohort::FolderLink;
use moulinette_model::command_line;

/// Returns a copy of the global options `common` with the course and the rubrics of `dir`, which is
/// a class or a folder of classes. `common` must have `--rubrics` as the user gave it.
///
/// # Errors
///
/// Fails if [`recall_course`] or [`class_rubrics::choose`] fails.
pub(super) fn recall(dir: &Path, common: &Common) -> Result<Common, CliError> {
    let mut common = recall_course(dir, common)?;
    common.rubrics = class_rubrics::choose(dir, &common)?;
    Ok(common)
}

/// Returns a copy of the global options `common` in which `--course` is the course that `dir`
/// remembers. The options stay unchanged if the user gave `--course`, or if `dir` remembers none.
///
/// # Errors
///
/// Fails if the remembered course is gone.
pub(super) fn recall_course(dir: &Path, common: &Common) -> Result<Common, CliError> {
    // Anybody in the course can upload to a synced class, so an advised grading must be strict.
    let is_synced = matches!(moulinette_moodle::read_address(dir), Ok(Some(_)));
    if is_synced {
        command_line::update_context(|context| {
            context.sandbox.get_or_insert_with(|| "strict".to_owned());
        });
    }

    if common.course.is_some() {
        return Ok(common.clone());
    }

    let Some(course) = FolderLink::Course.find(dir)? else {
        if is_class(dir) {
            current_course::warn_if_unused(None, common);
        }
        return Ok(common.clone());
    };
    current_course::warn_if_unused(Some(&course), common);

    // An advised command on a class needs no `--course` if the class has stored the paths in use.
    // That is assumed unless the user gave `--rubrics`.
    command_line::update_context(|context| {
        context.course = Some(course.clone());
        context.is_stored_in_class = common.rubrics.is_none();
    });
    Ok(Common {
        course: Some(course),
        ..common.clone()
    })
}

/// Like [`recall`], for a command that starts a class if `dir` has none. Also fails if the course
/// of a new class would be a guess.
pub(super) fn for_grading(dir: &Path, common: &Common) -> Result<Common, CliError> {
    let common = recall(dir, common)?;
    if !is_class(dir) {
        current_course::refuse_to_guess(&common)?;
    }
    Ok(common)
}

/// Returns whether `dir` is a class directory.
pub(super) fn is_class(dir: &Path) -> bool {
    dir.join("class.json").exists()
}

/// Like [`recall`], for replaying a scorecard. `class_dir` is the class directory that contains the
/// scorecard, if there is one.
///
/// A course runs as trusted code, and anyone could send a scorecard inside a forged class. So the
/// recorded folders are used only if the class was created at `class_dir`, and not copied there.
pub(super) fn for_replay(class_dir: Option<&Path>, common: &Common) -> Result<Common, CliError> {
    if let Some(dir) = class_dir
        && !FolderLink::Course.is_from_elsewhere(dir)?
        && !FolderLink::Rubrics.is_from_elsewhere(dir)?
    {
        return recall(dir, common);
    }

    current_course::refuse_to_guess(common)?;
    Ok(common.clone())
}
