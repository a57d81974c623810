//! Skips the phases of an exercise whose results are cached, or are being computed already.

use std::sync::Arc;

use super::summary::Graded;
use super::{Grader, Request};
use crate::run::result_cache::Key;
use crate::run::{FirstHang, RunError, RunOptions};
use moulinette_compile::programs::list_placeholders;
use moulinette_course::catalog::Package;
use moulinette_host::scheduler::Queue;
use moulinette_model::locale::msg;
use moulinette_model::run_results::RunResults;
use moulinette_model::skipped_budgets;
use moulinette_submission::load::{LoadOutcome, Sources, Submission};

/// The results of an exercise, and whether they were reused.
struct Obtained {
    results: RunResults,
    /// Whether the results came from the cache, or from a concurrent grading of the same sources.
    cached: bool,
}

impl Grader {
    /// Returns the cached results of the exercise `package` for one submission. If there are none,
    /// calls `phases` to build the exercise's sources and run the checks, and caches the results.
    ///
    /// If the request is cancelled or reaches its deadline first, the results are `Unfinished` and
    /// are not cached.
    pub(super) async fn load_or_run<'a, F: Future<Output = Result<RunResults, RunError>>>(
        &self,
        package: &'a Package,
        submission: &Submission,
        request: &Request,
        phases: impl FnOnce(Sources, RunOptions, Queue) -> F,
    ) -> Result<Graded<'a>, RunError> {
        // The exercise's jobs go through this queue, which measures their time for `Graded::timed`.
        let queue = self.env.scheduler.queue();
        // A class asks its instructor whether such code is the work. Here, nobody can be asked.
        let id = &package.exercise.id;
        if request.loaded.is_none()
            && let Some(note) = submission.find_set_aside(&package.exercise)
        {
            let reason = msg!("reason-set-aside", problem = note.clone());
            return Ok(Graded::timed(
                package,
                RunResults::Unfinished { reason },
                &queue,
            ));
        }

        let sources = match submission.exercises.get(id) {
            Some(LoadOutcome::Received(sources)) => sources,
            Some(LoadOutcome::Malformed(findings)) => {
                let findings = findings.clone();
                return Ok(Graded::timed(
                    package,
                    RunResults::Refused { findings },
                    &queue,
                ));
            }
            None => return Ok(Graded::timed(package, RunResults::Missing, &queue)),
        };

        let key = self.grading_key(package, sources);
        let Obtained { results, cached } = match self.read_cache(package, key) {
            Some(results) => Obtained {
                results,
                cached: true,
            },
            None => {
                // Concurrent requests with the same key share one run. The results count as
                // `cached` for the requests that only waited for that run.
                let run = |options| phases(sources.clone(), options, queue.clone());
                self.run_once(package, key, request, run).await?
            }
        };

        let is_finished = !matches!(results, RunResults::Unfinished { .. });
        if is_finished
            && !cached
            && let Some(cache) = &self.cache
        {
            cache.insert(key, &results);
        }

        Ok(Graded {
            placeholders: list_placeholders(&package.exercise, sources),
            digest: Some(sources.digest()),
            cached,
            ..Graded::timed(package, results, &queue)
        })
    }

    /// Returns the stored results for `key`, if the reference is known to pass its tests.
    fn read_cache(&self, package: &Package, key: Key) -> Option<RunResults> {
        let cache = self.cache.as_ref()?;
        // The command `verify` caches results even if the course is broken.
        if !self.is_reference_checked(package) {
            return None;
        }

        // The key leaves out the needs of budgets, so that an edit of the needs keeps most results.
        let results = cache.get_value(key)?;
        skipped_budgets::equals_new_grading(&results, &package.rubric).then_some(results)
    }

    /// Checks the exercise's reference and starter, and then calls `run`, which grades the
    /// submission's exercise. The results are `Unfinished` if the request is cancelled or reaches
    /// its deadline first.
    ///
    /// Concurrent calls with the same cache `key` share one run. If that run fails or is stopped,
    /// one of the waiting calls takes over.
    async fn run_once<F: Future<Output = Result<RunResults, RunError>>>(
        &self,
        package: &Package,
        key: Key,
        request: &Request,
        run: impl FnOnce(RunOptions) -> F,
    ) -> Result<Obtained, RunError> {
        // All calls with this key get the same once-cell. Without a cache, each call has its own
        // cell.
        let shared = match &self.cache {
            Some(cache) => cache.in_flight(key),
            None => Arc::default(),
        };

        let first_hang = FirstHang::default();
        let options = RunOptions {
            first_hang: first_hang.clone(),
            skips_budgets: true,
            ..self.options.clone()
        };

        let mut has_run_here = false;
        let shared_results = shared.get_or_try_init(|| async {
            has_run_here = true;
            tokio::try_join!(biased; self.check_reference(package), self.check_starter(package))?;
            run(options).await
        });
        let results = request
            .until_stopped(&first_hang, async { shared_results.await.cloned() })
            .await?;

        // The results count as cached if another call computed them. If the cell is still empty,
        // this call was stopped while it waited, and has received nothing.
        let cached = !has_run_here && shared.initialized();
        Ok(Obtained { results, cached })
    }
}
