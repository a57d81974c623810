//! Moves a synced class from its applied course to the present course.
//!
//! Results are stored under the settings that they were graded with. So a preview can grade with new
//! checks and change no mark, and `--apply` finds those results.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::applied_course::{self, AppliedCourse};
use crate::grading_args::GradingArgs;
use crate::{CliError, Common, class_folder, cohort, kit, output, session, update};
use moulinette_cohort::{Class, Settings, Update, Upload};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_moodle::Address;

/// The differences between the present course and the applied course of a class.
pub(super) struct CourseChange {
    course: Course,
    catalog: Arc<Catalog>,
    has_edits: bool,
    /// The new settings, if the class must be graded again.
    new_settings: Option<Settings>,
    /// The assignment's address, if the course corrects it.
    pub(super) new_address: Option<Address>,
    /// The checks that interim reports have not shown so far.
    newly_shown: Vec<String>,
}

impl CourseChange {
    pub(super) fn find(class: &Class, common: &Common) -> Result<Self, CliError> {
        let mut preview = Update::begin_preview(class.clone());
        let (course, catalog) = update::catalog(&mut preview, session::course(common)?, common)?;

        // This command is the remedy for an applied course that cannot be read.
        let applied = AppliedCourse::read(class, common).ok();
        let recorded = &class.state.settings;
        let settings = applied_course::compute_settings(class, &course, &catalog, common)?;
        let mut needs_grading = recorded.difference(&settings).is_some();

        // A dependency of next week's exercise is no reason to grade the earlier weeks again.
        if needs_grading
            && recorded.exercises == settings.exercises
            && *recorded == recorded.clone().with_verdict_rules(&catalog)
            && class.has_applied_exercises_of(&course)
            && let Some(applied) = &applied
        {
            needs_grading = applied.find_difference(class, common)?.is_some();
        }

        let mut newly_shown = Vec::new();
        if let Some(applied) = &applied {
            newly_shown.extend(&list_shown_checks(&catalog) - &list_shown_checks(&applied.catalog));
        }
        Ok(Self {
            has_edits: applied.is_none() || !class.list_course_edits(&course).is_empty(),
            new_settings: needs_grading.then_some(settings),
            new_address: find_new_address(class, &catalog)?,
            newly_shown,
            course,
            catalog: Arc::new(catalog),
        })
    }

    pub(super) fn is_empty(&self) -> bool {
        !self.has_edits && self.new_settings.is_none() && self.new_address.is_none()
    }

    /// Prints the checks that the change publishes.
    pub(super) fn announce(&self) -> Result<(), CliError> {
        if self.newly_shown.is_empty() {
            return Ok(());
        }
        let checks = self.newly_shown.join(", ");
        output::print(&format!(
            "Interim reports will also show these checks: {checks}"
        ))
    }

    /// Grades the uploads of `class` with the new settings, if there are any.
    pub(super) fn grade(
        &self,
        class: &Class,
        grading: GradingArgs,
        common: &Common,
    ) -> Result<(), CliError> {
        let Some(settings) = &self.new_settings else {
            return Ok(());
        };
        let mut preview = Update::begin_preview(class.clone());
        preview.set_settings(settings.clone())?;
        let uploads = cohort::unfinished(&preview.class, common);

        // Even without uploads, a reference that fails its tests must not be applied.
        let gradings = |id: &_| Upload::count_with_exercise(&uploads, id);
        kit::build(self.course.clone(), &self.catalog, gradings, common)?;
        if uploads.is_empty() {
            return Ok(());
        }

        let mut grader = grading.grader(self.course.clone(), settings.seed, common)?;
        cohort::grade_here(&preview.class, &uploads, &mut grader, &self.catalog, common)
    }

    /// Gives `update` the new settings, and grades the uploads that have arrived since
    /// [`Self::grade`]. `course` is the course as it was read for `update`.
    pub(super) fn bring_into(
        &self,
        update: &mut Update,
        course: &Course,
        grading: GradingArgs,
        common: &Common,
    ) -> Result<(), CliError> {
        let exercises = Vec::from_iter(self.catalog.packages.keys().cloned());
        if course.digest_exercises(&exercises) != self.course.digest_exercises(&exercises) {
            return Err(CliError::usage(
                "the course was edited during this run, so nothing was applied; run the command again",
            ));
        }

        if let Some(settings) = &self.new_settings {
            update.set_settings(settings.clone())?;
        }
        if update.is_preview() {
            return Ok(());
        }
        self.grade(&update.class, grading, common)
    }
}

fn list_shown_checks(catalog: &Catalog) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for (id, package) in &catalog.packages {
        let shown = package.checks.iter().filter(|check| !check.is_secret);
        names.extend(shown.map(|check| format!("{id} {}", check.id)));
    }
    names
}

/// Returns the address that `catalog` gives the assignment of `class`, if the class has another.
/// Fails if the class has uploads from that other address.
fn find_new_address(class: &Class, catalog: &Catalog) -> Result<Option<Address>, CliError> {
    let rules = &catalog.rules;
    let assignment = class
        .state
        .assignment
        .as_deref()
        .and_then(|name| rules.assignment(name));
    let old = moulinette_moodle::read_address(&class.dir)?;
    let (Some(assignment), Some(old)) = (assignment, old) else {
        return Ok(None);
    };

    // A single class has the address of `--moodle`, whatever the course says.
    let Ok(Some(site)) = class_folder::read_site(&class.dir.join("..")) else {
        return Ok(None);
    };
    let named = assignment.moodle.as_deref().map(str::parse::<Address>);
    match named {
        Some(Ok(address)) if address == old => Ok(None),
        Some(_) if class.state.uploads.is_empty() => {
            class_folder::parse_address(assignment, rules, &site).map(Some)
        }
        _ => Err(CliError::Usage(format!(
            "the class is synced with {old}; give that address as `moodle` in `course.toml`, or move \
             `{}` out of its folder",
            class.dir.display()
        ))),
    }
}
