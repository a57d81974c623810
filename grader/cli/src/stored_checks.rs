//! Chooses the checks with which `rescore` and `history` score the stored results of a class.
//!
//! These are the course's checks if the class was graded with them. Otherwise the class's materials
//! describe its checks, so that neither an upgrade nor a new test needs an old copy of the course.

use std::path::Path;

use crate::{CliError, Common, Program, output, session, update};
use moulinette_cohort::class::linked_folders;
use moulinette_cohort::{
    Class, Completion, FolderLink, Materials, PresentCourse, StoredScoring, Update,
};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_model::advise;

/// The checks and the rubrics that score a class.
pub(super) struct Scoring {
    pub(super) course: Course,
    pub(super) catalog: Catalog,
    /// The class's materials, if `catalog` comes from them, and so cannot grade.
    materials: Option<Materials>,
    is_course_lost: bool,
}

/// Returns the global options with the folders that the class in `dir` remembers. `recall` is one of
/// the functions of [`crate::class_course`], and is not called if the class's course is gone.
pub(super) fn recall(
    dir: &Path,
    common: &Common,
    recall: fn(&Path, &Common) -> Result<Common, CliError>,
) -> Result<Common, CliError> {
    if find_lost_course(dir, common).is_none() {
        return recall(dir, common);
    }
    Ok(Common {
        rubrics: linked_folders::choose_rubrics(dir, common.rubrics.as_deref())?,
        ..common.clone()
    })
}

/// Returns the error that the course which `dir` remembers is gone, if it is.
fn find_lost_course(dir: &Path, common: &Common) -> Option<CliError> {
    linked_folders::choose_course(dir, common.course.as_deref())
        .err()
        .map(CliError::from)
}

impl Scoring {
    /// Chooses the scoring of the class in `update`. `common` must come from [`recall`], and
    /// `load_course` reads the class's course.
    pub(super) fn choose(
        update: &mut Update,
        common: &Common,
        load_course: impl FnOnce(&Class) -> Result<Course, CliError>,
    ) -> Result<Self, CliError> {
        if let Some(error) = find_lost_course(&update.class.dir, common) {
            return Self::without_course(update, error, common);
        }

        let course = update::apply_rubrics(update, load_course(&update.class)?, common)?;
        let class = &update.class;
        let catalog = update::read_catalog(class, &course, common);
        let is_upgraded = !class
            .state
            .settings
            .has_version(Program::current().engine_digest);

        // Rubrics that were written for other checks make the course invalid.
        let may_have_other_checks = match &catalog {
            Ok(catalog) => !list_changed_exercises(class, catalog).is_empty(),
            Err(_) => is_upgraded || common.rubrics.is_some() || update.is_restoring(),
        };
        if may_have_other_checks
            && !class.state.is_synced()
            && let Some(materials) = Materials::read(class)?
        {
            let present = PresentCourse {
                course: &course,
                catalog: catalog.as_ref().ok(),
                is_upgraded,
            };
            match materials.score_with(class, &present) {
                Ok(stored) => return Self::announce(stored, update, present.catalog),
                Err(error) if catalog.is_ok() => return Err(error.into()),
                Err(_) => {}
            }
        }

        Ok(Self {
            catalog: catalog?,
            course,
            materials: None,
            is_course_lost: false,
        })
    }

    /// Returns the scoring of a class whose course is gone, as `error` says.
    fn without_course(
        update: &mut Update,
        error: CliError,
        common: &Common,
    ) -> Result<Self, CliError> {
        let materials = Materials::read(&update.class)?.filter(|_| !update.class.state.is_synced());
        let Some(materials) = materials else {
            return Err(error);
        };
        let warning = format!(
            "{}\nUntil then, the class keeps its recorded checks and rubrics.",
            error.message()
        );
        output::warn(&warning, common);

        let course = session::with_rubrics(
            materials.to_course(&update.class),
            common.rubrics.as_deref(),
        )?;
        let course = update::apply_rubrics(update, course, common)?;
        let present = PresentCourse {
            course: &course,
            catalog: None,
            is_upgraded: false,
        };
        let stored = materials.score_with(&update.class, &present)?;
        Ok(Self {
            is_course_lost: true,
            ..Self::from_materials(stored, &update.class)?
        })
    }

    /// Says that the class of `update` is scored from its materials, although its course has the
    /// `present` checks.
    fn announce(
        stored: StoredScoring,
        update: &Update,
        present: Option<&Catalog>,
    ) -> Result<Self, CliError> {
        let class = &update.class;
        let changed = present.map(|catalog| list_changed_exercises(class, catalog).join(", "));
        let place = changed.map(|ids| format!(" for {ids}")).unwrap_or_default();
        output::print(&format!(
            "The class keeps the checks that it was graded with. The course now has others{place}; `{}` \
             previews their marks.",
            advise_cohort(class)
        ))?;

        if !stored.passed_over.is_empty() {
            output::print(&format!(
                "The class also keeps its recorded {}. To change points, copy a rubric from \
                 `applied-rubrics/` to a new folder, edit it there, and give that folder to `--rubrics`.",
                stored.passed_over.join(", ")
            ))?;
        }
        Self::from_materials(stored, class)
    }

    fn from_materials(stored: StoredScoring, class: &Class) -> Result<Self, CliError> {
        let catalog = stored.catalog;
        let assigned = class.state.assigned_exercises(&catalog.rules);
        if let Some(id) = assigned
            .iter()
            .find(|id| !catalog.packages.contains_key(id))
        {
            return Err(CliError::Usage(format!(
                "{id} is now part of the assignment, but the class has not graded it; run `{}` with the \
                 whole download",
                advise_cohort(class)
            )));
        }

        Ok(Self {
            course: stored.course,
            catalog,
            materials: Some(stored.materials),
            is_course_lost: false,
        })
    }

    /// Returns whether the course has other checks than those that score the class.
    pub(super) fn keeps_earlier_checks(&self) -> bool {
        self.materials.is_some() && !self.is_course_lost
    }

    /// Makes the class of `update` remember its folders and its materials.
    pub(super) fn remember(&self, update: &mut Update, common: &Common) -> Result<(), CliError> {
        let Some(materials) = &self.materials else {
            return update::remember_course(update, &self.course, &self.catalog, common);
        };
        if !self.is_course_lost {
            update.remember_folder(FolderLink::Course, common.course.as_deref())?;
        }
        update.remember_folder(FolderLink::Rubrics, common.rubrics.as_deref())?;
        Ok(update.remember_materials(materials)?)
    }

    /// Fails if an upload of `class` lacks results, and these checks cannot grade it.
    pub(super) fn require_grading_possible(&self, class: &Class) -> Result<(), CliError> {
        let lacks_results = |upload| class.completion(upload) < Completion::Provisional;
        if self.materials.is_none() || !class.uploads().into_iter().any(lacks_results) {
            return Ok(());
        }
        Err(CliError::Usage(format!(
            "the edit needs another grading, but the course no longer has the class's checks; `{}` \
             previews the marks with the present checks",
            advise_cohort(class)
        )))
    }
}

/// Returns the exercises that `class` has graded with other checks than `catalog` has.
fn list_changed_exercises<'c>(class: &Class, catalog: &'c Catalog) -> Vec<&'c str> {
    let graded = &class.state.settings.exercises;
    let mut ids = Vec::new();
    for (id, package) in &catalog.packages {
        if graded.get(id).is_some_and(|key| *key != package.key) {
            ids.push(id.as_str());
        }
    }
    ids
}

fn advise_cohort(class: &Class) -> String {
    advise!("cohort --output {}", class.dir.display()).to_string()
}
