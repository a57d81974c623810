//! Grades each synced class with its applied course, and watches the course and the rubrics.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};

use crate::applied_course::{self, AppliedCourse};
use crate::cohort::Progress;
use crate::grading_args::GradingArgs;
use crate::{CliError, Common, class_course, class_folder, session};
use moulinette_cohort::class::folder;
use moulinette_cohort::{Class, FolderLink, Rubrics, Settings, Upload};
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, read_rules};
use moulinette_engine::grade::Grader;
use moulinette_host::signals;
use moulinette_moodle::{Host, SyncError};

/// The age at which a gradebook is written again, like a class page.
const GRADEBOOK_AGE: Duration = Duration::from_secs(15 * 60);

/// The courses and the graders of this process.
pub(super) struct ClassGrader<'a> {
    /// The class, or the folder of classes.
    dir: &'a Path,
    grading: GradingArgs,
    common: &'a Common,
    cache: PathBuf,
    /// The grader of the class that was served last. Keeping one for each class would cost too much
    /// memory.
    loaded: RefCell<Option<Rc<Loaded>>>,
    /// Whether a grader has printed its warnings about the host.
    has_warned: Cell<bool>,
    /// The digest of the times of the course's files at the last look.
    file_times: Cell<Option<blake3::Hash>>,
    /// The folders of the course's own crates at the last look.
    path_crates: RefCell<Vec<String>>,
    /// The time at which this process last wrote the gradebook.
    gradebook_time: Cell<Option<Instant>>,
}

/// An applied course that is ready for grading.
struct Loaded {
    /// The path of the course's copy.
    copy: PathBuf,
    /// The time of the copy, which is written again when a crate is allowed.
    modified: Option<SystemTime>,
    rubrics: Rubrics,
    catalog: Arc<Catalog>,
    grader: Grader,
}

impl<'a> ClassGrader<'a> {
    pub(super) fn new(
        dir: &'a Path,
        grading: GradingArgs,
        common: &'a Common,
    ) -> Result<Self, CliError> {
        Ok(Self {
            dir,
            grading,
            common,
            cache: session::cache_root(common)?,
            loaded: RefCell::default(),
            has_warned: Cell::default(),
            file_times: Cell::default(),
            path_crates: RefCell::default(),
            gradebook_time: Cell::new(None),
        })
    }

    fn load(&self, class: &Class) -> Result<Rc<Loaded>, SyncError> {
        let copy = class.locate_applied_course(&self.cache);
        let modified = copy.metadata().and_then(|it| it.modified()).ok();
        let is_current = |it: &Rc<Loaded>| {
            it.copy == copy && it.modified == modified && it.rubrics == class.state.rubrics
        };

        let loaded = match self.loaded.take().filter(is_current) {
            Some(loaded) => loaded,
            None => match self.read(class, copy, modified) {
                Ok(loaded) => Rc::new(loaded),
                Err(error) => return Err(SyncError::Grader(error.message().to_owned())),
            },
        };
        self.loaded.replace(Some(Rc::clone(&loaded)));
        Ok(loaded)
    }

    fn read(
        &self,
        class: &Class,
        copy: PathBuf,
        modified: Option<SystemTime>,
    ) -> Result<Loaded, CliError> {
        let rescore = self.grading.advise_rescore(self.dir);
        let AppliedCourse { course, catalog } = AppliedCourse::read(class, self.common)?;

        let mut common = self.common.clone();
        common.quiet |= self.has_warned.replace(true);
        let recorded = &class.state.settings;
        let grader = self.grading.grader(course, recorded.seed, &common)?;
        if let Some(setting) = recorded.difference(&Settings::of(&grader, &catalog)) {
            return Err(CliError::Failed(format!(
                "the class and this run differ in {setting}; `{rescore}` previews the new marks; \
                 run `{rescore} --apply`, then start `sync` again"
            )));
        }

        let rubrics = class.state.rubrics.clone();
        Ok(Loaded {
            copy,
            modified,
            rubrics,
            catalog,
            grader,
        })
    }

    /// Returns the names of the classes that edits of the course concern, and of new assignments.
    /// Nothing is compiled, since the edits may be half made.
    fn list_edited(&self) -> Result<Vec<String>, CliError> {
        let course = applied_course::read_present(self.dir, self.common)?;
        self.path_crates
            .replace(course.path_crates().map(str::to_owned).collect());
        let rules = read_rules(&with_remembered_rubrics(&course, self.dir)?)?;

        let mut dirs = vec![self.dir.to_owned()];
        let mut new = Vec::new();
        if !folder::is_class(self.dir) {
            dirs = class_folder::list_classes(self.dir)?;
            new = class_folder::list_new(self.dir, &rules);
        }

        let mut names = Vec::new();
        for class in dirs.iter().flat_map(|dir| Class::open(dir)) {
            if !class.state.is_synced() {
                continue;
            }

            let course = with_remembered_rubrics(&course, &class.dir)?;
            if !class.list_course_edits(&course).is_empty() {
                names.push(folder::name_of(&class.dir));
            }
        }
        names.extend(new.iter().map(|it| format!("the new {}", it.name)));
        Ok(names)
    }

    /// Returns whether a rubric or a file of the course has changed since the last call.
    fn has_new_file_times(&self) -> bool {
        // This runs at every poll, so it must repeat no warning.
        let mut quiet = self.common.clone();
        quiet.quiet = true;
        let recalled = class_course::recall_course(self.dir, &quiet).ok();

        let mut hasher = blake3::Hasher::new();
        if let Some(root) = recalled.and_then(|common| common.course) {
            hasher.update(Course::digest_file_times(&root, &self.path_crates.borrow()).as_bytes());
        }

        let mut dirs = class_folder::list_classes(self.dir).unwrap_or_default();
        dirs.push(self.dir.to_owned());
        let folders = dirs.iter().flat_map(|dir| FolderLink::Rubrics.find(dir));
        for folder in BTreeSet::from_iter(folders.flatten()) {
            hasher.update(Course::digest_rubric_times(&folder).as_bytes());
        }

        let digest = hasher.finalize();
        self.file_times.replace(Some(digest)) != Some(digest)
    }
}

impl Host for ClassGrader<'_> {
    fn list_course_edits(&self, class: &Class) -> Result<Vec<String>, SyncError> {
        let folder = FolderLink::Rubrics.find(&class.dir)?;

        // `watch_course` reports an invalid course. The applied course then stays in use.
        let Ok(course) = applied_course::read_present(self.dir, self.common) else {
            return Ok(Vec::new());
        };
        let course = session::with_rubrics(course, folder.as_deref())
            .map_err(|error| SyncError::Refused(error.message().to_owned()))?;
        if read_rules(&course).is_err() {
            return Ok(Vec::new());
        }

        Ok(class.list_course_edits(&course))
    }

    fn watch_course(&self) -> Option<String> {
        if !self.has_new_file_times() {
            return None;
        }

        let rescore = self.grading.advise_rescore(self.dir);
        let effect = "going on with the course that was last applied";
        match self.list_edited() {
            Ok(names) if names.is_empty() => None,
            Ok(names) => Some(format!(
                "the course has changed for {}; {effect}. `{rescore}` previews the change, and \
                 `--apply` applies it",
                names.join(", ")
            )),
            Err(error) => Some(format!(
                "the course has changed, and is invalid ({}); {effect}. `{rescore}` gives the details",
                error.message().lines().next().unwrap_or_default()
            )),
        }
    }

    fn finish_round(&self) -> Result<(), SyncError> {
        let is_recent = self
            .gradebook_time
            .get()
            .is_some_and(|time| time.elapsed() < GRADEBOOK_AGE);
        if is_recent && moulinette_cohort::term::has_gradebook(self.dir) {
            return Ok(());
        }

        self.gradebook_time.set(Some(Instant::now()));
        crate::term::write_gradebook_silently(self.dir)?;
        Ok(())
    }

    fn catalog(&self, class: &Class) -> Result<Arc<Catalog>, SyncError> {
        Ok(Arc::clone(&self.load(class)?.catalog))
    }

    fn grade(
        &self,
        class: &Class,
        uploads: &[&Upload],
        catalog: &Arc<Catalog>,
    ) -> Result<(), SyncError> {
        let grader = &self.load(class)?.grader;
        let progress = Progress::without_lines(uploads.len(), self.common);
        let work = async {
            optimise_judges(grader, class, catalog).await;
            class
                .grade(uploads, grader, catalog, |done| progress.set(done))
                .await
        };
        match session::run_interruptible(grader, work) {
            Ok(result) => Ok(result?),
            Err(_) => Err(io::Error::from(io::ErrorKind::Interrupted).into()),
        }
    }

    fn sleep(&self, duration: Duration) -> io::Result<()> {
        signals::sleep(duration)
    }
}

/// Returns `course` with the rubrics that the class or folder `dir` remembers now. A `rescore` may
/// have replaced the `--rubrics` with which this process started.
fn with_remembered_rubrics(course: &Course, dir: &Path) -> Result<Course, CliError> {
    let folder = FolderLink::Rubrics.find(dir)?;
    session::with_rubrics(course.clone(), folder.as_deref())
}

/// Optimises the judges of the exercises that have many uploads. Uploads arrive one by one, so their
/// number so far is the estimate of the number to come.
async fn optimise_judges(grader: &Grader, class: &Class, catalog: &Catalog) {
    let uploads = class.uploads();
    for (id, package) in &catalog.packages {
        let gradings = Upload::count_with_exercise(&uploads, id);

        // If there is no kit, the grading of each upload reports the error.
        let _ = grader.env.optimise_judge_for(package, gradings).await;
    }
}
