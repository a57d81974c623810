//! The grading pipeline. [`Grader::grade`] runs the phases in [`Grader::run`], then scores.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use futures_util::future::{TryFutureExt, try_join_all};

use crate::run::result_cache::ResultCache;
use crate::run::{Reuse, RunError, RunOptions, lints};
use moulinette_compile::context::Environment;
use moulinette_course::catalog::{Catalog, Package, Precision};
use moulinette_host::isolation;
use moulinette_model::exercise::Network;
use moulinette_model::ids::ExerciseId;
use moulinette_model::lint::Tool;
use moulinette_model::message::Message;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_score::scorecard::Scorecard;
use moulinette_submission::load::{Sources, Submission};

mod broken_starter;
mod build;
mod caching;
mod crate_requests;
mod deferral;
mod error;
mod grading;
mod keys;
pub mod listing;
mod load;
mod lone_exercise;
mod own_tests;
mod panic_lines;
mod progress;
mod reference;
mod request;
mod starter;
mod summary;
mod temporary_paths;
mod uncompiled;

pub use build::{Build, BuildMode, BuildPhase};
pub use error::GradeError;
pub use grading::{ExerciseRun, Grading};
pub use load::{Loaded, load};
pub use lone_exercise::score_alone;
use progress::Progress;
pub use reference::problems as reference_problems;
pub use request::Request;
use summary::{Graded, Summary};

/// Grades any number of submissions, concurrently, on one scheduler.
pub struct Grader {
    /// The course, and the host's toolchain, sandbox and scheduler.
    pub env: Arc<Environment>,
    /// The seed and other settings of checks.
    pub options: RunOptions,
    /// The cache of results. With `None`, no results are reused.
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

    /// Runs the four phases before scoring (load, policy, build and run) on the submission that
    /// `request` names, and returns the raw results of the exercises of `catalog`.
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

        // 2 to 4. Policy, build and run, for all exercises at once.
        let progress = Progress::start(&self.env, &catalog, &submission, request);
        let mut exercises = Vec::new();
        for package in slowest_first(&catalog) {
            let run_phases = |sources, mut options: RunOptions, queue| {
                options.reuse = self.recall(package, &sources, &Scope::All, Precision::Report);
                let phase = BuildPhase::for_student(self, package, queue);
                self.run_exercise(phase, sources, &Scope::All, options)
            };
            let work = self.load_or_run(package, &submission, request, run_phases);
            exercises.push(work.inspect_ok(|graded| progress.finish(graded)));
        }
        let graded = try_join_all(exercises).await?;

        Ok(summary.finish(graded, &submission))
    }

    /// Applies the policy to the `sources` of one exercise, builds them, and runs the checks
    /// selected by `scope`. A submission that is refused or does not compile gives results, and not
    /// an error.
    async fn run_exercise(
        &self,
        phase: BuildPhase<'_>,
        sources: Sources,
        scope: &Scope,
        options: RunOptions,
    ) -> Result<RunResults, RunError> {
        let mut results = self.run_phases(&phase, sources, scope, &options).await?;
        self.remember(&options.reuse);
        temporary_paths::remove(&mut results, &self.env.scratch);
        Ok(results)
    }

    async fn run_phases(
        &self,
        phase: &BuildPhase<'_>,
        sources: Sources,
        scope: &Scope,
        options: &RunOptions,
    ) -> Result<RunResults, RunError> {
        // 2. Policy: refuse sources that must not be built.
        let admitted = match phase.admit(sources).await {
            Ok(admitted) => admitted,
            Err(refused) => return Ok(refused),
        };

        // 3. Build: compile the sources and link them with the exercise's driver. A function that
        // does not compile becomes a placeholder, if the rubric allows that.
        let needed = options.reuse.narrow(scope);
        let (built, admitted) = phase.compile_deferring_errors(admitted, &needed).await?;
        let build = match built {
            Ok(build) => build,
            Err(mut rejected) => {
                uncompiled::add_notes(&mut rejected, &admitted, phase.package);
                return Ok(rejected);
            }
        };

        // 4. Run: public checks, hidden checks and budgets, and beside them the lints.
        let Build { context, programs } = &build;
        let checks = build.run_checks(scope, options);
        let lints = lints::run_unknown(context, admitted.clone(), programs, scope, &options.reuse);
        let (mut results, mut lints) = tokio::try_join!(biased; checks, lints)?;
        uncompiled::add_notes(&mut results, &admitted, phase.package);

        // Lints earn points only if the other checks show that the submission does more than the
        // starter.
        if let RunResults::Graded { checks, .. } = &mut results {
            self.require_progress(phase.package, &mut lints, checks)
                .await?;
            checks.extend(lints);

            // Like shrinking, the search for the line of a panic only serves the report.
            if options.shrink {
                phase.add_panic_lines(admitted, checks, options).await?;
            }
        }
        Ok(results)
    }

    /// Builds `sources` and runs the checks in `scope`, without caching or scoring. Compile errors
    /// are not deferred.
    pub async fn check(
        &self,
        package: &Package,
        sources: Sources,
        scope: &Scope,
    ) -> Result<RunResults, RunError> {
        self.check_reusing(package, sources, scope, Reuse::default())
            .await
    }

    /// Like [`Self::check`], but runs only the checks whose results `reuse` lacks, and stores their
    /// results. `reuse` comes from [`Self::recall`].
    pub async fn check_reusing(
        &self,
        package: &Package,
        sources: Sources,
        scope: &Scope,
        reuse: Reuse,
    ) -> Result<RunResults, RunError> {
        let phase = BuildPhase::new(self, package);
        let options = RunOptions {
            reuse,
            ..self.options.clone()
        };
        self.run_exercise(phase, sources, scope, options).await
    }

    /// Scores `results` that were obtained outside the grading pipeline. The scorecard lists only
    /// the exercises in `results`. It has no overall mark, so that it cannot be mistaken for an
    /// official scorecard.
    pub fn preview(
        &self,
        catalog: &Catalog,
        submission: &Submission,
        results: &BTreeMap<ExerciseId, RunResults>,
    ) -> Scorecard {
        let mut graded = Vec::new();
        for (id, results) in results {
            let mut results = results.clone();
            temporary_paths::remove(&mut results, &self.env.scratch);
            graded.push(Graded::new(&catalog.packages[id], results));
        }
        let request = Request::default();
        let grading =
            Summary::start(&self.env, self.options.seed, &request).finish(graded, submission);

        Scorecard {
            mark: None,
            letter: None,
            passed: false,
            ..grading.score(catalog, &catalog.rules)
        }
    }

    /// Returns the reason why this host cannot run the exercise, if there is one.
    pub fn unsupported(&self, package: &Package) -> Option<Message> {
        for tool in Tool::needed_by(package.lints()) {
            if let Err(missing) = self.env.toolchain.tool_version(tool) {
                return Some(missing);
            }
        }
        isolation::unsupported(&self.env.sandbox, self.env.sandbox_mode, &package.exercise)
    }
}

/// Returns the exercises of `catalog`, with the probably slowest first: exercises with a network,
/// then exercises with many checks. The short exercises then come last, when there is little other
/// work left to overlap with.
fn slowest_first(catalog: &Catalog) -> Vec<&Package> {
    let mut packages: Vec<_> = catalog.packages.values().collect();
    packages.sort_by_key(|package| {
        let uses_network = package.exercise.network != Network::None;
        Reverse((uses_network, package.checks.len()))
    });
    packages
}
