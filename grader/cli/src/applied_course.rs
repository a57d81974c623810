//! Loads the course of a class, which is the applied course if the class is synced. Also creates a
//! synced class.

use std::path::Path;
use std::sync::Arc;

use crate::{CliError, Common, class_course, kit, output, seed, selection, session, update};
use moulinette_cohort::class::linked_folders;
use moulinette_cohort::{Class, CohortError, Settings, Update};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_model::advise;
use moulinette_moodle::Address;

/// Returns the course with which a command other than `rescore` works on `class`. `common` must
/// have the folders of the class, from [`class_course::recall`].
///
/// A synced class gets its applied course, and a warning names the edits that are left out.
///
/// # Errors
///
/// Fails for a synced class if `--rubrics` names other rubrics, or if the applied course is lost.
pub(super) fn load_for(class: &Class, common: &Common) -> Result<Course, CliError> {
    let present = session::course(common);
    if !class.state.is_synced() {
        return present;
    }

    linked_folders::require_remembered_rubrics(&class.dir, common.rubrics.as_deref())?;
    let applied = AppliedCourse::read(class, common)?;

    let edits = match present {
        Ok(course) => class.list_course_edits(&course).join("; "),
        Err(error) => error.message().to_owned(),
    };
    if !edits.is_empty() {
        let warning = format!(
            "using the course that was last applied, without your edit ({edits}); `{}` previews \
             the edit",
            advise!("rescore {}", class.dir.display())
        );
        output::warn(&warning, common);
    }
    Ok(applied.course)
}

/// A version of the course with the rubrics and exercises that a class has recorded.
pub(super) struct AppliedCourse {
    pub(super) course: Course,
    pub(super) catalog: Arc<Catalog>,
}

impl AppliedCourse {
    /// Reads the applied course of `class`. If the cache has lost its copy, the present course takes
    /// the place of the copy.
    ///
    /// # Errors
    ///
    /// Fails if the copy is lost, and the present course differs.
    pub(super) fn read(class: &Class, common: &Common) -> Result<Self, CliError> {
        let cache = session::cache_root(common)?;
        let copy = class
            .read_applied_course(&cache)
            .map_err(CohortError::Host)?;
        if let Some(course) = copy {
            return Self::select(course, class, common);
        }

        let present = class.with_recorded_rubrics(read_present(&class.dir, common)?);
        class.refuse_course_edits(&present)?;

        let applied = Self::select(present, class, common)?;
        if let Some(setting) = applied.find_difference(class, common)? {
            return Err(CliError::Failed(format!(
                "the cache has no copy of the course that was last applied, and {setting} has \
                 changed; preview the change with `{}`, then add `--apply`",
                advise!("rescore {}", class.dir.display())
            )));
        }

        class
            .store_applied_course(&applied.course, &cache)
            .map_err(CohortError::Host)?;
        Ok(applied)
    }

    fn select(course: Course, class: &Class, common: &Common) -> Result<Self, CliError> {
        let common = Common {
            assignment: class.state.assignment.clone(),
            ..common.clone()
        };
        let catalog = Arc::new(selection::catalog(&course, &class.exercises(), &common)?);
        Ok(Self { course, catalog })
    }

    /// Names a setting in which this program, with this course, would grade differently than `class`
    /// was graded.
    pub(super) fn find_difference(
        &self,
        class: &Class,
        common: &Common,
    ) -> Result<Option<String>, CliError> {
        let settings = compute_settings(class, &self.course, &self.catalog, common)?;
        Ok(class.state.settings.difference(&settings))
    }
}

/// Reads the course of the class or folder `dir` as its files are now. `--rubrics` is left out,
/// since each class of a folder can have other rubrics.
pub(super) fn read_present(dir: &Path, common: &Common) -> Result<Course, CliError> {
    let mut common = class_course::recall_course(dir, common)?;
    common.rubrics = None;
    session::course(&common)
}

/// Returns the settings that `class` would have if it were graded with `course` now.
pub(super) fn compute_settings(
    class: &Class,
    course: &Course,
    catalog: &Catalog,
    common: &Common,
) -> Result<Settings, CliError> {
    let grader = session::default_grader(course.clone(), common)?;
    let mut settings = Settings::of(&grader, catalog);
    settings.seed = class.state.settings.seed;
    Ok(settings)
}

/// Creates a class without students in `dir`, for the assignment at `address`. Moodle is not asked.
pub(super) fn create_class(
    dir: &Path,
    address: &Address,
    course: &Course,
    catalog: &Catalog,
    common: &Common,
) -> Result<(), CliError> {
    // A course that cannot be built should fail now, and not at the first upload.
    let no_gradings = |_: &_| 0;
    let (grader, _) = kit::build(course.clone(), catalog, no_gradings, common)?;
    let mut settings = Settings::of(&grader, catalog);
    settings.seed = seed::given_or_random(None, common)?;

    let mut update = Update::begin(dir, || update::warn_of_wait(dir, common))?;
    update.set_settings(settings)?;
    moulinette_moodle::write_address(dir, address)?;

    update.class.state.language = common.language();
    update.class.state.start_syncing();
    update.prepare(course, catalog)?;
    update::remember_course(&mut update, course, catalog, common)?;
    update.finish(catalog, "sync", |_| Ok(()))?;
    Ok(())
}
