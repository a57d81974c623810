//! Runs [drafts](moulinette_course::drafts) on a class, and lists their results for the class page.
//!
//! The results are kept in a file of their own. No mark and no report depends on that file. If the
//! file is lost or damaged, the drafts run again.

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

/// The contents of [`FILE`]: the results of the drafts, by exercise.
type Stored = BTreeMap<ExerciseId, Results>;

/// The results of the drafts of one exercise.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Results {
    /// A digest of everything that the results depend on, apart from the uploads.
    key: String,
    /// The path of `checks.rs`, as messages show it.
    file: String,
    /// The name of each draft. A draft that could not be used comes with the reason.
    drafts: Vec<(String, Option<String>)>,
    /// The results on each upload, by the key of the upload.
    uploads: BTreeMap<String, Comparisons>,
}

/// The results of the drafts on one upload, by the name of the draft. The value is the first
/// difference from the reference, or `None` if the upload agrees with the reference. A draft that
/// could not be decided is left out.
type Comparisons = BTreeMap<String, Option<Difference>>;

impl Class {
    /// Runs the drafts of the exercises in `catalog` on the uploads that have no draft results yet,
    /// and stores the results in the class directory. `grader` must have the course that
    /// `Course::with_drafts` returns, whose only hidden checks are the drafts.
    ///
    /// Returns a message for each draft that cannot be used, and for each upload that had an error.
    ///
    /// # Errors
    ///
    /// Fails if the results cannot be stored, or on a signal.
    pub async fn run_drafts(&self, grader: &Grader, catalog: &Catalog) -> io::Result<Vec<String>> {
        let course = &grader.env.course;
        // Forget the results of exercises that no longer have drafts.
        let mut stored = read_results(self);
        stored.retain(|id, _| course.draft_names(id).is_some());

        let mut problems = Vec::new();
        for (id, package) in &catalog.packages {
            let Some(names) = course.draft_names(id) else {
                continue;
            };

            let results = stored.entry(id.clone()).or_default();

            // `file` is the path of the exercise's `checks.rs`, as messages show it.
            results.file = course.label(&checks::path(id));
            let outcome = self
                .run_drafts_of_exercise(results, grader, package, &mut problems)
                .await;
            if let Err(error) = outcome {
                problems.push(format!("the drafts of {id} were not run: {error}"));
                results.reject_all(names, &error.to_string());
            }

            // Store nothing after a signal, because the signal may have made drafts fail.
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

    /// Runs the drafts of one exercise on each upload that is not in `results` yet, and adds the
    /// outcomes to `results`. Adds a message to `problems` for each draft or upload that fails.
    ///
    /// Fails if the drafts do not compile, and on faults of the host.
    async fn run_drafts_of_exercise(
        &self,
        results: &mut Results,
        grader: &Grader,
        package: &Package,
        problems: &mut Vec<String>,
    ) -> Result<(), Box<dyn std::error::Error>> {
        // From here on, `package` is a form of the exercise whose only hidden checks are the
        // drafts.
        let package = package.drafts(&grader.env.course)?;
        let id = &package.exercise.id;

        // A draft is usable only if the reference passes it.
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

        // Discard the stored results if the drafts or the settings of the class have changed.
        let inputs = (&self.state.settings, &package.key, &usable);
        let key = storage::digest(&serde_json::to_vec(&inputs)?);
        if results.key != key {
            results.key = key;
            results.uploads.clear();
        }

        if usable.is_empty() {
            return Ok(());
        }

        // Run the drafts on the remaining uploads, several at a time.
        let mut remaining = self.uploads();
        remaining.retain(|upload| !results.uploads.contains_key(&upload.key));
        let mut comparisons = Vec::new();
        for upload in remaining {
            let comparison = self.compare(upload, grader, &package, &usable);
            comparisons.push(async move { (upload, comparison.await) });
        }
        let uploads_at_once = grader.env.scheduler.jobs() + 1;
        let mut runs = stream::iter(comparisons).buffer_unordered(uploads_at_once);

        while let Some((upload, outcome)) = runs.next().await {
            match outcome {
                Ok(comparisons) => {
                    results.uploads.insert(upload.key.clone(), comparisons);
                }
                Err(error) => {
                    let name = &upload.name;
                    problems.push(format!("the drafts of {id} failed on `{name}`: {error}"));
                }
            }
        }
        Ok(())
    }

    /// Runs the drafts `ids` of `package` on one upload, and returns where the upload differs from
    /// the reference. The result is empty if the upload lacks the exercise or does not compile.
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

        // Each check is one draft. A draft that gave no decision is left out, and `None` means that
        // the upload agrees with the reference.
        for check in checks {
            let name = check.id.name().to_owned();
            let difference = match check.verdict {
                Verdict::NotCompiled | Verdict::NotRun | Verdict::Inconclusive => continue,
                Verdict::Passed => None,
                _ => Some(first_difference(check)),
            };
            comparisons.insert(name, difference);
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

/// Describes a failed draft by the calls of its counterexample, up to the first call whose answer
/// differs from the reference's answer.
fn first_difference(check: CheckRecord) -> Difference {
    let mut difference = Difference {
        calls: Vec::new(),
        expected: String::new(),
        actual: check.detail,
    };

    let Some(counterexample) = check.counterexample else {
        return difference;
    };

    for step in counterexample.steps {
        difference.calls.push(step.call);
        if let Some(expected) = step.expected {
            difference.expected = expected;
            difference.actual = step.actual;
            break;
        }
    }
    difference
}

/// Reads the stored results of the drafts. A missing or damaged file counts as empty.
fn read_results(class: &Class) -> Stored {
    let Ok(Some(bytes)) = storage::read(&class.dir.join(FILE)) else {
        return Stored::new();
    };
    serde_json::from_slice(&bytes).unwrap_or_default()
}

/// Returns the drafts for the class's HTML page. Each draft counts the students who agree with the
/// reference, and lists the students who differ. `rows` has each student's line in the table of
/// grades. Only the attempt that counts is considered.
pub(super) fn list(class: &Class, catalog: &Catalog, rows: &[Row<'_>]) -> Vec<Draft> {
    let mut listed = Vec::new();
    for (id, results) in read_results(class) {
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

/// Adds the student of `row` to `draft`, as agreeing with the reference, differing from it, or not
/// compared. A student without an attempt that counts is left out.
fn add_student(draft: &mut Draft, results: &Results, class: &Class, row: &Row<'_>) {
    let Some(number) = row.attempt else {
        return;
    };
    let upload = class.state.upload_of(row.student.attempt(number));

    let comparisons = results.uploads.get(&upload.key);
    match comparisons.and_then(|by_draft| by_draft.get(&draft.name)) {
        None => draft.uncompared += 1,
        Some(None) => draft.agreeing += 1,
        Some(Some(difference)) => draft.dissenters.push(Dissenter {
            name: row.student.name_or_id().to_owned(),
            report: row.student.report_path(),
            difference: difference.clone(),
        }),
    }
}
