//! The grading pipeline. [`Grader::grade`] runs the stages in [`Grader::run`], then scores.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use futures_util::future::try_join_all;

use crate::run::result_cache::{Key, ResultCache};
use crate::run::{RunError, RunOptions};
use moulinette_compile::context::Environment;
use moulinette_course::catalog::{Catalog, Package};
use moulinette_host::isolation;
use moulinette_host::scheduler::Queue;
use moulinette_model::exercise::Network;
use moulinette_model::ids::ExerciseId;
use moulinette_model::message::Message;
use moulinette_model::progress::Event;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_model::scorecard::Scorecard;
use moulinette_submission::load::{LoadOutcome, Sources, Submission};

mod build;
mod error;
mod grading;
pub mod listing;
mod load;
mod reference;
mod request;
mod summary;

pub use build::{Build, BuildMode, BuildStage};
pub use error::GradeError;
pub use grading::{ExerciseRun, Grading};
pub use load::{Loaded, load};
pub use reference::problems as reference_problems;
pub use request::Request;
use summary::{Graded, Summary};

/// Grades any number of submissions, concurrently, on one scheduler.
pub struct Grader {
    /// The course and the host.
    pub env: Arc<Environment>,
    /// The seed and other settings of checks.
    pub options: RunOptions,
    /// Stores results for reuse, if present.
    pub cache: Option<ResultCache>,
}

impl Grader {
    /// Grades one submission. The scorecard lists every exercise of `catalog`, submitted or not.
    ///
    /// If the request is cancelled or its deadline passes, the scorecard has the exercises finished
    /// by then, lists the others as unfinished, and has no overall mark.
    pub async fn grade(
        &self,
        catalog: &Arc<Catalog>,
        request: &Request,
    ) -> Result<Scorecard, GradeError> {
        // 1 to 4. Load, policy, build and run.
        let grading = self.run(catalog, request).await?;

        // 5. Score: apply the rubrics, the penalties and the late policy.
        Ok(grading.score(catalog, &catalog.rules))
    }

    /// Runs the stages before scoring.
    pub async fn run(
        &self,
        catalog: &Arc<Catalog>,
        request: &Request,
    ) -> Result<Grading, GradeError> {
        let summary = Summary::start(&self.env, self.options.seed, request);

        // 1. Load: find the exercises and read their sources.
        let Loaded {
            catalog,
            submission,
        } = load::in_job(catalog, request, &summary.queue).await?;

        // 2 to 4, for all exercises at once.
        let mut exercises = Vec::new();
        for package in slowest_first(&catalog) {
            let outcome = submission.exercises.get(&package.exercise.id);
            let stages = |sources, queue| self.run_exercise(package, sources, &Scope::All, queue);
            exercises.push(self.cached_or(package, outcome, request, stages));
        }
        let graded = try_join_all(exercises).await?;

        Ok(summary.finish(graded, &submission))
    }

    /// Runs the stages that concern one exercise, with their jobs in `queue`.
    async fn run_exercise(
        &self,
        package: &Package,
        sources: Sources,
        scope: &Scope,
        queue: Queue,
    ) -> Result<RunResults, RunError> {
        let stage = BuildStage::with_queue(self, package, queue);

        // 2. Policy: refuse sources that must not be built.
        let admitted = match stage.admit(sources).await {
            Ok(admitted) => admitted,
            Err(refused) => return Ok(refused),
        };

        // 3. Build: compile the sources and link them with the exercise's driver.
        let build = match stage.compile(admitted, BuildMode::Clean(scope)).await? {
            Ok(build) => build,
            Err(rejected) => return Ok(rejected),
        };

        // 4. Run: public checks, hidden checks and budgets.
        build.run_checks(scope, &self.options).await
    }

    /// Builds `sources` and runs the checks in `scope`, without caching or scoring.
    pub async fn check(
        &self,
        package: &Package,
        sources: Sources,
        scope: &Scope,
    ) -> Result<RunResults, RunError> {
        let queue = self.env.scheduler.queue();
        self.run_exercise(package, sources, scope, queue).await
    }

    /// Scores results that were obtained outside the pipeline. The scorecard lists only their
    /// exercises, and has no overall mark, so that it cannot pass for an official one.
    pub fn preview(
        &self,
        catalog: &Catalog,
        submission: &Submission,
        results: &BTreeMap<ExerciseId, RunResults>,
    ) -> Scorecard {
        let graded = results.iter().map(|(id, results)| Graded {
            package: &catalog.packages[id],
            results: results.clone(),
            digest: None,
            cached: false,
            wall_ms: 0.0,
            stages_ms: BTreeMap::new(),
        });
        let grading = Summary::start(&self.env, self.options.seed, &Request::default())
            .finish(graded.collect(), submission);
        Scorecard {
            mark: None,
            letter: None,
            passed: false,
            ..grading.score(catalog, &catalog.rules)
        }
    }

    /// Returns the reason why this host cannot run the exercise, if there is one.
    pub fn unsupported(&self, package: &Package) -> Option<Message> {
        isolation::unsupported(&self.env.sandbox, self.env.sandbox_mode, &package.exercise)
    }

    /// Returns the key under which the results for `sources` are cached.
    pub fn cache_key(&self, package: &Package, sources: &Sources, scope: &Scope) -> Key {
        let settings = format!(
            "{scope:?} {:?} {:?} {:?}",
            self.options,
            // A result from the host's loopback must not reach a scorecard that does not record it.
            self.unsupported(package),
            isolation::active_layers(&self.env.sandbox)
        );
        Key::new(
            sources.digest(),
            &[
                &package.key,
                self.env.kit.key(),
                self.env.engine_digest,
                &settings,
            ],
        )
    }

    /// Returns the cached results of an exercise, or runs `stages` until the request is stopped.
    async fn cached_or<'a, F: Future<Output = Result<RunResults, RunError>>>(
        &self,
        package: &'a Package,
        outcome: Option<&LoadOutcome>,
        request: &Request,
        stages: impl FnOnce(Sources, Queue) -> F,
    ) -> Result<Graded<'a>, RunError> {
        let queue = self.env.scheduler.queue();
        let graded = |results, digest, cached| Graded {
            package,
            results,
            digest,
            cached,
            wall_ms: queue.elapsed_ms(),
            stages_ms: queue.stages_ms(),
        };
        let sources = match outcome {
            Some(LoadOutcome::Received(sources)) => sources,
            Some(LoadOutcome::Malformed(findings)) => {
                return Ok(graded(
                    RunResults::Refused {
                        findings: findings.clone(),
                    },
                    None,
                    false,
                ));
            }
            None => return Ok(graded(RunResults::Missing, None, false)),
        };
        let key = self.cache_key(package, sources, &Scope::All);
        // `verify` caches results even if the course is broken.
        let readable = self
            .cache
            .as_ref()
            .filter(|_| self.is_reference_checked(package));
        let (results, cached) = match readable.and_then(|cache| cache.get(key)) {
            Some(results) => (results, true),
            None => {
                // Identical sources share one run. If it fails or is stopped, a waiter takes over.
                let shared = self
                    .cache
                    .as_ref()
                    .map(|cache| cache.in_flight(key))
                    .unwrap_or_default();
                let mut cached = true;
                let run = shared.get_or_try_init(|| async {
                    cached = false;
                    self.check_reference(package).await?;
                    stages(sources.clone(), queue.clone()).await
                });
                let results = request.until_stopped(async { run.await.cloned() }).await?;
                let cached = cached && shared.initialized();
                (results, cached)
            }
        };
        if !matches!(results, RunResults::Unfinished { .. }) {
            if !cached && let Some(cache) = &self.cache {
                cache.insert(key, &results);
            }
            self.env.observer.on(Event::Graded {
                exercise: package.exercise.id.clone(),
                cached,
            });
        }
        Ok(graded(results, Some(sources.digest()), cached))
    }
}

/// Orders exercises so that the short ones come last, when there is little left to overlap with.
fn slowest_first(catalog: &Catalog) -> Vec<&Package> {
    let mut packages: Vec<_> = catalog.packages.values().collect();
    packages.sort_by_key(|package| {
        Reverse((
            package.exercise.network != Network::None,
            package.checks.len(),
        ))
    });
    packages
}
