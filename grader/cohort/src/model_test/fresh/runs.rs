//! Runs `cohort` and `rescore` as `cli` does, without grading and without writing outputs.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use super::lms::{DUE, Delivery, Work};
use crate::Update;
use crate::model_test::fixture::{self, Fixture};
use crate::model_test::partial;
use crate::{Class, ClassState, CohortError, Download, RosterFiles, Settings};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_model::ids::ExerciseId;
use moulinette_score::testing::exercise_id;
use moulinette_submission::load::{LoadOutcome, Sources, Submission};

const ASSIGNMENT: &str = "hw";

/// The state of the course. Its exercise `alpha` has a criterion that is marked by hand.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Plan {
    /// Whether the assignment has the exercise `beta` too.
    pub has_beta: bool,
    /// The points of the criterion that is marked by hand.
    pub maximum: u32,
    pub is_best: bool,
    pub scale: u32,
}

/// A class directory.
pub struct Directory {
    pub fixture: Fixture,
    /// The state after the last run.
    pub state: ClassState,
    /// The ID of the work in each stored upload, by its version.
    pub works: BTreeMap<String, u32>,
}

impl Plan {
    pub fn course(self) -> Arc<Course> {
        static COURSES: Mutex<BTreeMap<Plan, Arc<Course>>> = Mutex::new(BTreeMap::new());
        let mut courses = COURSES.lock().unwrap();
        let read = || Arc::new(fixture::course(&["alpha", "beta"], &self.rubric_files()));
        Arc::clone(courses.entry(self).or_insert_with(read))
    }

    /// Reads these exercises, or those of the assignment if there are none.
    pub fn catalog(self, exercises: &[ExerciseId]) -> Arc<Catalog> {
        type Key = (Plan, Vec<ExerciseId>);
        static CATALOGS: Mutex<BTreeMap<Key, Arc<Catalog>>> = Mutex::new(BTreeMap::new());

        let mut exercises = exercises.to_vec();
        if exercises.is_empty() {
            exercises.push(exercise_id("alpha"));
            exercises.extend(self.has_beta.then(|| exercise_id("beta")));
        }
        let mut catalogs = CATALOGS.lock().unwrap();
        let catalog = catalogs
            .entry((self, exercises.clone()))
            .or_insert_with(|| {
                let mut catalog = Catalog::read(&self.course(), &exercises).unwrap();
                catalog.select_assignment(ASSIGNMENT).unwrap();
                Arc::new(catalog)
            });
        Arc::clone(catalog)
    }

    fn rubric_files(self) -> [(&'static str, String); 3] {
        let rule = if self.is_best { "best" } else { "latest" };
        let beta = if self.has_beta { ", 'beta'" } else { "" };
        let scale = self.scale;
        let course = format!(
            "scale = {scale}\ntime_zone = 'UTC'\npass_mark = 50\nattempts = '{rule}'\nletter = [{{ letter = 'A', from = 0 }}]\n\
             late = {{ grace_minutes = 0, percent_per_day = 10, max_days = 99, floor = 50 }}\n\
             assignment = [{{ name = '{ASSIGNMENT}', exercises = ['alpha'{beta}], due = {DUE} }}]\n"
        );

        let checks = |exercise: &str, points: u32| {
            format!(
                "exercise = '{exercise}'\n[[criterion]]\nid = 'tests'\ntitle = 'Tests'\npoints = {points}\nchecks = ['*']\n"
            )
        };
        let design = format!(
            "[[criterion]]\nid = 'design'\ntitle = 'Design'\npoints = {}\nmanual = true\n",
            self.maximum
        );
        [
            ("course.toml", course),
            ("alpha.toml", checks("alpha", 100 - self.maximum) + &design),
            ("beta.toml", checks("beta", 100)),
        ]
    }
}

impl Directory {
    pub fn new() -> Self {
        Self {
            fixture: Fixture::new(),
            state: ClassState::default(),
            works: BTreeMap::new(),
        }
    }

    /// Runs `cohort` or `rescore --apply` with `--confirm`, so that nothing stops a wrong mark.
    pub fn run(
        &mut self,
        plan: Plan,
        delivery: &Delivery,
        is_cohort: bool,
    ) -> Result<(), CohortError> {
        let mut update = Update::begin(&self.fixture.path("class"), || {})?;
        update.confirmed = true;
        self.update(update, plan, delivery, is_cohort)
    }

    pub fn update(
        &mut self,
        mut update: Update,
        plan: Plan,
        delivery: &Delivery,
        is_cohort: bool,
    ) -> Result<(), CohortError> {
        let rules = &plan.catalog(&[]).rules;
        let exercises = update.class.state.assigned_exercises(rules);
        let catalog = plan.catalog(&exercises);

        let write = |name: &str, text: &Option<String>| {
            self.fixture.write(name, text.as_ref()?);
            Some(self.fixture.path(name))
        };
        let roster = write("roster.csv", &delivery.roster);
        let worksheet = write("worksheet.csv", &delivery.worksheet);
        let files = RosterFiles {
            roster: roster.as_deref(),
            worksheet: worksheet.as_deref(),
            ..RosterFiles::default()
        };

        if is_cohort {
            let mut settings = Settings::default();
            for (id, package) in &catalog.packages {
                settings.exercises.insert(id.clone(), package.key.clone());
            }
            update.set_settings(settings)?;
        }

        let class = &mut update.class;
        if delivery.needs_cohort() {
            let roster = files.read(&class.state, rules, &class.exercises())?;
            let download = self.copy_in(class, delivery)?;
            class.state.take_in(download, roster);
        } else {
            class.follow_worksheet(files, rules)?;
        }

        update.prepare(&plan.course(), &catalog)?;
        if is_cohort {
            fixture::grade(&update.class, &BTreeMap::new())?;
        }
        partial::check_summaries(&update.class, &catalog);
        update.finish(&catalog, "test", |_| Ok(()))?;
        self.state = update.into_class().state;
        Ok(())
    }

    fn copy_in(
        &mut self,
        class: &Class,
        delivery: &Delivery,
    ) -> Result<Option<Download>, CohortError> {
        let Some(uploads) = &delivery.uploads else {
            return Ok(None);
        };

        let mut download = Download::default();
        for (found, work) in uploads {
            let upload = class.store_upload(found.clone(), &read(*work, &class.exercises()))?;
            self.works.insert(upload.version(), work.id);
            download.uploads.push(upload);
        }
        Ok(Some(download))
    }
}

/// Returns the files that `work` has for `exercises`.
fn read(work: Work, exercises: &[ExerciseId]) -> Submission {
    let mut submission = Submission::default();
    for id in exercises {
        let passes = match id.as_str() {
            "alpha" => Some(work.alpha),
            _ => work.beta,
        };
        if let Some(passes) = passes {
            let sources = Sources {
                manifest: Some(format!("{} {passes}", work.code)),
                ..Sources::default()
            };
            let outcome = LoadOutcome::Received(sources);
            submission.exercises.insert(id.clone(), outcome);
        }
    }

    let answer = ("ANSWER.md".to_owned(), format!("Answer {}", work.id));
    let files = submission.other_files.exercises.entry(exercise_id("alpha"));
    files.or_default().texts.extend([answer]);
    submission
}
