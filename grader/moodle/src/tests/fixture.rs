//! A course, a class and a stand-in, with a grader that reads its verdicts from the upload.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::{Arc, LazyLock};
use std::time::Duration;
use std::{fs, io};

use tempfile::TempDir;

use crate::testing::{Site, StandIn, TOKEN};
use crate::{Address, Connection, Host, Sending, Service, SyncError, Token};
use moulinette_cohort::export::Withheld;
use moulinette_cohort::{Class, Record, Settings, Update, Upload};
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, Package, read_rules};
use moulinette_course::suite::listing::{Listed, Listing, TargetKind};
use moulinette_engine::grade::{ExerciseRun, Grading};
use moulinette_model::check::CheckInfo;
use moulinette_model::result::ExerciseDigests;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::verdict::Verdict;
use moulinette_score::testing::{check_id, exercise_id, record, session};
use moulinette_submission::load::LoadOutcome;

/// The course's due date, a day after the stand-in's clock starts.
pub const DUE: i64 = 1_800_086_400;

/// The checks, which are worth a quarter each. `spec/c` is secret.
const CHECKS: [&str; 4] = ["spec/a", "spec/b", "spec/c", "hidden/d"];

/// The detail of a failed hidden check.
pub const PRIVATE_INPUT: &str = "an input from the private seed";

static COURSE: LazyLock<Course> = LazyLock::new(|| {
    let dir = tempfile::tempdir().unwrap();
    let tests = ["a", "b", "c", "d"];
    let specs = tests.map(|name| format!("/// R1: it works.\n#[test]\nfn {name}() {{}}\n"));
    for (path, text) in [
        (
            "exercises/ex/exercise.toml",
            "id = 'ex'\ntitle = 'Example'\nsummary = 'Example'\nentry = 'src/lib.rs'\ncrates = []\n\
             network = 'none'\n[[requirement]]\nid = 'R1'\ntitle = 'Example'\ntext = 'It works.'\n",
        ),
        ("exercises/ex/spec.rs", &specs.concat()),
        ("reference/ex/src/lib.rs", ""),
        ("Cargo.toml", ""),
        ("grader/runner/Cargo.toml", ""),
        (
            "rubrics/course.toml",
            "scale = 20\ntime_zone = 'UTC'\npass_mark = 50\n\
             [late]\ngrace_minutes = 0\npercent_per_day = 10\nmax_days = 99\nfloor = 0\n\
             due = 2027-01-16T08:00:00Z\n",
        ),
        (
            "rubrics/ex.toml",
            "exercise = 'ex'\n[[criterion]]\nid = 'all'\ntitle = 'All'\npoints = 100\nchecks = ['*']\n",
        ),
    ] {
        write(&dir.path().join(path), text);
    }

    let mut course = Course::read(dir.path(), Default::default()).unwrap();
    let id = exercise_id("ex");
    let mut listing = Package::unlisted(&course, &id).unwrap().suite.listing;
    listing.programs.push(Listed {
        kind: TargetKind::Test,
        target: "spec".to_owned(),
        tests: tests.map(str::to_owned).into(),
        ..Listed::default()
    });
    course.insert(Listing::path(&id), listing.to_toml());
    course
});

/// The course's catalog, in which one test is secret and another has become a hidden check.
pub static CATALOG: LazyLock<Arc<Catalog>> = LazyLock::new(|| {
    let mut catalog = Catalog::read(&COURSE, &[]).unwrap();
    let package = catalog.packages.values_mut().next().unwrap();
    let criterion = moulinette_score::testing::criterion("all", 100.0, &CHECKS);
    package.rubric = moulinette_score::testing::subject("ex", vec![criterion]).rubric;

    let describe = |id| CheckInfo::new(check_id(id), vec!["R1".to_owned()], String::new());
    package.checks = CHECKS.map(describe).into();
    package.checks[2].is_secret = true;
    Arc::new(catalog)
});

/// A file of the exercise. An odd number in that file inverts the verdict of `spec/a`.
const VERSION_FILE: &str = "exercises/ex/version.txt";

fn read_version(course: &Course) -> u8 {
    course
        .text(VERSION_FILE)
        .map_or(0, |it| it.parse().unwrap())
}

/// Returns [`CATALOG`] with the rules of `course`, and with its version as the key of the checks.
fn read_catalog(course: &Course, assignment: Option<String>) -> Catalog {
    let mut catalog = Catalog::clone(&CATALOG);
    catalog.rules = read_rules(course).unwrap();
    catalog.rules.selected_assignment = assignment;
    catalog.packages.values_mut().next().unwrap().key = read_version(course).to_string();
    catalog
}

pub fn write(path: &Path, text: &str) {
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, text).unwrap();
}

/// Lets `user` upload work that passes the checks whose bits are set in `passes`. Each report on
/// the work shows `work ID.`
pub fn upload(site: &mut Site, user: u64, id: u32, passes: u8) {
    let source = format!("// work {id}. passes {passes:02}\n");
    site.upload(user, &[("ex/src/lib.rs", &source)]);
}

/// A working directory with a synced class in `class`, or with one week of the folder `class`.
pub struct Fixture {
    root: Rc<TempDir>,
    /// The course as its files are now.
    course: Rc<RefCell<Course>>,
    week: Option<String>,
    pub moodle: StandIn,
    pub log: RefCell<Vec<String>>,
}

/// The grader and the clock. Sleeping moves the stand-in's clock.
pub struct Stub<'a> {
    pub fixture: &'a Fixture,
    /// The first line of each work that was graded, in order.
    pub graded: Vec<String>,
    /// Runs before each grading, and may fail it.
    pub on_grade: Box<dyn FnMut() -> io::Result<()> + 'a>,
    /// Runs before each wait between rounds, and may end the run.
    pub on_wait: Box<dyn FnMut() -> bool + 'a>,
    /// Whether the run is for all weeks of the folder.
    pub serves_folder: bool,
    is_stopped: bool,
}

impl Fixture {
    pub fn new(site: Site) -> Self {
        Self::start(site, None)
    }

    /// Starts a folder with the class `week-1`.
    pub fn first_week(site: Site) -> Self {
        Self::start(site, Some("week-1".to_owned()))
    }

    fn start(site: Site, week: Option<String>) -> Self {
        // Syncing costs nothing in memory.
        let root = tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir());
        let fixture = Self {
            root: Rc::new(root.unwrap()),
            course: Rc::new(RefCell::new(COURSE.clone())),
            week,
            moodle: StandIn::start(site),
            log: RefCell::default(),
        };
        fixture.create_class()
    }

    /// Adds a week to Moodle, to the course and to the folder.
    pub fn add_week(&self, number: usize, site: Site) -> Self {
        let fixture = Self {
            root: Rc::clone(&self.root),
            course: Rc::clone(&self.course),
            week: Some(format!("week-{number}")),
            moodle: self.moodle.add(site),
            log: RefCell::default(),
        };
        fixture.create_class()
    }

    fn create_class(self) -> Self {
        self.moodle.site().due = DUE;
        if let Some(week) = &self.week {
            let address = self.moodle.address();
            let table = format!(
                "[[assignment]]\nname = '{week}'\nexercises = ['ex']\nmoodle = '{address}'\n"
            );
            self.edit_rules(|text| text.replace("due = 2027-01-16T08:00:00Z\n", "") + &table);
            crate::write_address(&self.dir(), &address.parse().unwrap()).unwrap();
        }
        self.apply_edits("sync");
        self
    }

    pub fn edit_rules(&self, edit: impl FnOnce(&str) -> String) {
        let mut course = self.course.borrow_mut();
        let text = edit(&course.text("rubrics/course.toml").unwrap());
        course.insert("rubrics/course.toml".to_owned(), text);
    }

    /// Edits `spec/a` so that it gives the opposite verdicts.
    pub fn correct_test(&self) {
        let mut course = self.course.borrow_mut();
        let version = read_version(&course) + 1;
        course.insert(VERSION_FILE.to_owned(), version.to_string());
    }

    pub fn dir(&self) -> PathBuf {
        let mut dir = self.path("class");
        dir.extend(&self.week);
        dir
    }

    pub fn path(&self, relative: &str) -> PathBuf {
        self.root.path().join(relative)
    }

    pub fn connect(&self) -> Result<Connection, SyncError> {
        let address = self.moodle.address().parse().unwrap();
        let token = Token::parse(TOKEN, "the test", &address)?;
        Connection::open(address, token)
    }

    pub fn stub(&self) -> Stub<'_> {
        Stub {
            fixture: self,
            graded: Vec::new(),
            on_grade: Box::new(|| Ok(())),
            on_wait: Box::new(|| true),
            serves_folder: false,
            is_stopped: false,
        }
    }

    /// Runs `command` as one process would.
    pub fn run(
        &self,
        stub: &mut Stub<'_>,
        command: impl FnOnce(&mut Service<'_>) -> Result<(), SyncError>,
    ) -> Result<(), SyncError> {
        let (dir, address) = match stub.serves_folder {
            true => (self.path("class"), self.moodle.base()),
            false => (self.dir(), self.moodle.address()),
        };
        let address = Address::parse_site_or_page(&address).unwrap();
        let token = Token::read(&self.path("token"), &address)
            .or_else(|_| Token::parse(TOKEN, "the test", &address))?;

        let log = |line: &str| self.log.borrow_mut().push(line.to_owned());
        let host = RefCell::new(stub);
        command(&mut Service::new(&dir, address, token, &host, &log)?)
    }

    #[track_caller]
    pub fn sync(&self) {
        self.run(&mut self.stub(), |it| it.run_once()).unwrap();
    }

    /// Lets `user` upload again, within an extension for everybody that then ends.
    pub fn resubmit(&self, user: u64, id: u32, passes: u8) {
        let mut site = self.moodle.site();
        site.now += 60;
        upload(&mut site, user, id, passes);

        let now = site.now;
        site.users.values_mut().for_each(|it| it.extension = now);
        site.now += 60;
    }

    /// Waits for the due date, and then runs [`Self::grades_now`].
    pub fn grades(&self, applies: bool, allowed: &[Withheld]) -> Result<String, SyncError> {
        let now = self.moodle.site().now;
        self.moodle.site().now = now.max(DUE) + 1;
        self.grades_now(applies, allowed)
    }

    /// Runs `sync --grades`, and returns what it printed.
    pub fn grades_now(&self, applies: bool, allowed: &[Withheld]) -> Result<String, SyncError> {
        self.log.take();
        let allowed = allowed.to_vec();
        self.run(&mut self.stub(), |it| {
            it.send_grades(&Sending { applies, allowed })
        })?;
        Ok(self.log.take().join("\n"))
    }

    /// Writes `adjustments.toml`, and runs `rescore --apply`.
    pub fn adjust(&self, adjustments: &str) {
        write(&self.path("class/adjustments.toml"), adjustments);
        self.rescore();
    }

    pub fn rescore(&self) {
        self.apply_edits("rescore");
    }

    /// Applies the present course to the class, which may be new.
    fn apply_edits(&self, command: &str) {
        let mut update = Update::begin(&self.dir(), || {}).unwrap();
        update.confirmed = true;
        if update.existing_class().is_none() {
            update.class.state.start_syncing();
        }
        let course = update.apply_rubrics(self.course.borrow().clone()).unwrap();
        let catalog = read_catalog(&course, self.week.clone());

        let mut settings = Settings::default();
        for (id, package) in &catalog.packages {
            settings.exercises.insert(id.clone(), package.key.clone());
        }
        if settings != update.class.state.settings {
            update.set_settings(settings).unwrap();
            self.stub()
                .grade(&update.class, &update.class.uploads(), &catalog)
                .unwrap();
        }

        update.prepare(&course, &catalog).unwrap();
        update
            .class
            .apply_course(&course, &self.path("cache"))
            .unwrap();
        update.finish(&catalog, command, |_| Ok(())).unwrap();
    }

    pub fn count_lms_conflicts(&self) -> usize {
        let rules = read_rules(&self.course.borrow()).unwrap();
        let class = Class::open(&self.dir()).unwrap();
        class.list_lms_conflicts(&rules).unwrap().len()
    }

    /// Returns each student's mark in `grades.csv`, unless the mark waits for the instructor.
    pub fn settled_marks(&self) -> Vec<Option<f64>> {
        let mut marks = Vec::new();
        for (mark, attention) in self.column("mark").iter().zip(self.column("attention")) {
            let mut concerns = attention.split(' ');
            let waits = concerns.any(|it| matches!(it, "conflict" | "decision" | "failed"));
            marks.push(mark.parse().ok().filter(|_| !waits));
        }
        marks
    }

    /// Returns the cells of one column of `grades.csv`.
    pub fn column(&self, name: &str) -> Vec<String> {
        let mut reader = csv::Reader::from_path(self.dir().join("grades.csv")).unwrap();
        let lines = reader.deserialize::<BTreeMap<String, String>>();
        lines.map(|line| line.unwrap()[name].clone()).collect()
    }

    /// Returns the report on an attempt of `user` in Moodle, or an empty text.
    #[track_caller]
    pub fn report(&self, user: u64, attempt: u32) -> String {
        let site = self.moodle.site();
        let mut reports = Vec::new();
        for (path, (_, contents)) in site
            .grades
            .get(&(user, attempt))
            .iter()
            .flat_map(|it| &it.files)
        {
            if path.starts_with("/report-") {
                reports.push(String::from_utf8(contents.clone()).unwrap());
            }
        }
        assert!(reports.len() <= 1, "user {user} has several reports");
        reports.concat()
    }

    /// Returns the reports on the page of `user`, newest first. Moodle shows an earlier attempt's
    /// feedback only if that attempt has a grade.
    pub fn visible_reports(&self, user: u64) -> Vec<String> {
        let site = self.moodle.site().clone();
        let latest = site.attempt(user);

        let mut reports = Vec::new();
        for (&(_, attempt), row) in site.grades.range((user, 0)..=(user, latest)).rev() {
            if attempt == latest || row.grade >= 0.0 {
                reports.push(self.report(user, attempt));
            }
        }
        reports.retain(|report| !report.is_empty());
        reports
    }

    /// Returns the final report on `user` in the class's folder `reports`.
    pub fn final_report(&self, user: u64) -> String {
        fs::read_to_string(self.dir().join(format!("reports/user-{user}.html"))).unwrap()
    }

    /// Returns each student's grade in the gradebook.
    pub fn gradebook(&self) -> Vec<Option<f64>> {
        self.moodle
            .site()
            .users
            .values()
            .map(|user| user.gradebook)
            .collect()
    }

    pub fn has_logged(&self, text: &str) -> bool {
        self.log.borrow().iter().any(|line| line.contains(text))
    }
}

impl Host for RefCell<&mut Stub<'_>> {
    fn list_course_edits(&self, class: &Class) -> Result<Vec<String>, SyncError> {
        Ok(class.list_course_edits(&self.borrow().fixture.course.borrow()))
    }

    fn watch_course(&self) -> Option<String> {
        None
    }

    fn catalog(&self, class: &Class) -> Result<Arc<Catalog>, SyncError> {
        let course = class.read_applied_course(&self.borrow().fixture.path("cache"))?;
        Ok(Arc::new(read_catalog(
            &course.unwrap(),
            class.state.assignment.clone(),
        )))
    }

    fn grade(
        &self,
        class: &Class,
        uploads: &[&Upload],
        catalog: &Arc<Catalog>,
    ) -> Result<(), SyncError> {
        self.borrow_mut().grade(class, uploads, catalog)
    }

    fn sleep(&self, duration: Duration) -> io::Result<()> {
        self.borrow_mut().sleep(duration)
    }
}

impl Stub<'_> {
    fn grade(
        &mut self,
        class: &Class,
        uploads: &[&Upload],
        catalog: &Catalog,
    ) -> Result<(), SyncError> {
        let version = catalog.packages[&exercise_id("ex")].key.parse().unwrap();
        for upload in uploads {
            (self.on_grade)()?;
            let submission = class.submission(&upload.key)?;
            let source = match submission.exercises.values().next() {
                Some(LoadOutcome::Received(sources)) => sources.files["src/lib.rs"].clone(),
                _ => String::new(),
            };

            let mut record = grade(&source, version);
            if let Record::Graded(grading) = &mut record {
                grading.session.notes = submission.notes;
            }
            class.improve(upload, &record)?;
            self.graded.push(source.trim().to_owned());
        }
        Ok(())
    }

    fn sleep(&mut self, duration: Duration) -> io::Result<()> {
        self.fixture.moodle.site().now += duration.as_secs() as i64;
        self.is_stopped |= duration.as_secs() >= 30 && !(self.on_wait)();
        match self.is_stopped {
            true => Err(io::ErrorKind::Interrupted.into()),
            false => Ok(()),
        }
    }
}

/// Returns the results of the work with this `source`. Work that passes `99` fails the grader.
fn grade(source: &str, version: u8) -> Record {
    let results = match source
        .trim()
        .rsplit(' ')
        .next()
        .and_then(|it| it.parse::<u8>().ok())
    {
        Some(99) => return Record::Failed(format!("the judge panicked on {PRIVATE_INPUT}").into()),
        Some(passes) => RunResults::graded(records(passes ^ (version % 2)), Vec::new()),
        None => RunResults::Missing,
    };

    let run = ExerciseRun {
        folder: "ex".to_owned(),
        results,
        placeholders: Default::default(),
        digests: ExerciseDigests::default(),
        wall_ms: 0.0,
        cached: false,
    };
    Record::Graded(Box::new(Grading {
        exercises: [(exercise_id("ex"), run)].into(),
        session: session(),
    }))
}

fn records(passes: u8) -> Vec<CheckRecord> {
    let mut records = Vec::new();
    for (bit, id) in CHECKS.into_iter().enumerate() {
        let mut record = record(&check_id(id), Verdict::Passed);
        if passes >> bit & 1 == 0 {
            record.verdict = Verdict::Failed;
            record.detail = match id {
                "hidden/d" => PRIVATE_INPUT.to_owned(),
                _ => format!("the message of {id}"),
            };
        }
        records.push(record);
    }
    records
}
