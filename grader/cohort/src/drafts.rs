//! Runs [drafts](moulinette_course::drafts) on a class, and lists their results for the class page.
//!
//! The results are kept in a file of their own, which no mark, state or student's file is derived
//! from. If it is lost or damaged, the drafts run again.

use std::collections::BTreeMap;
use std::io;

use futures_util::{StreamExt, stream};
use serde::{Deserialize, Serialize};

use super::{Class, Row, Upload, storage};
use moulinette_course::catalog::{Catalog, Package};
use moulinette_course::checks;
use moulinette_engine::grade::Grader;
use moulinette_host::signals;
use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_report::class::drafts::{Difference, Dissenter, Draft};
use moulinette_submission::load::LoadOutcome;

const FILE: &str = "drafts.json";

/// The contents of [`FILE`].
type Stored = BTreeMap<ExerciseId, Results>;

/// The results of the drafts of one exercise.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Results {
    /// A digest of everything that the comparisons depend on.
    key: String,
    /// The path of `checks.rs`, as messages show it.
    file: String,
    /// The name of each draft, with the reason why it was not run, if it was not.
    drafts: Vec<(String, Option<String>)>,
    /// By the key of the upload.
    uploads: BTreeMap<String, Comparisons>,
}

/// The drafts that an upload was compared on, by name, each with the difference that it found.
type Comparisons = BTreeMap<String, Option<Difference>>;

impl Class {
    /// Runs the drafts of the exercises in `catalog` on the uploads that have no results yet. The
    /// course of `grader` comes from `Course::with_drafts`.
    ///
    /// Returns a line for each draft that cannot be used, and for each upload that had an error.
    ///
    /// # Errors
    ///
    /// Fails only if the results cannot be stored.
    pub async fn run_drafts(&self, grader: &Grader, catalog: &Catalog) -> io::Result<Vec<String>> {
        let course = &grader.env.course;
        let mut stored = read(self);
        stored.retain(|id, _| course.draft_names(id).is_some());

        let mut problems = Vec::new();
        for (id, package) in &catalog.packages {
            let Some(names) = course.draft_names(id) else {
                continue;
            };

            let results = stored.entry(id.clone()).or_default();
            results.file = course.label(&checks::path(id));
            if let Err(error) = self.update(results, grader, package, &mut problems).await {
                problems.push(format!("the drafts of {id} were not run: {error}"));
                results.reject_all(names, &error.to_string());
            }

            // The signal may have made checks fail.
            if signals::received().is_some() {
                return Err(io::ErrorKind::Interrupted.into());
            }
            self.write(FILE, &serde_json::to_vec(&stored)?)?;
        }
        Ok(problems)
    }

    /// Removes the results of all drafts.
    pub fn forget_drafts(&self) -> io::Result<()> {
        storage::remove(&self.dir.join(FILE))
    }

    /// Brings the `results` of the drafts of `package` up to date, and adds to `problems`.
    async fn update(
        &self,
        results: &mut Results,
        grader: &Grader,
        package: &Package,
        problems: &mut Vec<String>,
    ) -> Result<(), Box<dyn std::error::Error>> {
        let package = package.drafts(&grader.env.course)?;
        let id = &package.exercise.id;

        let mut usable = Vec::new();
        results.drafts.clear();
        for draft in grader.run_drafts_on_reference(&package).await? {
            let name = draft.id.name().to_owned();
            match &draft.problem {
                Some(problem) => problems.push(format!("draft `{name}` of {id}: {problem}")),
                None => usable.push(draft.id),
            }
            results.drafts.push((name, draft.problem));
        }

        let inputs = (&self.state.settings, &package.key, &usable);
        let key = storage::digest(&serde_json::to_vec(&inputs)?);
        if results.key != key {
            results.key = key;
            results.uploads.clear();
        }

        let mut pending = self.uploads();
        pending.retain(|upload| !usable.is_empty() && !results.uploads.contains_key(&upload.key));

        let (package, usable) = (&package, &usable);
        let mut runs =
            stream::iter(pending)
                .map(|upload| async move {
                    (upload, self.compare(upload, grader, package, usable).await)
                })
                .buffer_unordered(grader.env.scheduler.jobs() + 1);
        while let Some((upload, compared)) = runs.next().await {
            match compared {
                Ok(comparisons) => results.uploads.extend([(upload.key.clone(), comparisons)]),
                Err(error) => {
                    let name = &upload.name;
                    problems.push(format!("the drafts of {id} failed on `{name}`: {error}"));
                }
            }
        }
        Ok(())
    }

    /// Runs the drafts `ids` of `package` on one upload.
    async fn compare(
        &self,
        upload: &Upload,
        grader: &Grader,
        package: &Package,
        ids: &[CheckId],
    ) -> Result<Comparisons, Box<dyn std::error::Error>> {
        let mut comparisons = Comparisons::new();

        let mut submission = self.submission(&upload.key)?;
        let outcome = submission.exercises.remove(&package.exercise.id);
        let Some(LoadOutcome::Received(sources)) = outcome else {
            return Ok(comparisons);
        };

        let scope = Scope::Only(ids.to_vec());
        let RunResults::Graded { checks, .. } = grader.check(package, sources, &scope).await?
        else {
            return Ok(comparisons);
        };

        for check in checks {
            let name = check.id.name().to_owned();
            match check.verdict {
                Verdict::NotCompiled | Verdict::NotRun | Verdict::Inconclusive => {}
                Verdict::Passed => comparisons.extend([(name, None)]),
                _ => comparisons.extend([(name, Some(difference(check)))]),
            }
        }
        Ok(comparisons)
    }
}

impl Results {
    /// Records that none of the drafts `names` could be run, because of `problem`.
    fn reject_all(&mut self, names: &[String], problem: &str) {
        let name = match names {
            [] => "checks.rs".to_owned(),
            names => names.join(", "),
        };
        self.drafts = vec![(name, Some(problem.to_owned()))];
        self.uploads.clear();
    }
}

/// Returns the script of a failed check, up to the first call whose answer differs.
fn difference(check: CheckRecord) -> Difference {
    let mut difference = Difference {
        calls: Vec::new(),
        expected: String::new(),
        actual: check.detail,
    };

    let steps = check.counterexample.into_iter().flat_map(|it| it.steps);
    for step in steps {
        difference.calls.push(step.call);
        if let Some(expected) = step.expected {
            difference.expected = expected;
            difference.actual = step.actual;
            break;
        }
    }
    difference
}

fn read(class: &Class) -> Stored {
    let bytes = storage::read(&class.dir.join(FILE)).ok().flatten();
    serde_json::from_slice(&bytes.unwrap_or_default()).unwrap_or_default()
}

/// Returns the drafts of the last run of `cohort`, with their results on the attempts that count.
pub(super) fn list(class: &Class, catalog: &Catalog, rows: &[Row<'_>]) -> Vec<Draft> {
    let mut listed = Vec::new();
    for (id, results) in read(class) {
        if !catalog.packages.contains_key(&id) {
            continue;
        }

        for (name, problem) in &results.drafts {
            let mut draft = Draft {
                exercise: id.to_string(),
                name: name.clone(),
                file: results.file.clone(),
                problem: problem.clone(),
                ..Draft::default()
            };
            for row in rows {
                add_student(&mut draft, &results, class, row);
            }
            listed.push(draft);
        }
    }
    listed
}

/// Counts the student of `row` in `draft`, if they have an attempt that counts.
fn add_student(draft: &mut Draft, results: &Results, class: &Class, row: &Row<'_>) {
    let Some(number) = row.attempt else {
        return;
    };
    let upload = class.state.upload_of(&row.student.attempts[number - 1]);

    let comparisons = results.uploads.get(&upload.key);
    match comparisons.and_then(|all| all.get(&draft.name)) {
        None => draft.uncompared += 1,
        Some(None) => draft.agreeing += 1,
        Some(Some(difference)) => draft.dissenters.push(Dissenter {
            name: row.student.name_or_id().to_owned(),
            report: row.student.report_path(),
            difference: difference.clone(),
        }),
    }
}
