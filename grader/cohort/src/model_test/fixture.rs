//! Runs commands on a real class directory, in the order that `cli` does, with grading stubbed out.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock, Mutex};
use std::{fs, io};

use jiff::tz::TimeZone;
use tempfile::TempDir;

use super::model::{Command, Handed, Marks, Policy, STUDENTS};
use super::{OPERATIONS_LEFT, OWN_FILE};
use crate::class::history;
use crate::model_test::partial;
use crate::{Author, Class, CohortError, Completion, Download, FolderLink, Found, Record, Roster};
use crate::{Settings, Update, Upload};
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, Package};
use moulinette_course::suite::listing::{Listed, Listing, TargetKind};
use moulinette_engine::grade::{ExerciseRun, Grading};
use moulinette_model::result::ExerciseDigests;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::verdict::Verdict;
use moulinette_score::testing::{check_id, exercise_id, record, session};
use moulinette_submission::load::{LoadOutcome, Sources, Submission};

/// The start of the error of a command whose edit waits.
pub const WAITS: &str = "An edit waits";

const CHECKS: [&str; 4] = ["a", "b", "c", "d"];

/// A course of one exercise with four public checks.
pub static COURSE: LazyLock<Course> =
    LazyLock::new(|| course(&["ex"], &rubric_files(Policy::COURSE)));

/// Returns a course whose `exercises` have four public checks each.
pub fn course(exercises: &[&str], rubrics: &[(&str, String)]) -> Course {
    course_with_starter(exercises, rubrics, &[])
}

/// Like [`course`], and gives each exercise the paths and texts in `starter` as its starter.
pub fn course_with_starter(
    exercises: &[&str],
    rubrics: &[(&str, String)],
    starter: &[(&str, &str)],
) -> Course {
    let fixture = Fixture::new();
    let specs = CHECKS.map(|name| format!("/// R1: it works.\n#[test]\nfn {name}() {{}}\n"));
    for id in exercises {
        let exercise = format!(
            "id = '{id}'\ntitle = 'Example'\nsummary = 'Example'\nentry = 'src/lib.rs'\ncrates = []\n\
             network = 'none'\n[[requirement]]\nid = 'R1'\ntitle = 'Example'\ntext = 'It works.'\n"
        );
        fixture.write(&format!("exercises/{id}/exercise.toml"), &exercise);
        fixture.write(&format!("exercises/{id}/spec.rs"), &specs.concat());
        fixture.write(&format!("reference/{id}/src/lib.rs"), "");
        for (path, text) in starter {
            fixture.write(&format!("templates/{id}/{path}"), text);
        }
    }
    for file in ["Cargo.toml", "grader/runner/Cargo.toml"] {
        fixture.write(file, "");
    }
    for (name, text) in rubrics {
        fixture.write(&format!("rubrics/{name}"), text);
    }

    let mut course = Course::read(
        fixture.0.path(),
        moulinette_course::files::embedded::Blob::default(),
    )
    .unwrap();
    for id in exercises.iter().copied().map(exercise_id) {
        let mut listing = Package::unlisted(&course, &id).unwrap().suite.listing;
        listing.programs.push(Listed {
            kind: TargetKind::Test,
            target: "spec".to_owned(),
            tests: CHECKS.map(str::to_owned).into(),
            ..Listed::default()
        });
        course.insert(Listing::path(&id), listing.to_toml());
    }
    course
}

/// A working directory, whose class is in `class`.
pub struct Fixture(TempDir);

impl Fixture {
    pub fn new() -> Self {
        // Syncing costs nothing in memory.
        Self(
            tempfile::tempdir_in("/dev/shm")
                .or_else(|_| tempfile::tempdir())
                .unwrap(),
        )
    }

    pub fn path(&self, relative: &str) -> PathBuf {
        self.0.path().join(relative)
    }

    pub fn write(&self, relative: &str, text: &str) {
        fs::create_dir_all(self.path(relative).parent().unwrap()).unwrap();
        fs::write(self.path(relative), text).unwrap();
    }

    /// Returns the text of a file, which is empty if it does not exist.
    pub fn read(&self, relative: &str) -> String {
        fs::read_to_string(self.path(relative)).unwrap_or_default()
    }

    /// Returns the number of the current state, which comes first in `class.json`.
    pub fn revision(&self) -> u32 {
        let text = self.read("class/class.json");
        let number = text
            .split_once("\"number\": ")
            .and_then(|(_, rest)| rest.split(',').next());
        number.map_or(0, |number| number.parse().unwrap())
    }

    /// Returns the named columns of each line of `grades.csv`, joined by spaces.
    pub fn columns(&self, names: &[&str]) -> Vec<String> {
        let text = self.read("class/grades.csv");
        let mut reader = csv::Reader::from_reader(text.as_bytes());
        let headings = reader.headers().unwrap().clone();

        let mut lines = Vec::new();
        for record in reader.records() {
            let record = record.unwrap();
            let mut cells = Vec::new();
            for name in names {
                let column = headings.iter().position(|heading| heading == *name);
                cells.push(&record[column.unwrap()]);
            }
            lines.push(cells.join(" "));
        }
        lines
    }

    pub fn grades(&self) -> Vec<String> {
        self.columns(&["id", "mark"])
    }

    /// Returns the marks of a state of the history, like [`Self::grades`].
    pub fn recorded(&self, number: u32) -> Vec<String> {
        let state = history::read(&self.path("class"), number).unwrap();

        let mut lines = Vec::new();
        for (id, outcome) in state.marks {
            let marks = serde_json::to_value(outcome.marks).unwrap();
            lines.push(match marks["overall"].as_f64() {
                Some(mark) => format!("{id} {mark:.2}"),
                None => format!("{id} "),
            });
        }
        lines
    }

    /// Asserts that exactly the students with a mark have a report, and a scorecard of their work.
    pub fn check_reports(&self, marks: &Marks) {
        for id in STUDENTS {
            let mark = marks.get(id).copied().flatten();
            let has_report = self.path(&format!("class/reports/{id}.html")).exists();
            assert_eq!(has_report, mark.is_some(), "{id}");

            let card = self.read(&format!("class/scorecards/{id}.json"));
            match mark {
                Some((_, work)) => assert!(
                    card.contains(&format!("\"work {work}\"")),
                    "{id} should have work {work}"
                ),
                None => assert!(card.is_empty(), "{id} should have no scorecard"),
            }
        }
    }

    /// Deletes or empties the results of the upload that counts for the student `id`.
    pub fn damage(&self, id: &str, deletes: bool) {
        let class = Class::open(&self.path("class")).unwrap();
        let student = &class.state.students[class.state.position(id, "").unwrap()];
        let upload = student.upload.as_ref().unwrap();

        let path = class.dir.join(class.results_path(upload));
        if deletes {
            fs::remove_file(path).unwrap();
        } else {
            fs::write(path, "").unwrap();
        }
    }

    /// Runs `command`, and kills it after `kill_after` file operations. Also returns what it
    /// announced.
    ///
    /// The work that `verdicts` names passes these checks instead of its own.
    pub fn run(
        &self,
        command: &Command,
        verdicts: &BTreeMap<u32, u8>,
        kill_after: Option<usize>,
    ) -> (Result<(), CohortError>, String) {
        let mut announced = String::new();
        OPERATIONS_LEFT.set(kill_after);
        let result = self.update(command, verdicts, &mut announced);
        OPERATIONS_LEFT.set(None);

        if self.revision() > 0 && self.read("own file was written").is_empty() {
            self.write(OWN_FILE, "Example");
            self.write("own file was written", "yes");
        }
        (result, announced)
    }

    fn update(
        &self,
        command: &Command,
        verdicts: &BTreeMap<u32, u8>,
        announced: &mut String,
    ) -> Result<(), CohortError> {
        let mut update = match command.restore {
            Some(number) => Update::restore(&self.path("class"), number, || {})?,
            None => Update::begin(&self.path("class"), || {})?,
        };
        update.confirmed = command.confirm;

        let catalog = prepare_unless_edit_waits(&mut update, command)?;
        if command.name == "cohort" {
            update.save()?;
            grade(&update.class, verdicts)?;
        }

        let announce = |text: &str| {
            announced.push_str(text);
            Ok(())
        };
        partial::check_summaries(&update.class, &catalog);
        update.finish(&catalog, command.name, announce).map(drop)
    }
}

pub fn prepare(update: &mut Update, command: &Command) -> Result<Arc<Catalog>, CohortError> {
    let (catalog, folder) = take_files(update, command)?;
    update.remember_folder(FolderLink::Rubrics, folder.as_deref())?;
    Ok(catalog)
}

/// Like [`prepare`], and fails with [`WAITS`] if an edit of a `cohort` command must wait.
fn prepare_unless_edit_waits(
    update: &mut Update,
    command: &Command,
) -> Result<Arc<Catalog>, CohortError> {
    let (catalog, folder) = take_files(update, command)?;
    if command.name == "cohort" {
        let uploads = update.list_uploads_to_compare();
        let is_graded = |it: &&Upload| update.class.completion(it) >= Completion::Provisional;
        if uploads.iter().all(is_graded)
            && let Some(edit) = update.find_waiting_edit(&catalog)?
        {
            return Err(io::Error::other(edit.to_string()).into());
        }
    }
    update.remember_folder(FolderLink::Rubrics, folder.as_deref())?;
    Ok(catalog)
}

/// Gives `update` the files of `command`. Returns the catalog, and the folder of the rubrics.
fn take_files(
    update: &mut Update,
    command: &Command,
) -> Result<(Arc<Catalog>, Option<PathBuf>), CohortError> {
    let dir = &update.class.dir;
    let folder = match command.policy {
        Some(Policy::COURSE) => None,
        Some(policy) => Some(write_rubrics(dir, policy)),
        None => FolderLink::Rubrics.find(dir)?,
    };

    let mut course = COURSE.clone();
    if let Some(folder) = &folder {
        course = course.with_rubrics(folder).unwrap();
    }
    let course = update.apply_rubrics(course)?;
    let catalog = read_catalog(&course);

    if command.name == "cohort" {
        take_in(update, command, &catalog)?;
    }
    let remove = command.remove.map(str::to_owned);
    let reinstate = command.reinstate.map(str::to_owned);
    update
        .class
        .state
        .enrol(remove.as_slice(), reinstate.as_slice())?;

    update.prepare(&course, &catalog)?;
    Ok((catalog, folder))
}

/// Writes the rubrics of `policy` into a folder of their own beside `class`, and returns the folder.
fn write_rubrics(class: &Path, policy: Policy) -> PathBuf {
    let folder = class.with_file_name(format!("{policy:?}"));
    fs::create_dir_all(&folder).unwrap();
    for (name, text) in rubric_files(policy) {
        fs::write(folder.join(name), text).unwrap();
    }
    folder
}

/// Gives the class the settings, the download and the roster of a `cohort` command.
fn take_in(update: &mut Update, command: &Command, catalog: &Catalog) -> Result<(), CohortError> {
    let mut settings = Settings::default();
    for (id, package) in &catalog.packages {
        settings.exercises.insert(id.clone(), package.key.clone());
    }
    update.set_settings(settings)?;

    let download = if command.handed.is_empty() {
        None
    } else {
        Some(copy_in(&update.class, &command.handed)?)
    };
    let roster_text = match &command.roster {
        Some(text) => Some(text.clone()),
        None if command.has_roster => Some(roster(&command.handed)),
        None => None,
    };
    let roster = roster_text.map(|text| Roster::parse(text.as_bytes(), &TimeZone::UTC).unwrap());
    update.class.state.take_in(download, roster);

    let regrade = command.regrade.map(|(student, _)| student.to_owned());
    update.class.discard_results(regrade.as_slice())
}

pub fn read_catalog(course: &Course) -> Arc<Catalog> {
    static READ: Mutex<BTreeMap<[u8; 32], Arc<Catalog>>> = Mutex::new(BTreeMap::new());
    let mut read = READ.lock().unwrap();
    let catalog = read.entry(course.digest(&["rubrics"]).into());
    Arc::clone(catalog.or_insert_with(|| Arc::new(Catalog::read(course, &[]).unwrap())))
}

pub fn rubric_files(policy: Policy) -> [(&'static str, String); 2] {
    let rule = if policy.best { "best" } else { "latest" };
    let due = policy
        .due
        .map(|day| format!("due = 2027-01-{day:02}T23:00:00Z\n"));
    let course = format!(
        "pass_mark = 50\nattempts = '{rule}'\nletter = [{{ letter = 'A', from = 0 }}]\n\
         [late]\ngrace_minutes = 0\npercent_per_day = 10\nmax_days = 99\nfloor = 50\n{}",
        due.unwrap_or_default()
    );

    let mut exercise = "exercise = 'ex'\n".to_owned();
    for (points, [first, second]) in [
        (policy.points, ["a", "b"]),
        (100 - policy.points, ["c", "d"]),
    ] {
        exercise += &format!(
            "[[criterion]]\nid = '{first}'\ntitle = 'Example'\npoints = {points}\nchecks = ['spec/{first}', 'spec/{second}']\n"
        );
    }
    exercise += "[void]\n";
    for (check, is_void) in ["a", "c"].iter().zip(policy.voids) {
        if is_void {
            exercise += &format!("'spec/{check}' = 'Unclear'\n");
        }
    }
    [("course.toml", course), ("ex.toml", exercise)]
}

fn roster(handed: &[Handed]) -> String {
    let mut text = "id,team,submitted_at\n".to_owned();
    for Handed::Upload(owner, work) | Handed::Listed(owner, work) in handed {
        let time = format!("2027-01-{:02} 1{}:00", work.day(), work.id % 3);
        text += &match *owner {
            "red" => format!("cy,red,{time}\ndi,red,{time}\n"),
            _ => format!("{owner},,{time}\n"),
        };
    }
    text
}

fn copy_in(class: &Class, handed: &[Handed]) -> Result<Download, CohortError> {
    let mut download = Download::default();
    for handed in handed {
        let Handed::Upload(owner, work) = *handed else {
            continue;
        };
        let sources = Sources {
            manifest: Some(format!("{} {}", work.id, work.passes)),
            ..Sources::default()
        };
        let submission = Submission {
            exercises: [(exercise_id("ex"), LoadOutcome::Received(sources))].into(),
            ..Submission::default()
        };
        let author = Author {
            name: owner.to_owned(),
            ..Author::default()
        };
        let found = Found {
            name: owner.to_owned(),
            authors: vec![author],
            ..Found::default()
        };
        let upload = class.store_upload(found, &submission)?;
        download.uploads.push(upload);
    }
    Ok(download)
}

/// Returns a record for each check, from the bits of [`Work::passes`].
pub fn records(passes: u8) -> Vec<CheckRecord> {
    let mut records = Vec::new();
    for (bit, name) in CHECKS.iter().enumerate() {
        let verdict = if passes >> bit & 1 == 1 {
            Verdict::Passed
        } else if passes >> CHECKS.len() == 1 {
            Verdict::Inconclusive
        } else {
            Verdict::Failed
        };
        records.push(record(&check_id(&format!("spec/{name}")), verdict));
    }
    records
}

/// Reads each verdict from the stored copy of the upload.
pub fn grade(class: &Class, verdicts: &BTreeMap<u32, u8>) -> Result<(), CohortError> {
    for upload in class.uploads() {
        if class.completion(upload) == Completion::Final {
            continue;
        }
        let mut submission = class.submission(&upload.key)?;
        let mut exercises = BTreeMap::new();
        for id in class.exercises() {
            let outcome = submission.exercises.remove(&id);
            exercises.insert(id, run_exercise(outcome, verdicts));
        }
        let grading = Grading {
            exercises,
            session: session(),
        };
        class.improve(upload, &Record::Graded(Box::new(grading)))?;
    }
    Ok(())
}

fn run_exercise(outcome: Option<LoadOutcome>, verdicts: &BTreeMap<u32, u8>) -> ExerciseRun {
    let mut run = ExerciseRun {
        folder: String::new(),
        results: RunResults::Missing,
        placeholders: Default::default(),
        digests: ExerciseDigests::default(),
        wall_ms: 0.0,
        cached: false,
    };
    let Some(LoadOutcome::Received(sources)) = outcome else {
        return run;
    };

    let (work, own_passes) = sources.manifest.as_ref().unwrap().split_once(' ').unwrap();
    let passes = match verdicts.get(&work.parse().unwrap()) {
        Some(&passes) => passes,
        None => own_passes.parse().unwrap(),
    };
    run.digests.submission = format!("work {work}");
    run.results = RunResults::graded(records(passes), Vec::new());
    run
}
