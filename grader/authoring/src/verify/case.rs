//! Runs the cases of `verify` (references, templates, mutants and samples) and compares their
//! results with the expected ones.

use std::cell::Cell;

use futures_util::future::try_join_all;
use serde::{Deserialize, Serialize};

use super::batch::{Batches, Member, Version};
use super::reference_and_template::template_sources;
use moulinette_compile::reference;
use moulinette_course::catalog::{Package, Precision};
use moulinette_engine::grade::Grader;
use moulinette_engine::run::{Reuse, RunError, RunOptions};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::progress::Event;
use moulinette_model::run_results::{CheckRecord, CompileError, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Finding;
use moulinette_submission::load::Sources;

/// A function that compares results with the expected results, and returns a message for each
/// difference.
pub type Expectation<'p> = Box<dyn Fn(&RunResults) -> Vec<String> + Send + Sync + 'p>;

/// A crate that `verify` grades, such as a mutant or a sample, and the results that the crate must
/// get.
pub struct VerifyCase<'p> {
    /// The place in the course that declares the crate, for diagnostics.
    pub location: String,
    /// The crate to grade.
    pub sources: Sources,
    /// The checks to run.
    pub scope: Scope,
    /// Whether the sources are expected to compile. If not, they are never compiled together with
    /// other crates.
    pub compiles: bool,
    /// The function that compares the actual results with the expected results.
    pub judge: Expectation<'p>,
}

/// The results of a crate, as the cache has them.
#[derive(Serialize, Deserialize)]
struct Stored {
    /// The digest of the crate with its comments, on which the lines in `results` depend.
    sources: String,
    results: RunResults,
}

impl VerifyCase<'_> {
    /// Returns the cached results of this crate, unless an edit of its comments may have moved a line
    /// that `verify` would show.
    pub(super) fn read_cache(&self, grader: &Grader, package: &Package) -> Option<RunResults> {
        let key = grader.verdict_key(package, &self.sources, &self.scope);
        let Stored { sources, results } = grader.cache.as_ref()?.get_value(key)?;
        if sources == self.sources.digest().to_string() {
            return Some(results);
        }

        let course = &grader.env.course;
        let is_reference = self.sources == reference::sources(course, package);
        let is_starter = self.sources == template_sources(course, package);
        let has_findings =
            matches!(&results, RunResults::Graded { findings, .. } if !findings.is_empty());

        let shows_findings = is_reference && has_findings;
        let shows_errors = is_starter && !results.errors().is_empty();
        let is_wrong = !(self.judge)(&results).is_empty();
        (!shows_findings && !shows_errors && !is_wrong).then_some(results)
    }

    /// Caches the `results` of this crate. Undecided results only remove the older ones.
    fn write_cache(&self, grader: &Grader, package: &Package, results: &RunResults) {
        let Some(cache) = &grader.cache else {
            return;
        };

        let key = grader.verdict_key(package, &self.sources, &self.scope);
        if results.is_decided() {
            let sources = self.sources.digest().to_string();
            let results = results.clone();
            cache.insert_value(key, &Stored { sources, results });
        } else {
            cache.remove(key);
        }
    }
}

/// The outcome of grading one crate in `verify`.
pub struct Outcome {
    /// A message for each difference from the expected results.
    pub differences: Vec<String>,
    /// Whether the results came from the cache.
    pub(super) cached: bool,
    /// The results of the checks, if the sources compiled.
    pub checks: Vec<CheckRecord>,
    /// The findings, such as compiler warnings, if the sources compiled.
    pub(super) findings: Vec<Finding>,
    /// Whether the sources failed to compile.
    pub(super) build_failed: bool,
    /// The compiler's errors in the library and the programs.
    pub(super) errors: Vec<CompileError>,
    /// The runner program that this crate shares with similar crates, if `verify` compiled them
    /// together as a batch.
    pub(super) version: Option<Version>,
}

impl Outcome {
    pub(super) fn is_right(&self) -> bool {
        self.differences.is_empty()
    }

    /// Returns whether the crate has passed all its checks, as expected.
    pub(super) fn passes_everything(&self) -> bool {
        let has_no_failure = self.checks.iter().all(|check| check.verdict.is_pass());
        self.is_right() && !self.checks.is_empty() && has_no_failure
    }
}

/// Grades each of the `cases` of `verify`, which are crates such as mutants with their expected
/// results, and returns the outcomes in order. Cached results are compared with the expectations
/// again, because the expectations may have changed.
pub async fn run(
    grader: &Grader,
    package: &Package,
    cases: &[VerifyCase<'_>],
) -> Result<Vec<Outcome>, RunError> {
    let mut jobs = Vec::new();
    for (number, case) in cases.iter().enumerate() {
        jobs.push(Job::new(grader, package, number, case));
    }

    let uncached = jobs.iter().filter(|job| job.cached.is_none());
    let scopes = uncached.filter_map(|job| job.needed.as_ref());
    let gradings = count_whole_gradings(package, scopes);
    grader.env.optimise_judge_for(package, gradings).await?;

    // Cases that differ only in function bodies are compiled together, in batches, to save time.
    let reference = reference::sources(&grader.env.course, package);
    let members = jobs.iter().filter_map(Job::as_batch_member).collect();
    let batches = Batches::group(grader, package, &reference, members);

    // Grade the cases concurrently, and report the progress after each.
    let done = Cell::new(0);
    let runs = jobs.iter().map(async |job| {
        let outcome = job.run(&batches).await?;
        done.set(done.get() + 1);
        grader.env.observer.on(Event::Verified {
            exercise: package.exercise.id.clone(),
            done: done.get(),
            total: cases.len(),
        });
        Ok(outcome)
    });
    try_join_all(runs).await
}

/// Returns the number of whole gradings that run as many hidden checks as all `scopes` together. A
/// mutant runs only the checks that must catch it, so most mutants count as a fraction.
pub(super) fn count_whole_gradings<'s>(
    package: &Package,
    scopes: impl Iterator<Item = &'s Scope>,
) -> usize {
    let ids = package.checks.iter().map(|check| &check.id);
    let hidden: Vec<_> = ids.filter(|id| id.kind() == CheckKind::Hidden).collect();

    let mut runs = 0;
    for scope in scopes {
        runs += hidden.iter().filter(|id| scope.contains(id)).count();
    }
    runs.checked_div(hidden.len()).unwrap_or(0)
}

/// A crate that `verify` is about to grade, with its cached results if there are any.
struct Job<'a> {
    grader: &'a Grader,
    package: &'a Package,
    /// The crate's index among the crates to verify.
    number: usize,
    case: &'a VerifyCase<'a>,
    scope: SplitScope,
    cached: Option<RunResults>,
    /// The results of single checks that still hold, if the whole results are not cached.
    reuse: Reuse,
    /// The checks other than budgets whose programs must be built, if the scope has such checks.
    needed: Option<Scope>,
}

impl<'a> Job<'a> {
    fn new(
        grader: &'a Grader,
        package: &'a Package,
        number: usize,
        case: &'a VerifyCase<'a>,
    ) -> Self {
        let cached = case.read_cache(grader, package);
        let reuse = match cached {
            Some(_) => Reuse::default(),
            None => grader.recall(package, &case.sources, &case.scope, Precision::Verdict),
        };

        let scope = SplitScope::new(&case.scope, package);
        Self {
            grader,
            package,
            number,
            case,
            needed: scope.functional.as_ref().map(|it| reuse.narrow(it)),
            scope,
            cached,
            reuse,
        }
    }

    /// Returns this crate as a candidate for a batch, a group of similar crates that are compiled
    /// into one binary. Returns `None` if the crate must be compiled on its own, or need not be
    /// compiled at all.
    fn as_batch_member(&self) -> Option<Member<'_>> {
        // A batch rewrites the library, which would hide its unit tests and programs.
        let allows_batches = self.package.suite.is_library_with_integration_tests();
        if !allows_batches || !self.case.compiles || self.cached.is_some() {
            return None;
        }

        // Lints read the case's own sources, but a batch mixes the sources of many cases.
        let mut lints = self.package.lints();
        if lints.any(|lint| self.case.scope.contains(&lint.check_id())) {
            return None;
        }

        let scope = self.needed.as_ref()?;
        let suite = &self.package.suite;
        let has_no_check = matches!(scope, Scope::Only(ids) if ids.is_empty());

        (!has_no_check).then(|| Member {
            number: self.number,
            sources: &self.case.sources,
            scope,
            needs_findings: suite.tests.iter().all(|test| scope.contains(&test.id)),
        })
    }

    /// Grades the crate unless its results are cached, and compares the results with the expected
    /// results.
    async fn run(&self, batches: &Batches<'_>) -> Result<Outcome, RunError> {
        let results = match &self.cached {
            Some(results) => results.clone(),
            None => {
                let results = self.grade(batches).await?;
                self.case.write_cache(self.grader, self.package, &results);
                results
            }
        };

        Ok(Outcome {
            differences: (self.case.judge)(&results),
            cached: self.cached.is_some(),
            errors: results.errors().to_vec(),
            build_failed: matches!(results, RunResults::BuildFailed { .. }),
            version: batches.version(self.number),
            findings: match &results {
                RunResults::Graded { findings, .. } => findings.clone(),
                _ => Vec::new(),
            },
            checks: match results {
                RunResults::Graded { checks, .. } => checks,
                _ => Vec::new(),
            },
        })
    }

    /// Runs the crate's budgets and its other checks concurrently, and merges their results.
    async fn grade(&self, batches: &Batches<'_>) -> Result<RunResults, RunError> {
        let (functional, budgets) =
            tokio::join!(biased; self.check_functional(batches), self.measure_budgets());

        match (functional?, budgets?) {
            (Some(mut results), Some(budgets)) => {
                if let RunResults::Graded { checks, .. } = &mut results
                    && let RunResults::Graded {
                        checks: measured, ..
                    } = budgets
                {
                    checks.extend(measured);
                }
                Ok(results)
            }
            (Some(results), None) | (None, Some(results)) => Ok(results),
            (None, None) => unreachable!("every scope has at least one part"),
        }
    }

    /// Runs the checks other than budgets, if there are any. Uses the binary of the crate's batch
    /// if possible, and otherwise compiles the crate on its own.
    async fn check_functional(
        &self,
        batches: &Batches<'_>,
    ) -> Result<Option<RunResults>, RunError> {
        let Some(scope) = &self.scope.functional else {
            return Ok(None);
        };
        let options = RunOptions {
            reuse: self.reuse.clone(),
            ..self.grader.options.clone()
        };
        match batches.check(self.number, scope, &options).await? {
            Some(results) => {
                self.grader.remember(&self.reuse);
                Ok(Some(results))
            }
            None => Ok(Some(self.check_alone(scope).await?)),
        }
    }

    async fn measure_budgets(&self) -> Result<Option<RunResults>, RunError> {
        match &self.scope.budgets {
            Some(scope) => Ok(Some(self.check_alone(scope).await?)),
            None => Ok(None),
        }
    }

    async fn check_alone(&self, scope: &Scope) -> Result<RunResults, RunError> {
        let sources = self.case.sources.clone();
        let reuse = self.reuse.clone();
        self.grader
            .check_reusing(self.package, sources, scope, reuse)
            .await
    }
}

/// A selection of checks, split into budgets and other checks, because budgets cannot be measured
/// in a binary that several crates share.
struct SplitScope {
    /// The checks other than budgets. `None` if only budgets are selected.
    functional: Option<Scope>,
    /// The budgets, if the scope has any.
    budgets: Option<Scope>,
}

impl SplitScope {
    /// Splits the checks of `package` that `scope` selects into budgets, which measure performance,
    /// and functional checks, which are all the others. Budgets need a build of their own, while
    /// the other checks can run in a binary that several crates share.
    fn new(scope: &Scope, package: &Package) -> Self {
        let mut budget_ids: Vec<CheckId> = Vec::new();
        let mut functional_ids = Vec::new();
        for check in &package.checks {
            if !scope.contains(&check.id) {
                continue;
            }
            match check.id.kind() {
                CheckKind::Budget => budget_ids.push(check.id.clone()),
                _ => functional_ids.push(check.id.clone()),
            }
        }

        let has_budgets = !budget_ids.is_empty();
        let functional = match scope {
            Scope::All | Scope::WithoutBudgets => Some(Scope::WithoutBudgets),
            // The scope lists nothing but budgets.
            _ if has_budgets && functional_ids.is_empty() => None,
            Scope::Only(_) => Some(Scope::Only(functional_ids)),
            Scope::FailFast(_) => Some(Scope::FailFast(functional_ids)),
        };
        Self {
            functional,
            budgets: has_budgets.then_some(Scope::Only(budget_ids)),
        }
    }
}
