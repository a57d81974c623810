//! Collects the input of the score stage: results, digests, timings and the state of the sandbox.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::grading::{ExerciseRun, Grading};
use super::request::Request;
use moulinette_compile::context::Environment;
use moulinette_course::catalog::Package;
use moulinette_host::isolation;
use moulinette_host::scheduler::Queue;
use moulinette_model::result::Session;
use moulinette_model::run_results::RunResults;
use moulinette_model::scorecard::{Digests, ExerciseDigests};
use moulinette_submission::load::Submission;

/// The parts of a course that can affect a mark.
const GRADED_PARTS: [&str; 6] = [
    "exercises",
    "reference",
    "rubrics",
    "grader",
    "Cargo.lock",
    "Cargo.toml",
];

/// The results of one exercise, before scoring.
pub(super) struct Graded<'a> {
    pub package: &'a Package,
    pub results: RunResults,
    /// The digest of the sources, if there are any.
    pub digest: Option<blake3::Hash>,
    pub cached: bool,
    pub wall_ms: f64,
    pub stages_ms: BTreeMap<&'static str, f64>,
}

/// The facts about a grading that belong to no single exercise.
pub(super) struct Summary<'a> {
    /// The queue for jobs that concern the whole submission.
    pub queue: Queue,
    env: &'a Environment,
    seed: u64,
    request: &'a Request,
    started_at: Timestamp,
}

impl<'a> Summary<'a> {
    pub fn start(env: &'a Environment, seed: u64, request: &'a Request) -> Self {
        Self {
            queue: env.scheduler.queue(),
            env,
            seed,
            request,
            started_at: Timestamp::now(),
        }
    }

    /// Combines the results of all exercises.
    pub fn finish(&self, exercises: Vec<Graded<'_>>, submission: &Submission) -> Grading {
        let mut stages_ms = BTreeMap::new();
        for (stage, ms) in exercises
            .iter()
            .flat_map(|graded| &graded.stages_ms)
            .chain(&self.queue.stages_ms())
        {
            *stages_ms.entry((*stage).to_owned()).or_default() += ms;
        }
        let exercises: BTreeMap<_, _> = exercises
            .into_iter()
            .map(|graded| {
                (
                    graded.package.exercise.id.clone(),
                    graded.into_run(submission),
                )
            })
            .collect();
        let digests: String = exercises
            .values()
            .map(|result| result.digests.submission.as_str())
            .collect();
        let notices = self
            .env
            .course
            .handout()
            .map(|handout| handout.notices(exercises.keys()));
        let session = Session {
            hand_marks: None,
            digests: Digests {
                submission: shorten(blake3::hash(digests.as_bytes())),
                course: shorten(self.env.course.digest(&GRADED_PARTS)),
            },
            toolchain: self
                .env
                .toolchain
                .version()
                .lines()
                .next()
                .unwrap_or_default()
                .to_owned(),
            seed: self.seed,
            sandbox: isolation::report(&self.env.sandbox, self.env.sandbox_mode),
            submitted_at: self.request.submitted_at,
            notes: submission
                .notes
                .iter()
                .cloned()
                .chain(notices.unwrap_or_default())
                .collect(),
            ignored: submission.ignored.clone(),
            started_at: self.started_at,
            wall_ms: self.queue.elapsed_ms(),
            jobs: u32::try_from(self.env.scheduler.jobs()).unwrap_or(u32::MAX),
            stages_ms,
        };
        Grading { exercises, session }
    }
}

impl Graded<'_> {
    fn into_run(self, submission: &Submission) -> ExerciseRun {
        let package = self.package;
        ExerciseRun {
            folder: submission
                .folders
                .get(&package.exercise.id)
                .cloned()
                .unwrap_or_default(),
            results: self.results,
            digests: ExerciseDigests {
                submission: self.digest.map(shorten).unwrap_or_default(),
                checks: package.key.clone(),
                rubric: package.rubric_digest.clone(),
            },
            wall_ms: self.wall_ms,
            cached: self.cached,
        }
    }
}

/// Formats a digest as scorecards show it.
fn shorten(digest: blake3::Hash) -> String {
    digest.to_hex()[..32].to_owned()
}
