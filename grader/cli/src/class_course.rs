//! Fills in `--course` and `--rubrics` with the [`linked_folders`] of the class that a command works on.

use std::path::Path;

use super::{CliError, Common, current_course, current_rubrics};
use moulinette_cohort::class::linked_folders;
use moulinette_model::command_line;

/// Returns a copy of the global options `common` with the course and the rubrics of `dir`, which is
/// a class or a folder of classes. `common` must have `--rubrics` as the user gave it.
///
/// # Errors
///
/// Fails if [`recall_course`] or [`linked_folders::choose_rubrics`] fails.
pub(super) fn recall(dir: &Path, common: &Common) -> Result<Common, CliError> {
    let mut common = recall_course(dir, common)?;
    common.rubrics = linked_folders::choose_rubrics(dir, common.rubrics.as_deref())?;
    Ok(common)
}

/// Returns a copy of the global options `common` in which `--course` is the course that `dir`
/// remembers. The options stay unchanged if the user gave `--course`, or if `dir` remembers none.
///
/// # Errors
///
/// Fails if the remembered course is gone.
pub(super) fn recall_course(dir: &Path, common: &Common) -> Result<Common, CliError> {
    let course = linked_folders::choose_course(dir, common.course.as_deref())?;
    if course.is_some() || is_class(dir) {
        current_course::warn_if_unused(course.as_deref(), common);
    }

    // An advised command on a class needs no `--course` if the class has stored the paths in use.
    // That is assumed unless the user gave `--rubrics`.
    if course != common.course {
        command_line::update_context(|context| {
            context.course.clone_from(&course);
            context.is_stored_in_class = common.rubrics.is_none();
        });
    }
    Ok(Common {
        course,
        ..common.clone()
    })
}

/// Like [`recall`], for a command that starts a class if `dir` has none. Also fails if the course
/// of a new class would be a guess, or if edited rubrics would be passed over.
pub(super) fn for_grading(dir: &Path, common: &Common) -> Result<Common, CliError> {
    let recalled = recall(dir, common)?;
    if !is_class(dir) {
        current_course::refuse_to_guess(&recalled)?;
    }
    if common.rubrics.is_none() {
        current_rubrics::refuse_to_pass_over_in_class(dir, &recalled)?;
    }
    Ok(recalled)
}

/// Returns whether `dir` is a class directory.
pub(super) fn is_class(dir: &Path) -> bool {
    dir.join("class.json").exists()
}
