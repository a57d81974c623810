//! Loads the applied course of a synced class, and creates such a class.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::{Args, ValueEnum, value_parser};

use crate::cohort::HostArgs;
use crate::{CliError, Common, SandboxArg, class_course, kit, seed, selection, session, update};
use moulinette_cohort::{Class, CohortError, Settings, Update};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::Grader;
use moulinette_host::cache;
use moulinette_model::advise;
use moulinette_model::command_line::CommandLine;
use moulinette_moodle::Address;

/// The options for grading the uploads of a class that may be synced.
#[derive(Debug, Clone, Copy, Args)]
pub(super) struct GradingArgs {
    /// Number of parallel jobs [default: the number of CPUs]
    #[arg(long, short, value_name = "N", value_parser = value_parser!(u16).range(1..))]
    jobs: Option<u16>,
    /// How to isolate submissions [default: strict for a synced class, else auto]
    #[arg(long, value_name = "MODE")]
    sandbox: Option<SandboxArg>,
}

impl GradingArgs {
    /// Fills in the default of `--sandbox`. Anybody in the course can upload to a synced class.
    pub(super) fn host(self, is_synced: bool) -> HostArgs {
        let default = if is_synced {
            SandboxArg::Strict
        } else {
            SandboxArg::Auto
        };
        HostArgs {
            jobs: self.jobs,
            sandbox: self.sandbox.unwrap_or(default),
        }
    }

    /// Creates the grader of a synced class.
    pub(super) fn grader(
        self,
        course: Course,
        seed: u64,
        common: &Common,
    ) -> Result<Grader, CliError> {
        let is_synced = true;
        self.host(is_synced).grader(course, seed, common)
    }

    /// Returns the command that previews the edits of the course for the class or folder `dir`.
    pub(super) fn advise_rescore(self, dir: &Path) -> CommandLine {
        let command = advise!("rescore {}", dir.display());
        match self.sandbox.and_then(|mode| mode.to_possible_value()) {
            Some(mode) => command.option("--sandbox", mode.get_name()),
            None => command,
        }
    }
}

/// A version of the course with the rubrics and exercises that a class has recorded.
pub(super) struct AppliedCourse {
    pub(super) course: Course,
    pub(super) catalog: Arc<Catalog>,
}

impl AppliedCourse {
    /// Reads the applied course of `class`. If the cache has lost its copy, the present course takes
    /// the place of the copy, unless the two differ. The result is then `None`.
    pub(super) fn read(class: &Class, common: &Common) -> Result<Option<Self>, CliError> {
        let cache = locate_cache(common)?;
        if let Some(course) = class
            .read_applied_course(&cache)
            .map_err(CohortError::Host)?
        {
            return Self::select(course, class, common).map(Some);
        }

        let present = read_present(&class.dir, common)?;
        if !class.has_applied_exercises_of(&present) {
            return Ok(None);
        }
        let applied = Self::select(class.with_recorded_rubrics(present), class, common)?;
        if !applied.fits(class, common)? {
            return Ok(None);
        }

        class
            .store_applied_course(&applied.course, &cache)
            .map_err(CohortError::Host)?;
        Ok(Some(applied))
    }

    fn select(course: Course, class: &Class, common: &Common) -> Result<Self, CliError> {
        let common = Common {
            assignment: class.state.assignment.clone(),
            ..common.clone()
        };
        let catalog = Arc::new(selection::catalog(&course, &class.exercises(), &common)?);
        Ok(Self { course, catalog })
    }

    /// Returns whether this program, with this course, grades as `class` was graded.
    pub(super) fn fits(&self, class: &Class, common: &Common) -> Result<bool, CliError> {
        let settings = compute_settings(class, &self.course, &self.catalog, common)?;
        Ok(class.state.settings.difference(&settings).is_none())
    }
}

/// Returns the folder that holds the copies of applied courses.
pub(super) fn locate_cache(common: &Common) -> Result<PathBuf, CliError> {
    cache::root(common.cache_dir.as_deref()).map_err(CliError::failed)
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
