//! Supplies `--course` from the class that a command works on.

use std::collections::BTreeMap;
use std::path::Path;

use super::{CliError, Common, current_course};
use moulinette_cohort::CourseLink;
use moulinette_model::command_line;

/// Returns a copy of the global options `common` in which `--course` is the course that the class
/// directories `dirs` were graded with. The options stay unchanged if the user gave `--course`, or
/// if no class has recorded a course.
///
/// # Errors
///
/// Fails if the recorded course is gone, or if two classes recorded different courses.
pub(super) fn recall<P: AsRef<Path>>(dirs: &[P], common: &Common) -> Result<Common, CliError> {
    // Anybody in the course can upload to a synced class, so an advised grading must be strict.
    let is_synced = |dir: &P| matches!(moulinette_moodle::read_address(dir.as_ref()), Ok(Some(_)));
    if dirs.iter().any(is_synced) {
        command_line::update_context(|context| {
            context.sandbox.get_or_insert_with(|| "strict".to_owned());
        });
    }

    if common.course.is_some() {
        return Ok(common.clone());
    }

    // For each recorded course, keep one class that uses it, to name in the error below.
    let mut class_by_course = BTreeMap::new();
    for dir in dirs {
        let dir = dir.as_ref();

        if let Some(link) = CourseLink::read(dir)? {
            class_by_course.insert(link.find_course(dir)?, dir);
        }
    }

    let mut courses = class_by_course.into_iter();
    let Some((course, class)) = courses.next() else {
        if dirs.iter().any(|dir| is_class(dir.as_ref())) {
            current_course::warn_if_unused(None, common);
        }
        return Ok(common.clone());
    };
    if let Some((other_course, other_class)) = courses.next() {
        return Err(CliError::Usage(format!(
            "`{}` was graded with the course in `{}`, and `{}` with that in `{}`; choose one with `--course`",
            class.display(),
            course.display(),
            other_class.display(),
            other_course.display()
        )));
    }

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
    let common = recall(&[dir], common)?;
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
/// recorded course is used only if the class was created at `class_dir`, and not copied there.
pub(super) fn for_replay(class_dir: Option<&Path>, common: &Common) -> Result<Common, CliError> {
    if let Some(dir) = class_dir
        && CourseLink::read(dir)?.is_none_or(|link| link.was_written_in(dir))
    {
        return recall(&[dir], common);
    }

    current_course::refuse_to_guess(common)?;
    Ok(common.clone())
}
