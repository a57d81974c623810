//! Supplies `--course` from the class that a command works on.

use std::collections::BTreeMap;
use std::path::Path;

use super::{CliError, Common};
use moulinette_cohort::CourseLink;
use moulinette_model::command_line;

/// Returns `common` with the course that the classes in `dirs` remember, unless `--course` is
/// given. Fails if that course is gone, or if the classes remember different ones.
pub(super) fn recall<P: AsRef<Path>>(dirs: &[P], common: &Common) -> Result<Common, CliError> {
    if common.course.is_some() {
        return Ok(common.clone());
    }

    let mut class_by_course = BTreeMap::new();
    for dir in dirs.iter().map(AsRef::as_ref) {
        if let Some(link) = CourseLink::read(dir)? {
            class_by_course.insert(link.find_course(dir)?, dir);
        }
    }

    let mut courses = class_by_course.into_iter();
    let Some((course, class)) = courses.next() else {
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

    command_line::update_context(|context| {
        context.course = Some(course.clone());
        context.is_stored_in_class = common.rubrics.is_none();
    });
    Ok(Common {
        course: Some(course),
        ..common.clone()
    })
}

/// Like [`recall`], for the class that holds a scorecard, if one does.
///
/// A course is trusted code, and a scorecard may have been sent by anyone, with a class around it.
/// So only a class that was written in this very directory can name the course.
pub(super) fn for_replay(class_dir: Option<&Path>, common: &Common) -> Result<Common, CliError> {
    if let Some(dir) = class_dir
        && let Some(link) = CourseLink::read(dir)?
        && link.was_written_in(dir)
    {
        return recall(&[dir], common);
    }
    Ok(common.clone())
}
