//! The raw results of a submission, which can be stored and scored later.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use moulinette_course::catalog::{Catalog, Package};
use moulinette_model::ids::ExerciseId;
use moulinette_model::result::{ExerciseDigests, ExerciseResult, Session};
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;
use moulinette_score as score;
use moulinette_score::scorecard::Scorecard;

/// The raw results of one submission: everything that scoring needs besides the rubrics.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Grading {
    /// The exercises to list on the scorecard, submitted or not.
    pub exercises: BTreeMap<ExerciseId, ExerciseRun>,
    /// The facts about the whole grading, such as the seed, the toolchain and the submission time.
    pub session: Session,
}

/// The raw results of one exercise.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ExerciseRun {
    /// The exercise's folder in the submission. Empty if the exercise has no folder of its own.
    pub folder: String,
    /// The verdicts of the exercise's checks, or the reason why no check ran.
    pub results: RunResults,
    /// The functions of `[side]` and `[core_steps]` that the student has left as placeholders. A
    /// function that the grader has replaced because of a compile error is not among them.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub placeholders: BTreeSet<String>,
    /// The digests of the submitted sources, the checks and the rubric at the time of grading.
    pub digests: ExerciseDigests,
    /// The grading time in milliseconds.
    pub wall_ms: f64,
    /// Whether the results came from the cache.
    pub cached: bool,
}

impl Grading {
    /// Returns the results of somebody who submitted none of the exercises of `catalog`.
    pub fn of_nothing(catalog: &Catalog, seed: u64, toolchain: &str) -> Self {
        let run = ExerciseRun {
            folder: String::new(),
            results: RunResults::Missing,
            placeholders: BTreeSet::new(),
            digests: ExerciseDigests::default(),
            wall_ms: 0.0,
            cached: false,
        };
        let ids = catalog.packages.keys();

        Self {
            exercises: ids.map(|id| (id.clone(), run.clone())).collect(),
            session: Session {
                seed,
                toolchain: toolchain.to_owned(),
                ..Session::default()
            },
        }
    }

    /// Computes the scorecard from the course's `rules`, such as the late policy, and from the
    /// rubrics of `catalog`. Exercises that the catalog lacks are left out.
    ///
    /// The current time affects no mark. It only decides whether hidden results are still withheld
    /// from students.
    pub fn score(self, catalog: &Catalog, rules: &CourseRules) -> Scorecard {
        let mut results = Vec::new();
        for (id, run) in self.exercises {
            if let Some(package) = catalog.packages.get(&id) {
                results.push(run.with_rubric_of(package));
            }
        }

        let now = Timestamp::now().max(self.session.submitted_at.unwrap_or_default());
        // `rules` may have one student's dates, which can be earlier or later than the class's.
        let withheld_until = |id: &ExerciseId| {
            let for_student = rules.withheld_until(id, now);
            let for_class = catalog.rules.withheld_until(id, now);
            for_student.max(for_class)
        };
        let before_due = score::before_due(&results, rules, &self.session, withheld_until);

        Scorecard {
            before_due: before_due.map(Box::new),
            ..score::score(&results, rules, &self.session)
        }
    }
}

impl ExerciseRun {
    /// Pairs the results with the current rubric of `package`, which may be newer than the run.
    fn with_rubric_of(self, package: &Package) -> ExerciseResult<'_> {
        ExerciseResult {
            exercise: &package.exercise,
            rubric: &package.rubric,
            checks: &package.checks,
            folder: self.folder,
            results: self.results,
            placeholders: self.placeholders,
            digests: ExerciseDigests {
                rubric: package.rubric_digest.clone(),
                ..self.digests
            },
            wall_ms: self.wall_ms,
            cached: self.cached,
        }
    }
}
