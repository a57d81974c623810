//! Opens a class for marking, with its course or without.

use std::path::Path;

use crate::{CliError, Common, applied_course, class_course, update};
use moulinette_cohort::decisions::marking::{FileTimes, Marking};
use moulinette_cohort::{Class, FolderLink, Materials, Update};
use moulinette_course::Origin;
use moulinette_course::catalog::Catalog;
use moulinette_model::advise;

/// A class that is open for marking.
pub(super) struct Opened {
    pub(super) marking: Marking,
    /// The reason why the course was not used, unless the course is simply absent.
    pub(super) warning: Option<String>,
}

/// The parts of a course that marking needs.
struct CourseParts {
    catalog: Catalog,
    materials: Materials,
    /// Whether the rubrics may have come with an upgrade, and not from the instructor.
    may_be_upgraded: bool,
}

/// Opens the class in `dir` for marking. The class is not locked, so other commands can change it
/// meanwhile.
pub(super) fn open(dir: &Path, common: &Common) -> Result<Opened, CliError> {
    let file_times = FileTimes::read(dir);
    let class = Class::open(dir)?;

    let (parts, warning) = choose_parts(&class, common)?;
    class.refuse_moved_marks(&parts.catalog)?;
    let marking = Marking::open(class, parts.catalog, parts.materials, file_times)?;
    Ok(Opened { marking, warning })
}

/// Chooses between the course and the parts of it that `class` has stored. Also returns a warning
/// if the course exists, but is not used.
///
/// The course is preferred, so that an edit of a rubric needs no rescoring. A synced class has
/// its applied course.
fn choose_parts(class: &Class, common: &Common) -> Result<(CourseParts, Option<String>), CliError> {
    let from_course = read_course(class, common);

    // An option that asks for a course or an assignment is never ignored.
    let is_course_given = common.course.is_some() || common.rubrics.is_some();
    let is_other_assignment =
        common.assignment.is_some() && common.assignment != class.state.assignment;
    if is_course_given || is_other_assignment {
        return Ok((from_course?, None));
    }

    let problem = match &from_course {
        Ok(parts) if parts.may_be_upgraded => "it came with another version of moulinette",
        Ok(parts) if parts.materials.fit(class) => return Ok((from_course?, None)),
        Ok(_) => "it has other checks or exercises than the class was graded with",
        Err(error) => error.message(),
    };

    // A class without stored parts must use the course as it is.
    let Some(materials) = Materials::read(class)? else {
        let parts = from_course.map_err(|error| require_course(&class.dir, &error))?;
        return Ok((parts, None));
    };

    // A marker may have only the class. But a missing folder of rubrics is an error for a user who
    // has the course and the original class.
    let course_folder = FolderLink::Course.find(&class.dir);
    let rubrics_folder = FolderLink::Rubrics.find(&class.dir);
    let follows_course = matches!(rubrics_folder, Ok(None));
    if course_folder.is_ok() && !FolderLink::Rubrics.is_from_elsewhere(&class.dir)? {
        rubrics_folder?;
    }

    let has_course_folder = matches!(course_folder, Ok(Some(_)));
    let warning = (has_course_folder || !follows_course).then(|| {
        format!(
            "marking with the recorded rubrics and statements, because its course cannot be \
             used: {problem}"
        )
    });

    let parts = CourseParts {
        catalog: materials.catalog(class)?,
        materials,
        may_be_upgraded: false,
    };
    Ok((parts, warning))
}

/// Reads the catalog and the materials of `class` from `--course`, or else from the course that the
/// class was graded with.
fn read_course(class: &Class, common: &Common) -> Result<CourseParts, CliError> {
    let common = class_course::recall(&class.dir, common)?;
    let mut preview = Update::begin_preview(class.clone());

    let course = applied_course::load_for(class, &common)?;
    let (course, catalog) = update::catalog(&mut preview, course, &common)?;
    let materials = update::collect_materials(class, &course, &catalog);
    let is_built_in = *course.origin() == Origin::Embedded;
    Ok(CourseParts {
        catalog,
        materials,
        may_be_upgraded: is_built_in && class.state.is_of_other_version(),
    })
}

/// Returns the error for a class in `dir` that has no materials. `error` says why its course cannot
/// be read.
fn require_course(dir: &Path, error: &CliError) -> CliError {
    CliError::Usage(format!(
        "{}\nThe class needs its course, because it has no current `materials.json`. \
         Run `{}` once with the course; the class can then be marked without it.",
        error.message(),
        advise!("rescore {} --apply", dir.display())
    ))
}
