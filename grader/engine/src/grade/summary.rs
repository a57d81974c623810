//! Collects the input of the score phase: results, digests, timings and the state of the sandbox.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use super::grading::{ExerciseRun, Grading};
use super::request::Request;
use moulinette_compile::context::Environment;
use moulinette_course::catalog::Package;
use moulinette_host::isolation;
use moulinette_host::scheduler::Queue;
use moulinette_model::ids::ExerciseId;
use moulinette_model::lint::Tool;
use moulinette_model::repetition::Repetition;
use moulinette_model::result::{Digests, ExerciseDigests, Session};
use moulinette_model::run_results::RunResults;
use moulinette_submission::load::Submission;

/// The folders and files of a course that can affect a mark.
const GRADED_PARTS: [&str; 8] = [
    "exercises",
    "reference",
    "rubrics",
    moulinette_course::config::crates::GENERAL_FOLDER,
    moulinette_course::config::crates::EXTRA_FOLDER,
    "grader",
    "Cargo.lock",
    "Cargo.toml",
];

/// The results of one exercise, before scoring.
#[derive(Clone)]
pub(super) struct Graded<'a> {
    pub(super) package: &'a Package,
    pub(super) results: RunResults,
    pub(super) placeholders: BTreeSet<String>,
    /// The digest of the submitted sources, if the exercise was submitted.
    pub(super) digest: Option<blake3::Hash>,
    pub(super) cached: bool,
    pub(super) wall_ms: f64,
    pub(super) stages_ms: BTreeMap<&'static str, f64>,
    pub(super) build_repetitions: Vec<Repetition>,
}

/// The facts about a grading that belong to no single exercise.
pub(super) struct Summary<'a> {
    /// The queue for jobs that concern the whole submission.
    pub(super) queue: Queue,
    env: &'a Environment,
    seed: u64,
    request: &'a Request,
    started_at: Timestamp,
}

impl<'a> Summary<'a> {
    pub(super) fn start(env: &'a Environment, seed: u64, request: &'a Request) -> Self {
        Self {
            queue: env.scheduler.queue(),
            env,
            seed,
            request,
            started_at: Timestamp::now(),
        }
    }

    /// Ends a grading: combines the results of all exercises, `graded`, into the input of the score
    /// phase. Adds the session, which holds the facts about the whole grading, such as the
    /// toolchain, the seed, the digests and the timing.
    pub(super) fn finish(&self, graded: Vec<Graded<'_>>, submission: &Submission) -> Grading {
        let stages_ms = self.total_stages_ms(&graded);
        let tools = self.tool_versions(&graded);

        // Collect each exercise's results, and the compiler calls that had to be repeated because
        // the host may have disturbed them.
        let mut exercises = BTreeMap::new();
        let mut build_repetitions = BTreeMap::new();
        for exercise in graded {
            let id = exercise.package.exercise.id.clone();
            if !exercise.build_repetitions.is_empty() {
                build_repetitions.insert(id.clone(), exercise.build_repetitions.clone());
            }
            exercises.insert(id, exercise.into_run(submission));
        }

        let mut notes = submission.notes.clone();

        // A handout may have notices for the student about these exercises.
        if let Some(handout) = self.env.course.handout() {
            notes.extend(handout.notices(exercises.keys()));
        }

        let toolchain = self.env.toolchain.version().lines().next();
        let session = Session {
            hand_marks: None,
            digests: self.digests(&exercises),
            toolchain: toolchain.unwrap_or_default().to_owned(),
            tools,
            seed: self.seed,
            sandbox: isolation::report(&self.env.sandbox, self.env.sandbox_mode),
            submitted_at: self.request.submitted_at,
            notes,
            ignored: submission.ignored.clone(),
            started_at: self.started_at,
            wall_ms: self.queue.elapsed_ms(),
            jobs: u32::try_from(self.env.scheduler.jobs()).unwrap_or(u32::MAX),
            stages_ms,
            build_repetitions,
        };
        Grading { exercises, session }
    }

    /// Returns the version of each installed tool that the lints of `exercises` need.
    fn tool_versions(&self, exercises: &[Graded<'_>]) -> BTreeMap<Tool, String> {
        let lints = exercises.iter().flat_map(|graded| graded.package.lints());

        let mut versions = BTreeMap::new();
        for tool in Tool::needed_by(lints) {
            if let Ok(version) = self.env.toolchain.tool_version(tool) {
                versions.insert(tool, version);
            }
        }
        versions
    }

    /// Returns the total time of each phase in milliseconds, over the jobs of all `exercises` and
    /// the jobs that concern the whole submission.
    fn total_stages_ms(&self, exercises: &[Graded<'_>]) -> BTreeMap<String, f64> {
        let shared = self.queue.stages_ms();
        let of_exercises = exercises.iter().flat_map(|graded| &graded.stages_ms);

        let mut totals = BTreeMap::new();
        for (phase, ms) in of_exercises.chain(&shared) {
            *totals.entry((*phase).to_owned()).or_default() += ms;
        }
        totals
    }

    /// Returns the digests of the whole submission and of the course.
    fn digests(&self, exercises: &BTreeMap<ExerciseId, ExerciseRun>) -> Digests {
        let concatenated: String = exercises
            .values()
            .map(|run| run.digests.submission.as_str())
            .collect();
        Digests {
            submission: shorten(blake3::hash(concatenated.as_bytes())),
            course: shorten(self.env.course.digest(&GRADED_PARTS)),
        }
    }
}

impl<'a> Graded<'a> {
    /// Wraps results that took no time, were not cached and have no digest.
    pub(super) fn new(package: &'a Package, results: RunResults) -> Self {
        Self {
            package,
            results,
            placeholders: BTreeSet::new(),
            digest: None,
            cached: false,
            wall_ms: 0.0,
            stages_ms: BTreeMap::new(),
            build_repetitions: Vec::new(),
        }
    }

    /// Like [`Self::new`], with the time that the jobs of `queue` have taken.
    pub(super) fn timed(package: &'a Package, results: RunResults, queue: &Queue) -> Self {
        Self {
            wall_ms: queue.elapsed_ms(),
            stages_ms: queue.stages_ms(),
            build_repetitions: queue.build_repetitions(),
            ..Self::new(package, results)
        }
    }

    pub(super) fn into_run(self, submission: &Submission) -> ExerciseRun {
        let package = self.package;
        let folder = submission.folders.get(&package.exercise.id);
        ExerciseRun {
            folder: folder.cloned().unwrap_or_default(),
            results: self.results,
            placeholders: self.placeholders,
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

/// Returns the first 32 hexadecimal digits of `digest`, which is how scorecards show a digest.
fn shorten(digest: blake3::Hash) -> String {
    digest.to_hex()[..32].to_owned()
}
