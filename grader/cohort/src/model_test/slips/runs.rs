//! Runs `cohort` and `rescore` on real downloads and rosters, with grading stubbed out.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use super::super::fixture::{self, Fixture};
use crate::model_test::partial;
use crate::{Class, CohortError, Completion, Input, Record, Remarks, Roster, RosterFiles};
use crate::{Settings, Update};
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
    let rubric = |id: &str| {
        format!(
            "exercise = '{id}'\n[[criterion]]\nid = 'all'\ntitle = 'Example'\npoints = 100\n\
             checks = ['spec/a', 'spec/b', 'spec/c', 'spec/d']\n"
        )
    };
    let rubrics = [
        ("course.toml", format!("{settings}\n{RULES}")),
        ("alpha.toml", rubric("alpha")),
        ("beta.toml", rubric("beta")),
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
    pub roster: Option<String>,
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
}

impl Directory {
    pub fn new() -> Self {
        Self {
            fixture: Fixture::new(),
            course: COURSE.clone(),
            downloads: 0,
        }
    }

    fn catalog(&self, assignment: Option<&str>) -> Catalog {
        let mut catalog = Catalog::clone(&fixture::read_catalog(&self.course));
        if let Some(name) = assignment {
            let exercises = catalog.rules.assignment(name).unwrap().exercises.clone();
            catalog.packages.retain(|id, _| exercises.contains(id));
        }
        catalog.rules.selected_assignment = assignment.map(str::to_owned);
        catalog
    }

    pub fn cohort(&mut self, run: &Run) -> Result<(), CohortError> {
        self.downloads += 1;
        let folder = format!("download-{}", self.downloads);
        for (path, text) in &run.download {
            self.fixture.write(&format!("{folder}/{path}"), text);
        }
        if let Some((name, text)) = &run.file {
            self.fixture.write(&format!("class/{name}"), text);
        }

        let dir = self.fixture.path("class");
        let catalog = self.catalog(run.assignment);
        let exercises = Vec::from_iter(catalog.packages.keys().cloned());
        let mut update = Update::begin(&dir, || {})?;
        update.confirmed = run.confirms;
        let mut settings = Settings::default();
        for (id, package) in &catalog.packages {
            settings.exercises.insert(id.clone(), package.key.clone());
        }
        update.set_settings(settings)?;

        let mut download = None;
        if !run.download.is_empty() {
            let input = Input::open(&self.fixture.path(&folder), None, &exercises, &dir)?;
            download = Some(update.class.copy_in(&input, &catalog)?);
        }
        let roster = self.read_roster(run, &update.class, &catalog)?;
        update.class.state.add_and_match(download, roster);

        update.prepare(&self.course, &catalog)?;
        update.refuse_slips(&catalog, &[&self.fixture.path(&folder)])?;
        update.save()?;
        grade(&update.class)?;
        partial::check_summaries(&update.class, &catalog);
        update.finish(&catalog, "cohort", |_| Ok(())).map(drop)
    }

    fn read_roster(
        &self,
        run: &Run,
        class: &Class,
        catalog: &Catalog,
    ) -> Result<Option<Roster>, CohortError> {
        let Some(text) = &run.roster else {
            return Ok(None);
        };
        self.fixture.write("roster.csv", text);
        let files = RosterFiles {
            roster: Some(&self.fixture.path("roster.csv")),
            ..RosterFiles::default()
        };
        let earlier = class.state.latest_roster();
        files.read(earlier.as_ref(), &catalog.rules, &class.exercises())
    }

    /// Runs `rescore --apply` with the changes that `edit` makes, and returns what `read` finds in
    /// the rows.
    pub fn rescore<T>(
        &self,
        edit: impl FnOnce(&mut Update, &Catalog),
        read: impl FnOnce(&[crate::Row<'_>]) -> T,
    ) -> T {
        let mut update = Update::begin(&self.fixture.path("class"), || {}).unwrap();
        let catalog = self.catalog(update.class.state.assignment.as_deref());
        update.prepare(&self.course, &catalog).unwrap();
        edit(&mut update, &catalog);
        partial::check_summaries(&update.class, &catalog);
        read(&update.finish(&catalog, "rescore", |_| Ok(())).unwrap().rows)
    }

    pub fn accept(&self, remarks: &str) {
        let remarks: Remarks = remarks.parse().unwrap();
        self.rescore(|it, catalog| it.accept(&remarks, catalog).unwrap(), |_| ());
    }

    pub fn unaccept(&self, remarks: &str) {
        let remarks: Remarks = remarks.parse().unwrap();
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
