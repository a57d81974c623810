//! Runs `cohort` and `rescore` on real downloads and rosters, with grading stubbed out.

use std::collections::BTreeMap;
use std::fs::File;
use std::sync::LazyLock;

use jiff::Timestamp;

use super::super::fixture::{self, Fixture};
use crate::export::Review;
use crate::model_test::partial;
use crate::{Class, CohortError, Completion, Input, Record, RemarkFilter, Roster, RosterFiles};
use crate::{Collector, Materials, Settings, Update};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::{ExerciseRun, Grading};
use moulinette_model::run_results::RunResults;
use moulinette_score::testing::session;
use moulinette_submission::load::LoadOutcome;

/// The code of the starter's two files, and of a file whose two checks pass.
pub const STARTER: &str = "mod part;\nfn work() { todo!() }\n";
pub const SOLVED: &str = "mod part;\nfn work() { solved() }\n";

/// Week 1 has `alpha`, and week 2 has `beta`. Each late day costs 10 percent, for up to five days.
const RULES: &str = "pass_mark = 50\ntime_zone = 'Europe/Paris'\n\
    [late]\ngrace_minutes = 0\npercent_per_day = 10\nmax_days = 5\nfloor = 0\n\
    [[assignment]]\nname = 'week-1'\nexercises = ['alpha']\n\
    release = 2024-01-01\ndue = 2024-01-07T18:00:00\n\
    [[assignment]]\nname = 'week-2'\nexercises = ['beta']\n\
    release = 2024-01-10\ndue = 2024-01-14T18:00:00\n";

static COURSE: LazyLock<Course> = LazyLock::new(|| course(""));

/// Returns the course, with these `settings` at the top of its `course.toml`.
pub fn course(settings: &str) -> Course {
    course_with(&format!("{settings}\n{RULES}"))
}

/// Returns the course, with `old` replaced by `new` in its `course.toml`.
pub fn edited_course(old: &str, new: &str) -> Course {
    assert!(RULES.contains(old), "{old}");
    course_with(&RULES.replace(old, new))
}

/// Returns the course, in which half of the points of `beta` are for `design`, and given by hand.
pub fn course_with_hand_marks() -> Course {
    let design = "[[criterion]]\nid = 'design'\ntitle = 'Design'\npoints = 100\nmanual = true\n";
    course_with_criteria(RULES, design)
}

fn course_with(rules: &str) -> Course {
    course_with_criteria(rules, "")
}

fn course_with_criteria(rules: &str, criteria_of_beta: &str) -> Course {
    let rubric = |id: &str| {
        format!(
            "exercise = '{id}'\n[[criterion]]\nid = 'all'\ntitle = 'Example'\npoints = 100\n\
             checks = ['spec/a', 'spec/b', 'spec/c', 'spec/d']\n"
        )
    };
    let rubrics = [
        ("course.toml", rules.to_owned()),
        ("alpha.toml", rubric("alpha")),
        ("beta.toml", rubric("beta") + criteria_of_beta),
    ];
    fixture::course_with_starter(
        &["alpha", "beta"],
        &rubrics,
        &[("src/lib.rs", STARTER), ("src/part.rs", STARTER)],
    )
}

/// The files and options of one `cohort`.
#[derive(Debug, Clone, Default)]
pub struct Run {
    /// The texts of the download's files, by path.
    pub download: BTreeMap<String, String>,
    /// The time at which the download was made, if not just now.
    pub made_at: Option<Timestamp>,
    /// The time at which the run collects the roster's repositories, if it does.
    pub collects_at: Option<Timestamp>,
    pub roster: Option<String>,
    pub worksheet: Option<String>,
    pub assignment: Option<&'static str>,
    /// The name and the text of a file that the instructor first writes into the class.
    pub file: Option<(&'static str, String)>,
    pub confirms: bool,
}

/// A class directory, and the number of its downloads.
pub struct Directory {
    pub fixture: Fixture,
    pub course: Course,
    downloads: usize,
    last_download: BTreeMap<String, String>,
}

impl Directory {
    pub fn new() -> Self {
        Self {
            fixture: Fixture::new(),
            course: COURSE.clone(),
            downloads: 0,
            last_download: BTreeMap::new(),
        }
    }

    /// Runs `cohort`. The error has the invalid input, the stops, or the edit that waits.
    pub fn cohort(&mut self, run: &Run) -> Result<(), String> {
        // An instructor who repeats a run gives the same folder.
        if run.download != self.last_download || run.made_at.is_some() {
            self.downloads += 1;
            self.last_download.clone_from(&run.download);
            for (path, text) in &run.download {
                self.fixture
                    .write(&format!("{}/{path}", self.folder()), text);
            }
        }
        if let Some(time) = run.made_at {
            let folder = File::open(self.fixture.path(&self.folder())).unwrap();
            folder.set_modified(time.into()).unwrap();
        }
        if let Some((name, text)) = &run.file {
            self.fixture.write(&format!("class/{name}"), text);
        }

        self.update(run).unwrap_or_else(|error| {
            assert!(error.is_invalid_input(), "{error}");
            Err(error.to_string())
        })
    }

    fn folder(&self) -> String {
        format!("download-{}", self.downloads)
    }

    fn update(&self, run: &Run) -> Result<Result<(), String>, CohortError> {
        let mut update = Update::begin(&self.fixture.path("class"), || {})?;
        update.confirmed = run.confirms;
        let mut catalog = self.set_up(&mut update, run)?;

        let folder = self.fixture.path(&self.folder());
        let stops = update.find_stops(&catalog, &[&folder], &Review::default(), Vec::new())?;
        if !stops.is_empty() {
            return Ok(Err(
                Vec::from_iter(stops.iter().map(ToString::to_string)).join("\n")
            ));
        }

        // Another address gives other commits, whose marks the preview shows.
        if run.collects_at.is_some() && !update.list_uploads_to_compare().is_empty() {
            grade(&update.class)?;
        }
        let edit = update.find_waiting_edit(&catalog)?;
        if let Some(edit) = &edit {
            update.leave_out(edit.clone());
            catalog = self.set_up(&mut update, run)?;
            if update.find_waiting_edit(&catalog)?.is_some() {
                return Ok(Err(edit.to_string()));
            }
        }

        update.remember_materials(&Materials::new(&self.course, &catalog, |_| String::new()))?;
        update.save()?;
        grade(&update.class)?;
        partial::check_summaries(&update.class, &catalog);
        update.finish(&catalog, "cohort", |_| Ok(()))?;
        Ok(edit.map_or(Ok(()), |edit| Err(edit.to_string())))
    }

    /// Gives `update` the settings, the download and the roster of `run`, and returns its catalog.
    fn set_up(&self, update: &mut Update, run: &Run) -> Result<Catalog, CohortError> {
        let course = update.apply_rubrics(self.course.clone())?;
        let catalog = select(&course, run.assignment);
        let exercises = Vec::from_iter(catalog.packages.keys().cloned());

        let mut settings = Settings::default();
        for (id, package) in &catalog.packages {
            settings.exercises.insert(id.clone(), package.key.clone());
        }
        update.set_settings(settings)?;

        let mut download = None;
        if !run.download.is_empty() {
            let path = self.fixture.path(&self.folder());
            let input = Input::open(&path, None, &exercises, &update.class.dir)?;
            download = Some(update.class.copy_in(&input, &catalog)?);
        }
        let roster = self.read_roster(run, &update.class, &catalog)?;
        update.class.state.take_in(download, roster);

        if let Some(time) = run.collects_at {
            let clock = move || time;
            let mut collector = Collector::new(&|_| ());
            collector.clock = &clock;
            collector.collect_class(&update.class, None)?;
        }
        if run.collects_at.is_some() || update.class.state.has_collected() {
            update.select_commits(&catalog)?;
        }

        update.prepare(&course, &catalog)?;
        Ok(catalog)
    }

    fn read_roster(
        &self,
        run: &Run,
        class: &Class,
        catalog: &Catalog,
    ) -> Result<Option<Roster>, CohortError> {
        let write = |name: &str, text: &Option<String>| {
            self.fixture.write(name, text.as_ref()?);
            Some(self.fixture.path(name))
        };
        let roster = write("roster.csv", &run.roster);
        let worksheet = write("worksheet.csv", &run.worksheet);
        let files = RosterFiles {
            roster: roster.as_deref(),
            worksheet: worksheet.as_deref(),
            ..RosterFiles::default()
        };
        files.read(&class.state, &catalog.rules, &class.exercises())
    }

    /// Runs `rescore --apply` with the changes that `edit` makes, and returns what `read` finds in
    /// the rows.
    pub fn rescore<T>(
        &self,
        edit: impl FnOnce(&mut Update, &Catalog),
        read: impl FnOnce(&[crate::Row<'_>]) -> T,
    ) -> T {
        let mut update = Update::begin(&self.fixture.path("class"), || {}).unwrap();
        let catalog = select(&self.course, update.class.state.assignment.as_deref());
        update.prepare(&self.course, &catalog).unwrap();
        edit(&mut update, &catalog);
        partial::check_summaries(&update.class, &catalog);
        read(&update.finish(&catalog, "rescore", |_| Ok(())).unwrap().rows)
    }

    pub fn accept(&self, remarks: &str) {
        let remarks: RemarkFilter = remarks.parse().unwrap();
        self.rescore(|it, catalog| it.accept(&remarks, catalog).unwrap(), |_| ());
    }

    pub fn unaccept(&self, remarks: &str) {
        let remarks: RemarkFilter = remarks.parse().unwrap();
        self.rescore(|it, _| it.unaccept(&remarks).unwrap(), |_| ());
    }

    /// Returns each student's cell in a `column` of `grades.csv`, by ID.
    pub fn column(&self, column: &str) -> BTreeMap<String, String> {
        let mut cells = BTreeMap::new();
        for line in self.fixture.columns(&["id", column]) {
            let (id, cell) = line.split_once(' ').unwrap();
            cells.insert(id.to_owned(), cell.to_owned());
        }
        cells
    }
}

/// Returns the catalog of `assignment` in `course`, or else of all exercises.
fn select(course: &Course, assignment: Option<&str>) -> Catalog {
    let mut catalog = Catalog::clone(&fixture::read_catalog(course));
    if let Some(name) = assignment {
        let exercises = catalog.rules.assignment(name).unwrap().exercises.clone();
        catalog.packages.retain(|id, _| exercises.contains(id));
    }
    catalog.rules.selected_assignment = assignment.map(str::to_owned);
    catalog
}

/// Passes two checks for each of the files `lib.rs` and `part.rs` that is solved.
fn grade(class: &Class) -> Result<(), CohortError> {
    for upload in class.uploads() {
        if class.completion(upload) == Completion::Final {
            continue;
        }
        let mut submission = class.submission(&upload.key)?;

        let mut exercises = BTreeMap::new();
        for id in class.exercises() {
            let results = match submission.exercises.remove(&id) {
                None => RunResults::Missing,
                Some(LoadOutcome::Malformed(findings)) => RunResults::Refused { findings },
                Some(LoadOutcome::Received(sources)) => {
                    let is_solved = |path| {
                        sources
                            .files
                            .get(path)
                            .is_some_and(|it| it.contains(SOLVED))
                    };
                    let passes = 3 * u8::from(is_solved("src/lib.rs"))
                        + 12 * u8::from(is_solved("src/part.rs"));
                    RunResults::graded(fixture::records(passes), sources.findings)
                }
            };
            let run = ExerciseRun {
                folder: String::new(),
                results,
                placeholders: Default::default(),
                digests: Default::default(),
                wall_ms: 0.0,
                cached: false,
            };
            exercises.insert(id, run);
        }

        let mut session = session();
        session.notes = submission.notes;
        class.improve(
            upload,
            &Record::Graded(Box::new(Grading { exercises, session })),
        )?;
    }
    Ok(())
}
